// Starts `hadr.html`, and moves between its screens. The address names the open draft, so a reload returns to it.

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

/** @import {Choices} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Catalog, Input, Scenario} from "./types.js" */
/** @typedef {{node: HTMLElement, close?: () => void, shortcut?: (event: KeyboardEvent) => void}} Screen */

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
    onDroppedFiles((files) => this.openFiles(files));
    onShortcut((event) => this.screen?.shortcut?.(event));
    const draft = findDraft(location.hash.slice(1)) ?? history.state?.draft;
    if (draft) this.openDraft(draft, history.state?.showsEditor);
    else this.goHome();
  }

  /** @param {Screen} next */
  show(next) {
    this.screen?.close?.();
    this.screen = next;
    this.root.replaceChildren(next.node);
    document.title = "hadr";
    history.replaceState(null, "", "#");
  }

  goHome(problem = "") {
    this.show({ node: startScreen(this.catalog, this, problem) });
  }

  /** @param {File[]} files Several are one import. */
  async openFiles(files) {
    const open = findDraft(location.hash.slice(1));
    const thread = new Thread("opening");
    const cancel = button("action", () => this.goHome(), "Cancel");
    const waiting = {
      node: screen("Open a file", element("p", "blank", "Reading… ", cancel)),
      close: () => thread.end(),
    };
    this.show(waiting);
    try {
      const inputs = await Promise.all(files.map(read));
      const [first] = inputs;
      if (this.screen !== waiting) return;
      if (!first) return this.goHome();
      const found = inputs.length === 1 ? await thread.call("recognize", first) : undefined;
      if (found?.kind === "scenario") this.openScenario(first.name, found);
      else if (found?.kind === "result") this.openResult(first, found.note ?? "");
      else this.openImport(inputs, `${first.name.replace(/\.\w+$/, "")}-scenario.yaml`, open);
    } catch (error) {
      if (this.screen === waiting) this.goHome(reasonOf(error));
    }
  }

  /**
   * @param {Draft} draft
   * @param {boolean} [showsEditor] As it was before a reload.
   */
  openDraft(draft, showsEditor) {
    const keeper = new DraftKeeper(draft, this);
    this.show(keeper);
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
    this.openImport(imported.files, draft.name, draft);
    return true;
  }

  /**
   * @param {Input} file
   * @param {string} note
   */
  openResult(file, note) {
    const restart = () => this.openResult(file, note);
    const options = { result: file.bytes, goHome: () => this.goHome(), restart };
    const viewer = new Viewer(file.name, options, (root, transport) => ({ host: new LiveHost(root, transport) }));
    this.show(viewer);
    viewer.views.host.frame.showView("Verdicts");
    viewer.views.host.frame.say(note);
  }

  /**
   * @param {Input[]} files
   * @param {string} name That of the scenario.
   * @param {Draft} [open] The one on which the files were dropped.
   */
  openImport(files, name, open) {
    const imports = allDrafts().filter(({ choices }) => choices);
    const likely = open?.choices ? open : imports.find((other) => other.name === name && other.changes?.length);
    const draft = likely ?? imports.find(({ changes }) => changes?.length);
    const thread = new Thread("import");
    const host = {
      title: `Import ${files.map((file) => file.name).join(", ")}`,
      advice: "After you correct the file, drop it on this page again.",
      /** @param {Choices} choices */
      read: (choices) => {
        thread.cancel();
        return thread.call("import", files, choices);
      },
      /** @type {(choices: Choices, isUpdate: boolean, origin: string) => Promise<void>} */
      accept: async (choices, isUpdate, origin) => {
        const changes = (isUpdate && draft?.changes) || [];
        const plan = await thread.call("replay", { name, origin, changes, text: origin, choices }, draft?.origin ?? "");
        this.imported = { origin, files };
        this.openDraft(draftOfPlan(plan)).announceImport();
      },
      cancel: () => (open ? this.openDraft(open) : this.goHome()),
    };
    const { node } = new ImportScreen(host, draft && { plan: draft, isLikely: draft === likely });
    linkLogo(node, () => this.goHome());
    this.show({ node, close: () => thread.end() });
  }
}

/** @param {File} file */
async function read(file) {
  return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}

const root = document.getElementById("app") ?? document.body;
compileEngine().then(
  () => new App(root),
  (error) => {
    const help = "The file may be incomplete, or this browser may be too old or forbid WebAssembly.";
    root.replaceChildren(screen("The engine did not start", problemBox(`${help}\n${reasonOf(error)}`)));
  },
);
