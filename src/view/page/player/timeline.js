// The chart below the topology: events, phases, users, features and utilization over time. It is also the slider.

import { Axis } from "./axis.js";
import { element, labeled, setAttribute, shape } from "./dom.js";
import { firstInterruption, stepAt } from "./playback.js";

/** @import {EventClass, Total, TrackId} from "./types.js" */
/** @import {Playback, Term} from "./playback.js" */

/** In pixels. */
const GUTTER = 96;
const RIGHT_MARGIN = 12;
const LETTER = 6;
const TICK_GAP = 10;
const LABEL_HEIGHT = 12;
/** The most lanes or lines of each kind. */
const UNITS = 2;
const FEATURES = 3;
const BACKLOGS = 2;
const POOLS = 3;
/** @type {EventClass[]} */
const MOST_NOTABLE_FIRST = ["failure", "operator", "recovery", "change"];

export class Timeline {
  /** @param {(time: number) => void} seek */
  constructor(seek) {
    this.chart = shape("svg", { "aria-hidden": "true" });
    this.node = labeled(element("div", "slider", this.chart), "Time since the failure");
    this.node.role = "slider";
    this.node.tabIndex = 0;
    this.node.ariaValueMin = "0";
    this.playhead = shape("line", { class: "playhead" });
    /** @type {Playback | undefined} */
    this.playback = undefined;
    /** @type {Axis | undefined} */
    this.axis = undefined;
    this.width = 0;
    this.time = 0;

    const drag = (/** @type {PointerEvent} */ event) => {
      if (!this.axis || !this.node.hasPointerCapture(event.pointerId)) return;
      const x = event.clientX - this.node.getBoundingClientRect().left;
      const near = this.axis.times.find((at) => Math.abs(this.x(at) - x) < 3);
      seek(near ?? this.axis.time((x - GUTTER) / this.span()));
    };
    this.node.addEventListener("pointerdown", (event) => {
      this.node.setPointerCapture(event.pointerId);
      drag(event);
    });
    this.node.addEventListener("pointermove", drag);
    new ResizeObserver(() => {
      if (this.node.clientWidth !== this.width) requestAnimationFrame(() => this.plot());
    }).observe(this.node);
  }

  /** @param {Playback} playback */
  show(playback) {
    this.playback = playback;
    this.axis = new Axis(playback);
    this.node.ariaValueMax = String(this.axis.end);
    this.plot();
    return this.axis;
  }

  /** @param {number} time */
  draw(time) {
    this.time = time;
    const clock = this.axis?.clock(time) ?? "";
    setAttribute(this.playhead, "transform", `translate(${this.x(time).toFixed(1)})`);
    setAttribute(this.node, "aria-valuenow", String(Math.max(time, 0)));
    setAttribute(this.node, "aria-valuetext", clock);
  }

  span() {
    return Math.max(this.width - GUTTER - RIGHT_MARGIN, 1);
  }

  /** @param {number} time */
  x(time) {
    return GUTTER + this.span() * (this.axis?.position(time) ?? 0);
  }

  plot() {
    const { playback, axis } = this;
    this.width = this.node.clientWidth;
    if (!playback || !axis) return;
    this.chart.replaceChildren(patterns());
    const top = this.events(playback, 0);
    let y = this.phases(playback, top);
    const harm = (/** @type {Total} */ { users }) => playback.peak(users.down) + playback.peak(users.degraded);
    const totals = [...playback.totals].sort((a, b) => harm(b[1]) - harm(a[1])).slice(0, UNITS);
    const usersTop = y;
    for (const [unit, total] of totals) y = this.users(playback, unit, total, y, totals.length > 1 ? 30 : 44);
    const usersBottom = y - 3;
    y = this.features(playback, y);
    y = this.backlogs(playback, y);
    if (playback.failure.caption.lost_writes) {
      const [from, to, label] = playback.failure.caption.lost_writes;
      const left = this.x(from ?? -1);
      this.title("Lost data", y + 8);
      y = this.lane("down", label, [point(left, 0), point(left, 1), point(this.x(to), 1)], y, 5);
    }
    y = this.utilization(playback, y);
    this.folds(axis, usersTop, y);
    this.chart.append(...this.chart.querySelectorAll(".label"));
    this.deadlines(playback, axis, usersTop, usersBottom);
    this.ticks(playback, y);

    this.playhead.setAttribute("y2", String(y + 2));
    this.chart.append(this.playhead);
    this.chart.setAttribute("height", String(y + 20));
    this.draw(this.time);
  }

  /**
   * Each lane takes the height at which it begins, and returns that at which it ends.
   * @param {Playback} playback
   * @param {number} top
   */
  events({ events }, top) {
    const y = top + 9;
    this.title("Events", y);
    this.chart.append(shape("line", { x1: GUTTER, x2: GUTTER + this.span(), y1: y, y2: y, class: "rule" }));
    for (const kind of MOST_NOTABLE_FIRST.toReversed()) {
      for (const at of new Set(events.filter((event) => event.class === kind).map((event) => event.at))) {
        const together = events.filter((event) => event.at === at);
        const notable = MOST_NOTABLE_FIRST.find((eventClass) => together.some((event) => event.class === eventClass));
        if (notable !== kind) continue;
        const marker = eventMarker(kind, this.x(at), y);
        marker.append(shape("title", {}, together.map(({ text }) => text).join("\n")));
        this.chart.append(marker);
      }
    }
    return top + 19;
  }

  /**
   * @param {Playback} playback
   * @param {number} top
   */
  phases({ failure }, top) {
    if (failure.caption.phases.length === 0) return top;
    this.title("Waiting for", top + 8);
    const ends = failure.caption.phases.map(([from, to]) => [this.x(from), this.x(to ?? Infinity)]);
    for (const [index, [, , name]] of failure.caption.phases.entries()) {
      const [left = 0, right = 0] = ends[index] ?? [];
      const box = { x: left, y: top, width: Math.max(right - left - 1, 1), height: 15, rx: 3, class: "phase" };
      this.chart.append(shape("rect", box, shape("title", {}, name)));
      const needed = (LETTER - 0.6) * name.length;
      const room = (ends[index + 1]?.[0] ?? this.width) - right;
      if (right - left >= needed) this.text(name, (left + right) / 2, top + 11, "middle strong");
      else if (room >= needed + 4) this.text(name, right + 3, top + 11, "strong");
    }
    return top + 18;
  }

  /**
   * @param {Playback} playback
   * @param {string} unit
   * @param {Total} total
   * @param {number} top
   * @param {number} height
   */
  users(playback, unit, { users }, top, height) {
    const layers = /** @type {const} */ (["served", "degraded", "down"]);
    const terms = (/** @type {number} */ count) =>
      layers.slice(0, count).flatMap((state) => playback.terms(users, state));
    const all = this.line(playback, terms(layers.length));
    const most = all.reduce((peak, [, value]) => Math.max(peak, value), 0);
    const counted = playback.countedUnit(unit);
    this.title(counted.replace(/^user/, "User"), top + height / 2 + 3);
    this.text(playback.count(most), GUTTER - 5, top + 9, "end");
    for (const layer of layers.toReversed()) {
      const stacked = terms(layers.indexOf(layer) + 1);
      const outline = areaPath(this.line(playback, stacked), top + height, height / (most || 1));
      this.chart.append(shape("path", { d: outline, class: `area ${layer}` }));
    }
    return top + height + 3;
  }

  /**
   * Features that the same users lack share a lane.
   * @param {Playback} playback
   * @param {number} top
   */
  features(playback, top) {
    /** @type {Map<TrackId, {names: string[], active: number}>} */
    const lanes = new Map();
    for (const { users, lacking } of playback.totals.values()) {
      for (const [name, id] of Object.entries(lacking)) {
        if (playback.peak(id) === 0) continue;
        const active = Math.max(playback.shares(users, -1).active, playback.peak(id));
        lanes.set(id, { names: [...(lanes.get(id)?.names ?? []), name], active });
      }
    }
    const ranked = [...lanes].sort(([a], [b]) => playback.peak(b) - playback.peak(a));
    const hidden = ranked.splice(FEATURES).flatMap(([, { names }]) => names);
    let y = top;
    for (const [rank, [id, { names, active }]] of ranked.entries()) {
      const line = this.line(playback, [[id, 1]]).map(([x, users]) =>
        point(x, users > 0 ? Math.max(users / active, 0.4) : 0),
      );
      const more = rank === FEATURES - 1 && hidden.length > 0 ? ` · not drawn: no ${hidden.join(", ")}` : "";
      if (y === top) this.title("Features", y + 8);
      y = this.lane("lacking", `no ${names.join(", ")}${more}`, line, y, 5);
    }
    return y;
  }

  /**
   * @param {Playback} playback
   * @param {number} top
   */
  backlogs({ backlogs }, top) {
    let y = top;
    for (const { label, points, keeps_growing } of backlogs.slice(0, BACKLOGS)) {
      const peak = Math.max(1, ...points.map(([, amount]) => amount));
      const line = points.map(([at, amount]) => point(this.x(at), amount / peak));
      line.unshift(point(GUTTER, line[0]?.[1] ?? 0));
      line.push(point(this.x(Infinity), keeps_growing ? 1 : (line.at(-1)?.[1] ?? 0)));
      if (y === top) this.title("Backlog", y + 8);
      y = this.lane("backlog", label, line, y, 22);
    }
    return y;
  }

  /**
   * An area below its label.
   * @param {string} kind
   * @param {string} label
   * @param {[number, number][]} line With values from 0 to 1.
   * @param {number} top
   * @param {number} height
   */
  lane(kind, label, line, top, height) {
    const y = top + LABEL_HEIGHT;
    this.text(shortened(label, this.span() / LETTER), GUTTER, y - 3, "label strong").append(shape("title", {}, label));
    this.chart.append(
      shape("rect", { x: GUTTER, y, width: this.span(), height, class: "lane" }),
      shape("path", { d: areaPath(line, y + height, height), class: `area ${kind}` }),
    );
    return y + height + 2;
  }

  /**
   * @param {Playback} playback
   * @param {number} top
   */
  utilization(playback, top) {
    const pools = busiestPools(playback);
    if (pools.length === 0) return top - 3;
    const height = 34;
    const bottom = top + LABEL_HEIGHT + 3 + height;
    const scale = height / Math.max(1, ...pools.map(({ id }) => playback.peak(id)));
    const full = bottom - scale;
    this.title("Utilization", top + 5);
    this.text("100%", GUTTER - 5, Math.max(full + 4, top + 21), "end");
    for (const [rank, { id }] of [...pools.entries()].reverse()) {
      const line = this.line(playback, [[id, 1]]);
      this.chart.append(shape("path", { d: linePath(line, bottom, scale), class: `pool rank-${rank}` }));
    }
    this.chart.append(shape("line", { x1: GUTTER, x2: GUTTER + this.span(), y1: full, y2: full, class: "limit" }));
    let x = GUTTER;
    for (const [rank, { name, id }] of pools.entries()) {
      const peak = playback.peak(id);
      const peakAt = playback.times(id).find((at) => playback.value(id, at) === peak) ?? -1;
      const isDraining = playback.backlogs.some(
        ({ points }) => (points.find(([at]) => at > peakAt)?.[1] ?? Infinity) < (stepAt(points, peakAt) ?? 0),
      );
      const carried = playback.percent(peak);
      const offered = playback.failure.caption.peaks?.find(([pool]) => pool === name)?.[1] ?? carried;
      const text =
        offered === carried
          ? `${name}, up to ${carried}${isDraining ? " as the backlog drains" : ""}`
          : `${name}, offered up to ${offered}, carries ${carried}`;
      if (x + 22 + LETTER * text.length > this.width && rank > 0) break;
      this.chart.append(shape("path", { d: `M${x} ${top + 6}h16`, class: `label pool rank-${rank}` }));
      this.text(text, x + 20, top + 9, "label");
      x += 30 + LETTER * text.length;
    }
    return bottom;
  }

  /**
   * @param {Axis} axis
   * @param {number} top
   * @param {number} bottom
   */
  folds(axis, top, bottom) {
    for (const { from, to, fold } of axis.stretches.filter((stretch) => stretch.fold)) {
      const width = this.x(to) - this.x(from);
      const inset = Math.min(3, width / 4);
      const box = {
        x: this.x(from) + inset,
        y: top,
        width: width - 2 * inset,
        height: Math.max(0, bottom - top + 1),
        class: "fold",
      };
      this.chart.append(shape("rect", box, shape("title", {}, `${fold} without an event`)));
      if (width > 4.4 * fold.length) this.text(fold, this.x(from) + width / 2, top + 11, "middle pause");
    }
  }

  /**
   * @param {Playback} playback
   * @param {Axis} axis
   * @param {number} top
   * @param {number} bottom
   */
  deadlines({ failure, design }, axis, top, bottom) {
    const within = failure.caption.deadlines.filter(([at]) => at <= axis.end).sort((a, b) => a[0] - b[0]);
    const rows = [bottom - 4, bottom - 18].map((y) => ({ y, free: GUTTER }));
    /** @type {(text: string, x: number) => boolean} */
    const fitsRight = (text, x) => x + 4 + LETTER * text.length <= this.width;
    let labels = [];
    let x = 0;
    for (const [at, objective, verdict] of within) {
      x = this.x(at);
      const label = design.objectives.find(({ name }) => name === objective)?.label ?? `RTO: ${objective}`;
      const text = `${label}${verdict === "missed" ? " ✕" : ""}`;
      const width = LETTER * text.length;
      const left = fitsRight(text, x) ? x + 4 : x - 4 - width;
      const line = { x1: x, x2: x, y1: top, y2: bottom, class: "deadline" };
      this.chart.append(shape("line", line, shape("title", {}, text)));
      const row = rows.find(({ y, free }) => free <= left && y > top + 8);
      if (!row) continue;
      labels.push({ text, x, y: row.y });
      row.free = left + width;
    }
    // Among lines without a label, a name could belong to any of them.
    if (within.length > 1 && labels.length < within.length) {
      const missed = within.filter(([, , verdict]) => verdict === "missed").length;
      labels = [{ text: `${within.length} RTOs${missed > 0 ? `, ${missed} ✕` : ""}`, x, y: bottom - 4 }];
    }
    // They are drawn last, so that no line crosses them.
    for (const { text, x, y } of labels) {
      if (fitsRight(text, x)) this.text(text, x + 4, y, "strong haloed");
      else this.text(text, x - 4, y, "end strong haloed");
    }
  }

  /**
   * @param {Playback} playback
   * @param {number} top
   */
  ticks(playback, top) {
    const ticks = playback.failure.marks.map(([at, text]) => {
      const width = LETTER * text.length;
      return { at, text, width, left: this.x(at) - width / 2 };
    });
    /** @type {(a: (typeof ticks)[number], b: (typeof ticks)[number]) => boolean} */
    const collide = (a, b) => a.left < b.left + b.width + TICK_GAP && b.left < a.left + a.width + TICK_GAP;
    const ends = [firstInterruption(playback.failure).at(-1)?.[1], endOfDegradation(playback)];
    const recoveries = ticks.filter(({ at }) => ends.includes(at));
    // The scale changes after the first outage, so only labels tell how far apart these two are.
    const [first, second] = recoveries;
    if (first && second && first.text !== second.text && collide(first, second)) {
      const middle = (this.x(first.at) + this.x(second.at)) / 2;
      first.left = middle - first.width - TICK_GAP / 2 - 1;
      second.left = middle + TICK_GAP / 2;
    }
    /** @type {typeof ticks} */
    const shown = [];
    for (const tick of [...ticks.slice(0, 1), ...recoveries, ...ticks]) {
      if (shown.every((other) => other.text !== tick.text && !collide(other, tick))) shown.push(tick);
    }
    for (const { at, text, width, left } of shown.sort((a, b) => a.at - b.at)) {
      const x = this.x(at);
      this.chart.append(shape("line", { x1: x, x2: x, y1: top, y2: top + 4, class: "tick" }));
      this.text(text, left + width / 2, top + 15, "middle");
    }
  }

  /**
   * The sum of some tracks from edge to edge, as [x, value].
   * @param {Playback} playback
   * @param {Term[]} terms
   */
  line(playback, terms) {
    const end = this.axis?.end ?? 0;
    const times = new Set([...(this.axis?.times ?? []), ...terms.flatMap(([id]) => playback.times(id))]);
    const before = (/** @type {number} */ at) =>
      terms.reduce((sum, [id, factor]) => sum + factor * playback.valueBefore(id, at), 0);
    const after = (/** @type {number} */ at) => playback.sum(terms, at);
    const points = [point(GUTTER, before(0))];
    for (const at of [...times].filter((time) => time <= end).sort((a, b) => a - b)) {
      points.push(point(this.x(at), before(at)), point(this.x(at), after(at)));
    }
    return [...points, point(GUTTER + this.span(), after(end))];
  }

  /**
   * @param {string} text
   * @param {number} middle
   */
  title(text, middle) {
    this.text(shortened(text, 15), 0, middle + 4, "lane-title").append(shape("title", {}, text));
  }

  /**
   * @param {string} text
   * @param {number} x
   * @param {number} y
   * @param {string} classes
   */
  text(text, x, y, classes) {
    return this.chart.appendChild(shape("text", { x, y, class: classes }, text));
  }
}

/**
 * @param {EventClass} kind
 * @param {number} x
 * @param {number} y
 */
export function eventMarker(kind, x, y) {
  const outlines = {
    failure: "m-4.5 -4.5h9v9h-9z",
    operator: "m0 -6l6 6l-6 6l-6 -6z",
    recovery: "m0 -5.5l5.5 10h-11z",
    change: "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0",
  };
  return shape("path", { d: `M${x} ${y}${outlines[kind]}`, class: `marker ${kind}` });
}

/**
 * The mark at which the most users stop being degraded, before a failback can degrade them again.
 * @param {Playback} playback
 */
function endOfDegradation(playback) {
  const times = playback.failure.marks.map(([at]) => at);
  const totals = [...playback.totals.values()];
  let end;
  let largestDrop = 0;
  let before = 0;
  for (const [index, at] of times.entries()) {
    const later = (at + (times[index + 1] ?? at)) / 2;
    const after = totals.reduce((sum, { users }) => sum + playback.value(users.degraded, later), 0);
    if (before - after > largestDrop) {
      end = at;
      largestDrop = before - after;
    }
    if (after === 0 && end !== undefined) break;
    before = after;
  }
  return end;
}

/**
 * The pools whose utilization a failure changes, the highest first; without any, the busiest.
 * @param {Playback} playback
 */
function busiestPools(playback) {
  const all = [...playback.services].flatMap(([name, { utilization: id }]) => (id === null ? [] : [{ name, id }]));
  const rises = (/** @type {TrackId} */ id) => Number(playback.peak(id) > playback.value(id, -1));
  const ranked = all.sort((a, b) => rises(b.id) - rises(a.id) || playback.peak(b.id) - playback.peak(a.id));
  const distinct = ranked.filter(({ id }, index) => index === ranked.findIndex((other) => other.id === id));
  return distinct.filter(({ id }, index) => index === 0 || rises(id)).slice(0, POOLS);
}

/**
 * @param {number} x
 * @param {number} value
 * @returns {[number, number]}
 */
function point(x, value) {
  return [x, value];
}

/**
 * @param {[number, number][]} line
 * @param {number} bottom
 * @param {number} scale Pixels for a value of 1.
 */
function linePath(line, bottom, scale) {
  return `M${line.map(([x, value]) => `${x.toFixed(1)} ${(bottom - scale * value).toFixed(1)}`).join("L")}`;
}

/**
 * @param {[number, number][]} line
 * @param {number} bottom
 * @param {number} scale
 */
function areaPath(line, bottom, scale) {
  return `${linePath(line, bottom, scale)}V${bottom}H${GUTTER}z`;
}

/** Stripes for users who are down, and dots for degraded ones. */
function patterns() {
  const tile = { width: 6, height: 6, patternUnits: "userSpaceOnUse" };
  const ground = () => shape("rect", { width: 6, height: 6, class: "ground" });
  const stripe = shape("rect", { width: 2, height: 6 });
  const dot = shape("circle", { cx: 3, cy: 3, r: 0.9 });
  return shape(
    "defs",
    {},
    shape("pattern", { ...tile, id: "replay-down", patternTransform: "rotate(45)" }, ground(), stripe),
    shape("pattern", { ...tile, id: "replay-degraded" }, ground(), dot),
  );
}

/**
 * @param {string} text
 * @param {number} most Letters.
 */
function shortened(text, most) {
  const letters = [...text];
  return letters.length > most ? `${letters.slice(0, most - 1).join("")}…` : text;
}
