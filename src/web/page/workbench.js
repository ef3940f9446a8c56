// A scenario in its editor, beside the views that `hadr serve` has too.

import { button, element, labeled, setText } from "../../view/page/player/dom.js";
import { isRefused, keepDraft } from "./drafts.js";
import { Editor } from "./editor.js";
import { GuessPane, guessCount } from "./guesses.js";
import { Thread } from "./thread.js";
import { Viewer } from "./viewer.js";

/** @import {Hunk} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Guess, Key} from "./types.js" */

/** The pause in typing after which the text is checked. */
const TYPING_MILLISECONDS = 150;
const OUTDATED = "The scenario has errors, or has changed meanwhile.";

export class Workbench {
  /**
   * @param {Draft} draft
   * @param {() => void} goHome
   */
  constructor(draft, goHome) {
    this.draft = draft;
    this.goHome = goHome;
    this.editor = new Editor(draft.text, () => this.edited());
    this.guesses = new GuessPane(this);
    this.tools = new Thread("editing");
    this.timer = 0;
    /** The last valid version, which the views describe. */
    this.described = this.editor.version;

    this.unkept = element("p", "caveat", "This browser does not keep your text. Save it before you close the page.");
    this.unkept.hidden = !isRefused(draft);
    const head = element(
      "div",
      "source-head",
      element("b", "", draft.name),
      button("plain", () => this.editor.undo(), "Undo"),
      button("plain", () => this.editor.redo(), "Redo"),
      button("action", () => this.save(), "Save"),
    );
    const parts = [head, this.unkept, this.editor.view.dom, this.editor.help];
    this.source = labeled(element("section", "source", ...parts), "Editor");
    this.toggle = button("save", () => this.showEditor(Boolean(this.source.hidden)), "Hide editor");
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
    const viewer = new Viewer(this.draft.name, { editing: this, goHome: this.goHome, restart: () => this.restart() });
    const { frame, verdicts } = viewer.host;
    frame.addView("Guesses", this.guesses.node).append(" ", this.guessBadge);
    frame.addDownload("Scenario", this.draft.name, () => this.save());
    frame.commands.prepend(this.toggle);
    frame.bar.before(this.source);
    frame.showView("Verdicts");
    verdicts.node.prepend(this.guessNote);
    viewer.host.onVerdicts = ({ explanation }) => this.guesses.showUses(explanation?.objectives ?? []);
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
    const { id } = this.draft;
    this.draft = keepDraft(this.draft, this.editor.text);
    if (this.draft.id !== id) history.replaceState(null, "", `#${this.draft.id}`);
    this.unkept.hidden = !isRefused(this.draft);
    this.viewer.host.markEdited(true);
    this.viewer.host.frame.say("");
    clearTimeout(this.timer);
    const follow = () => (this.viewer.transport.ended ? this.restart() : this.check());
    this.timer = window.setTimeout(follow, TYPING_MILLISECONDS);
  }

  async check() {
    const { text, version } = this.editor;
    const checked = await this.viewer.transport.edit(text);
    if (checked?.guesses) {
      this.described = version;
      this.showGuesses(checked.guesses);
    }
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

  /** @param {boolean} isShown */
  showEditor(isShown) {
    this.source.hidden = !isShown;
    setText(this.toggle, isShown ? "Hide editor" : "Show editor");
  }

  /** @param {number} line */
  showLine(line) {
    this.showEditor(true);
    this.editor.showLine(line, this.described);
  }

  /** @param {Hunk[]} diff */
  applyFix(diff) {
    if (this.editor.text !== this.described.doc.toString()) return this.viewer.host.frame.say(OUTDATED);
    this.showEditor(true);
    this.editor.apply(diff);
    this.offerUndo("The fix is applied.").focus();
  }

  /**
   * @param {Key} guess
   * @param {string} value
   * @param {boolean} withHeirs
   */
  async settle({ path, label }, value, withHeirs) {
    const { text } = this.editor;
    const { frame } = this.viewer.host;
    frame.say(`Setting ${label}…`);
    const settling = this.tools.call("settle", this.draft.name, text, path, value, withHeirs);
    const settled = await settling.finally(() => frame.say(""));
    if (text !== this.editor.text) throw new Error(OUTDATED);
    this.editor.replace(settled);
    this.offerUndo(`Confirmed: ${label} is ${value}.`);
  }

  /**
   * The next edit removes the offer.
   * @param {string} text
   */
  offerUndo(text) {
    const undo = () => {
      this.editor.undo();
      this.editor.view.focus();
    };
    const offer = button("plain", undo, "Undo");
    this.viewer.host.frame.say(text, offer);
    return offer;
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
    else this.editor.undo();
    event.preventDefault();
  }

  save() {
    this.viewer.host.frame.saveAs(this.draft.name, new Blob([this.editor.text], { type: "application/octet-stream" }));
  }
}
