// Shows how files were understood, and imports them again after each choice of a sheet, a column or a value.

import { columnSelect, unreadQuestion } from "./columns.js";
import { button, element, labeled, setText } from "./dom.js";
import { readingQuestion } from "./reading.js";
import { reasonOf } from "./requests.js";
import { problemBox, screen } from "./screen.js";
import { valueChoices } from "./values.js";

/** @import {Choices, Choosing, Imported, Plan, Role, Survey, Table} from "./types.js" */

/**
 * @typedef {object} ImportHost
 * @property {string} title
 * @property {string} advice How to go on with a corrected file.
 * @property {(choices: Choices) => Promise<Imported>} read
 * @property {(choices: Choices, isUpdate: boolean, scenario: string) => Promise<void>} accept
 * @property {() => void} [cancel]
 */

/** The others are folded, so that the values and their questions stay in view. */
const MOST_WARNINGS = 3;

export class ImportScreen {
  /**
   * @param {ImportHost} host
   * @param {{plan: Pick<Plan, "name" | "choices"> & Partial<Plan>, isLikely: boolean}} [earlier] One that this may correct.
   */
  constructor(host, earlier) {
    this.host = host;
    // A plan of an earlier release has fewer kinds of choices.
    this.choices = { ...noChoices(), ...(earlier?.isLikely ? earlier.plan.choices : {}) };
    /** Whether the user has made a choice here. */
    this.isTouched = false;
    /** Counts the imports, of which only the last is shown. */
    this.turn = 0;
    this.isReading = false;
    /** @type {(() => void) | undefined} The action of a button that was pressed during the last import. */
    this.pressed = undefined;
    /** That of the last import. It is empty after an error. */
    this.scenario = "";
    /** Why some choices of the earlier plan were left out. */
    this.staleness = "";
    /** @type {Choosing} A control may be older than the latest choice, so it changes the current ones. */
    this.change = (change) => this.choose(change(this.choices));
    this.tables = element("div", "tables");
    this.account = element("div", "account");
    // They outlast each import, and so stay open.
    this.otherWarnings = element("details");
    this.notes = element("details");
    this.headline = element("h2");
    this.headline.ariaLive = "polite";
    const changes = earlier?.plan.changes ?? [];
    const isUpdate = earlier?.isLikely && changes.length > 0;
    const question = `Start a new plan without your answers and changes (${changes.length})?`;
    const start = button(
      isUpdate ? "action" : "action primary",
      () => (!isUpdate || confirm(question)) && this.finish(false),
      isUpdate ? "Start a new plan" : "Simulate",
    );
    this.accept = element("fieldset", "actions", start);
    this.accept.disabled = true;
    // The click that ends the typing of a correction must find its button enabled.
    this.tables.addEventListener("input", () => {
      this.accept.disabled = false;
    });
    this.offer = element("p", "offer");
    if (changes.length > 0) {
      this.accept.append(button(isUpdate ? "action primary" : "action", () => this.finish(true), "Update the plan"));
      setText(
        this.offer,
        `“Update the plan” keeps your answers and changes (${changes.length}) in ${earlier?.plan.name}.`,
      );
    }
    const reset = button("action", () => this.choose(noChoices()), "Reset choices");
    const bar = element(
      "div",
      "actions import-bar",
      this.headline,
      host.cancel ? button("action", host.cancel, "Cancel") : "",
      reset,
      this.accept,
      this.offer,
    );
    this.node = screen(host.title, bar, element("main", "pane importing", this.tables, this.account));
    this.read();
  }

  /** @param {Partial<Choices>} changed */
  choose(changed) {
    this.choices = { ...this.choices, ...changed };
    this.isTouched = true;
    this.pressed = undefined;
    this.read();
  }

  async read() {
    const turn = ++this.turn;
    this.isReading = true;
    this.account.querySelector(".reading")?.setAttribute("disabled", "");
    setText(this.headline, "Reading…");
    const survey = { tables: [], roles: [], values: [], names: [] };
    /** @type {Imported} */
    const imported = await this.host.read(this.choices).catch((error) => ({ error: reasonOf(error), survey }));
    if (turn !== this.turn) return;
    if (imported.still_valid && !this.isTouched) {
      this.staleness = `The choices that no longer apply are left out, since ${imported.error}`;
      this.choices = imported.still_valid;
      this.read();
      return;
    }
    this.isReading = false;
    this.show(imported);
    this.pressed?.();
  }

  /**
   * A click that ends the typing in a field also begins an import, so it waits for that.
   * @param {boolean} isUpdate
   */
  finish(isUpdate) {
    this.accept.disabled = true;
    this.pressed = this.isReading ? () => this.finish(isUpdate) : undefined;
    if (this.isReading || !this.scenario) return;
    this.host.accept(this.choices, isUpdate, this.scenario).catch((error) => {
      this.account.prepend(problemBox(reasonOf(error)));
      this.accept.disabled = false;
    });
  }

  /** @param {Imported} imported */
  show({ survey, error, scenario = "", notes = [], warnings = [] }) {
    const focused = document.activeElement?.ariaLabel;
    this.scenario = scenario;
    this.accept.disabled = error !== undefined;
    setText(this.headline, error ? "This cannot be imported yet" : "Check what hadr understood");
    this.account.replaceChildren(error ? problemBox(error) : "");
    if (error) this.account.append(element("p", "", this.host.advice));
    if (this.staleness) this.account.append(element("p", "caveat", this.staleness));
    this.account.append(readingQuestion(survey, this.change), unreadQuestion(survey, this.change));
    const caveats = warnings.map((text) => element("p", "caveat", text));
    const folded = caveats.splice(MOST_WARNINGS);
    if (caveats.length > 0) this.account.append(element("h3", "", "Warnings"), ...caveats);
    this.otherWarnings.replaceChildren(element("summary", "", `${folded.length} more`), ...folded);
    if (folded.length > 0) this.account.append(this.otherWarnings);
    this.account.append(...valueChoices(survey, this.choices, this.change));
    if (notes.length > 0) {
      this.notes.replaceChildren(element("summary", "", "How it was read"), element("pre", "dim", notes.join("\n")));
      this.account.append(this.notes);
    }

    if (survey.tables.length > 0) this.showTables(survey);
    else this.showEntries();
    for (const control of this.node.querySelectorAll(/** @type {"input"} */ ("input, select"))) {
      if (control.ariaLabel === focused) control.focus();
    }
  }

  /** @param {Survey} survey */
  showTables(survey) {
    const { tables, roles } = survey;
    const chosen = tables.filter(
      ({ sheet, is_read }) => sheet === null || is_read || this.choices.sheets.includes(sheet),
    );
    const sheets = chosen.flatMap(({ sheet }) => sheet ?? []);
    const boxes = tables.flatMap(({ sheet }) => (sheet === null ? [] : this.sheetBox(sheet, sheets)));
    this.tables.replaceChildren();
    if (boxes.length > 0) this.tables.append(element("h3", "", "Sheets to read"), element("div", "sheets", ...boxes));
    const shown = chosen.length > 0 ? chosen : tables;
    this.tables.append(
      element("h3", "", "What each column means"),
      ...shown.map((table) => this.table(table, roles)),
      element("h3", "", "Bandwidth between the sites"),
      choiceField("Bandwidth", this.choices.bandwidth ?? "", "unlimited, or such as 1 Gbit/s", (text) =>
        this.choose({ bandwidth: text || null }),
      ),
    );
  }

  /** For inputs without tables. */
  showEntries() {
    const { entries } = this.choices;
    this.tables.replaceChildren();
    if (!this.scenario && entries.length === 0) return;
    const choose = (/** @type {string} */ text) => this.choose({ entries: text.split(/[\s,]+/).filter(Boolean) });
    this.tables.append(
      element("h3", "", "Where users enter"),
      choiceField("Entry points", entries.join(", "), "all public services", choose),
      element("pre", "panel sample", this.scenario),
    );
  }

  /**
   * @param {string} sheet
   * @param {string[]} chosen
   */
  sheetBox(sheet, chosen) {
    const box = labeled(element("input"), `Read the sheet ${sheet}`);
    box.type = "checkbox";
    box.checked = chosen.includes(sheet);
    box.value = sheet;
    // The other boxes may have changed since they were drawn.
    box.addEventListener("change", () => {
      const checked = this.tables.querySelectorAll(/** @type {"input"} */ (".sheets :checked"));
      this.choose({ sheets: Array.from(checked, ({ value }) => value) });
    });
    return element("label", "action", box, ` ${sheet}`);
  }

  /**
   * @param {Table} table
   * @param {Role[]} roles
   */
  table({ file, sheet, columns }, roles) {
    const title = sheet ?? file;
    const node = element("table");
    node.insertRow().append(...["column", "read as", "first rows"].map((text) => element("th", "", text)));
    for (const column of columns) {
      const select = labeled(columnSelect(column, columns, roles, this.change), `${column.header} in ${title}`);
      const row = node.insertRow();
      row.className = column.status ? "question" : column.role ? "read" : "";
      const sample = column.cells.map((cell) => cell || "–").join(" · ");
      row.append(
        element("td", "", column.status ? `${column.header}?` : column.header),
        element("td", "", select),
        element("td", "dim", sample),
      );
    }
    return element("section", "panel sample", element("b", "", title), node);
  }
}

/** @returns {Choices} */
function noChoices() {
  return { sheets: [], columns: [], values: [], ignored: [], entries: [], bandwidth: null, lost_site: null };
}

/**
 * @param {string} label
 * @param {string} value
 * @param {string} placeholder
 * @param {(text: string) => void} onChange
 */
function choiceField(label, value, placeholder, onChange) {
  const input = labeled(element("input"), label);
  input.value = value;
  input.placeholder = placeholder;
  input.addEventListener("change", () => onChange(input.value.trim()));
  return input;
}
