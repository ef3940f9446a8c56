// The distinct protections, schedules, sites and tiers of a list, and its open questions, each with a choice of its meaning.

import { element, labeled } from "./dom.js";

/** @import {Choices, Choosing, Role, Survey, Value} from "./types.js" */

const OTHER = "Type another…";

/**
 * @param {Survey} survey
 * @param {Choices} choices
 * @param {Choosing} choose
 */
export function valueChoices({ roles, values, names }, choices, choose) {
  if (values.length === 0) return [];
  const sites = values.filter((value) => value.can_be_lost).map(({ text }) => text);
  const recoverySites = values.filter(({ role, text }) => role === "dr-site" && text).map(({ text }) => text);
  const table = element("table");
  table.insertRow().append(...["value", "means", "rows"].map((text) => element("th", "", text)));
  for (const role of roles) {
    const others = { site: sites, "dr-site": recoverySites, needs: names }[role.word] ?? [];
    for (const value of values.filter((one) => one.role === role.word)) {
      const meanings = [...role.meanings, ...others.filter((other) => other !== value.text)];
      const row = table.insertRow();
      row.className = value.is_question ? "question" : "read";
      row.append(
        element("td", "", value.text || "(empty)"),
        element("td", "", meaningSelect(value, role, meanings, choices, choose)),
        element("td", "dim", `${value.count || ""} under ${role.label}`),
      );
    }
  }
  const nodes = [element("h3", "", "What each value means"), element("section", "panel sample meanings", table)];
  if (sites.length > 1) nodes.push(element("h3", "", "Site that is lost"), lostSiteSelect(sites, choices, choose));
  return nodes;
}

/**
 * A value that means itself is confirmed as it is read.
 * @param {Value} value
 * @param {Role} role
 * @param {string[]} meanings
 * @param {Choices} choices
 * @param {Choosing} choose
 */
function meaningSelect(
  { text, meaning, answer: confirmation, is_question },
  { word, label },
  meanings,
  choices,
  choose,
) {
  const isOther = (/** @type {string[]} */ [role, value]) => role !== word || value !== text;
  /** @type {[label: string, meaning: string | null][]} */
  const answers = meanings.map((one) => [one, one]);
  if (is_question) answers.unshift(["Yes, that is right", confirmation]);
  if (!choices.values.every(isOther)) answers.push(["Undo this choice", null]);
  answers.push([OTHER, OTHER]);
  const current = new Option(is_question ? `${meaning}?` : meaning);
  const select = element("select", "", current, ...answers.map(([answer]) => new Option(answer)));
  select.title = meaning;
  const name = `Meaning of ${text || "an empty cell"} under ${label}`;
  const send = (/** @type {string | null} */ chosen) =>
    choose(({ values }) => {
      const others = values.filter(isOther);
      return { values: chosen === null ? others : [...others, [word, text, chosen]] };
    });
  select.addEventListener("change", () => {
    const answer = answers[select.selectedIndex - 1]?.[1] ?? null;
    if (answer !== OTHER) return send(answer);
    const input = labeled(element("input"), name);
    input.placeholder = meanings[0] ? `such as ${meanings[0]}` : "";
    input.addEventListener("change", () => send(input.value.trim() || null));
    select.replaceWith(input);
    input.focus();
  });
  return labeled(select, name);
}

/**
 * @param {string[]} sites
 * @param {Choices} choices
 * @param {Choosing} choose
 */
function lostSiteSelect(sites, { lost_site }, choose) {
  const options = sites.map((site) => new Option(site, site, false, site === lost_site));
  const select = element("select", "", new Option("each in turn", ""), ...options);
  select.addEventListener("change", () => choose(() => ({ lost_site: select.value || null })));
  return labeled(select, "Site that is lost");
}
