// Starts `hadr.html`, and moves between its screens. Each has an entry in the history of the tab, and the address names
// the open draft, so that Back, a bookmark and a reload lead to it.

import { button, element } from "../../view/page/player/dom.js";
import { ImportScreen } from "../../view/page/player/importing.js";
import { LiveHost } from "../../view/page/player/live.js";
import { reasonOf } from "../../view/page/player/requests.js";
import { linkLogo, onDroppedFiles, onShortcut, problemBox, screen } from "../../view/page/player/screen.js";
import { DraftKeeper } from "./draft-keeper.js";
import { allDrafts, draftOfPlan, findDraft, newDraft } from "./drafts.js";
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
 */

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
    return keeper.bench;
  }

  /**
   * @param {string} name
   * @param {Scenario} scenario
   */
  openScenario(name, { text, plan, notice }) {
    this.openDraft(plan ? draftOfPlan(plan) : newDraft(name, text)).host.frame.say(notice ?? "");
  }

  /**
   * Returns to the choices of an import. False if its files are no longer at hand.
   * @param {Draft} draft
   */
  reopenImport(draft) {
    const { imported } = this;
    if (!imported || imported.origin !== draft.origin) return false;
    this.openImport({ files: imported.files, name: draft.name, draft, isLikely: true });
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
    const imports = allDrafts().filter(({ choices }) => choices);
    const open = this.screen?.draft;
    const likely = open?.choices ? open : imports.find((other) => other.name === name && other.changes?.length);
    if (likely) {
      const imported = await this.opener.call("import", files, likely.choices ?? {});
      // The import screen can adapt the choices to a corrected list. Other files that they do not fit are unrelated.
      const isCorrectedList = likely.name === name && imported.survey.tables.length > 0;
      if (!imported.error || isCorrectedList) return { files, name, draft: likely, isLikely: true, imported };
    }
    const imported = await this.opener.call("import", files, {});
    if (imported.error && imported.survey.tables.length === 0) throw new Error(imported.error);
    return { files, name, draft: likely ?? imports.find(({ changes }) => changes?.length), isLikely: false, imported };
  }

  /** @param {Reading} reading */
  openImport(reading) {
    this.visit(() => this.importScreen(reading));
  }

  /**
   * @param {Reading} reading
   * @returns {Screen}
   */
  importScreen({ files, name, draft, isLikely, imported }) {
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
        // The new plan has all the changes of the draft, so nothing is lost with that.
        const supersedes = draft?.name === name && changes.length === draft.changes?.length;
        this.imported = { origin, files };
        this.openDraft(draftOfPlan(plan, supersedes ? draft : undefined)).announceImport();
      },
      cancel: () => history.back(),
    };
    const { node } = new ImportScreen(host, draft && { plan: draft, isLikely });
    linkLogo(node, () => this.goHome());
    return { node, isImport: true, close: () => thread.end() };
  }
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
