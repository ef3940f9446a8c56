// A saved plan is its scenario and one last comment, which has its changes. `facade/live/plan/record.rs` opens it.

/** @import {Plan} from "./types.js" */

const RECORD_MARK = "# For hadr.html, the answers, changes and import choices of this plan: ";
/** JSON allows them in a text, but YAML and editors take them for line breaks or refuse them. */
const UNSAFE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** @param {Plan} plan */
export function withRecord({ text, origin, changes, choices }) {
  const escaped = (/** @type {string} */ letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const record = JSON.stringify({ origin, changes, choices }).replace(UNSAFE, escaped);
  return `${text}${text.endsWith("\n") ? "" : "\n"}${RECORD_MARK}${record}\n`;
}

/**
 * Undefined if the file has no such comment, or a damaged one.
 * @param {string} content
 * @returns {Pick<Plan, "origin" | "changes" | "choices"> | undefined}
 */
export function recordIn(content) {
  const comment = content.split(/\r?\n/).findLast((line) => line.startsWith(RECORD_MARK)) ?? "";
  try {
    const record = JSON.parse(comment.slice(RECORD_MARK.length));
    return Array.isArray(record.changes) ? record : undefined;
  } catch {
    return undefined;
  }
}
