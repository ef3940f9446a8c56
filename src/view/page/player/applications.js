// The first view of an estate: its headline and table, and beside them one application, the fixes and the questions.

import { button, element, labeled } from "./dom.js";
import { redraw, singleButton, valueField } from "./fields.js";
import { describeDelays, Proposals } from "./proposals.js";
import { Questions } from "./questions.js";
import { applicationTable } from "./rows.js";

/** @import {Requests} from "./requests.js" */
/** @import {About, Application, Change, Editing, Estate, Field, Fix, Inputs} from "./types.js" */

/**
 * The last edit of the work of an application.
 * @typedef {object} WorkEdit
 * @property {string} application
 * @property {number} seconds The work that it replaced.
 * @property {Application[]} before
 * @property {string} text The scenario that it gave.
 */

const PRELIMINARY = "This is with mean times. A full run is confirming the verdicts, and finding their conditions…";
const AMBER = "Amber rests on a question, a guess or a wait for people.";
/** The paths of the parts of a list that are left out without a question. */
const LEFT_OUT = /^unread\.(rows|other sheets)\./;
/** @type {Record<Field, string>} */
const FIELD_LABELS = {
  tier: "Tier",
  protection: "Protection",
  work: "Work",
  rto: "RTO",
  rpo: "RPO",
  lag: "Replication lag",
  interval: "Backup interval",
  needs: "Dependencies",
};
/** @type {Record<string, string>} */
const ACTIVITY_LABELS = {
  decision: "detection and decision",
  repair: "rollback or repair",
  dependency: "waits for a dependency",
  busy_team: "waits for people",
  busy_link: "waits for a link",
  work: "its own recovery",
};

export class ApplicationPane {
  /**
   * @param {Requests} requests
   * @param {{watch: (when: string) => void, showChart: (kind: string, application?: string) => void}} host
   * @param {Editing} [editing]
   */
  constructor(requests, host, editing) {
    this.requests = requests;
    this.host = host;
    this.editing = editing;
    const apply = editing && ((/** @type {Fix} */ fix) => editing.applyFix(fix));
    this.proposals = new Proposals(requests, () => this.draw(), apply);
    this.questions = new Questions(this, editing);
    this.headline = element("div", "tally");
    this.headline.ariaLive = "polite";
    this.sheet = element("div", "panel sheet", element("p", "blank", "Simulating the recovery…"));
    this.legend = element("p", "dim");
    this.aside = element("aside");
    this.node = element("section", "pane estate", this.headline, this.sheet, this.legend, this.aside);
    /** @type {Estate | undefined} */
    this.estate = undefined;
    /** @type {string[]} */
    this.doubts = [];
    this.warnings = "";
    /** @type {WorkEdit | undefined} */
    this.workEdit = undefined;
    this.selected = "";
    this.order = "Verdict";
    this.isPreliminary = false;
    this.expire();
  }

  /** The figures turn gray, but the inputs can still be edited. */
  expire() {
    this.node.ariaBusy = "true";
    this.node.classList.remove("preliminary");
    this.proposals.expire();
    this.draw();
  }

  /**
   * @param {Estate} estate
   * @param {About} about
   */
  show(estate, { doubts, estate_doubts, warnings, is_preliminary = false }) {
    const earlier = JSON.stringify([this.node.ariaBusy, this.estate, this.doubts]);
    this.node.ariaBusy = String(is_preliminary);
    this.node.classList.toggle("preliminary", is_preliminary);
    this.isPreliminary = is_preliminary;
    this.estate = is_preliminary ? { ...estate, remarks: [] } : estate;
    if (!is_preliminary) this.questions.all = estate.questions;
    this.doubts = estate_doubts ?? doubts;
    this.warnings = warnings;
    // The whole study mostly repeats the table, and drawing it again would close an open list.
    if (earlier !== JSON.stringify(["false", estate, this.doubts])) this.draw();
  }

  /** @param {Estate} estate */
  tally({ verdict, headline, detail, unread }) {
    const parts = this.isPreliminary
      ? [element("h3", "overall", `Preliminary: ${headline}`), element("p", "dim", PRELIMINARY)]
      : [element("h3", `overall ${verdict ?? ""}`, headline), element("p", "dim", detail)];
    if (unread) parts.splice(1, 0, element("p", "caveat", unread, " ", this.dismissal()));
    return element("div", "figured", ...parts);
  }

  /** The button that removes the line on what was not read. There is none while a question asks about a part of that. */
  dismissal() {
    const paths = this.inputs?.open.filter((path) => path.startsWith("unread.")) ?? [];
    if (paths.length === 0 || !paths.every((path) => LEFT_OUT.test(path))) return "";
    /** @type {Change} */
    const change = {
      label: "What was not read",
      to: "dismissed",
      edit: { kind: "answer", paths, guess: "", value: "" },
    };
    return singleButton("plain", () => this.editing?.change(change), "Dismiss");
  }

  /**
   * They are those of the file's baseline, so any other design is only shown.
   * @returns {Inputs | undefined}
   */
  get inputs() {
    const { variant, settings } = this.requests.choice();
    return variant || settings.length > 0 ? undefined : this.editing?.inputs;
  }

  draw() {
    if (!this.estate) return;
    const { applications, headings, requirements, remarks } = this.estate;
    const delays = this.delays(applications);
    redraw(this.headline, this.tally(this.estate), delays && element("p", "caveat", delays));
    const { previewed } = this.proposals;
    const table = applicationTable({
      applications,
      headings,
      preview: previewed?.applications,
      isPreliminary: this.isPreliminary,
      selected: this.selected,
      order: this.order,
      cell: this.inputs && ((name, field) => this.cell(name, field)),
      select: (name) => this.select(name),
      sort: (heading) => {
        this.order = heading;
        this.draw();
      },
    });
    redraw(this.sheet, table);
    const keys = ["Select a row for its reason."];
    if (this.inputs) keys.push("Blue cells can be edited; yellow ones are guessed or not tested.");
    if (this.isPreliminary) keys.push("The verdicts are preliminary.");
    else if (applications.some(({ state }) => state === "amber")) keys.push(AMBER);
    this.legend.replaceChildren(previewed ? `○ Preview: ${previewed.summary}` : keys.join(" "));
    const selected = applications.find(({ name }) => name === this.selected);
    redraw(
      this.aside,
      selected ? this.details(selected) : "",
      this.requirements(requirements),
      this.proposals.section(applications, selected?.verdict === "missed" ? selected : undefined),
      this.questions.panel(this.node.ariaBusy === "false"),
      this.notes(remarks),
      ...this.doubts.map((text) => element("p", "caveat", text)),
    );
  }

  /**
   * Who is later since the last edit, if that has shortened some work.
   * @param {Application[]} applications
   */
  delays(applications) {
    const { workEdit } = this;
    if (!workEdit || workEdit.text !== this.editing?.text || this.node.ariaBusy === "true") return "";
    const seconds = this.inputs?.cells[workEdit.application]?.work?.seconds ?? Infinity;
    return seconds < workEdit.seconds ? describeDelays(workEdit.before, applications) : "";
  }

  /** @param {string} name */
  select(name) {
    this.selected = name;
    this.proposals.previewed = undefined;
    this.draw();
    this.aside.scrollTop = 0;
  }

  /**
   * @param {string} application
   * @param {Field} field
   */
  cell(application, field) {
    const { editing } = this;
    const entry = this.inputs?.cells[application]?.[field];
    if (!editing || !entry) return undefined;
    if (entry.is_fixed) return element("span", "dim", entry.text);
    const title = this.estate?.applications.find(({ name }) => name === application)?.label ?? application;
    const label = `${FIELD_LABELS[field]} of ${title}`;
    const change = { label, from: entry.text, replaces_guess: entry.status === "guessed" };
    return valueField(label, entry, async (value, to) => {
      const before = this.node.ariaBusy === "false" ? this.estate?.applications : undefined;
      const refusal = await editing.change({ ...change, to, edit: { kind: "cell", application, field, value } });
      if (before && field === "work" && !refusal) {
        this.workEdit = { application, seconds: entry.seconds ?? 0, before, text: editing.text };
      }
      return refusal;
    }).field;
  }

  /** @param {Application} application */
  details({ name, label, sentences, stages, when }) {
    const close = button("plain", () => this.select(""), "✕");
    const head = element("div", "actions", element("h4", "", label), labeled(close, `Close ${label}`));
    const bar = element("div", "stages");
    const figures = element("div", "figured", ...sentences.map((text) => element("p", "", text)), bar);
    for (const { activity, seconds, text, subject } of stages) {
      const part = element("span", activity);
      part.style.flexGrow = String(seconds);
      bar.append(part);
      const key = `${ACTIVITY_LABELS[activity] ?? activity}${subject ? `, mostly ${subject}` : ""}`;
      figures.append(element("p", `stage-key ${activity}`, key, element("b", "", text)));
    }
    const section = element("section", "panel", head, figures);
    for (const field of /** @type {const} */ (["lag", "interval", "needs"])) {
      const cell = this.cell(name, field);
      if (cell) section.append(element("div", `question ${field}`, element("span", "", FIELD_LABELS[field]), cell));
    }
    const diagram = button("plain", () => this.host.showChart("diagram", name), "Show what it needs");
    const replay = when ? button("plain", () => this.host.watch(when), "Watch the recovery") : "";
    section.append(element("div", "actions", diagram, replay));
    return labeled(section, label);
  }

  /** @param {Estate["requirements"]} requirements */
  requirements(requirements) {
    /** @type {HTMLElement[]} */
    const rows = this.inputs ? [] : requirements.map((text) => element("p", "caveat", text));
    for (const { path, value, requirement } of this.inputs?.guesses ?? []) {
      if (!requirement) continue;
      /** @type {Change} */
      const change = { label: `Tested: ${requirement}`, edit: { kind: "answer", paths: [path], guess: value, value } };
      const confirm = button("action", () => this.editing?.change(change), "It is tested");
      rows.push(element("div", "caveat actions", element("span", "", requirement), confirm));
    }
    if (rows.length === 0) return "";
    const section = element("section", "panel", element("h4", "", "Requirements, not tested"), ...rows);
    return labeled(section, "Requirements");
  }

  /** @param {string[]} remarks */
  notes(remarks) {
    if (remarks.length === 0 && !this.warnings) return "";
    const summary = element("summary", "", `Other conditions and notes${this.warnings ? ", with warnings" : ""}`);
    const texts = remarks.map((text) => element("p", "caveat", text));
    return element("section", "panel", element("details", "", summary, ...texts, element("pre", "", this.warnings)));
  }
}
