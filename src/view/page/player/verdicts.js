// Each verdict with its reason, the lines that it rests on, and the search for a fix.

import { button, element, labeled } from "./dom.js";
import { overallVerdict } from "./headline.js";

/** @import {Requests} from "./requests.js" */
/** @import {Design, Editing, ExplainedObjective, Fix, Hunk, StudyAnswer, Term} from "./types.js" */

const NO_OBJECTIVES =
  "The replay and the charts show what happens. For a verdict, add a line such as objectives: {recovery: {rto: 5 min}}";
const AWAITED = " awaits the annual estimate.";

export class VerdictPane {
  /**
   * @param {Requests} requests
   * @param {{watch: (when: string) => void, resume: () => void, tryFix: (fix: Fix) => void}} host
   * @param {Editing} [editing]
   */
  constructor(requests, host, editing) {
    this.requests = requests;
    this.host = host;
    this.editing = editing;
    const waiting = element("p", "blank", "The verdicts appear when the failures are simulated.");
    this.content = element("fieldset", "figured", waiting);
    this.node = labeled(element("section", "pane verdicts", this.content), "Verdicts");
    /** @type {Map<string, boolean>} By objective: whether the user has opened or closed it. */
    this.opened = new Map();
    /** @type {Record<string, number>} */
    this.lines = {};
    /** @type {Map<string, HTMLElement>} By the JSON of a current verdict: its card, with any fixes that were found. */
    this.cards = new Map();
    /** Whether it shows the whole study. */
    this.isJudged = false;
    this.expire();
  }

  /** Its lines and fixes belong to an earlier design, so they are disabled. */
  expire() {
    this.node.ariaBusy = "true";
    this.content.disabled = true;
    this.cards.clear();
  }

  /**
   * Current verdicts stay, with their fixes, when the annual estimate or the study of another design ends.
   * @param {StudyAnswer} answer
   * @param {Design} [before] The same design before a change.
   */
  show({ about, document: source, explanation: whole, early }, before) {
    if (!this.content.disabled && this.isJudged === about.is_judged) return;
    const explanation = whole ?? early;
    this.isJudged = about.is_judged;
    this.node.ariaBusy = "false";
    this.content.disabled = false;
    this.lines = about.lines;
    if (!explanation) {
      const retry = button("action", () => this.host.resume(), "Try again");
      this.content.replaceChildren(element("p", "blank", "The study has no result. ", retry));
      return;
    }
    const design = source?.designs[0];
    const { verdict, word, tally } = overallVerdict(explanation);
    const headline = element("h3", `overall ${verdict ?? ""}`, element("span", "tally", tally));
    if (word) headline.prepend(element("span", "word", word));
    headline.append(element("small", "", design?.inventory ?? ""));
    const cards = explanation.objectives.map((objective, index) => {
      const { name } = objective;
      const key = JSON.stringify(objective);
      const shown = this.cards.get(key);
      if (shown) return shown;
      const summary = objectiveSummary(objective, design, before);
      const card = element("details", "panel judged", summary, this.body(objective, design));
      card.open = this.opened.get(name) ?? index === 0;
      summary.addEventListener("click", () => this.opened.set(name, !card.open));
      this.cards.set(key, card);
      return card;
    });
    const notes = (/** @type {string[]} */ texts) => texts.map((text) => element("p", "caveat", text));
    const remarks = notes(explanation.notes);
    const parts = explanation.verdict === "missed" ? [...cards, ...remarks] : [...remarks, ...cards];
    const awaited = (explanation.awaited ?? []).map((name) =>
      element("p", "panel awaited", element("b", "", name), AWAITED),
    );
    const focused = this.content.querySelector(":focus");
    const study = explanation.study ? element("pre", "panel study", explanation.study) : "";
    this.content.replaceChildren(headline, ...notes(about.doubts), study, ...parts, ...awaited);
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    if (cards.length + awaited.length === 0 && !study) this.content.append(element("p", "blank", NO_OBJECTIVES));
    if (explanation.effects) this.content.append(effectsPanel(explanation.effects));
  }

  /**
   * @param {ExplainedObjective} objective
   * @param {Design | undefined} design
   */
  body({ name, verdict, when, worst_case, reason, caveats, conditions, terms, remark }, design) {
    const actions = element("div", "actions");
    const fixes = element("div", "fixes");
    fixes.ariaLive = "polite";
    if (verdict === "missed")
      actions.append(button("action primary find", () => this.findFixes(name, fixes), "Find a fix"));
    if (when && design?.failures.some(({ caption }) => caption.when === when)) {
      actions.append(button("action", () => this.host.watch(when), "Watch the worst case"));
    }
    if (worst_case) actions.append(element("span", "dim", worst_case));
    return element(
      "div",
      "reasons",
      element("p", "", reason),
      actions,
      fixes,
      ...conditions.map((condition) => this.condition(condition)),
      this.table(terms),
      ...(verdict === "missed" ? caveats.map((text) => element("p", "caveat", text)) : []),
      element("p", "dim", remark),
    );
  }

  /** @param {ExplainedObjective["conditions"][number]} condition */
  condition({ text, paths, values }) {
    const keys = paths.map((path, at) => element("span", "", this.link(path), values[at] ? ` (${values[at]})` : ""));
    return element("div", "caveat condition", element("p", "", text), ...keys);
  }

  /** @param {Term[]} terms */
  table([head, ...rows]) {
    if (!head) return "";
    const table = element("table", "terms");
    table.insertRow().append(...[...head.texts, head.path].map((text) => element("th", "", text)));
    for (const { texts, path, is_assumed } of rows) {
      const key = element("td", "", path && this.link(path));
      if (is_assumed) key.append(" ", element("span", "assumed", "assumed"));
      table.insertRow().append(...texts.map((text) => element("td", "", text)), key);
    }
    return table;
  }

  /** @param {string} path */
  link(path) {
    const showLine = this.editing?.showLine;
    const line = this.lines[path];
    if (line === undefined) return element("code", "", path);
    if (!showLine) return element("code", "", `${path}, line ${line}`);
    const link = button("plain", () => showLine(line), element("code", "", path));
    link.title = `Go to line ${line}`;
    return link;
  }

  /**
   * @param {string} objective
   * @param {HTMLElement} list
   */
  async findFixes(objective, list) {
    if (list.ariaBusy === "true") return;
    const say = (/** @type {string} */ text) => list.replaceChildren(element("p", "dim", text));
    say("Trying changes, and verifying each with a full run…");
    list.ariaBusy = "true";
    /** @type {Fix[] | string} */
    const fixes = await this.requests.compute("fixes", { objective });
    list.ariaBusy = "false";
    if (typeof fixes === "string") say(fixes);
    else if (fixes.length === 0) say("No fix was found among the counts, standard edits and shorter times.");
    else list.replaceChildren(...fixes.map((fix) => this.fix(fix)));
  }

  /** @param {Fix} fix */
  fix(fix) {
    const { proposal, verified, cost, caveats, settings, diff } = fix;
    const { editing } = this;
    const head = element("div", "actions", element("b", "", proposal));
    if (settings.length > 0) head.append(button("action", () => this.host.tryFix(fix), "Try it"));
    // An editor takes the diff, and a server the settings.
    const isApplicable = (editing?.showLine ? diff : settings).length > 0;
    if (editing && isApplicable) head.append(button("action primary", () => editing.applyFix(fix), "Apply"));
    return element(
      "div",
      "fix",
      head,
      element("pre", "diff", ...(diff.length > 0 ? diff.flatMap(hunkLines) : [settings.join("\n")])),
      element("p", "verified", `Verified: ${verified}`),
      element("p", "dim", `Cost: ${cost}`),
      ...caveats.map((text) => element("p", "dim", `Check: ${text}`)),
    );
  }
}

/**
 * What limits a verdict is shown even while its reason is folded. A miss shows its cause first.
 * @param {ExplainedObjective} objective
 * @param {Design | undefined} design
 * @param {Design | undefined} before
 */
function objectiveSummary({ name, verdict, word, result, caveats, is_conditional }, design, before) {
  const [now, earlier] = [design, before].map((one) => one?.objectives.find((other) => other.name === name));
  const level = element("span");
  level.style.width = `${100 * (now?.used ?? 0)}%`;
  const figure = element("span", "", result);
  if (now && earlier && (earlier.value !== now.value || earlier.word !== word)) {
    figure.append(" ", element("small", "earlier-figure", `before: ${earlier.word} ${earlier.value}`));
  }
  if (is_conditional) figure.append(" ", element("span", "assumed", "with conditions"));
  const parts = [
    element("span", "word", word),
    element("b", "", now?.label ?? name),
    figure,
    element("span", "used", level),
  ];
  if (verdict !== "missed") parts.push(...caveats.map((text) => element("small", "", text)));
  return element("summary", verdict, ...parts);
}

/** @param {string[][]} rows */
function effectsPanel([head = [], ...rows]) {
  const table = element("table");
  const panel = element("div", "panel effects", table);
  table.insertRow().append(...head.map((text) => element("th", "", text)));
  for (const cells of rows) {
    if (cells.length === 1) panel.append(element("p", "dim", ...cells));
    else if (cells[0]) table.insertRow().append(...cells.map((text) => element("td", "", text)));
    else table.insertRow().append(Object.assign(element("td", "dim", ...cells), { colSpan: head.length }));
  }
  return panel;
}

/** @param {Hunk} hunk */
function hunkLines({ line, removed, added }) {
  return [
    ...removed.map((text, index) => element("del", "", `${line + index} - ${text}`)),
    ...added.map((text, index) => element("ins", "", `${line + index} + ${text}`)),
  ];
}
