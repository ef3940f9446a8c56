// The verdict on the whole design in one line, which stands above the replay and leads to the reasons.

import { button, element } from "./dom.js";

/** @import {Design, Explanation} from "./types.js" */

/**
 * While objectives await the annual estimate, only a miss decides the design.
 * @param {Explanation} explanation
 */
export function overallVerdict({ verdict, word, tally, objectives, awaited = [] }) {
  if (awaited.length === 0) return { verdict, word, tally };
  const waiting = `${awaited.length} ${awaited.length === 1 ? "awaits" : "await"} the annual estimate`;
  if (objectives.length === 0) return { verdict: null, word: null, tally: `No verdict yet: ${waiting}` };
  const soFar = `So far ${tally}; ${waiting}`;
  return verdict === "missed" ? { verdict, word, tally: soFar } : { verdict: null, word: null, tally: soFar };
}

export class Headline {
  /** @param {() => void} showVerdicts */
  constructor(showVerdicts) {
    this.content = button("figured", showVerdicts, element("span", "dim", "The verdicts appear here."));
    this.node = element("div", "standing", this.content);
    this.expire();
  }

  expire() {
    this.node.ariaBusy = "true";
  }

  /**
   * @param {Explanation | null} explanation
   * @param {Design | undefined} design
   * @param {string[]} doubts
   */
  show(explanation, design, doubts) {
    this.node.ariaBusy = "false";
    const { verdict, word, tally } = explanation ? overallVerdict(explanation) : { tally: "The study has no result" };
    // Misses come first, and then the objective with the least margin.
    const first = explanation?.objectives[0];
    const result = first ? `${first.name}: ${first.result}` : "";
    const notes = [...doubts, ...(explanation?.notes ?? [])];
    const overload = design?.overload ? `▲ ${design.overload}` : "";
    this.content.className = `figured ${verdict ?? ""}`;
    this.content.title = [tally, result, ...notes].filter(Boolean).join("\n");
    this.content.replaceChildren(
      word ? element("span", "word", word) : "",
      element("b", "", tally),
      overload && element("span", "overload", overload),
      notes.length > 0
        ? element("span", "assumed", `${notes.length} ${notes.length === 1 ? "caveat" : "caveats"}`)
        : "",
      element("span", "dim", [result, ...doubts].filter(Boolean).join(" · ")),
      element("span", "plain", "Reasons"),
    );
  }
}
