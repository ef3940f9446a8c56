// The lists beside the picture: failures, objectives and events.

import { button, element, labeled, reveal, setAttribute, setTabStop, setText, shape, useArrowKeys } from "./dom.js";
import { eventMarker } from "./timeline.js";

/** @import {Design, EventClass, Objective, TimelineEvent} from "./types.js" */
/** @import {Axis} from "./axis.js" */

/** The most lines below a failure for the objectives whose worst case it is. */
const WORST_CASES = 3;
/** A longer list of failures gets a filter. */
const UNFILTERED = 12;

/**
 * @param {string} title
 * @param {Node | string} aside
 */
export function heading(title, aside) {
  return element("div", "list-head", element("h3", "", title), aside);
}

export class FailureList {
  /** @param {(when: string) => void} choose */
  constructor(choose) {
    this.choose = choose;
    this.count = element("span");
    this.filter = labeled(element("input"), "Filter the failures");
    this.filter.type = "search";
    this.filter.placeholder = "Filter";
    this.filter.hidden = true;
    this.list = element("div", "scrolling");
    this.node = element("div", "failures", heading("Failures", this.count), this.filter, this.list);
    /** @type {Map<string, HTMLElement>} */
    this.items = new Map();
    /** @type {Design | undefined} */
    this.design = undefined;
    this.when = "";
    useArrowKeys(this.list);
    this.filter.addEventListener("input", () => this.fill());
  }

  /** @param {Design | undefined} design */
  show(design) {
    if (design === this.design) return;
    this.design = design;
    const failures = this.listed();
    const simulated = (design?.simulated ?? 0) + failures.filter(({ is_unlisted }) => is_unlisted).length;
    const part = failures.length < simulated ? `${failures.length} of ` : "";
    setText(this.count, `${part}${simulated}, by impact`);
    this.filter.hidden = failures.length <= UNFILTERED;
    this.fill();
  }

  /** @param {string} when */
  select(when) {
    this.when = when;
    for (const [name, node] of this.items) setAttribute(node, "aria-current", String(name === when));
    const current = this.items.get(when);
    setTabStop(this.list, current);
    if (current) reveal(this.list, current);
  }

  /** The outage of the only site, which no objective judges, follows the severe failures at the top. */
  listed() {
    const all = this.design?.failures ?? [];
    const judged = all.filter(({ is_unlisted }) => !is_unlisted);
    const onlySite = all.filter(({ is_unlisted, target }) => is_unlisted && target?.place);
    const firstMild = judged.findIndex(({ caption }) => !caption.is_severe);
    return judged.toSpliced(firstMild < 0 ? judged.length : firstMild, 0, ...onlySite);
  }

  fill() {
    const words = this.filter.hidden ? [] : this.filter.value.toLowerCase().split(" ");
    const focused = [...this.items].find(([, node]) => node === document.activeElement)?.[0];
    this.items.clear();
    for (const { caption, target } of this.listed()) {
      const { when, label, recovery, impact, is_severe } = caption;
      if (!words.every((word) => label.toLowerCase().includes(word))) continue;
      const time = element("b", is_severe ? "severe" : "", is_severe ? `! ${recovery}` : recovery);
      const name = target?.instance && label === `instance ${target.instance}` ? target.instance : label;
      const parts = [element("span", "", name), time, element("small", "", impact)];
      if (caption.frequency) parts.push(element("small", "frequency", caption.frequency));
      if (caption.overload) parts.push(element("small", "overload", `▲ ${caption.overload}`));
      const decided = (this.design?.objectives ?? []).filter((other) => other.when === when && other.used > 0);
      const named = decided.length > WORST_CASES ? decided.slice(0, WORST_CASES - 1) : decided;
      for (const { name, label = name, verdict } of named)
        parts.push(element("small", `decides ${verdict}`, `worst case: ${label}`));
      const [next, ...rest] = decided.slice(named.length);
      if (next) parts.push(element("small", `decides ${next.verdict}`, `and of ${rest.length + 1} more objectives`));
      const node = button("failure", () => this.choose(when), ...parts);
      this.items.set(when, node);
    }
    this.list.replaceChildren(...this.items.values());
    this.select(this.when);
    if (focused !== undefined) this.items.get(focused)?.focus();
  }
}

export class ObjectiveList {
  /** @param {(when: string) => void} choose */
  constructor(choose) {
    this.choose = choose;
    this.tally = element("span");
    this.list = element("div", "scrolling");
    this.node = element("div", "objectives", heading("Objectives", this.tally), this.list);
    /** @type {string[]} */
    this.dimmed = [];
    /** @type {Set<string>} The objectives whose reasons the user has unfolded. */
    this.unfolded = new Set();
    useArrowKeys(this.list);
  }

  /**
   * @param {Design | undefined} design
   * @param {string[]} doubts
   * @param {Design} [before] The same design before a change.
   */
  show(design, doubts, before) {
    this.node.ariaBusy = "false";
    setText(this.tally, design?.tally ?? "");
    const items = (design?.objectives ?? []).map((objective) => {
      const earlier = before?.objectives.find(({ name }) => name === objective.name);
      const hasReplay = design?.failures.some(({ caption }) => caption.when === objective.when) ?? false;
      const asks = element("small", "asks", objective.asks ? `target: ${objective.asks}` : "");
      return element("div", "judgment", this.verdict(objective, earlier, hasReplay), asks, ...this.fold(objective));
    });
    const notes = [...(design?.notes ?? []), ...doubts].map((text) => element("p", "doubt", text));
    this.list.replaceChildren(...items, ...notes);
    if (before?.inventory && before.inventory !== design?.inventory)
      this.list.prepend(element("p", "before", `before: ${before.inventory}`));
    if (design?.inventory) this.list.prepend(element("p", "inventory", design.inventory));
    if (design?.overload) this.list.prepend(element("p", "overload", `▲ ${design.overload}`));
    setTabStop(this.list);
    this.dim(this.dimmed);
  }

  /**
   * @param {Objective} objective
   * @param {Objective | undefined} earlier The same before a change.
   * @param {boolean} hasReplay Whether its worst case has one.
   */
  verdict({ name, label = name, verdict, word, value, result, used, when }, earlier, hasReplay) {
    const level = element("span");
    level.style.width = `${100 * used}%`;
    const bar = element("span", "used", level);
    bar.title = "The share of the limit that is used";
    const parts = [element("span", "word", word), element("span", "", label), element("b", "", value), bar];
    if (earlier && (earlier.value !== value || earlier.word !== word))
      parts.push(element("small", "before", `before: ${earlier.word} ${earlier.value}`));
    const classes = `objective ${verdict}`;
    const node = hasReplay
      ? button(classes, () => this.choose(when ?? ""), ...parts)
      : element("div", classes, ...parts);
    node.dataset.name = name;
    node.title = hasReplay ? `${result}. Click to replay the worst case.` : result;
    return node;
  }

  /**
   * The reasons of a verdict, and the button that unfolds them. A summary would be out of reach of the arrow keys.
   * @param {Objective} objective
   */
  fold({ name, label = name, remark, reason = [], caveats = [] }) {
    const lines = [remark ?? "", ...reason, ...caveats].filter(Boolean);
    if (lines.length === 0) return [];
    const content = element("div", "folded", ...lines.map((line) => element("small", "", line)));
    const draw = () => {
      content.hidden = !this.unfolded.has(name);
      toggle.ariaExpanded = String(!content.hidden);
    };
    const turn = () => {
      if (!this.unfolded.delete(name)) this.unfolded.add(name);
      draw();
    };
    const toggle = labeled(button("plain why", turn, "Why"), `Why: ${label}`);
    draw();
    return [toggle, content];
  }

  /** @param {string[]} names The objectives that do not cover the failure that is shown. */
  dim(names) {
    this.dimmed = names;
    for (const node of this.list.querySelectorAll(".objective")) {
      node.classList.toggle("uncovered", names.includes(node.getAttribute("data-name") ?? ""));
    }
  }

  /** Grays out the verdicts, which are those of an earlier design. */
  expire() {
    this.node.ariaBusy = "true";
  }

  /** @param {boolean} isRunning Whether new verdicts are on their way, if those in the list have expired. */
  showWait(isRunning) {
    if (this.node.ariaBusy === "true") setText(this.tally, isRunning ? "simulating…" : "not simulated");
  }
}

export class EventList {
  /** @param {(time: number) => void} seek */
  constructor(seek) {
    /** @type {EventClass[]} */
    const kinds = ["failure", "operator", "recovery"];
    this.seek = seek;
    this.list = element("div", "scrolling");
    const keys = element("span", "keys", ...kinds.flatMap((kind) => [eventIcon(kind), kind]));
    this.node = element("div", "events", heading("Events", keys), this.list);
    /** @type {{at: number, node: HTMLElement}[]} */
    this.items = [];
    /** @type {HTMLElement | undefined} */
    this.current = undefined;
    useArrowKeys(this.list);
  }

  /**
   * @param {TimelineEvent[]} events
   * @param {Axis} axis
   */
  show(events, axis) {
    this.items = [...new Set(events.map(({ at }) => at))].map((at) => {
      const together = events.filter((event) => event.at === at);
      const lines = together.map((event) => element("span", "line", eventIcon(event.class), event.text));
      const parts = [element("time", "", axis.clock(at)), element("span", "", ...lines)];
      return { at, node: button("event", () => this.seek(at), ...parts) };
    });
    this.list.replaceChildren(...this.items.map(({ node }) => node));
    setTabStop(this.list);
  }

  /** @param {number} time */
  draw(time) {
    const current = this.items.findLast(({ at }) => at <= time)?.node;
    for (const { at, node } of this.items) {
      node.classList.toggle("past", at <= time);
      setAttribute(node, "aria-current", String(node === current));
    }
    if (current && current !== this.current) reveal(this.list, current);
    this.current = current;
  }
}

/** @param {EventClass} kind */
function eventIcon(kind) {
  return shape("svg", { viewBox: "0 0 14 14", class: "icon", "aria-hidden": "true" }, eventMarker(kind, 7, 7));
}
