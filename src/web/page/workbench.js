// A scenario with its changes and its editor, beside the views that `hadr serve` has too.

import { button, element, labeled, setText } from "../../view/page/player/dom.js";
import { reasonOf } from "../../view/page/player/requests.js";
import { ChangePane } from "./change-list.js";
import { answers, applyChange, describe, patched, replay, withTyping } from "./changes.js";
import { isRefused, keepDraft } from "./drafts.js";
import { Editor } from "./editor.js";
import { GuessPane, guessCount } from "./guesses.js";
import { withRecord } from "./handover.js";
import { filePicker } from "./screen.js";
import { Thread } from "./thread.js";
import { Viewer } from "./viewer.js";

/** @import {Change, Fix, Inputs} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Guess} from "./types.js" */
/** @import {Revision} from "./changes.js" */

/** The pause in typing after which the text is checked. */
const TYPING_MILLISECONDS = 150;
const OUTDATED = "The scenario has errors, or has changed meanwhile.";

export class Workbench {
  /**
   * @param {Draft} draft
   * @param {{goHome: () => void, openFiles: (files: File[]) => void, reopenImport: (draft: Draft) => boolean}} app
   */
  constructor(draft, app) {
    this.draft = draft;
    this.app = app;
    this.editor = new Editor(draft.text, () => this.edited());
    this.guesses = new GuessPane(this);
    this.tools = new Thread("editing");
    this.timer = 0;
    this.origin = (draft.origin ?? draft.text).replaceAll("\r\n", "\n");
    /** @type {Revision} */
    this.revision = { text: this.editor.text, changes: draft.changes ?? [] };
    /** @type {Map<string, Change[]>} By text: the changes that led to it, which return with it on "Undo". */
    this.known = new Map([[this.editor.text, this.revision.changes]]);
    /** Each change waits for the one before it. */
    this.queue = Promise.resolve("");
    /** @type {Inputs | undefined} */
    this.inputs = undefined;
    const picker = filePicker((files) => app.openFiles(files));
    this.changeList = new ChangePane(this, draft.choices && (() => picker.click()));
    const correctImport = () => {
      if (!app.reopenImport(this.draft)) picker.click();
    };
    this.correctImport = draft.choices && correctImport;
    /** The last valid version, which the views describe. */
    this.described = this.editor.version;

    this.unkept = element("p", "caveat", "This browser does not keep your text. Save it before you close the page.");
    this.unkept.hidden = !isRefused(draft);
    const parts = [element("b", "source-head", draft.name), this.editor.view.dom, this.editor.help];
    this.source = labeled(element("section", "source", ...parts), "Editor");
    this.toggle = button("save", () => this.showEditor(Boolean(this.source.hidden)), "Scenario text");
    /** Whether the editor is as the page has opened it, and has not been used. */
    this.isEditorUnasked = false;
    this.guessBadge = element("span", "assumed");
    this.guessNote = element("p", "caveat guess-note");
    this.guessNote.hidden = true;

    this.node = element("div");
    this.viewer = this.mount();
    this.check();
    this.tools.call("schema").then((schema) => this.editor.useSchema(schema));
  }

  /** Builds the views around the editor, which outlives them. */
  mount() {
    const goHome = () => this.app.goHome();
    const restart = () => this.restart();
    const viewer = new Viewer(this.draft.name, { editing: this, goHome, restart });
    const { frame, verdicts } = viewer.host;
    frame.addView("Changes", this.changeList.node).append(this.changeList.count);
    frame.addView("Guesses", this.guesses.node).append(" ", this.guessBadge);
    frame.addDownload("Scenario", this.draft.name, () => this.download(() => this.editor.text));
    const undo = button("save", () => this.undo(), "Undo");
    const redo = button("save", () => this.editor.redo(), "Redo");
    frame.commands.prepend(undo, redo, this.toggle);
    frame.commands.append(button("save primary", () => this.save(), "Save"));
    frame.problem.after(this.unkept);
    frame.bar.before(this.source);
    // The verdicts of an import say what it had to guess.
    frame.showView(this.draft.choices ? "Verdicts" : "Replay");
    verdicts.node.prepend(this.guessNote);
    viewer.host.onVerdicts = ({ explanation }) => this.guesses.showUses(explanation?.objectives ?? []);
    viewer.host.onEstate = () => {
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

  edited() {
    const { text } = this.editor;
    this.isEditorUnasked = false;
    this.store({ text, changes: this.known.get(text) ?? withTyping(this.revision, text) });
    this.viewer.host.markEdited(true);
    this.viewer.host.frame.say("");
    clearTimeout(this.timer);
    const follow = () => (this.viewer.transport.ended ? this.restart() : this.check());
    this.timer = window.setTimeout(follow, this.known.has(text) ? 0 : TYPING_MILLISECONDS);
  }

  /** @param {Revision} revision */
  store(revision) {
    const { id } = this.draft;
    this.revision = revision;
    this.draft = keepDraft(this.draft, revision.text, revision.changes);
    if (this.draft.id !== id || history.state?.draft) this.remember();
    this.unkept.hidden = !isRefused(this.draft);
    this.changeList.show(revision.changes);
  }

  /** For a reload. A file without changes is not in the storage, so the history of the tab holds it. */
  remember() {
    const draft = this.draft.changes ? undefined : this.draft;
    history.replaceState({ draft, showsEditor: !this.source.hidden }, "", `#${this.draft.id}`);
  }

  async check() {
    const { text, version } = this.editor;
    const checked = await this.viewer.transport.edit(text);
    if (checked?.inputs) {
      this.described = version;
      this.inputs = checked.inputs;
      this.showGuesses(checked.inputs.guesses);
      this.viewer.host.applications.draw();
      this.changeList.title = checked.inputs.title ?? "";
    } else if (checked && !this.inputs) {
      // A file that opens with errors has nothing else to show.
      this.showEditor(true);
    }
    this.changeList.show(this.revision.changes);
    if (!checked || text !== this.editor.text) return;
    this.viewer.host.markEdited(false);
    this.editor.showProblems(checked.problems);
  }

  /** @param {Guess[]} guesses */
  showGuesses(guesses) {
    this.guesses.show(guesses);
    setText(this.guessBadge, guesses.length > 0 ? String(guesses.length) : "");
    const review = button("plain", () => this.viewer.host.frame.showView("Guesses").focus(), "Review the guesses");
    this.guessNote.replaceChildren(`${guessCount(guesses)}. `, review);
    this.guessNote.hidden = guesses.length === 0;
  }

  /** @param {boolean} [isWanted] By default, it is shown except for an import or a list of applications. */
  showEditor(isWanted) {
    const isShown = isWanted ?? !this.draft.choices;
    this.isEditorUnasked = isWanted === undefined;
    this.source.hidden = !isShown;
    this.toggle.ariaPressed = String(isShown);
    this.remember();
  }

  /** @param {number} line */
  showLine(line) {
    this.showEditor(true);
    this.editor.showLine(line, this.described);
  }

  /** The answers belong to both sides of "before and after". Returns the other changes that alter a value, in words. */
  async prepareComparison() {
    const { changes } = this.revision;
    const before = await replay(this.tools, this.draft.name, this.origin, answers(changes));
    await this.viewer.transport.compareWith(before.text);
    const shared = before.changes.filter(({ refusal }) => !refusal).map(({ edit }) => edit);
    const alters = (/** @type {Change} */ { edit }) => edit.kind !== "answer" || edit.value !== edit.guess;
    return changes.filter((one) => !one.refusal && !shared.includes(one.edit) && alters(one)).map(describe);
  }

  showComparison() {
    this.viewer.host.showChart("changes");
  }

  /** @param {Change} change */
  change(change) {
    return this.revise(describe(change), (revision) => applyChange(this.tools, this.draft.name, revision, change));
  }

  /** @param {Fix} fix */
  async applyFix({ summary, settings, diff }) {
    const { host } = this.viewer;
    const verified = this.described.doc.toString();
    /** @type {Change} */
    const change = { label: summary, edit: { kind: "fix", variant: host.variant, settings } };
    const refusal = await this.revise(`Applied: ${summary}`, async (revision) => {
      if (revision.text !== verified) throw new Error(OUTDATED);
      if (diff.length === 0) return applyChange(this.tools, this.draft.name, revision, change);
      return { text: patched(revision.text, diff), changes: [...revision.changes, change] };
    });
    if (!refusal) host.frame.message.querySelector("button")?.focus();
  }

  /** Returns why a value was not kept, or an empty text. */
  async keepTrial() {
    const { host } = this.viewer;
    const { variant, trying } = host;
    const labels = trying.descriptions();
    const settings = trying.settings();
    const refusal = await this.change({ label: labels.join("; "), edit: { kind: "trial", variant, settings } });
    if (!refusal) host.resetTrial();
    return refusal;
  }

  /**
   * Makes all changes again, without one or with another in its place.
   * @param {Change} old
   * @param {Change} [replacement]
   */
  replaceChange(old, replacement) {
    return this.revise(replacement ? describe(replacement) : `Reverted: ${describe(old)}`, async ({ changes }) => {
      const wanted = changes.flatMap((change) => (change.edit === old.edit ? (replacement ?? []) : change));
      const revision = await replay(this.tools, this.draft.name, this.origin, wanted);
      const broken = revision.changes.find(({ refusal }, index) => refusal && !wanted[index]?.refusal);
      if (!broken) return revision;
      if (broken.edit === replacement?.edit) throw new Error(broken.refusal);
      throw new Error(`A later change depends on this one. First revert “${describe(broken)}”.`);
    });
  }

  /**
   * One step of the history. Shows and returns why it is refused, or returns an empty text.
   * @param {string} message
   * @param {(current: Revision) => Promise<Revision>} next
   */
  revise(message, next) {
    const done = this.queue.then(async () => {
      const current = this.revision;
      const revision = await next(current);
      if (this.revision !== current) throw new Error(OUTDATED);
      this.known.set(current.text, current.changes).set(revision.text, revision.changes);
      if (revision.text === current.text) {
        this.store(revision);
        this.viewer.host.applications.draw();
      } else {
        this.editor.replace(revision.text);
        this.viewer.host.frame.say(
          message,
          button("plain", () => this.undo(), "Undo"),
        );
      }
      return "";
    });
    this.queue = done.catch((error) => {
      this.viewer.host.frame.say(`Not changed: ${reasonOf(error)}`);
      return reasonOf(error);
    });
    return this.queue;
  }

  /** The history of the editor ends at a reload, but the list of changes does not. */
  undo() {
    const { text, changes } = this.revision;
    this.editor.undo();
    if (this.editor.text !== text || changes.length === 0) return;
    const { frame } = this.viewer.host;
    frame.showView("Changes").focus();
    frame.say("Choose the earlier change to revert.");
  }

  /** A new plan begins with its questions, and an updated one says what it has kept. */
  announceImport() {
    const { changes } = this.revision;
    const { frame, applications } = this.viewer.host;
    applications.questions.isOpening = changes.length === 0;
    const kept = changes.filter(({ refusal }) => !refusal).length;
    const review = button("plain", () => frame.showView("Changes").focus(), "Review");
    if (changes.length > 0) frame.say(`Kept ${kept} of your ${changes.length} answers and changes.`, review);
  }

  /** @param {KeyboardEvent} event A key with Ctrl that the editor has not taken. */
  shortcut(event) {
    const { target, shiftKey } = event;
    const key = event.key.toLowerCase();
    // A field undoes its own typing.
    const isTyping = target instanceof HTMLInputElement && target.value !== target.defaultValue;
    if (key === "s") this.save();
    else if (isTyping || !["y", "z"].includes(key)) return;
    else if (key === "y" || shiftKey) this.editor.redo();
    else this.undo();
    event.preventDefault();
  }

  /** An import or a list of applications keeps its changes, so that it can be handed over. JSON has no comments. */
  save() {
    this.download(() => {
      const { text, changes } = this.revision;
      const { choices } = this.draft;
      const isPlan = choices || (!this.viewer.host.estateTab.hidden && changes.length > 0);
      const isJson = /\.json$/i.test(this.draft.name) || text.trimStart().startsWith("{");
      return isPlan && !isJson ? withRecord(text, { origin: this.origin, changes, choices }) : text;
    });
  }

  /** @param {() => string} content */
  download(content) {
    const { frame, tried, trying } = this.viewer.host;
    frame.saveAs(this.draft.name, new Blob([content()], { type: "application/octet-stream" }));
    const keepAndSave = async () => {
      if (!(await this.keepTrial())) this.download(content);
    };
    if (trying.values.size > 0) {
      const omitted = trying.descriptions().join("; ");
      frame.say(
        `Saved without the values that you are trying (${omitted}).`,
        button("plain", keepAndSave, "Keep and save"),
      );
    } else if ([...tried.values()].some(({ size }) => size > 0)) {
      frame.say("Saved without the values that you are trying on another design.");
    }
  }
}
