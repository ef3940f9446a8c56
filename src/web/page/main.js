// Starts `hadr.html`, and moves between its screens. The address names the open draft, so a reload returns to it.

import { button, element } from "../../view/page/player/dom.js";
import { reasonOf } from "../../view/page/player/requests.js";
import { allDrafts, findDraft, keepDraft, newDraft } from "./drafts.js";
import { draftOfFile } from "./handover.js";
import { ImportScreen } from "./importing.js";
import { problemBox, screen } from "./screen.js";
import { startScreen } from "./start.js";
import { compileEngine, embedded, Thread } from "./thread.js";
import { Viewer } from "./viewer.js";
import { Workbench } from "./workbench.js";

/** @import {Draft} from "./drafts.js" */
/** @import {Plan} from "./importing.js" */
/** @import {Catalog, Input} from "./types.js" */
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
    // This captures, since the editor would insert a dropped file into its text.
    for (const type of /** @type {const} */ (["dragover", "drop"]))
      addEventListener(type, (event) => this.drag(event), true);
    addEventListener("keydown", (event) => {
      if ((event.ctrlKey || event.metaKey) && !event.altKey && !event.defaultPrevented) this.screen?.shortcut?.(event);
    });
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

  /** @param {DragEvent} event */
  drag(event) {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.type === "drop") this.openFiles(Array.from(event.dataTransfer.files));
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
      if (found?.kind === "scenario") this.openScenario(await draftOfFile(thread, first.name, found.text));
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
    const workbench = new Workbench(draft, this);
    this.show(workbench);
    workbench.showEditor(showsEditor);
    return workbench;
  }

  /** @param {{draft: Draft, problem: string}} opened */
  openScenario({ draft, problem }) {
    this.openDraft(draft).viewer.host.frame.say(problem);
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
    const viewer = new Viewer(file.name, { result: file.bytes, goHome: () => this.goHome(), restart });
    this.show(viewer);
    viewer.host.frame.say(note);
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
    const accept = (/** @type {Plan} */ { origin, choices, text, changes }) => {
      this.imported = { origin, files };
      this.openDraft(keepDraft({ ...newDraft(name, origin), choices }, text, changes)).announceImport();
    };
    const earlier = draft && { draft, isLikely: draft === likely };
    this.show(new ImportScreen(files, { accept, cancel: () => this.goHome() }, earlier));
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
