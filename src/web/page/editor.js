// CodeMirror, with the diagnostics of hadr itself. Tab leaves the editor, as it does any other control.

import { closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, isolateHistory, redo, undo } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { bracketMatching, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, lintKeymap, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { StateEffect } from "@codemirror/state";
import { EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { element, setText } from "../../view/page/player/dom.js";
import { describeKey, keyHelp } from "./keys.js";

/** @import {Hunk} from "../../view/page/player/types.js" */
/** @import {Problem, Schema} from "./types.js" */

const HINT = "Ctrl+Space lists the keys that fit, and F8 goes to the next problem.";

export class Editor {
  /**
   * @param {string} text
   * @param {() => void} onChange
   */
  constructor(text, onChange) {
    this.help = element("p", "key-help dim", HINT);
    // An import begins with a screen of comments, which the user has just read as warnings.
    const lines = text.replaceAll("\r\n", "\n");
    const anchor = Math.max(0, lines.search(/^[^#\n]/m));
    this.view = new EditorView({
      doc: lines,
      selection: { anchor },
      scrollTo: EditorView.scrollIntoView(anchor, { y: "start" }),
      extensions: [
        [yaml(), syntaxHighlighting(classHighlighter), bracketMatching(), closeBrackets(), history()],
        [lineNumbers(), lintGutter(), highlightActiveLine(), EditorView.lineWrapping],
        keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap]),
        EditorView.contentAttributes.of({ "aria-label": "Scenario" }),
        EditorView.updateListener.of(({ docChanged }) => {
          if (docChanged) onChange();
        }),
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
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

  /** @param {number} number */
  showLine(number) {
    const { doc } = this.view.state;
    const line = doc.line(Math.min(number, doc.lines));
    this.view.dispatch(cursorAt(line.to - line.text.trimStart().length));
    this.view.focus();
  }

  /**
   * One step of the history, with the cursor at the first difference.
   * @param {string} text
   */
  replace(text) {
    const old = this.text;
    let from = 0;
    while (from < old.length && old[from] === text[from]) from++;
    this.view.dispatch({
      changes: { from, to: old.length, insert: text.slice(from) },
      annotations: isolateHistory.of("full"),
      ...cursorAt(from),
    });
  }

  /** @param {Hunk[]} diff Of the current text. */
  apply(diff) {
    const lines = this.text.split("\n");
    for (const { line, removed, added } of diff.toReversed()) lines.splice(line - 1, removed.length, ...added);
    this.replace(lines.join("\n"));
  }

  undo() {
    undo(this.view);
  }

  redo() {
    redo(this.view);
  }
}

/** @param {number} anchor */
function cursorAt(anchor) {
  return { selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "center" }) };
}
