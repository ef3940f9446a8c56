// The table of applications: a row for each, with its inputs, its figures against its targets, and those of a preview.

import { button, element, labeled } from "./dom.js";

/** @import {Application, Estate, Field, Measure} from "./types.js" */

/**
 * @typedef {object} TableState
 * @property {Application[]} applications
 * @property {Estate["headings"]} headings
 * @property {Application[]} [preview] The same after a fix.
 * @property {boolean} isPreliminary
 * @property {string} selected
 * @property {string} order The heading of the column by which the rows are sorted.
 * @property {((application: string, field: Field) => HTMLElement | undefined) | undefined} cell None without an editor.
 * @property {(name: string) => void} select
 * @property {(heading: string) => void} sort
 */

/** A bar ends at this multiple of its RTO. */
const BAR_SCALE = 2;
/** The columns that only some estates have. */
const EXTRAS = /** @type {const} */ ([
  { key: "cost", heading: "Cost" },
  { key: "site", heading: "Worst site" },
]);

/** @param {TableState} state */
export function applicationTable(state) {
  const [back, rto, lost, rpo, wait] = state.headings;
  const extras = EXTRAS.filter(({ key }) => state.applications.some((one) => one[key]));
  /** @type {Record<string, (one: Application) => string | number>} */
  const sortKeys = {
    Verdict: () => 0,
    Application: ({ name }) => name.toLowerCase(),
    Tier: ({ tier }) => tier ?? Infinity,
    [back]: (one) => one.rto?.seconds ?? Infinity,
    [lost]: (one) => one.rpo?.seconds ?? Infinity,
  };
  const inputs = state.cell ? ["Protection", "Work"] : [];
  const table = labeled(element("table", "rows"), "Applications");
  const head = table.createTHead().insertRow();
  const figures = [rto, back, "Against RTO", rpo, lost, ...extras.map(({ heading }) => heading), wait];
  /** @type {Record<string, string>} */
  const classes = { "Against RTO": "against", [wait]: "wait" };
  for (const { key, heading } of extras) classes[heading] = `of-${key}`;
  for (const text of ["Verdict", "Application", "Tier", ...inputs, ...figures]) {
    const cell = element("th", classes[text], text in sortKeys ? button("", () => state.sort(text), text) : text);
    if (text === state.order) cell.ariaSort = "ascending";
    head.append(cell);
  }
  const key = sortKeys[state.order] ?? (() => 0);
  const sorted = state.applications.toSorted((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
  table.createTBody().append(...sorted.map((application) => applicationRow(application, state, extras)));
  return table;
}

/**
 * @param {Application} application
 * @param {TableState} state
 * @param {(typeof EXTRAS)[number][]} extras
 */
function applicationRow(application, state, extras) {
  const { name, label, byline, tier, verdict, state: color, word, rto, rpo, recovery_time, wait } = application;
  const { preview, isPreliminary, selected, cell, select } = state;
  // The conditions of a verdict are not known yet.
  const status = isPreliminary && verdict !== "untested" ? word && `${verdict === "missed" ? "FAIL" : "PASS"}?` : word;
  const fixed = preview?.find((other) => other.name === name);
  /** @type {(field: Field, text?: string) => HTMLElement} */
  const input = (field, text = "") => element("td", `input of-${field}`, cell?.(name, field) ?? text);
  const opener = labeled(element("button", "", label), label);
  const row = element(
    "tr",
    "",
    element(
      "td",
      verdict ? tone({ verdict, state: color }) : "dim",
      status ? element("span", "word", status) : "no target",
    ),
    element("td", "application", opener, byline && element("small", "dim byline", byline)),
    input("tier", String(tier ?? "")),
    ...(cell ? [input("protection"), input("work")] : []),
    input("rto", rto?.limit),
    rto ? figureCell(rto, fixed?.rto) : element("td", "measured dim", recovery_time),
    element("td", "against", deadlineBar(rto, fixed?.rto)),
    input("rpo", rpo?.limit),
    figureCell(rpo, fixed?.rpo),
    ...extras.map(({ key }) => element("td", `of-${key}`, application[key] ?? "")),
    element("td", "dim wait", wait),
  );
  row.ariaCurrent = String(name === selected);
  row.addEventListener("click", ({ target }) => {
    if (target instanceof Element && !target.closest(".value")) select(name === selected ? "" : name);
  });
  return row;
}

/**
 * @param {Measure | null} measure
 * @param {Measure | null} [fixed]
 */
function figureCell(measure, fixed) {
  const cell = element("td", "measured", element("span", measure ? tone(measure) : "", measure?.result ?? ""));
  if (measure?.has_failed_test) cell.append(element("small", "missed", "failed its test"));
  if (fixed && fixed.result !== measure?.result) cell.append(element("small", tone(fixed), `○ ${fixed.result}`));
  return cell;
}

/**
 * @param {Measure | null} rto
 * @param {Measure | null} [fixed]
 */
function deadlineBar(rto, fixed) {
  if (typeof rto?.share !== "number") return "";
  const position = (/** @type {number} */ share) => `${100 * Math.min(1, share / BAR_SCALE)}%`;
  const bar = element("span", rto.share > BAR_SCALE ? `${tone(rto)} beyond` : tone(rto));
  bar.style.width = position(rto.share);
  const track = element("div", "", bar);
  if (typeof fixed?.share === "number" && fixed.result !== rto.result) {
    const mark = element("b");
    mark.style.left = position(fixed.share);
    track.append(mark);
  }
  return track;
}

/**
 * The classes that color a verdict.
 * @param {Pick<Measure, "verdict" | "state">} result
 */
function tone({ verdict, state }) {
  return `${verdict} ${state}`;
}
