// Completes and describes keys, from the JSON Schema that the engine gives.

import {
  autocompletion,
  completionKeymap,
  completionStatus,
  currentCompletions,
  selectedCompletionIndex,
  setSelectedCompletion,
  startCompletion,
} from "@codemirror/autocomplete";
import { ensureSyntaxTree, syntaxTree } from "@codemirror/language";
import { Prec } from "@codemirror/state";
import { EditorView, hoverTooltip, keymap } from "@codemirror/view";
import { element } from "../../view/page/player/dom.js";
import { entriesOf } from "./outline.js";

/** @import {Completion, CompletionContext} from "@codemirror/autocomplete" */
/** @import {EditorState} from "@codemirror/state" */
/** @import {Schema} from "./types.js" */

/** The indentation of a line, including the dashes of list items, and its key if it has one. */
const BLOCK_KEY = /^([ -]*)(?:("[^"]*"|'[^']*'|[^#{[]+?):(?: |$))?/;
/** The sections to whose entries other keys refer. */
const NAMING = ["places", "people", "services", "users", "links", "runbooks"];

/** @param {Schema} schema */
export function keyHelp(schema) {
  const hover = hoverTooltip(({ state }, position) => {
    const word = state.wordAt(position);
    if (!word || state.sliceDoc(word.to, word.to + 1) !== ":") return null;
    const text = describeKey(schema, state, word.to + 1);
    return text ? { pos: word.from, end: word.to, create: () => ({ dom: element("div", "described", text) }) } : null;
  });
  const list = autocompletion({
    override: [(context) => complete(schema, context)],
    icons: false,
    selectOnOpen: false,
  });
  return [hover, selectOnRequest(), list];
}

/** Enter accepts the selected completion, so the first one is selected only if the user has asked for the list. */
function selectOnRequest() {
  let isAsked = false;
  const ask = (/** @type {EditorView} */ view) => {
    isAsked = true;
    return startCompletion(view);
  };
  const keys = completionKeymap.filter(({ run }) => run === startCompletion).map((key) => ({ ...key, run: ask }));
  const select = EditorView.updateListener.of(({ view, state, docChanged }) => {
    const status = completionStatus(state);
    // The request ends with its word. The list then closes, or is computed for the next word.
    if (status === null || (status === "pending" && docChanged)) isAsked = false;
    if (!isAsked || currentCompletions(state).length === 0) return;
    if (docChanged || selectedCompletionIndex(state) === null) view.dispatch({ effects: setSelectedCompletion(0) });
  });
  return [Prec.highest(keymap.of(keys)), select];
}

/**
 * The description of the key at a position, or of the key whose value is there.
 * @param {Schema} schema
 * @param {EditorState} state
 * @param {number} position
 */
export function describeKey(schema, state, position) {
  const restOfKey = /^\w*:/.exec(state.sliceDoc(position, state.doc.lineAt(position).to))?.[0] ?? "";
  const path = pathAt(state, position + restOfKey.length);
  const text = path.length > 0 && description(formsAt(schema, path));
  return text ? `${path.at(-1)}: ${text}` : "";
}

/**
 * @param {Schema} schema
 * @param {CompletionContext} context
 */
function complete(schema, context) {
  const { state, pos, explicit } = context;
  const from = context.matchBefore(/\w[\w-]*/)?.from ?? pos;
  if ((from === pos && !explicit) || syntaxTree(state).resolveInner(pos, -1).name === "Comment") return null;
  const before = state.sliceDoc(state.doc.lineAt(from).from, from);
  const isKey = /(^[ -]*|[{,]\s*)$/.test(before);
  const isValue = /(: |- |[[,])\s*$/.test(before);
  /** @type {Map<string, Completion>} */
  const options = new Map();
  const path = pathAt(state, from);
  const forms = formsAt(schema, path);
  const takesName = path.length > 1 && forms.some(({ type, pattern }) => type?.includes("string") && !pattern);
  for (const name of isValue && takesName ? names(state) : []) options.set(name.label, name);
  for (const form of forms) {
    for (const label of isValue ? (form.enum ?? [form.const]) : []) {
      if (typeof label === "string") options.set(label, { label, info: form.description });
    }
    for (const [label, value] of isKey ? Object.entries(form.properties ?? {}) : []) {
      const apply = state.sliceDoc(pos, pos + 1) === ":" ? label : `${label}: `;
      options.set(label, { label, apply, info: description(alternatives(schema, value)) });
    }
  }
  return { from, options: [...options.values()], validFor: /^[\w-]*$/ };
}

/**
 * The names that the text defines, as it writes them, each with its section.
 * @param {EditorState} state
 */
function names(state) {
  const tree = ensureSyntaxTree(state, state.doc.length) ?? syntaxTree(state);
  const entries = entriesOf(state.doc.toString(), tree).filter(({ section }) => NAMING.includes(section));
  return entries.map(({ section, name }) => ({ label: name, detail: section }));
}

/**
 * The keys that lead to a position. Outside braces they follow from indentation, which a half-written line keeps.
 * @param {EditorState} state
 * @param {number} position
 */
function pathAt(state, position) {
  const path = [];
  let start = position;
  for (let node = syntaxTree(state).resolveInner(position, -1); node.parent; node = node.parent) {
    const key = node.name === "Pair" && node.parent.name === "FlowMapping" && node.getChild("Key");
    if (key && key.to < position) path.unshift(state.sliceDoc(key.from, key.to));
    if (node.name === "FlowMapping" || node.name === "FlowSequence") start = node.from;
  }
  let depth = Infinity;
  for (let number = state.doc.lineAt(start).number; number > 0 && depth > 0; number--) {
    const line = state.doc.line(number);
    const [, indent = "", key] = BLOCK_KEY.exec(line.text.slice(0, start - line.from)) ?? [];
    if (indent.length >= depth || (!key && depth < Infinity)) continue;
    depth = indent.length;
    if (key) path.unshift(key);
  }
  return path;
}

/**
 * All that the value at a path can be.
 * @param {Schema} schema
 * @param {string[]} path
 */
function formsAt(schema, path) {
  let forms = alternatives(schema, schema);
  for (const key of path) {
    const seen = new Set();
    forms = forms.flatMap((form) => alternatives(schema, form.properties?.[key] ?? form.additionalProperties, seen));
  }
  return forms;
}

/**
 * A form and all that it refers to. A list counts as its items.
 * @param {Schema} schema
 * @param {Schema | boolean | undefined} form
 * @param {Set<Schema>} seen
 * @returns {Schema[]}
 */
function alternatives(schema, form, seen = new Set()) {
  if (typeof form !== "object" || seen.has(form)) return [];
  seen.add(form);
  const named = schema.$defs?.[form.$ref?.split("/").at(-1) ?? ""];
  const others = [named, form.items, form.anyOf, form.oneOf, form.allOf].flat();
  return [form, ...others.flatMap((other) => alternatives(schema, other, seen))];
}

/** @param {Schema[]} forms */
function description(forms) {
  return forms.find((form) => form.description)?.description;
}
