// The answers and changes since a scenario was opened or imported. Each can be reverted, and a value corrected.

import { button, element, labeled, setText } from "./dom.js";
import { redraw, valueField } from "./fields.js";
import { filePicker } from "./screen.js";

/** @import {Change, OtherFile} from "./types.js" */

export class ChangePane {
  /**
   * @param {object} host
   * @param {boolean} host.isList
   * @param {(change: Change) => Promise<string>} host.change
   * @param {(old: Change, replacement?: Change) => Promise<string>} host.replaceChange
   * @param {() => void} host.showComparison
   * @param {OtherFile} [otherFile]
   */
  constructor(host, otherFile) {
    this.host = host;
    this.otherFile = otherFile;
    this.title = "";
    this.count = element("span");
    this.node = labeled(element("section", "pane changes"), "Changes");
  }

  /** @param {Change[]} changes */
  show(changes) {
    const { refused, conflicts } = countCells(changes);
    const counts = [changes.length, refused && `${refused} not applied`, conflicts && `${conflicts} in conflict`];
    setText(this.count, changes.length > 0 ? ` (${counts.filter(Boolean).join(", ")})` : "");
    const head = element("div", "actions", element("h3", "overall", "Your answers and changes"));
    const { otherFile } = this;
    if (otherFile) head.append(button("action", () => filePicker(otherFile.open).click(), otherFile.label));
    let list = element("div", "blank", "Nothing has been changed yet.");
    if (changes.some(altersPlan)) {
      head.append(button("action primary of-estate", () => this.host.showComparison(), "Chart of before and after"));
    }
    if (changes.length > 0) {
      const table = element("table");
      table.insertRow().append(...["Change", "Before", "After", ""].map((text) => element("th", "", text)));
      for (const change of changes) table.insertRow().append(...this.cells(change));
      list = element("div", "panel", table);
    }
    const { field } = valueField("Title", { value: this.title, text: this.title }, (to) => {
      const settings = [`title=${JSON.stringify(to)}`];
      return this.host.change({ label: "Title", from: this.title, to, edit: { kind: "trial", variant: "", settings } });
    });
    redraw(
      this.node,
      head,
      list,
      element("p", "", element("label", "actions", "Title of the charts and reports", field)),
    );
  }

  /** @param {Change} change */
  cells(change) {
    const { label, from = "", to = "", options, edit, refusal, omissions = [] } = change;
    const subject = element("td", "", label);
    if (refusal) subject.append(element("p", "caveat", `Not applied: ${refusal}`));
    if (omissions.length > 0) {
      const cells = omissions.map(({ cell, reason }) => element("p", "", `${cell}: ${reason}`));
      const count = `${omissions.length} of ${cellCount(change)} ${terms(this.host).part}s not applied`;
      subject.append(element("div", "caveat", count, ...cells));
    }
    if (change.conflict) subject.append(conflictQuestion(change, this.host));
    const after = element("td", "", to);
    // A cell is corrected in the table, but an answered question is no longer asked.
    if (edit.kind === "answer" && edit.guess && to && !refusal) {
      const { field } = valueField(label, { value: edit.value, text: to, options }, (value, text) =>
        this.host.replaceChange(change, { ...change, to: text, edit: { ...edit, value } }),
      );
      after.replaceChildren(field);
    }
    const verb = refusal ? "Remove" : "Revert";
    /** @param {MouseEvent} event */
    const press = (event) => {
      // By the second click of a double click, the next change may have moved under the pointer.
      if (event.detail <= 1) this.host.replaceChange(change);
    };
    const revert = button("action", press, verb);
    return [subject, element("td", "dim", from), after, element("td", "", labeled(revert, `${verb}: ${label}`))];
  }
}

/** @param {Change} change */
export function describeChange({ label, from, to }) {
  if (to === undefined) return label;
  const answer = `${label}${label.endsWith("?") ? "" : ":"} ${to || "none"}`;
  return from && from !== to ? `${answer} instead of ${from}` : answer;
}

/**
 * What has become of the changes of a plan on another version of its import.
 * @param {string} verb
 * @param {Change[]} changes
 * @param {{isList: boolean}} plan
 */
export function describeOutcome(verb, changes, plan) {
  const { whole, part } = terms(plan);
  const { all, refused, conflicts } = countCells(changes);
  if (refused + conflicts === 0) return `${verb} all answers and changes (${changes.length}).`;
  const clauses = [];
  if (refused > 0) clauses.push(`${refused} of ${all} ${part}${all === 1 ? "" : "s"} not applied`);
  if (conflicts > 0)
    clauses.push(`${conflicts} ${conflicts === 1 ? "edit conflicts" : "edits conflict"} with the ${whole}`);
  return `${verb} the answers and changes, but ${clauses.join(", and ")}.`;
}

/**
 * Asks which value holds, for an edit of one that the import has changed since.
 * @param {Change} change
 * @param {{isList: boolean, replaceChange: (old: Change, replacement?: Change) => Promise<string>}} host
 */
export function conflictQuestion(change, host) {
  const { label, to, replaced, conflict } = change;
  const { whole } = terms(host);
  const was = (conflict?.was ?? replaced) || "none";
  const text = `${label}: the ${whole} has changed from ${was} to ${conflict?.listed} since your edit.`;
  const keep = () => host.replaceChange(change, { ...change, replaced: undefined });
  const answers = [
    labeled(button("action", keep, `Keep ${to || "my edit"}`), `Keep my edit: ${label}`),
    labeled(
      button("action", () => host.replaceChange(change), `Use the ${whole}`),
      `Use the ${whole}: ${label}`,
    ),
  ];
  return element("div", "question conflict", element("span", "", text), ...answers);
}

/**
 * The words for what was imported, and for one of its parts.
 * @param {{isList: boolean}} plan
 */
function terms({ isList }) {
  return isList ? { whole: "list", part: "cell" } : { whole: "import", part: "value" };
}

/** @param {Change[]} changes */
function countCells(changes) {
  const counts = { all: 0, refused: 0, conflicts: 0 };
  for (const change of changes) {
    counts.all += cellCount(change);
    counts.refused += change.refusal ? cellCount(change) : (change.omissions?.length ?? 0);
    if (change.conflict) counts.conflicts += 1;
  }
  return counts;
}

/** @param {Change} change */
function cellCount({ edit }) {
  return edit.kind === "answer" ? edit.paths.length : 1;
}

/**
 * An answer only corrects the starting point, and a title changes no figure.
 * @param {Change} change
 */
function altersPlan({ edit, replaces_guess, refusal }) {
  const isTitle = edit.kind === "trial" && edit.settings.every((setting) => setting.startsWith("title="));
  return !refusal && !isTitle && edit.kind !== "answer" && !replaces_guess;
}
