// Starts `hadr.html`, and moves between its screens. Each has an entry in the history of the tab, and the address names
// the open draft, so that Back, a bookmark and a reload lead to it.

import { button, element } from "../../view/page/player/dom.js";
import { ImportScreen } from "../../view/page/player/importing.js";
import { LiveHost } from "../../view/page/player/live.js";
import { reasonOf } from "../../view/page/player/requests.js";
import { linkLogo, onDroppedFiles, onShortcut, problemBox, screen } from "../../view/page/player/screen.js";
import { DraftKeeper } from "./draft-keeper.js";
import { allDrafts, draftOfPlan, findDraft, newDraft } from "./drafts.js";
import { keptShare } from "./outline.js";
import { startScreen } from "./start.js";
import { compileEngine, embedded, Thread } from "./thread.js";
import { Viewer } from "./viewer.js";

/** @import {Choices, Imported} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Catalog, Input, Scenario} from "./types.js" */

/**
 * @typedef {object} Screen
 * @property {HTMLElement} node
 * @property {Draft} [draft]
 * @property {boolean} [isImport] It is only a step, so the next screen takes its place in the history.
 * @property {() => void} [close]
 * @property {(event: KeyboardEvent) => void} [shortcut]
 * @property {() => void} [followDrafts] Called when another tab has changed them.
 */

/**
 * @typedef {object} Reading Files to import.
 * @property {Input[]} files
 * @property {string} name That of their scenario.
 * @property {Draft | undefined} draft An earlier import, which they may correct.
 * @property {boolean} isLikely Whether they probably do, so that they are read with its choices.
 * @property {Imported} [imported] What they give with these choices.
 * @property {boolean} [areSameFiles] Whether they are those of the earlier import.
 */

const UNDONE = "The update is undone. The first screen still has the updated version.";
const NO_DRAFT = "This browser keeps no text for that address. If you have saved it, open its file.";

class App {
  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    /** @type {Catalog} */
    this.catalog = embedded("catalog");
    /** @type {Screen | undefined} */
    this.screen = undefined;
    /** @type {{origin: string, files: Input[]} | undefined} The last import, whose files no draft keeps. */
    this.imported = undefined;
    /** @type {Map<string, () => Screen>} By the key in an entry of the history: its screen, unless that is a draft. */
    this.visited = new Map();
    this.opener = new Thread("opening");
    this.notice = element("div");
    this.notice.id = "opening";
    onDroppedFiles((files) => this.openFiles(files));
    onShortcut((event) => this.screen?.shortcut?.(event));
    addEventListener("storage", () => this.screen?.followDrafts?.());
    addEventListener("popstate", () => this.followHistory());
    this.followHistory();
  }

  followHistory() {
    const { draft: unedited, showsEditor, key } = history.state ?? {};
    const id = location.hash.slice(1);
    const draft = findDraft(id) ?? unedited;
    if (draft) this.showDraft(draft, showsEditor);
    else this.show(this.visited.get(key) ?? (() => startScreen(this.catalog, this)));
    if (id && !draft) this.refuse(NO_DRAFT);
  }

  /**
   * Begins the entry of the next screen in the history.
   * @param {{key: string}} [state]
   */
  advance(state) {
    if (this.screen?.isImport) history.replaceState(state, "", "#");
    else history.pushState(state, "", "#");
  }

  /**
   * @template {Screen} Shown
   * @param {() => Shown} build
   */
  show(build) {
    this.stopReading();
    this.screen?.close?.();
    const next = build();
    this.screen = next;
    this.root.replaceChildren(next.node, this.notice);
    document.title = "hadr";
    return next;
  }

  /** @param {() => Screen} build It is called again when the history returns to the screen. */
  visit(build) {
    const key = crypto.getRandomValues(new Uint32Array(2)).join("-");
    this.visited.set(key, build);
    this.advance({ key });
    this.show(build);
  }

  goHome() {
    this.advance();
    this.followHistory();
  }

  stopReading() {
    this.opener.end();
    this.notice.replaceChildren();
  }

  /** @param {string} reason Why nothing was opened. The screen stays as it is. */
  refuse(reason) {
    const close = button("", () => this.notice.replaceChildren(), "Close");
    this.notice.replaceChildren(problemBox(reason), close);
  }

  /** @param {File[]} files Several are one import. */
  async openFiles(files) {
    this.stopReading();
    const cancel = button("", () => this.stopReading(), "Cancel");
    this.notice.replaceChildren("Reading…", cancel);
    try {
      const inputs = await Promise.all(files.map(read));
      const [first] = inputs;
      if (!cancel.isConnected) return;
      if (!first) return this.stopReading();
      const found = inputs.length === 1 ? await this.opener.call("recognize", first) : undefined;
      if (found?.kind === "scenario") this.openScenario(first.name, found);
      else if (found?.kind === "result") this.visit(() => this.resultScreen(first, found.note ?? ""));
      else this.openImport(await this.tryImport(inputs, `${first.name.replace(/\.\w+$/, "")}-scenario.yaml`));
    } catch (error) {
      if (cancel.isConnected) this.refuse(reasonOf(error));
    }
  }

  /** @param {Draft} draft */
  openDraft(draft) {
    this.advance();
    return this.showDraft(draft);
  }

  /**
   * @param {Draft} draft
   * @param {boolean} [showsEditor] As it was before a reload.
   */
  showDraft(draft, showsEditor) {
    const keeper = this.show(() => new DraftKeeper(draft, this));
    keeper.showEditor(showsEditor);
    return keeper;
  }

  /**
   * @param {string} name
   * @param {Scenario} scenario
   */
  openScenario(name, { text, plan, notice }) {
    this.openDraft(plan ? draftOfPlan(plan) : newDraft(name, text)).bench.host.frame.say(notice ?? "");
  }

  /** @param {Draft} draft As it was before an update. */
  restore({ name, text, origin = text, changes = [], choices }) {
    this.openDraft(draftOfPlan({ name, origin, changes, text, choices })).bench.host.frame.say(UNDONE);
  }

  /**
   * Returns to the choices of an import. False if its files are no longer at hand.
   * @param {Draft} draft
   */
  reopenImport(draft) {
    const { imported } = this;
    if (!imported || imported.origin !== draft.origin) return false;
    this.openImport({ files: imported.files, name: draft.name, draft, isLikely: true, areSameFiles: true });
    return true;
  }

  /**
   * @param {Input} file
   * @param {string} note
   * @returns {Screen}
   */
  resultScreen(file, note) {
    const options = { result: file.bytes, goHome: () => this.goHome(), restart: () => this.followHistory() };
    const viewer = new Viewer(file.name, options, (root, transport) => ({ host: new LiveHost(root, transport) }));
    viewer.views.host.frame.showView("Verdicts");
    viewer.views.host.frame.say(note);
    return viewer;
  }

  /**
   * Rejects with the reason if no choice on the import screen could help.
   * @param {Input[]} files
   * @param {string} name
   * @returns {Promise<Reading>}
   */
  async tryImport(files, name) {
    const open = this.screen?.draft;
    const changed = allDrafts().filter(({ id, choices, changes }) => choices && changes?.length && id !== open?.id);
    const opened = open?.choices ? [open] : [];
    const plain = await this.opener.call("import", files, {});
    for (const draft of [...opened, ...changed.filter((other) => other.name === name)]) {
      const imported = await this.opener.call("import", files, draft.choices ?? {});
      if (corrects(draft, name, imported, plain)) return { files, name, draft, isLikely: true, imported };
    }
    const { error, survey, scenario } = plain;
    if (error && survey.tables.length === 0) throw new Error(error);
    const mayCorrect = (/** @type {Draft} */ other) => !scenario || keptShare(other.origin ?? "", scenario) > 0;
    return { files, name, draft: [...opened, ...changed].find(mayCorrect), isLikely: false, imported: plain };
  }

  /** @param {Reading} reading */
  openImport(reading) {
    this.visit(() => this.importScreen(reading));
  }

  /**
   * @param {Reading} reading
   * @returns {Screen}
   */
  importScreen({ files, name, draft, isLikely, imported, areSameFiles }) {
    const thread = new Thread("import");
    const host = {
      title: `Import ${files.map((file) => file.name).join(", ")}`,
      advice: "After you correct the file, drop it on this page again.",
      /** @param {Choices} choices */
      read: async (choices) => {
        const known = imported;
        imported = undefined;
        thread.cancel();
        return known ?? thread.call("import", files, choices);
      },
      /** @type {(choices: Choices, isUpdate: boolean, origin: string) => Promise<void>} */
      accept: async (choices, isUpdate, origin) => {
        const changes = (isUpdate && draft?.changes) || [];
        const plan = await thread.call("replay", { name, origin, changes, text: origin, choices }, draft?.origin ?? "");
        const earlier = isUpdate || (isLikely && !draft?.changes?.length) ? draft : undefined;
        // Two projects can have files and services of the same names. So a plan is replaced only by one that has all of
        // its changes and services.
        const supersedes = earlier?.name === name && (areSameFiles || keptShare(earlier.origin ?? "", origin) === 1);
        this.imported = { origin, files };
        const keeper = this.openDraft(draftOfPlan(plan, supersedes ? earlier : undefined));
        keeper.bench.announceImport();
        if (earlier) keeper.undoUpdate = () => this.restore(earlier);
      },
      cancel: () => history.back(),
    };
    const { node } = new ImportScreen(host, draft && { plan: draft, isLikely });
    linkLogo(node, () => this.goHome());
    return { node, isImport: true, close: () => thread.end() };
  }
}

/**
 * Whether files are probably a corrected version of an import: they have most of its services.
 * @param {Draft} draft
 * @param {string} name That of their scenario.
 * @param {Imported} imported What they give with the choices of the draft.
 * @param {Imported} plain What they give without choices.
 */
function corrects(draft, name, imported, plain) {
  const hasTables = imported.survey.tables.length > 0;
  // The import screen can adapt the choices to a corrected list. Other files that they do not fit are unrelated.
  if (imported.error && !(hasTables && draft.name === name)) return false;
  // With nothing to update, infrastructure under another name is a new import, which has its own entry points.
  if (!hasTables && draft.name !== name && !draft.changes?.length) return false;
  const scenario = imported.scenario ?? plain.scenario;
  return !scenario || keptShare(draft.origin ?? "", scenario) > 0.5;
}

/** @param {File} file */
async function read(file) {
  try {
    return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
  } catch {
    // A browser passes a folder as a file that cannot be read.
    throw new Error(`\`${file.name}\` cannot be read. If it is a folder, open it, and drop its files together.`);
  }
}

const root = document.getElementById("app") ?? document.body;
compileEngine().then(
  () => new App(root),
  (error) => {
    const help = "The file may be incomplete, or this browser may be too old or forbid WebAssembly.";
    root.replaceChildren(screen("The engine did not start", problemBox(`${help}\n${reasonOf(error)}`)));
  },
);
