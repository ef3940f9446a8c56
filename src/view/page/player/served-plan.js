// Follows the plan that `hadr serve` holds. The page has a whole copy, so it can save that after the server has stopped.

import { describeOutcome } from "./change-list.js";
import { element, setText } from "./dom.js";
import { ImportScreen } from "./importing.js";
import { recordIn } from "./record.js";
import { onDroppedFiles, onShortcut } from "./screen.js";
import { callServer, SERVER } from "./server.js";
import { Workbench } from "./workbench.js";

/** @import {Change, Choices, Choosing, Inputs, Plan, Reading, ServedPlan, Step} from "./types.js" */
/** @typedef {{choices: Choices, changes?: Change[], made_for?: string}} Import */
/** @typedef {{step: Step} | {import: Import} | "undo" | "redo" | "saved"} Action */

export class ServerKeeper {
  /**
   * @param {HTMLElement} root
   * @param {ServedPlan} view
   */
  constructor(root, view) {
    this.root = root;
    this.view = view;
    /** The version that this page has saved last. */
    this.savedVersion = 0;
    /** @type {ImportScreen | undefined} */
    this.importing = undefined;
    /** @type {Reading | undefined} */
    this.reading = undefined;
    const applyPlan = (/** @type {File[]} */ files) => this.bench.enqueue(() => this.applyPlan(files));
    this.correctImport = view.list ? () => this.openImport() : undefined;
    this.otherFile = view.list ? { label: "Apply a saved plan…", open: applyPlan } : undefined;
    /** @type {Workbench} */
    this.bench = new Workbench(root, SERVER, this);
    this.unsaved = element("span", "unsaved");
    this.unsaved.role = "status";
    const { host } = this.bench;
    host.frame.commands.prepend(this.unsaved);
    host.onStatus = ({ plan_version }) => {
      if (plan_version !== this.view.version) this.reload();
      this.showState();
    };
    onDroppedFiles(applyPlan);
    onShortcut((event) => this.importing ?? this.bench.shortcut(event));
    addEventListener("beforeunload", (event) => {
      if (this.isUnsaved) event.preventDefault();
    });
    this.show(undefined);
  }

  get plan() {
    return this.view.plan;
  }

  /** The server imports nothing else. */
  get isList() {
    return this.view.list !== null;
  }

  get isUnsaved() {
    return this.view.is_unsaved && this.view.version !== this.savedVersion;
  }

  /** @param {Step} step */
  take(step) {
    return this.post({ step });
  }

  async undo() {
    const { can_undo } = this.view;
    if (can_undo) await this.post("undo");
    return can_undo;
  }

  redo() {
    return this.post("redo");
  }

  compare() {
    return callServer("comparison").catch(() => []);
  }

  onSave() {
    this.savedVersion = this.view.version;
    this.showState();
    // The file is saved, whether or not the server hears of it.
    this.bench.enqueue(() => this.post("saved").catch(() => undefined));
  }

  /** @param {Action} action */
  async post(action) {
    try {
      this.receive(await callServer("plan", { version: this.view.version, action }));
    } catch (error) {
      await this.reload();
      throw error;
    }
  }

  reload() {
    // The status says why the server does not answer.
    return callServer("plan").then(
      (view) => this.receive(view),
      () => undefined,
    );
  }

  /** @param {ServedPlan} view */
  receive(view) {
    const earlier = this.view;
    if (view.version <= earlier.version) return;
    this.view = view;
    this.show(earlier);
  }

  /** @param {ServedPlan | undefined} earlier */
  show(earlier) {
    const { bench, importing } = this;
    const { plan, inputs, list, is_refused, notice } = this.view;
    if (inputs) bench.showInputs(inputs, plan.text);
    bench.showChanges();
    this.showState();
    const isNew = earlier ? earlier.plan.origin !== plan.origin : plan.changes.length === 0;
    if (list && isNew) bench.announceImport();
    if (list && (isNew || !earlier)) this.survey();
    if (notice && notice !== earlier?.notice) bench.host.frame.say(notice);
    // A corrected list ends the screen that it has opened, unless the user has made choices there.
    if (earlier?.is_refused && !is_refused && !importing?.isTouched) this.closeImport();
    else if (importing) importing.read();
    else if (is_refused || (list && !earlier && isNew && !hasTarget(inputs))) this.openImport();
  }

  /** Finds the cells of the columns and sheets that are unconfirmed or were not read. */
  async survey() {
    const { origin, choices } = this.plan;
    this.reading = undefined;
    if (!choices || !this.view.inputs?.open.some((path) => path.startsWith("unread."))) return;
    // Without them, the question has only the names.
    const imported = await callServer("import", choices).catch(() => undefined);
    if (!imported || origin !== this.plan.origin) return;
    /** @type {Choosing} */
    const choose = (change) =>
      this.bench.enqueue(() => {
        const current = this.plan.choices ?? choices;
        return this.post({ import: { choices: { ...current, ...change(current) } } });
      });
    this.reading = { survey: imported.survey, choose };
    this.bench.host.applications.draw();
  }

  showState() {
    const { host } = this.bench;
    setText(this.unsaved, this.isUnsaved ? "Unsaved changes" : "");
    host.markEdited(host.status !== undefined && host.status.plan_version !== this.view.version);
  }

  /** @param {Import & {name: string}} [saved] A saved plan whose choices the list refuses. */
  openImport(saved) {
    const { list, plan } = this.view;
    /** @type {(choices: Choices, isUpdate: boolean) => Promise<void>} */
    const accept = async (choices, isUpdate) => {
      await this.post({ import: { choices, changes: isUpdate ? saved?.changes : [], made_for: saved?.made_for } });
      this.closeImport();
    };
    const host = {
      title: `Import ${list}`,
      advice: "After you correct the file, save it: hadr reads it again.",
      read: (/** @type {Choices} */ choices) => callServer("import", choices),
      accept,
      cancel: plan.text ? () => this.closeImport() : undefined,
    };
    this.importing = new ImportScreen(host, { plan: saved ?? plan, isLikely: true });
    this.root.after(this.importing.node);
    this.root.inert = true;
  }

  closeImport() {
    this.importing?.node.remove();
    this.importing = undefined;
    this.root.inert = false;
  }

  /**
   * Takes the choices, answers and changes of a saved plan to the list.
   * @param {File[]} files
   */
  async applyPlan([file]) {
    if (!file) return;
    const record = recordIn(await file.text());
    if (!record?.choices) {
      throw new Error(`${file.name} is no saved plan of a list. To open it, run hadr serve with its name.`);
    }
    const changes = record.changes.filter(({ edit }) => edit.kind !== "text");
    const question = `Discard your answers, changes and import choices, and apply those of ${file.name}?`;
    if (this.wouldLose(record) && !confirm(question)) return;
    const saved = { choices: record.choices, changes, made_for: record.origin };
    if ((await callServer("import", saved.choices)).error) {
      this.closeImport();
      return this.openImport({ ...saved, name: file.name });
    }
    await this.post({ import: saved });
    this.closeImport();
    const typing = changes.length < record.changes.length ? " The edits of its text are left out." : "";
    this.bench.sayOutcome(`${file.name}: ${describeOutcome("Applied", this.plan.changes, this)}${typing}`);
  }

  /**
   * Whether the plan has a change or a choice that a saved one lacks.
   * @param {Pick<Plan, "changes" | "choices">} record
   */
  wouldLose(record) {
    const parts = (/** @type {typeof record} */ { changes, choices }) => {
      const chosen = Object.values(choices ?? {})
        .flat()
        .filter(Boolean);
      return [...changes.map(({ edit }) => edit), ...chosen].map((part) => JSON.stringify(part));
    };
    const kept = new Set(parts(record));
    return parts(this.plan).some((part) => !kept.has(part));
  }
}

/**
 * A list without any has no verdict to show, mostly because its columns were not recognized.
 * @param {Inputs | null} inputs
 */
function hasTarget(inputs) {
  return Object.values(inputs?.cells ?? {}).some(({ rto, rpo }) => rto?.value || rpo?.value);
}
