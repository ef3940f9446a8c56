// The meanings of the columns of a list, and the one question on all columns and sheets that were not read.

import { button, element, labeled } from "./dom.js";

/** @import {Choices, Choosing, Column, Role, Survey, UnreadPart} from "./types.js" */

/**
 * Empty if all was read or ignored.
 * @param {Survey} survey
 * @param {Choosing} choose
 */
export function unreadQuestion(survey, choose) {
  const parts = survey.unread?.parts ?? [];
  if (parts.length === 0) return "";
  const title = element("b", "", "These were not read, and may change any pass.");
  const node = labeled(element("section", "unread", title), "Not read");
  for (const part of parts) {
    const name = element("span", "", `${part.kind === "sheet" ? "Sheet" : "Column"} “${part.name}”`);
    const control = (part.kind === "sheet" ? sheetButton : roleSelect)(part, survey, choose);
    node.append(element("div", "part", name, control, element("small", "dim", part.cells.join(" · "))));
  }
  const ignore = () => choose(({ ignored = [] }) => ({ ignored: [...ignored, ...parts.map(({ name }) => name)] }));
  node.append(button("action", ignore, "Ignore the rest"));
  return node;
}

/**
 * It offers first the roles that the list lacks.
 * @param {UnreadPart} part
 * @param {Survey} survey
 * @param {Choosing} choose
 */
function roleSelect({ name, option }, { tables, roles, unread }, choose) {
  const all = tables.find(({ is_read, columns }) => is_read && columns.some((one) => one.name === option))?.columns;
  const column = all?.find((one) => one.name === option);
  if (!all || !column) return element("span", "dim", "To read it, give it a header.");
  const lacking = (unread?.lacking ?? []).flatMap((word) => roles.find((role) => role.word === word) ?? []);
  const groups = { "The list lacks": lacking, Other: roles.filter((role) => !lacking.includes(role)) };
  const select = element("select", "", new Option("Read as…", ""));
  for (const [label, members] of Object.entries(groups).filter(([, { length }]) => length > 0)) {
    const group = element("optgroup", "", ...members.map((role) => new Option(role.label, role.word)));
    group.label = label;
    select.append(group);
  }
  select.addEventListener("change", () => {
    const role = roles.find(({ word }) => word === select.value);
    choose(({ columns }) => ({ columns: withRole(columns, column, role, all) }));
  });
  return labeled(select, `Read ${name} as`);
}

/**
 * @param {UnreadPart} part
 * @param {Survey} survey
 * @param {Choosing} choose
 */
function sheetButton({ name }, { tables }, choose) {
  const read = tables.flatMap(({ sheet, is_read }) => (sheet !== null && is_read ? sheet : []));
  const add = () => choose(({ sheets }) => ({ sheets: [...new Set([...sheets, ...read, name])] }));
  return labeled(button("action", add, "Read it"), `Read ${name}`);
}

/**
 * The menu of the roles of a column. That of an asked column shows none, so that choosing any is a change.
 * @param {Column} column
 * @param {Column[]} all Those of its table.
 * @param {Role[]} roles
 * @param {Choosing} choose
 */
export function columnSelect(column, all, roles, choose) {
  const shown = column.status === "asked" ? null : column.role;
  const options = roles.map(({ word, label }) => new Option(label, word, false, word === shown));
  const select = element("select", "", new Option(column.status === "asked" ? "Read as…" : "not read", ""), ...options);
  select.addEventListener("change", () => {
    // Without a choice for the column itself, its cells could propose another role.
    const word = select.value || (column.status ? "ignore" : "");
    const role = roles.find((one) => one.word === word);
    choose(({ columns }) => ({ columns: withRole(columns, column, role, all) }));
  });
  return select;
}

/**
 * States all columns of the old and of the new role in a table. An empty name leaves a role without one.
 * @param {Choices["columns"]} chosen
 * @param {Column} column
 * @param {Role | undefined} role
 * @param {Column[]} all Those of its table.
 */
function withRole(chosen, column, role, all) {
  let columns = chosen.filter(([, name]) => name !== column.name);
  /** @type {(word: string) => string[]} */
  const others = (word) => all.filter((other) => other !== column && other.role === word).map(({ name }) => name);
  /** @type {(word: string, names: string[]) => void} */
  const state = (word, names) => {
    columns = columns.filter(([known, name]) => known !== word || (name && !all.some((own) => own.name === name)));
    for (const name of names.length > 0 ? names : [""]) columns.push([word, name]);
  };
  if (column.role) state(column.role, others(column.role));
  if (role) state(role.word, role.repeats ? [...others(role.word), column.name] : [column.name]);
  return columns;
}
