// The questions beside the table of an estate: what was not read, conflicts with the list, doubtful cells and guesses.

import { conflictQuestion } from "./change-list.js";
import { unreadQuestion } from "./columns.js";
import { button, element, labeled } from "./dom.js";
import { singleButton, valueField } from "./fields.js";
import { openColumns, readingQuestion } from "./reading.js";

/** @import {Editing, Inputs, Question} from "./types.js" */

/** The text of a question names this many of its subjects. */
const NAMED = 2;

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
  }

  /** An answered question leaves before the next result arrives. */
  unanswered() {
    const open = this.host.inputs?.open;
    return this.all.filter(({ keys }) => !open || keys.some((key) => open.includes(key)));
  }

  /** @param {boolean} isCurrent Whether the result is that of the present text. */
  panel(isCurrent) {
    const { editing } = this;
    const conflicts = editing && this.host.inputs ? editing.conflicts : [];
    const isConflict = (/** @type {string} */ key) => conflicts.some(({ conflict }) => conflict?.path === key);
    const open = (isCurrent ? this.all : this.unanswered()).filter(({ keys }) => !keys.some(isConflict));
    if (open.length + conflicts.length === 0) return "";
    const shown = open.filter(({ is_folded }) => this.showsAll || !is_folded);
    const section = element("section", "panel", element("h4", "", "Questions"));
    if (editing) section.append(...conflicts.map((change) => conflictQuestion(change, editing)));
    const firstGuess = shown.find(({ kind }) => kind === "guess");
    for (const question of shown) {
      if (question === firstGuess) section.append(element("p", "dim", "The answers below are guesses."));
      section.append(this.withSamples(question) || this.row(question));
    }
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

  /**
   * The question on the reading, or on what was not read, if the list is at hand. No scenario has the cells of those columns.
   * @param {Question} question
   */
  withSamples({ kind }) {
    const reading = this.editing?.reading;
    if (!reading || !this.host.inputs) return "";
    const { survey, choose } = reading;
    if (kind === "reading") return readingQuestion(survey, choose, openColumns(survey, choose));
    return kind === "unread" ? unreadQuestion(survey, choose) : "";
  }

  /** @param {Question} question */
  row({ kind, text: label, value: guess, answer, keys: paths, subjects, reason, is_sum }) {
    const { editing } = this;
    const { inputs } = this.host;
    const wording = element("div", "", label);
    if (subjects.length > NAMED) {
      wording.append(element("details", "dim", element("summary", "", `All ${subjects.length}`), subjects.join("; ")));
    }
    const row = element("div", `question ${kind}-question`, wording);
    row.title = reason ?? "";
    if (!editing || !inputs) {
      row.append(element("b", "", answer));
      return row;
    }
    /** @type {(value: string, to: string) => Promise<string>} */
    const submit = (value, to) =>
      editing.change({ label, from: answer, to, options, edit: { kind: "answer", paths, guess, value, is_sum } });
    const options = inputs.guesses.find(({ path }) => path === paths[0])?.options;
    const { field, send } = valueField(label, { value: guess, text: answer, options, status: "guessed" }, submit);
    if (kind === "rate") {
      row.append(field);
      return row;
    }
    if (kind === "guess") row.append(field);
    else if (editing.correctImport) row.append(button("action", editing.correctImport, "Correct…"));
    // Only the import screen can write a reading into the choices, and nobody confirms what is not shown.
    if (kind === "reading") return row;
    if (kind === "unread") {
      row.append(singleButton("action", () => submit("", "ignored"), "Ignore the rest"));
      return row;
    }
    const confirm = labeled(singleButton("action", send, "✓"), `Confirm: ${label}`);
    confirm.title = "Confirm";
    row.append(confirm);
    return row;
  }
}
