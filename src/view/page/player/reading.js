// The question on the columns and values whose meanings are only proposed, and the one button that confirms them.

import { columnSelect } from "./columns.js";
import { button, element, labeled } from "./dom.js";

/** @import {Choices, Choosing, Proposal, Survey} from "./types.js" */

/**
 * Empty if the reading needs no confirmation.
 * @param {Survey} survey
 * @param {Choosing} choose
 * @param {HTMLElement[]} menus Those of the columns, unless the screen has them elsewhere.
 */
export function readingQuestion({ proposal, values }, choose, menus = []) {
  if (!proposal) return "";
  const title = element("b", "", "Unconfirmed: nothing is red or green until you confirm this reading.");
  const node = labeled(element("fieldset", "unread reading", title, ...menus), "Reading");
  /** @type {(text: string, names: string[]) => void} */
  const list = (text, names) => {
    if (names.length > 0) node.append(element("span", "", `${text}: ${names.join(", ")}.`));
  };
  if (menus.length === 0) list("Proposed columns", proposal.proposed.map(quoted));
  const proposed = values.filter(({ is_proposed }) => is_proposed);
  list(
    "Proposed values",
    proposed.map(({ text, meaning }) => `${quoted(text)} (${meaning})`),
  );
  list("Left over, and ignored from then on", proposal.ignored.map(quoted));
  list("First choose what these times are", proposal.asked.map(quoted));
  const confirm = button("action primary", () => choose((current) => confirmed(current, proposal)), "This is right");
  confirm.disabled = proposal.asked.length > 0;
  // After a change, the button belongs to a reading that is no longer shown.
  node.addEventListener("change", () => {
    confirm.disabled = true;
  });
  node.append(confirm);
  return node;
}

/**
 * A menu and sample cells for each column that is proposed or asked about.
 * @param {Survey} survey
 * @param {Choosing} choose
 */
export function openColumns({ tables, roles }, choose) {
  return tables.flatMap(({ columns }) =>
    columns
      .filter(({ status }) => status)
      .map((column) => {
        const select = labeled(columnSelect(column, columns, roles, choose), `Read ${column.header} as`);
        const cells = element("small", "dim", column.cells.map((cell) => cell || "–").join(" · "));
        return element("div", "part", element("span", "", `Column ${quoted(column.header)}`), select, cells);
      }),
  );
}

/**
 * @param {Choices} current
 * @param {Proposal} proposal
 * @returns {Partial<Choices>}
 */
function confirmed({ columns, values, ignored = [] }, proposal) {
  const isNew = (/** @type {[string, string]} */ [, name]) => columns.every(([, chosen]) => chosen !== name);
  return {
    columns: [...columns, ...proposal.columns.filter(isNew)],
    values: [...proposal.values, ...values],
    ignored: [...new Set([...ignored, ...proposal.ignored])],
  };
}

/** @param {string} text */
function quoted(text) {
  return `“${text}”`;
}
