// The first view of an estate: its headline and table, and beside them one application, the fixes and the questions.

import { button, element, labeled } from "./dom.js";
import { redraw, valueField } from "./fields.js";
import { Proposals } from "./proposals.js";
import { applicationTable } from "./rows.js";

/** @import {Requests} from "./requests.js" */
/** @import {About, Application, Change, Editing, Estate, Field, Fix, Inputs, Question} from "./types.js" */

const PRELIMINARY = "Preliminary, with mean times. Random trials are confirming the verdicts…";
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
    this.headline = element("div", "tally figured");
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
    this.selected = "";
    this.order = "Verdict";
    this.showsAllQuestions = false;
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
    this.estate = estate;
    this.doubts = estate_doubts ?? doubts;
    this.warnings = warnings;
    // The whole study mostly repeats the table, and drawing it again would close an open list.
    if (earlier === JSON.stringify(["false", estate, this.doubts])) return;
    const title = element("h3", `overall ${estate.verdict ?? ""}`, estate.headline);
    this.headline.replaceChildren(title, element("p", "dim", is_preliminary ? PRELIMINARY : estate.detail));
    this.draw();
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
    const { applications, questions, requirements, remarks } = this.estate;
    const { previewed } = this.proposals;
    const table = applicationTable({
      applications,
      preview: previewed?.applications,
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
    if (applications.some(({ word }) => word?.endsWith("*"))) keys.push("* With conditions, such as a guess.");
    this.legend.replaceChildren(previewed ? `○ Preview: ${previewed.summary}` : keys.join(" "));
    const selected = applications.find(({ name }) => name === this.selected);
    redraw(
      this.aside,
      selected ? this.details(selected) : "",
      this.requirements(requirements),
      this.proposals.section(applications, selected?.verdict === "missed" ? selected : undefined),
      this.questions(questions),
      this.notes(remarks),
      ...this.doubts.map((text) => element("p", "caveat", text)),
    );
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
    const label = `${FIELD_LABELS[field]} of ${application}`;
    return valueField(label, entry, (value, text) =>
      editing.change({ label, from: entry.text, to: text, edit: { kind: "cell", application, field, value } }),
    ).field;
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

  /** @param {Question[]} questions */
  questions(questions) {
    const guessed = this.inputs?.guesses.map(({ path }) => path);
    // An answered question leaves before the next result arrives.
    const isCurrent = this.node.ariaBusy === "false";
    const open = questions.filter(({ keys }) => isCurrent || !guessed || keys.some((key) => guessed.includes(key)));
    if (open.length === 0) return "";
    const shown = open.filter(({ is_folded }) => this.showsAllQuestions || !is_folded);
    const section = element("section", "panel", element("h4", "", "Questions"));
    section.append(element("p", "dim", "The answers below are guesses."), ...shown.map((one) => this.question(one)));
    const folded = open.filter(({ is_folded }) => is_folded);
    if (folded.length > 0) {
      const toggle = () => {
        this.showsAllQuestions = !this.showsAllQuestions;
        this.draw();
      };
      const decisive = folded.filter(({ can_change_verdict }) => can_change_verdict).length;
      const more = `${folded.length} more, of which ${decisive || "none"} can change a verdict`;
      section.append(button("plain", toggle, this.showsAllQuestions ? "Show fewer" : more));
    }
    return labeled(section, "Questions");
  }

  /** @param {Question} question */
  question({ text: label, value: guess, answer, keys: paths, reason }) {
    const { editing, inputs } = this;
    const doubt = element("details", "", element("summary", "", label), element("p", "dim", reason ?? ""));
    const row = element("div", "question", guess ? element("span", "", label) : doubt);
    row.title = reason ?? "";
    if (!editing || !inputs) {
      row.append(element("b", "", answer));
      return row;
    }
    const options = inputs.guesses.find(({ path }) => path === paths[0])?.options;
    const { field, send } = valueField(label, { value: guess, text: answer, options, status: "guessed" }, (value, to) =>
      editing.change({ label, from: answer, to, options, edit: { kind: "answer", paths, guess, value } }),
    );
    const confirm = labeled(button("action", send, "✓"), `Confirm: ${label}`);
    confirm.title = "Confirm";
    row.append(guess ? field : "", confirm);
    return row;
  }
}
