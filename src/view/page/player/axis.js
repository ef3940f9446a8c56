// The time axis of a failure. It is linear between events, and folds the long pauses among them.

import { firstInterruption } from "./playback.js";

/** @import {Failure} from "./types.js" */

/** @typedef {{from: number, to: number, left: number, right: number, fold: string}} Stretch */

/** Shares of the whole axis: before the failure and after the end, for a fold, and the least for any pause. */
const MARGIN = 0.035;
const FOLD = 0.055;
const ALL_FOLDS = 0.4;
const LEAST = 0.012;
/** A pause is folded if it is this much longer than all shorter ones together. */
const DOMINANCE = 1.5;
const SHORTEST_FOLD = 120;

export class Axis {
  /** @param {Failure} failure */
  constructor(failure) {
    const { marks } = failure;
    const pauses = marks.slice(1).map(([to], index) => {
      const [from = 0, , text = ""] = marks[index] ?? [];
      return { from, to, text, length: to - from };
    });
    // The first interruption is what a replay is about, however long it lasts.
    const firstPhases = firstInterruption(failure);
    const isInterrupted = (/** @type {{from: number, to: number}} */ pause) =>
      firstPhases.some(([from, to]) => from <= pause.from && pause.to <= (to ?? from));
    const limit = foldLimit(pauses.map(({ length }) => length));
    const kept = pauses.filter(isInterrupted).map(({ length }) => length);
    const longestKept = kept.reduce((longest, length) => Math.max(longest, length), limit);
    const isFolded = (/** @type {{length: number}} */ pause) => pause.length > longestKept;

    const folds = pauses.filter(isFolded).length;
    const foldWidth = Math.min(FOLD, ALL_FOLDS / folds);
    const linear = pauses.reduce((sum, pause) => sum + (isFolded(pause) ? 0 : pause.length), 0);
    const least = Math.min(LEAST, 0.3 / pauses.length);
    const widths = pauses.map((pause) =>
      isFolded(pause) ? foldWidth : Math.max(least, (pause.length / linear) * (1 - folds * foldWidth)),
    );
    const scale = (1 - 2 * MARGIN) / widths.reduce((sum, width) => sum + width, 0);

    this.times = marks.map(([at]) => at);
    this.end = this.times.at(-1) ?? 0;
    this.decimals = pauses.some(({ from, length }) => from < 60 && length < 1) || this.end < 20 ? 1 : 0;
    /** @type {Stretch[]} */
    this.stretches = [];
    let left = MARGIN;
    for (const [index, pause] of pauses.entries()) {
      const right = left + scale * (widths[index] ?? 0);
      this.stretches.push({ from: pause.from, to: pause.to, left, right, fold: isFolded(pause) ? pause.text : "" });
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
 * The longest pause that is not folded.
 * @param {number[]} lengths
 */
function foldLimit(lengths) {
  let shorter = 0;
  let limit = Infinity;
  for (const length of lengths.toSorted((a, b) => a - b)) {
    if (shorter > 0 && length > SHORTEST_FOLD && length > DOMINANCE * shorter) return limit;
    shorter += length;
    limit = length;
  }
  return limit;
}
