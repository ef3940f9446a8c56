// The fixes for an estate or for one of its applications, in words, each with a preview.

import { button, element, labeled } from "./dom.js";

/** @import {Requests} from "./requests.js" */
/** @import {Application, Fix} from "./types.js" */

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
    /** @type {Map<string, {fixes: Fix[], isRunning: boolean, problem: string}>} By application; empty for all. */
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
    const search = { fixes: /** @type {Fix[]} */ ([]), isRunning: true, problem: "" };
    this.searches.set(name, search);
    this.onChange();
    const missed = [application?.rto, application?.rpo].flatMap((one) => (one?.verdict === "missed" ? one : []));
    /** @type {Record<string, string>[]} */
    const queries = application ? missed.map(({ objective }) => ({ objective })) : [{ scope: "applications" }];
    for (const query of queries) {
      /** @type {Fix[] | string} */
      const answer = await this.requests.compute("fixes", query);
      if (this.searches.get(name) !== search) return;
      if (typeof answer === "string") {
        search.problem = answer;
        break;
      }
      search.fixes.push(...answer.filter((fix) => !search.fixes.some(({ summary }) => summary === fix.summary)));
    }
    // A change that can simply be made goes before a time that has yet to be achieved.
    const rank = (/** @type {Fix} */ fix) => failingNames(fix.applications).length;
    search.fixes.sort((a, b) => Number(a.is_requirement) - Number(b.is_requirement) || rank(a) - rank(b));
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
    const cards = search?.fixes.map((fix) => this.card(fix, applications)) ?? [];
    return labeled(element("section", "panel find", head, note && element("p", "dim", note), ...cards), "Fixes");
  }

  /**
   * @param {Fix} fix
   * @param {Application[]} applications
   */
  card(fix, applications) {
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
      const accept = button("action primary", () => apply(fix), "Apply");
      actions.append(labeled(accept, `Apply: ${fix.summary}`));
    }
    const tally = `Applications that miss a target: ${failingNames(applications).length} → ${remaining.length}`;
    const card = element("div", "fix", element("b", "", fix.summary));
    if (fix.is_requirement) card.append(element("p", "caveat", "Requirement, not tested"));
    card.append(element("p", "verified", tally));
    if (remaining.length > 0) card.append(element("p", "dim remaining", `Remaining: ${remaining.join(", ")}`));
    const checks = [`Cost: ${fix.cost}`, ...fix.caveats.map((text) => `Check: ${text}`)];
    const details = element("details", "dim", element("summary", "", "Cost and assumptions"));
    details.append(...checks.map((text) => element("p", "", text)));
    card.append(details, actions);
    return card;
  }
}

/** @param {Application[]} applications */
function failingNames(applications) {
  return applications.filter(({ verdict }) => verdict === "missed").map(({ name }) => name);
}
