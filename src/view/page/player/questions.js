// The guesses of an estate as questions: a few before its first headline, and the others beside its table.

import { conflictQuestion } from "./change-list.js";
import { button, element, labeled } from "./dom.js";
import { singleButton, valueField } from "./fields.js";

/** @import {Editing, Inputs, Question} from "./types.js" */

const MOST_OPENING = 4;

export class Questions {
  /**
   * @param {{inputs: Inputs | undefined, draw: () => void}} host
   * @param {Editing} [editing]
   */
  constructor(host, editing) {
    this.host = host;
    this.editing = editing;
    /** @type {Question[]} Those of the last result that had conditions. */
    this.all = [];
    this.showsAll = false;
    /** Whether the headline waits for the answers. */
    this.isOpening = false;
    /** @type {Question[] | undefined} They are chosen once, so that an answer brings up no other. */
    this.opening = undefined;
  }

  /** @param {boolean} isOpening Of a plan that has been imported anew. */
  begin(isOpening) {
    // The headline that the user has been reading does not give way to questions again.
    this.isOpening = isOpening && (this.isOpening || this.opening === undefined);
    this.opening = undefined;
  }

  /** @param {Question[]} questions */
  offer(questions) {
    this.all = questions;
    const decisive = questions.filter(({ can_change_verdict, value }) => can_change_verdict && value);
    this.opening ??= decisive.slice(0, MOST_OPENING);
  }

  /**
   * An answered question leaves before the next result arrives.
   * @param {Question[]} questions
   */
  unanswered(questions) {
    const guessed = this.host.inputs?.guesses.map(({ path }) => path);
    return questions.filter(({ keys }) => !guessed || keys.some((key) => guessed.includes(key)));
  }

  /** What stands in place of the headline. Undefined once the questions are answered or skipped. */
  openingPanel() {
    const open = this.opening && this.unanswered(this.opening);
    if (open?.length === 0) this.isOpening = false;
    if (!this.isOpening) return undefined;
    const skip = () => {
      this.isOpening = false;
      this.host.draw();
    };
    const title = element("h3", "overall", "First, the guesses that decide most");
    const advice = open ? "The list does not say. Enter what you know, or confirm the guess." : "Finding them…";
    const head = element("div", "actions", title, element("span", "dim", advice), button("action", skip, "Skip"));
    const rows = element("div", "", ...(open ?? []).map((question) => this.row(question)));
    return labeled(element("section", "panel opening", head, rows), "First questions");
  }

  /** @param {boolean} isCurrent Whether the result is that of the present text. */
  panel(isCurrent) {
    const { editing } = this;
    const conflicts = editing && this.host.inputs ? editing.conflicts : [];
    const isConflict = (/** @type {string} */ key) => conflicts.some(({ conflict }) => conflict?.path === key);
    const open = (isCurrent ? this.all : this.unanswered(this.all)).filter(({ keys }) => !keys.some(isConflict));
    if (this.isOpening || open.length + conflicts.length === 0) return "";
    const shown = open.filter(({ is_folded }) => this.showsAll || !is_folded);
    const section = element("section", "panel", element("h4", "", "Questions"));
    if (editing) section.append(...conflicts.map((change) => conflictQuestion(change, editing)));
    section.append(element("p", "dim", "The answers below are guesses."), ...shown.map((one) => this.row(one)));
    const folded = open.filter(({ is_folded }) => is_folded);
    if (folded.length > 0) {
      const toggle = () => {
        this.showsAll = !this.showsAll;
        this.host.draw();
      };
      const decisive = folded.filter(({ can_change_verdict }) => can_change_verdict).length;
      const more = `${folded.length} more, of which ${decisive || "none"} can change a verdict`;
      section.append(button("plain", toggle, this.showsAll ? "Show fewer" : more));
    }
    return labeled(section, "Questions");
  }

  /** @param {Question} question */
  row({ text: label, value: guess, answer, keys: paths, reason, is_sum }) {
    const { editing } = this;
    const { inputs } = this.host;
    const row = element("div", "question", element("span", "", label));
    row.title = reason ?? "";
    if (!editing || !inputs) {
      row.append(element("b", "", answer));
      return row;
    }
    const options = inputs.guesses.find(({ path }) => path === paths[0])?.options;
    const { field, send } = valueField(label, { value: guess, text: answer, options, status: "guessed" }, (value, to) =>
      editing.change({ label, from: answer, to, options, edit: { kind: "answer", paths, guess, value, is_sum } }),
    );
    const confirm = labeled(singleButton("action", send, "✓"), `Confirm: ${label}`);
    confirm.title = "Confirm";
    if (guess) row.append(field);
    else if (editing.correctImport) row.append(button("action", editing.correctImport, "Correct…"));
    if (paths.length > 0) row.append(confirm);
    return row;
  }
}
