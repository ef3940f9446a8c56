// Keeps the plan of a workbench in the browser, and adds the editor of its text.

import { button, element, labeled } from "../../view/page/player/dom.js";
import { filePicker } from "../../view/page/player/screen.js";
import { OUTDATED, Workbench } from "../../view/page/player/workbench.js";
import { findDraft, holdDraft, isOutdated, isUnstored, keepDraft } from "./drafts.js";
import { Editor } from "./editor.js";
import { isList } from "./outline.js";
import { Thread } from "./thread.js";
import { Viewer } from "./viewer.js";

/** @import {Change, Hunk, Plan, Step} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */

/** The pause in typing after which the text is checked. */
const TYPING_MILLISECONDS = 150;
const UNKEPT = "This browser does not keep your text. Save it before you close the page.";
const REMOVED = "Another tab has removed this text from the browser. Save it, or edit it to keep it again.";
const OLDER = "Another tab has changed this scenario. If you edit it here, the browser keeps a second copy. ";
const COPIED = "Another tab has changed this scenario too, so this is now a second copy. The first screen has both.";

export class DraftKeeper {
  /**
   * @param {Draft} draft
   * @param {object} app
   * @param {() => void} app.goHome
   * @param {() => void} app.followHistory
   * @param {(files: File[]) => void} app.openFiles
   * @param {(draft: Draft) => boolean} app.reopenImport
   */
  constructor(draft, app) {
    const { name, origin = draft.text, changes = [], choices } = draft;
    this.draft = draft;
    this.app = app;
    this.editor = new Editor(draft.text, () => this.edited());
    this.tools = new Thread("editing");
    this.timer = 0;
    /** @type {Plan} */
    this.plan = { name, origin: origin.replaceAll("\r\n", "\n"), changes, text: this.editor.text, choices };
    /** @type {Map<string, Change[]>} By text: the changes that led to it, which return with it on "Undo". */
    this.known = new Map([[this.editor.text, changes]]);
    /** The last valid version, which the views describe. */
    this.described = this.editor.version;
    const open = (/** @type {File[]} */ files) => app.openFiles(files);
    const correctImport = () => {
      if (!app.reopenImport(this.draft)) filePicker(open).click();
    };
    this.correctImport = choices && correctImport;
    this.isList = isList(origin);
    this.otherFile = choices && { label: this.isList ? "Import a corrected list…" : "Import corrected files…", open };
    /** @type {(() => void) | undefined} Returns to the plan that this one has updated. */
    this.undoUpdate = undefined;
    /** @param {number} line */
    this.showLine = (line) => {
      this.showEditor(true);
      this.editor.showLine(line, this.described);
    };

    /** Whether another tab has removed the draft since it was last kept. */
    this.isRemoved = false;
    /** Whether the draft has become a second copy, because another tab had changed it. */
    this.isCopy = false;
    this.notice = element("p", "caveat");
    this.showNotice();
    const parts = [element("b", "source-head", name), this.editor.view.dom, this.editor.help];
    this.source = labeled(element("section", "source", ...parts), "Editor");
    this.toggle = button("save", () => this.showEditor(Boolean(this.source.hidden)), "Scenario text");
    /** Whether the editor is as the page has opened it, and has not been used. */
    this.isEditorUnasked = false;

    this.node = element("div");
    this.viewer = this.mount();
    this.check();
    this.tools.call("schema").then((schema) => this.editor.useSchema(schema));
  }

  get bench() {
    return this.viewer.views;
  }

  /**
   * Builds the views around the editor, which outlives them.
   * @returns {Viewer<Workbench>}
   */
  mount() {
    const options = { goHome: () => this.app.goHome(), restart: () => this.restart() };
    const viewer = new Viewer(this.draft.name, options, (root, transport) => new Workbench(root, transport, this));
    const { host } = viewer.views;
    host.frame.opener.before(this.toggle);
    host.frame.problem.after(this.notice);
    host.frame.bar.before(this.source);
    host.onEstate = () => {
      if (this.isEditorUnasked) this.showEditor(false);
    };
    this.node.replaceChildren(viewer.node);
    return viewer;
  }

  restart() {
    this.viewer.close();
    this.viewer = this.mount();
    this.editor.view.focus();
    this.check();
  }

  close() {
    clearTimeout(this.timer);
    this.viewer.close();
    this.tools.end();
    this.editor.view.destroy();
  }

  /** @param {KeyboardEvent} event */
  shortcut(event) {
    this.bench.shortcut(event);
  }

  edited() {
    const { text } = this.editor;
    this.isEditorUnasked = false;
    this.store(text, this.known.get(text) ?? withTyping(this.plan, text));
    this.bench.host.markEdited(true);
    this.bench.host.frame.say("");
    clearTimeout(this.timer);
    const follow = () => (this.viewer.transport.ended ? this.restart() : this.check());
    this.timer = window.setTimeout(follow, this.known.has(text) ? 0 : TYPING_MILLISECONDS);
  }

  /**
   * @param {string} text
   * @param {Change[]} changes
   */
  store(text, changes) {
    const { id } = this.draft;
    this.plan = { ...this.plan, text, changes };
    this.draft = keepDraft(this.draft, text, changes);
    if (this.draft.id !== id || history.state?.draft) this.remember();
    this.isRemoved = false;
    this.isCopy ||= this.draft.id !== id;
    this.showNotice();
    this.bench.showChanges();
  }

  /** After another tab has changed the storage. */
  followDrafts() {
    if (this.draft.changes && !findDraft(this.draft.id)) {
      holdDraft(this.draft);
      this.isRemoved = true;
    }
    this.showNotice();
  }

  /** Undefined unless another tab has changed the draft. */
  newerVersionButton() {
    if (!isOutdated(this.draft)) return undefined;
    return button("plain", () => this.app.followHistory(), "Open the newer version");
  }

  /** Says if the browser does not keep this text, or keeps another in its place. */
  showNotice() {
    const { notice } = this;
    const openNewer = this.newerVersionButton();
    if (openNewer) notice.replaceChildren(OLDER, openNewer);
    else if (isUnstored(this.draft)) notice.replaceChildren(this.isRemoved ? REMOVED : UNKEPT);
    else notice.replaceChildren(this.isCopy ? COPIED : "");
    notice.hidden = notice.textContent === "";
  }

  /** For a reload. A file without changes is not in the storage, so the history of the tab holds it. */
  remember() {
    const draft = this.draft.changes ? undefined : this.draft;
    history.replaceState({ ...history.state, draft, showsEditor: !this.source.hidden }, "", `#${this.draft.id}`);
  }

  async check() {
    const { text, version } = this.editor;
    const checked = await this.viewer.transport.edit(text);
    if (checked?.inputs) {
      this.described = version;
      this.bench.showInputs(checked.inputs, text);
    } else if (checked && !this.bench.inputs) {
      // A file that opens with errors has nothing else to show.
      this.showEditor(true);
    }
    this.bench.showChanges();
    if (!checked || text !== this.editor.text) return;
    this.bench.host.markEdited(false);
    this.editor.showProblems(checked.problems);
  }

  /** @param {boolean} [isWanted] By default, it is shown except for an import or a list of applications. */
  showEditor(isWanted) {
    const isShown = isWanted ?? !this.draft.choices;
    this.isEditorUnasked = isWanted === undefined;
    this.source.hidden = !isShown;
    this.toggle.ariaPressed = String(isShown);
    this.remember();
  }

  /**
   * @param {Step} step
   * @param {Hunk[]} diff
   */
  async take(step, diff) {
    const current = this.plan;
    const { change } = step;
    const isPatched = change && diff.length > 0;
    // A revision also records what a fix replaces, but only a diff can change every text.
    const revised = await this.tools.call("revise", current, step).catch((error) => {
      if (!isPatched) throw error;
      return { ...current, changes: [...current.changes, change] };
    });
    const { changes } = revised;
    const text = isPatched ? patched(current.text, diff) : revised.text;
    if (this.plan !== current) throw new Error(OUTDATED);
    this.known.set(current.text, current.changes).set(text, changes);
    if (text === current.text) this.store(text, changes);
    else this.editor.replace(text);
  }

  async undo() {
    const { text } = this.plan;
    this.editor.undo();
    if (this.editor.text !== text) return true;
    this.undoUpdate?.();
    return this.undoUpdate !== undefined;
  }

  async redo() {
    this.editor.redo();
  }

  async compare() {
    const [answered, positions] = await this.tools.call("comparison", this.plan);
    await this.viewer.transport.compareWith(answered);
    return positions;
  }
}

/**
 * All typing between two other changes is one change.
 * @param {Plan} plan
 * @param {string} after
 * @returns {Change[]}
 */
function withTyping({ text, changes }, after) {
  const last = changes.at(-1)?.edit;
  const continues = last?.kind === "text" && last.after === text;
  const earlier = continues ? changes.slice(0, -1) : changes;
  const before = continues ? last.before : text;
  if (before === after) return earlier;
  return [...earlier, { label: "Edited the scenario text", edit: { kind: "text", before, after } }];
}

/**
 * @param {string} text
 * @param {Hunk[]} diff
 */
function patched(text, diff) {
  const lines = text.split("\n");
  for (const { line, removed, added } of diff.toReversed()) lines.splice(line - 1, removed.length, ...added);
  return lines.join("\n");
}
