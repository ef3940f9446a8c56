// A scenario is its original text and a list of changes. Making them again reverts one, or takes them to a corrected list.

import { diffArrays } from "diff";
import { reasonOf } from "../../view/page/player/requests.js";

/** @import {Change, Hunk} from "../../view/page/player/types.js" */
/** @import {Thread} from "./thread.js" */
/** @typedef {{text: string, changes: Change[]}} Revision */

/**
 * @param {Thread} engine
 * @param {string} name That of the file.
 * @param {Revision} revision
 * @param {Change} change
 * @returns {Promise<Revision>}
 */
export async function applyChange(engine, name, { text, changes }, change) {
  const { edit } = change;
  const done =
    edit.kind === "text" ? { text: retyped(text, edit), from: null } : await engine.call("change", name, text, edit);
  return { text: done.text, changes: [...changes, { ...change, from: done.from ?? change.from, refusal: undefined }] };
}

/**
 * A change that no longer applies stays in the list, with the reason.
 * @param {Thread} engine
 * @param {string} name
 * @param {string} origin
 * @param {Change[]} changes
 */
export async function replay(engine, name, origin, changes) {
  /** @type {Revision} */
  let revision = { text: origin, changes: [] };
  for (const change of changes) {
    try {
      revision = await applyChange(engine, name, revision, change);
    } catch (error) {
      revision.changes.push({ ...change, refusal: reasonOf(error) });
    }
  }
  return revision;
}

/**
 * The answers among some changes. They correct the starting point, whereas the others change the plan.
 * @param {Change[]} changes
 */
export function answers(changes) {
  const found = [];
  // The guesses that come with a new protection are part of that change.
  const reprotected = new Set();
  for (const change of changes) {
    const { edit } = change;
    if (edit.kind === "cell" && edit.field === "protection") reprotected.add(edit.application);
    const isOfCell = edit.kind === "cell" && change.replaces_guess && !reprotected.has(edit.application);
    if (!change.refusal && (edit.kind === "answer" || isOfCell)) found.push(change);
  }
  return found;
}

/**
 * All typing between two other changes is one change.
 * @param {Revision} revision
 * @param {string} after
 * @returns {Change[]}
 */
export function withTyping({ text, changes }, after) {
  const last = changes.at(-1)?.edit;
  const continues = last?.kind === "text" && last.after === text;
  const earlier = continues ? changes.slice(0, -1) : changes;
  const before = continues ? last.before : text;
  if (before === after) return earlier;
  return [...earlier, { label: "Edited the scenario text", edit: { kind: "text", before, after } }];
}

/**
 * @param {string} text
 * @param {Hunk[]} diff
 */
export function patched(text, diff) {
  const lines = text.split("\n");
  for (const { line, removed, added } of diff.toReversed()) lines.splice(line - 1, removed.length, ...added);
  return lines.join("\n");
}

/** @param {Change} change */
export function describe({ label, from, to }) {
  if (to === undefined) return label;
  const answer = `${label}${label.endsWith("?") ? "" : ":"} ${to || "none"}`;
  return from && from !== to ? `${answer} instead of ${from}` : answer;
}

/**
 * A three-way merge, which refuses lines that both sides have changed.
 * @param {string} text
 * @param {{before: string, after: string}} typing
 */
function retyped(text, { before, after }) {
  const typed = hunks(before, after);
  const others = hunks(before, text);
  const end = (/** @type {Hunk} */ { line, removed }) => line + Math.max(1, removed.length);
  if (typed.some((one) => others.some((other) => one.line < end(other) && other.line < end(one)))) {
    throw new Error("the lines that you edited have changed: edit the text again");
  }
  return patched(
    before,
    [...typed, ...others].sort((a, b) => a.line - b.line),
  );
}

/**
 * @param {string} before
 * @param {string} after
 */
function hunks(before, after) {
  /** @type {Hunk[]} */
  const all = [];
  let line = 1;
  for (const { value, added, removed } of diffArrays(before.split("\n"), after.split("\n"))) {
    const last = all.at(-1);
    if (removed) all.push({ line, removed: value, added: [] });
    else if (added && last && last.line + last.removed.length === line) last.added = value;
    else if (added) all.push({ line, removed: [], added: value });
    if (!added) line += value.length;
  }
  return all;
}
