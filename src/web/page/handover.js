// A saved plan is its scenario and one last comment, from which another browser gets the draft with its changes.

import { replay, withTyping } from "./changes.js";
import { keepDraft, newDraft } from "./drafts.js";

/** @import {Change} from "../../view/page/player/types.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Thread} from "./thread.js" */
/** @typedef {{origin: string, changes: Change[], choices?: Draft["choices"]}} PlanRecord */

const MARK = "# For hadr.html, the answers, changes and import choices of this plan: ";
/** JSON allows them in a text, but YAML and editors take them for line breaks or refuse them. */
const UNSAFE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * @param {string} text
 * @param {PlanRecord} record
 */
export function withRecord(text, record) {
  const escaped = (/** @type {string} */ letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${text}${text.endsWith("\n") ? "" : "\n"}${MARK}${JSON.stringify(record).replace(UNSAFE, escaped)}\n`;
}

/**
 * The draft of an opened scenario, and why its changes could not be read, if so. What was typed into the file since it
 * was saved becomes one more change.
 * @param {Thread} engine
 * @param {string} name
 * @param {string} content
 * @returns {Promise<{draft: Draft, problem: string}>}
 */
export async function draftOfFile(engine, name, content) {
  const lines = content.split(/\r?\n/);
  const comment = lines.findLast((line) => line.startsWith(MARK));
  if (!comment) return { draft: newDraft(name, content), problem: "" };
  const record = parsed(comment.slice(MARK.length));
  if (!record) {
    const problem = "The list of changes at the end of the file is damaged, so only the scenario was opened.";
    return { draft: newDraft(name, content), problem };
  }
  const text = lines.filter((line) => line !== comment).join("\n");
  const changes = withTyping(await replay(engine, name, record.origin, record.changes), text);
  return {
    draft: keepDraft({ ...newDraft(name, record.origin), choices: record.choices }, text, changes),
    problem: "",
  };
}

/**
 * The engine checks each edit when it is applied.
 * @param {string} json
 * @returns {PlanRecord | undefined}
 */
function parsed(json) {
  try {
    /** @type {PlanRecord} */
    const record = JSON.parse(json);
    const isWhole = record.changes.every(({ label, edit }) => typeof label === "string" && edit.kind);
    return isWhole && typeof record.origin === "string" ? record : undefined;
  } catch {
    return undefined;
  }
}
