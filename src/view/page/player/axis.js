// The time axis of a failure. It is linear between events, and folds the long pauses in which no harm is done.

import { firstInterruption } from "./playback.js";

/** @import {Playback} from "./playback.js" */

/** @typedef {{from: number, to: number, left: number, right: number, fold: string}} Stretch */

/** Shares of the whole axis: before the failure and after the end, for a fold, and the least for any pause. */
const MARGIN = 0.035;
const FOLD = 0.055;
const ALL_FOLDS = 0.4;
const LEAST = 0.008;
/** The least share of the first outage, and the share of harm that never ends. */
const OUTAGE = 0.25;
/** An RTO up to this many times the first outage is drawn to the same scale. */
const NEAR_RTO = 4;
/** In seconds. */
const SHORTEST_FOLD = 120;

export class Axis {
  /** @param {Playback} playback */
  constructor(playback) {
    const { marks } = playback.failure;
    const pauses = pausesOf(playback);
    const total = (/** @type {{length: number}[]} */ some) => some.reduce((sum, { length }) => sum + length, 0);
    const kept = total(pauses.filter(({ isKept }) => isKept));
    const longest = kept > 0 ? Math.max(Math.min(SHORTEST_FOLD, kept / 4), FOLD * kept) : SHORTEST_FOLD;
    const folded = pauses.filter(({ isKept, length }) => !isKept && length > longest);
    const foldWidth = Math.min(FOLD, ALL_FOLDS / folded.length);
    const outage = total(pauses.filter(({ isFirstOutage }) => isFirstOutage));
    const rest = total(pauses) - total(folded) - outage;
    const room = 1 - folded.length * foldWidth;
    const outageWidth = outage > 0 ? Math.max(OUTAGE, (room * outage) / (outage + rest)) : 0;
    const least = Math.min(LEAST, 0.3 / pauses.length);
    const widths = pauses.map((pause) => {
      const perSecond = pause.isFirstOutage ? outageWidth / outage : (room - outageWidth) / rest;
      return folded.includes(pause) ? foldWidth : Math.max(least, pause.length * perSecond);
    });
    const tail = playback.hasHarm(Infinity) ? OUTAGE : MARGIN;
    const scale = (1 - MARGIN - tail) / widths.reduce((sum, width) => sum + width, 0);

    this.times = marks.map(([at]) => at);
    this.end = this.times.at(-1) ?? 0;
    this.decimals = pauses.some(({ from, length }) => from < 60 && length < 1) || this.end < 20 ? 1 : 0;
    /** @type {Stretch[]} */
    this.stretches = [];
    let left = MARGIN;
    for (const [index, pause] of pauses.entries()) {
      const right = left + scale * (widths[index] ?? 0);
      this.stretches.push({
        from: pause.from,
        to: pause.to,
        left,
        right,
        fold: folded.includes(pause) ? pause.text : "",
      });
      left = right;
    }
  }

  /**
   * From 0 to 1.
   * @param {number} time
   */
  position(time) {
    if (time < 0) return 0;
    const stretch = this.stretches.find(({ to }) => time <= to);
    if (!stretch) return time > this.end ? 1 : MARGIN;
    return stretch.left + ((stretch.right - stretch.left) * (time - stretch.from)) / (stretch.to - stretch.from);
  }

  /**
   * Negative before the failure.
   * @param {number} position
   */
  time(position) {
    if (position < MARGIN) return -1;
    const stretch = this.stretches.find(({ right }) => position <= right);
    if (!stretch) return this.end;
    return stretch.from + ((stretch.to - stretch.from) * (position - stretch.left)) / (stretch.right - stretch.left);
  }

  /**
   * `1:07:00`, or `2 d 1:07:00`.
   * @param {number} time
   */
  clock(time) {
    if (time < 0) return "before";
    const unit = 10 ** this.decimals;
    const seconds = Math.round(time * unit) / unit;
    const days = Math.floor(seconds / 86400);
    const minutes = String(Math.floor(seconds / 60) % 60).padStart(2, "0");
    const rest = (seconds % 60).toFixed(this.decimals).padStart(2 + 2 * this.decimals, "0");
    return `${days ? `${days} d ` : ""}${Math.floor(seconds / 3600) % 24}:${minutes}:${rest}`;
  }
}

/**
 * The pauses between the marks. Those with harm are kept, and so is the margin between harm and an RTO.
 * @param {Playback} playback
 */
function pausesOf(playback) {
  const { marks, caption } = playback.failure;
  const deadlines = caption.deadlines.map(([at]) => at).filter((due) => marks.some(([at]) => at === due));
  const phases = firstInterruption(playback.failure);
  const start = phases[0]?.[0] ?? 0;
  const recovered = phases.at(-1)?.[1] ?? start;
  const end = Math.max(recovered, ...deadlines.filter((at) => at - start <= NEAR_RTO * (recovered - start)));
  const pauses = marks.slice(1).map(([to], index) => {
    const [from = 0, , text = ""] = marks[index] ?? [];
    const isFirstOutage = start <= from && to <= end;
    const isTimed = caption.recoveries?.some(([since, until]) => since <= from && (from + to) / 2 < until);
    const isKept = isFirstOutage || isTimed || playback.hasHarm((from + to) / 2);
    return { from, to, text, length: to - from, isFirstOutage, isKept };
  });
  for (const due of deadlines) {
    const earlier = pauses.filter(({ to }) => to <= due);
    for (const pause of earlier.slice(1 + earlier.findLastIndex(({ isKept }) => isKept))) pause.isKept = true;
  }
  return pauses;
}
