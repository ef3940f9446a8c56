// Keeps edited scenarios in the browser. Each has its own entry, so that opening a file never replaces another.

/** @import {Change, Choices, Plan} from "../../view/page/player/types.js" */

/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} name
 * @property {string} text
 * @property {number} time
 * @property {string} [editedLine]
 * @property {string} [origin] The text that was opened or imported. None until the first change, and in a draft of 0.8.
 * @property {Change[]} [changes] What has made `text` of `origin`.
 * @property {Choices} [choices] How it was imported.
 */

const PREFIX = "hadr.draft.";

/** @type {Map<string, Draft>} Those that the browser refused to store, or that another tab removed. */
const unstored = new Map();
addEventListener("beforeunload", (event) => {
  if (unstored.size > 0) event.preventDefault();
});

/**
 * It is not kept yet.
 * @param {string} name
 * @param {string} text
 * @returns {Draft}
 */
export function newDraft(name, text) {
  return { id: crypto.getRandomValues(new Uint32Array(2)).join("-"), name, text, time: Date.now() };
}

/**
 * Returns the draft with a new text. If another tab has changed it meanwhile, both versions are kept.
 * @param {Draft} earlier
 * @param {string} text
 * @param {Change[]} changes
 */
export function keepDraft(earlier, text, changes) {
  const draft = { ...earlier, ...newDraft(earlier.name, text), origin: earlier.origin ?? earlier.text, changes };
  const oldLines = new Set(`${draft.origin}\n${earlier.text}`.split(/\r?\n/));
  draft.editedLine = text.split("\n").find((line) => line.trim() && !oldLines.has(line)) ?? earlier.editedLine;
  if (!isOutdated(earlier)) draft.id = earlier.id;
  unstored.set(draft.id, draft);
  withStorage((storage) => {
    storage.setItem(PREFIX + draft.id, JSON.stringify(draft));
    unstored.delete(draft.id);
  });
  return draft;
}

/**
 * It is kept at once, unless an equal one is kept already.
 * @param {Plan} plan
 * @param {Draft} [superseded] The earlier version of the plan, whose place it takes.
 */
export function draftOfPlan({ name, origin, changes, text, choices }, superseded) {
  const edits = (/** @type {Change[]} */ all = []) => JSON.stringify(all.map(({ edit }) => edit));
  const isEqual = (/** @type {Draft} */ other) =>
    other.name === name && other.origin === origin && other.text === text && edits(other.changes) === edits(changes);
  const earlier = superseded ?? allDrafts().find(isEqual) ?? newDraft(name, origin);
  return keepDraft({ ...earlier, origin, choices }, text, changes);
}

/**
 * For a draft that is open, and that another tab has removed. It now lasts as long as the page.
 * @param {Draft} draft
 */
export function holdDraft(draft) {
  unstored.set(draft.id, draft);
}

/**
 * Whether another tab has changed the draft.
 * @param {Draft} draft
 */
export function isOutdated({ id, text, changes = [] }) {
  const known = findDraft(id);
  return known !== undefined && JSON.stringify([known.text, known.changes ?? []]) !== JSON.stringify([text, changes]);
}

/** @param {Draft} draft */
export function isUnstored({ id }) {
  return unstored.has(id);
}

/**
 * @param {string} id
 * @returns {Draft | undefined}
 */
export function findDraft(id) {
  return unstored.get(id) ?? withStorage((storage) => JSON.parse(storage.getItem(PREFIX + id) ?? "null")) ?? undefined;
}

/** The latest first. */
export function allDrafts() {
  const keys = withStorage((storage) => Object.keys(storage)) ?? [];
  const ids = keys.filter((key) => key.startsWith(PREFIX)).map((key) => key.slice(PREFIX.length));
  return [...new Set([...ids, ...unstored.keys()])]
    .flatMap((id) => findDraft(id) ?? [])
    .sort((a, b) => b.time - a.time);
}

/** @param {Draft} draft */
export function discardDraft({ id }) {
  unstored.delete(id);
  withStorage((storage) => storage.removeItem(PREFIX + id));
}

/**
 * Undefined if the storage is full, damaged, or forbidden by a policy.
 * @template Value
 * @param {(storage: Storage) => Value} use
 */
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}
