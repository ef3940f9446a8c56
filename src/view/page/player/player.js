// Puts the parts of a replay together, and keeps its clock. Its host decides what a choice of the user leads to.

import { Diagram } from "./diagram.js";
import { button, element, labeled, setText, shape } from "./dom.js";
import { EventList, FailureList, ObjectiveList } from "./lists.js";
import { BEFORE } from "./playback.js";
import { Timeline } from "./timeline.js";

/** @import {Standing, Target} from "./types.js" */
/** @import {Axis} from "./axis.js" */
/** @import {Playback} from "./playback.js" */

/**
 * @typedef {object} Host
 * @property {(when: string) => void} choose A failure from a list.
 * @property {(target: Target) => void} pick A part of the topology.
 * @property {(index: number) => void} selectDesign
 */

/** @typedef {{title: string, isTried?: boolean} & Standing} Tab */

/** From end to end of the axis. */
const PLAYING_MILLISECONDS = 20000;
/** The share of the axis that Shift and an arrow key move. */
const FINE_STEP = 0.005;
/** A title with more letters is smaller, and wraps. */
const LONG_TITLE = 36;
/** A figure with more letters is a phrase, which goes on a line below the others. */
const LONG_FIGURE = 20;
const ICONS = {
  previous: "M3 3h2v10H3zM13 3v10L6 8z",
  play: "M4 2.5v11L13.5 8z",
  pause: "M3.5 3h3.2v10H3.5zM9.3 3h3.2v10H9.3z",
  next: "M11 3h2v10h-2zM3 3v10l7-5z",
};

export class Player {
  /**
   * @param {HTMLElement} root
   * @param {Host} host
   */
  constructor(root, host) {
    const seek = (/** @type {number} */ time) => this.stopAt(time);
    this.host = host;
    this.diagram = new Diagram((target) => host.pick(target));
    this.timeline = new Timeline(seek);
    const choose = (/** @type {string} */ when) => {
      host.choose(when);
      // On a narrow screen, the lists are below the picture.
      if (this.main.getBoundingClientRect().bottom <= this.left.getBoundingClientRect().top) this.main.scrollIntoView();
    };
    this.failures = new FailureList(choose);
    this.objectives = new ObjectiveList(choose);
    this.events = new EventList(seek);

    this.title = element("h2");
    this.tabs = labeled(element("div", "tabs"), "Designs");
    this.tabs.role = "group";
    this.header = element("div", "top", element("b", "brand", "hadr"), this.title, this.tabs);
    this.headline = element("h3", "headline");
    this.subtitle = element("p");
    this.subtitle.role = "status";
    this.figures = element("dl", "figures");
    this.remarks = element("p", "remarks");
    this.playButton = button("play", () => this.toggle());
    this.clock = element("b", "clock");
    this.status = element("span", "status");
    this.controls = this.controlBar();
    this.main = element(
      "div",
      "main",
      element("div", "about", element("div", "titles", this.headline, this.subtitle), this.figures, this.remarks),
      this.diagram.node,
      element("div", "panel course", this.controls, this.timeline.node),
    );
    this.left = element("div", "side left", this.failures.node);
    root.append(
      this.header,
      this.left,
      this.main,
      element("div", "side right", this.objectives.node, this.events.node),
    );
    root.addEventListener("keydown", (event) => this.press(event));

    /** @type {Playback | undefined} */
    this.playback = undefined;
    /** @type {Axis | undefined} */
    this.axis = undefined;
    this.time = BEFORE;
    /** The pending animation frame; 0 while it is paused. */
    this.frame = 0;
    this.pause();
  }

  /**
   * @param {Tab[]} tabs
   * @param {number} selected
   */
  showTabs(tabs, selected) {
    const focused = [...this.tabs.children].findIndex((tab) => tab.contains(document.activeElement));
    const nodes = tabs.map(({ title, tally, missed, is_overloaded, isTried }, index) => {
      const node = button("", () => this.host.selectDesign(index), title);
      if (!tally) node.append(element("small", "", "…"));
      else if (missed > 0) node.append(element("small", "unmet", `${missed} missed`));
      else if (tally[1] > 0) node.append(element("small", tally[0] < tally[1] ? "" : "met", `${tally.join("/")} met`));
      if (is_overloaded) node.append(element("small", "overload", "▲ overload"));
      if (isTried) node.append(element("small", "tried", "with tried values"));
      node.ariaPressed = String(index === selected);
      return node;
    });
    this.tabs.hidden = tabs.length < 2;
    this.tabs.replaceChildren(...nodes);
    // Verdicts can arrive while someone is on the way to another tab.
    if (focused >= 0) (nodes[focused] ?? nodes[selected])?.focus();
  }

  /**
   * @param {Playback} playback
   * @param {number} [time] By default, one at which the failure's effect is plain.
   */
  show(playback, time = playback.tellingTime()) {
    const { caption } = playback.failure;
    this.pause();
    this.playback = playback;
    setText(this.headline, playback.title);
    this.headline.classList.toggle("long", playback.title.length > LONG_TITLE);
    this.say("");
    const figure = (/** @type {[string, string]} */ [name, value]) =>
      element("div", "", element("dt", "", name), element("dd", "", value));
    const phrases = caption.figures.filter(([, value]) => value.length > LONG_FIGURE);
    this.figures.replaceChildren(...caption.figures.filter((one) => !phrases.includes(one)).map(figure));
    setText(this.remarks, phrases.map(([name, value]) => `${name}: ${value}`).join(" · "));
    this.failures.select(caption.when);
    const afterFailures = playback.design.objectives.filter(({ when }) => when !== "year").map(({ name }) => name);
    this.objectives.dim(playback.failure.is_unlisted ? afterFailures : (caption.not_covered_by ?? []));
    this.axis = this.timeline.show(playback);
    this.events.show(playback.events, this.axis);
    this.diagram.show(playback);
    this.seek(Math.min(time, this.axis.end));
  }

  /**
   * Shows a notice below the title; without one, what the failure is.
   * @param {string} notice
   */
  say(notice) {
    const { failure, design } = this.playback ?? {};
    const last = failure?.is_cut_short ? "too long to record in full" : "click any part to fail it";
    const usual = [failure?.caption.duration, design?.trial, failure?.caption.frequency, last]
      .filter(Boolean)
      .join(" · ");
    setText(this.subtitle, notice || usual);
    this.subtitle.className = notice ? "notice" : "";
  }

  /** @param {number} time */
  seek(time) {
    const { playback, axis } = this;
    if (!playback || !axis) return;
    this.time = time;
    for (const part of [this.diagram, this.timeline, this.events]) part.draw(time);
    setText(this.clock, axis.clock(time));
    setText(this.status, statusText(playback, time));
  }

  /** @param {number} time */
  stopAt(time) {
    this.pause();
    this.seek(time);
  }

  /**
   * Plays from a time on, unless the user has asked for less motion.
   * @param {number} time
   */
  autoplay(time) {
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    this.seek(time);
    this.play();
  }

  play() {
    const { axis } = this;
    if (!axis) return;
    const from = this.time < axis.end ? axis.position(this.time) : 0;
    const start = performance.now();
    const advance = () => {
      this.seek(axis.time(from + (performance.now() - start) / PLAYING_MILLISECONDS));
      if (this.time < axis.end) this.frame = requestAnimationFrame(advance);
      else this.pause();
    };
    cancelAnimationFrame(this.frame);
    this.frame = requestAnimationFrame(advance);
    labeled(this.playButton, "Pause").replaceChildren(controlIcon(ICONS.pause));
  }

  pause() {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
    labeled(this.playButton, "Play").replaceChildren(controlIcon(ICONS.play));
  }

  toggle() {
    if (this.frame) this.pause();
    else this.play();
  }

  /** @param {-1 | 1} direction */
  step(direction) {
    const { times = [], end = 0 } = this.axis ?? {};
    if (direction > 0) this.stopAt(times.find((at) => at > this.time) ?? end);
    else this.stopAt(times.findLast((at) => at < this.time) ?? BEFORE);
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const { axis } = this;
    const isOnControls = event.target instanceof Element && event.target.closest(".course");
    if (!axis || !isOnControls || event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.key === "ArrowLeft" || event.key === "ArrowRight") {
      const direction = event.key === "ArrowRight" ? 1 : -1;
      const position = axis.position(Math.max(this.time, 0)) + direction * FINE_STEP;
      if (event.shiftKey) this.stopAt(axis.time(position));
      else this.step(direction);
    } else if (event.key === "Home") this.stopAt(BEFORE);
    else if (event.key === "End") this.stopAt(axis.end);
    else if (event.key === " " && event.target === this.timeline.node) this.toggle();
    else return;
    event.preventDefault();
  }

  controlBar() {
    const previous = button("", () => this.step(-1), controlIcon(ICONS.previous));
    const next = button("", () => this.step(1), controlIcon(ICONS.next));
    const key = (/** @type {string} */ kind) => element("span", "key", element("span", `swatch users-${kind}`), kind);
    return element(
      "div",
      "controls",
      labeled(previous, "Previous event"),
      this.playButton,
      labeled(next, "Next event"),
      this.clock,
      this.status,
      ...["served", "degraded", "down"].map(key),
    );
  }
}

/** @param {string} outline */
function controlIcon(outline) {
  return shape("svg", { viewBox: "0 0 16 16", class: "icon", "aria-hidden": "true" }, shape("path", { d: outline }));
}

/**
 * `25,000 served · 16,800 degraded · 8,200 down (sign-in)`.
 * @param {Playback} playback
 * @param {number} time
 */
function statusText(playback, time) {
  const texts = [...playback.totals].map(([unit, { users }]) => {
    const amount = (/** @type {keyof typeof users} */ state) => playback.sum(playback.terms(users, state), time);
    const [served, degraded, down] = [amount("served"), amount("degraded"), amount("down")];
    const counted = playback.countedUnit(unit);
    const backlogs = playback.backlogs.filter((backlog) => `${backlog.unit}/s` === unit);
    const waiting = backlogs.map((backlog) => playback.waiting(backlog, time)).filter(Boolean);
    const verb = waiting.length > 0 ? "accepted" : "served";
    const parts = [`${playback.count(served)}${counted === "users" ? "" : ` ${counted}`} ${verb}`];
    if (degraded > 0) parts.push(`${playback.count(degraded)} degraded`);
    if (down > 0) parts.push(`${playback.count(down)} down`);
    return parts.join(" · ");
  });
  const phase = playback.failure.caption.phases.find(([from, to]) => from <= time && time < (to ?? Infinity));
  return texts.join("; ") + (phase ? ` (${phase[2]})` : "");
}
