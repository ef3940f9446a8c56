// CodeMirror, with the diagnostics of hadr itself. Tab leaves the editor, as it does any other control.

import { closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, isolateHistory, redo, undo } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { bracketMatching, indentService, syntaxHighlighting, syntaxTree } from "@codemirror/language";
import { lintGutter, lintKeymap, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { StateEffect } from "@codemirror/state";
import { EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { element, setText } from "../../view/page/player/dom.js";
import { describeKey, keyHelp } from "./keys.js";

/** @import {IndentContext} from "@codemirror/language" */
/** @import {ChangeDesc, StateCommand, Text} from "@codemirror/state" */
/** @import {Problem, Schema} from "./types.js" */
/** @typedef {{doc: Text, edits: number}} Version A text, and the number of edits that led to it. */

const HINT = "Ctrl+Space lists the keys that fit, and F8 goes to the next problem.";

export class Editor {
  /**
   * @param {string} text
   * @param {() => void} onChange
   */
  constructor(text, onChange) {
    this.help = element("p", "key-help dim", HINT);
    /** @type {ChangeDesc[]} */
    this.edits = [];
    // An import begins with a screen of comments, which the user has just read as warnings.
    const lines = text.replaceAll("\r\n", "\n");
    const anchor = Math.max(0, lines.search(/^[^#\n]/m));
    this.view = new EditorView({
      doc: lines,
      selection: { anchor },
      scrollTo: EditorView.scrollIntoView(anchor, { y: "start" }),
      extensions: [
        [yaml(), syntaxHighlighting(classHighlighter), bracketMatching(), closeBrackets(), history()],
        indentService.of(indentOfNewLine),
        [lineNumbers(), lintGutter(), highlightActiveLine(), EditorView.lineWrapping],
        keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap]),
        EditorView.contentAttributes.of({ "aria-label": "Scenario" }),
        EditorView.updateListener.of(({ docChanged, changes }) => {
          if (!docChanged) return;
          this.edits.push(changes.desc);
          onChange();
        }),
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** @returns {Version} */
  get version() {
    return { doc: this.view.state.doc, edits: this.edits.length };
  }

  /** @param {Schema} schema */
  useSchema(schema) {
    const describe = EditorView.updateListener.of(({ state, selectionSet }) => {
      if (selectionSet) setText(this.help, describeKey(schema, state, state.selection.main.head) || HINT);
    });
    this.view.dispatch({ effects: StateEffect.appendConfig.of([keyHelp(schema), describe]) });
  }

  /** @param {Problem[]} problems Those of the current text. */
  showProblems(problems) {
    const diagnostics = problems.map((problem) => ({ ...problem, message: `${problem.message}\n${problem.help}` }));
    this.view.dispatch(setDiagnostics(this.view.state, diagnostics));
  }

  /**
   * Goes to where a line of an earlier version is now.
   * @param {number} number
   * @param {Version} version
   */
  showLine(number, { doc, edits }) {
    const line = doc.line(Math.min(number, doc.lines));
    let position = line.to - line.text.trimStart().length;
    for (const edit of this.edits.slice(edits)) position = edit.mapPos(position, 1);
    this.view.dispatch(cursorAt(position));
    this.view.focus();
  }

  /**
   * One step of the history, with the cursor at the first difference.
   * @param {string} text
   */
  replace(text) {
    const changes = difference(this.text, text);
    // Undoing returns to the cursor before the change.
    this.view.dispatch({ selection: { anchor: changes.from } });
    this.view.dispatch({ changes, annotations: isolateHistory.of("full"), ...cursorAt(changes.from) });
  }

  undo() {
    this.showChange(undo);
  }

  redo() {
    this.showChange(redo);
  }

  /** @param {StateCommand} command */
  showChange(command) {
    const old = this.text;
    if (command(this.view)) this.view.dispatch(cursorAt(difference(old, this.text).from));
  }
}

/**
 * The column of the next key. The language's own rule follows the syntax tree, which has no block until its first key.
 * @param {IndentContext} context
 * @param {number} position
 */
function indentOfNewLine(context, position) {
  if (context.simulatedBreak !== position) return undefined;
  for (let node = syntaxTree(context.state).resolveInner(position, 0); node.parent; node = node.parent) {
    if (node.name === "FlowMapping" || node.name === "FlowSequence") return undefined;
  }
  const line = context.lineAt(position, -1).text;
  const content = line.replace(/(^|\s)#.*/, "").trimEnd();
  const hasKey = /^[ -]*("[^"]*"|'[^']*'|[^{["']+):( |$)/.test(content);
  // The keys of a list's item begin after its dash.
  const column = (hasKey ? /^[ -]*/ : /^ */).exec(line)?.[0].length ?? 0;
  return /:( [|>][+-]?)?$/.test(content) ? column + context.unit : column;
}

/**
 * The shortest single change from one text to another.
 * @param {string} old
 * @param {string} text
 */
function difference(old, text) {
  const shorter = Math.min(old.length, text.length);
  let from = 0;
  while (from < shorter && old[from] === text[from]) from++;
  let kept = 0;
  while (from + kept < shorter && old.at(-1 - kept) === text.at(-1 - kept)) kept++;
  return { from, to: old.length - kept, insert: text.slice(from, text.length - kept) };
}

/** @param {number} anchor */
function cursorAt(anchor) {
  return { selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "center" }) };
}
