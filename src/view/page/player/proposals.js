// The fixes for an estate or for one of its applications, in words, each with a preview.

import { button, element, labeled } from "./dom.js";
import { singleButton } from "./fields.js";

/** @import {Requests} from "./requests.js" */
/** @import {Application, Fix} from "./types.js" */
/** @typedef {{fixes: Fix[], isRunning: boolean, isPreliminary: boolean, problem: string}} Search */

const MOST_NAMES = 4;

export class Proposals {
  /**
   * @param {Requests} requests
   * @param {() => void} onChange
   * @param {(fix: Fix) => void} [apply]
   */
  constructor(requests, onChange, apply) {
    this.requests = requests;
    this.onChange = onChange;
    this.apply = apply;
    /** @type {Map<string, Search>} By application; empty for all. */
    this.searches = new Map();
    /** @type {Fix | undefined} */
    this.previewed = undefined;
  }

  expire() {
    this.searches.clear();
    this.previewed = undefined;
  }

  /** @param {Application} [application] */
  async search(application) {
    const name = application?.name ?? "";
    /** @type {Search} */
    const search = { fixes: [], isRunning: true, isPreliminary: false, problem: "" };
    this.searches.set(name, search);
    this.onChange();
    for (const query of queries(application)) {
      /** @type {Fix[] | string} */
      const answer = await this.requests.compute("fixes", query);
      if (this.searches.get(name) !== search) return;
      // A confirmation can withdraw a candidate.
      if (search.isPreliminary) search.fixes = [];
      search.isPreliminary = query.scope === "candidates";
      this.previewed = undefined;
      if (typeof answer === "string") {
        search.problem = answer;
        break;
      }
      search.fixes.push(...answer.filter((fix) => !search.fixes.some(({ summary }) => summary === fix.summary)));
      search.fixes.sort(byMerit);
      this.onChange();
    }
    search.isRunning = false;
    this.onChange();
  }

  /**
   * @param {Application[]} applications
   * @param {Application} [selected]
   */
  section(applications, selected) {
    if (failingNames(applications).length === 0) return "";
    const search = this.searches.get(selected?.name ?? "");
    const head = element("div", "actions", element("h4", "", `Fixes for ${selected?.label ?? "the whole plan"}`));
    if (!search || search.problem) head.append(button("action primary", () => this.search(selected), "Find fixes"));
    let note = search?.problem ?? "";
    if (search?.isRunning) note = "Trying changes, and verifying each…";
    else if (search?.fixes.length === 0 && selected) note ||= "No fix was found. Try other values in its row.";
    else if (search?.fixes.length === 0)
      note ||= "No change to the whole plan helps. Select an application for its fixes.";
    if (selected?.rto?.has_failed_test || selected?.rpo?.has_failed_test)
      note += " Whatever you change, it needs a new test: enter that in the list, and update the plan.";
    const cards = search?.fixes.map((fix) => this.card(fix, applications, search.isPreliminary)) ?? [];
    return labeled(element("section", "panel find", head, note && element("p", "dim", note), ...cards), "Fixes");
  }

  /**
   * @param {Fix} fix
   * @param {Application[]} applications
   * @param {boolean} isPreliminary
   */
  card(fix, applications, isPreliminary) {
    const { apply } = this;
    const remaining = failingNames(fix.applications);
    const toggle = () => {
      this.previewed = this.previewed === fix ? undefined : fix;
      this.onChange();
    };
    const preview = labeled(button("action", toggle, "○ Preview"), `Preview: ${fix.summary}`);
    preview.ariaPressed = String(this.previewed === fix);
    const actions = element("div", "actions", preview);
    if (apply && fix.settings.length > 0) {
      const accept = singleButton("action primary", () => apply(fix), "Apply");
      actions.append(labeled(accept, `Apply: ${fix.summary}`));
    }
    const failing = failingNames(applications).length;
    let tally = `Applications that miss a target: ${failing} → ${remaining.length}`;
    if (failing === remaining.length) tally = `Missed targets: ${misses(applications)} → ${misses(fix.applications)}`;
    const card = element("div", "fix", element("b", "", fix.summary));
    if (fix.is_requirement) card.append(element("p", "caveat", "Requirement, not tested"));
    if (isPreliminary) card.append(element("p", "caveat", "Preliminary, not verified yet"));
    card.append(element("p", isPreliminary ? "dim" : "verified", tally));
    if (fix.saving) card.append(element("p", "dim", `It ${fix.saving}.`));
    if (remaining.length > 0) card.append(element("p", "dim", `Remaining: ${someOf(remaining)}`));
    const delays = describeDelays(applications, fix.applications);
    if (delays) card.append(element("p", "caveat", delays));
    const checks = [`Cost: ${fix.cost}`, ...fix.caveats.map((text) => `Check: ${text}`)];
    const details = element("details", "dim", element("summary", "", "Cost and assumptions"));
    details.append(...checks.map((text) => element("p", "", text)));
    card.append(details, actions);
    return card;
  }
}

/**
 * Names the applications that a change makes later, as a shorter task can by freeing someone for a long one.
 * @param {Application[]} before
 * @param {Application[]} after
 */
export function describeDelays(before, after) {
  const delays = [];
  for (const { name, label, rto } of after) {
    const old = before.find((one) => one.name === name)?.rto;
    if (!rto || !old || rto.result === old.result) continue;
    if ((rto.seconds ?? 0) > (old.seconds ?? Infinity))
      delays.push(`${label} (${rto.result} instead of ${old.result})`);
  }
  return delays.length > 0 ? `The work is done in another order, which delays ${someOf(delays)}.` : "";
}

/** @param {Application[]} applications */
function misses(applications) {
  return applications.flatMap(({ rto, rpo }) => [rto, rpo]).filter((one) => one?.verdict === "missed").length;
}

/** @param {Application[]} applications */
function failingNames(applications) {
  return applications.filter(({ verdict }) => verdict === "missed").map(({ label }) => label);
}

/** @param {string[]} names */
function someOf(names) {
  const others = names.length - MOST_NAMES;
  return others > 1 ? `${names.slice(0, MOST_NAMES).join(", ")} and ${others} more` : names.join(", ");
}

/**
 * For an application, one for each target that it misses. For the whole plan, the candidates and then their confirmation.
 * @param {Application} [application]
 * @returns {Record<string, string>[]}
 */
function queries(application) {
  if (!application) return [{ scope: "candidates" }, { scope: "applications" }];
  const missed = [application.rto, application.rpo].flatMap((one) => (one?.verdict === "missed" ? one : []));
  return missed.map(({ objective }) => ({ objective }));
}

/**
 * The one that saves more money goes first. Otherwise a change that can simply be made goes before a time that has yet to
 * be achieved.
 * @param {Fix} a
 * @param {Fix} b
 */
function byMerit(a, b) {
  const late = failingNames(a.applications).length - failingNames(b.applications).length;
  const saved = (b.saved_loss ?? 0) - (a.saved_loss ?? 0);
  return saved || Number(a.is_requirement) - Number(b.is_requirement) || late;
}
