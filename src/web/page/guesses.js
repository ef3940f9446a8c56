// The guessed values of the baseline, each with a field in which to confirm or correct it.

import { button, element, labeled, setText } from "../../view/page/player/dom.js";
import { reasonOf } from "../../view/page/player/requests.js";

/** @import {ExplainedObjective} from "../../view/page/player/types.js" */
/** @import {Guess} from "./types.js" */

const ADVICE = "Enter the real value, or confirm the guess. Begin with those that a verdict rests on.";

export class GuessPane {
  /** @param {{settle: (guess: Guess, value: string) => Promise<void>, showLine: (line: number) => void}} host */
  constructor(host) {
    this.host = host;
    this.title = element("h3", "overall");
    this.title.tabIndex = -1;
    this.list = element("div", "panel figured");
    this.node = element("section", "pane guesses", this.title, element("p", "dim", ADVICE), this.list);
    /** @type {Map<string, {input: HTMLInputElement, uses: HTMLElement}>} By path. */
    this.rows = new Map();
    /** @type {ExplainedObjective[]} */
    this.objectives = [];
  }

  /**
   * Keeps what has been typed into other fields. The focus stays in its row, or passes to the next.
   * @param {Guess[]} guesses
   */
  show(guesses) {
    const earlier = this.rows;
    const focused = [...this.list.children].findIndex((row) => row.contains(document.activeElement));
    this.rows = new Map();
    setText(this.title, guessCount(guesses));
    this.list.replaceChildren(...guesses.map((guess) => this.row(guess, earlier.get(guess.path)?.input)));
    this.showUses(this.objectives);
    if (focused >= 0) ([...this.rows.values()][focused]?.input ?? this.title).focus();
  }

  /** @param {ExplainedObjective[]} objectives */
  showUses(objectives) {
    this.objectives = objectives;
    for (const [path, { uses }] of this.rows) {
      const resting = objectives.filter(
        ({ terms, conditions }) =>
          terms.some((term) => term.path === path) || conditions.some(({ paths }) => paths.includes(path)),
      );
      setText(uses, resting.length > 0 ? `Affects ${resting.map(({ name }) => name).join(", ")}` : "");
    }
  }

  /**
   * @param {Guess} guess
   * @param {HTMLInputElement} [earlier]
   */
  row(guess, earlier) {
    const { path, label, line, value, heirs } = guess;
    const input = labeled(element("input"), label);
    input.defaultValue = value;
    input.spellcheck = false;
    if (earlier?.defaultValue === value) input.value = earlier.value;
    const uses = element("small", "uses");
    const refusal = element("small", "refusal");
    refusal.ariaLive = "polite";
    const about = element("div", "", element("b", "", label), " ");
    if (line) about.append(button("plain", () => this.host.showLine(line), `line ${line}`));
    if (heirs.length > 0) about.append(element("small", "dim", `Also sets ${heirs.join(", ")}`));
    about.append(uses, refusal);
    const form = element("form", "guess", about, input, element("button", "action", "Confirm"));
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.host.settle(guess, input.value.trim()).catch((error) => setText(refusal, reasonOf(error)));
    });
    this.rows.set(path, { input, uses });
    return form;
  }
}

/** @param {Guess[]} guesses */
export function guessCount({ length }) {
  return length === 1 ? "1 value is a guess" : `${length || "No"} values are guesses`;
}
