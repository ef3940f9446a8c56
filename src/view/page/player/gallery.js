// The charts and diagrams of the chosen design. They are images, so that nothing in them can act on the page.

import { button, element, labeled, setTabStop, useArrowKeys } from "./dom.js";

/** @import {Requests} from "./requests.js" */
/** @import {Caption, Chart, Estate, Failure} from "./types.js" */

const NOT_COPIED = "The picture was not copied.";

export class Gallery {
  /**
   * @param {Requests} requests
   * @param {object} host
   * @param {(suffix: string, produce: () => Promise<Blob | string>) => void} host.save
   * @param {(failure: string) => boolean} host.refuses Whether the scenario has errors, which it then says.
   * @param {(text: string) => void} host.say
   * @param {() => Promise<string[]>} host.prepareComparison Returns the changes for the chart of before and after.
   */
  constructor(requests, { save, refuses, say, prepareComparison }) {
    this.requests = requests;
    this.save = save;
    this.refuses = refuses;
    this.say = say;
    this.prepareComparison = prepareComparison;
    /** @type {string[]} */
    this.changes = [];
    this.application = element("select");
    this.application.addEventListener("change", () => {
      this.kind = "diagram";
    });
    this.subject = element("label", "", "Diagram of ", this.application);
    this.subject.hidden = true;
    this.failure = element("select", "", new Option("the deciding one", ""));
    this.compares = element("input");
    this.compares.type = "checkbox";
    this.comparison = element("label", "", this.compares, " Compare all designs");
    this.comparison.hidden = true;
    const png = button("action primary", () => this.saveFile("chart", "png"), "Save as PNG");
    const pptx = button("action", () => this.saveFile("slide", "pptx"), "Save as PPTX");
    const svg = button("action", () => this.saveSvg(), "Save as SVG");
    const copy = button("action", () => this.copy(), "Copy picture");
    this.saving = element("fieldset", "actions", copy, png, svg, pptx);
    const choices = element(
      "div",
      "actions",
      element("label", "", "Charts of one failure show ", this.failure),
      this.subject,
      this.comparison,
    );
    choices.addEventListener("change", () => this.reload());
    this.picture = element(
      "div",
      "picture figured",
      element("p", "blank", "The charts appear when the study is done."),
    );
    this.thumbnails = element("div", "thumbnails figured");
    useArrowKeys(this.thumbnails);
    this.omission = element("p", "dim");
    this.omission.hidden = true;
    const tools = element("div", "actions", choices, this.saving, this.omission);
    this.node = labeled(element("section", "pane gallery", tools, this.picture, this.thumbnails), "Charts");

    /** @type {Chart | undefined} */
    this.chart = undefined;
    /** @type {Caption[]} The failures of the study. */
    this.listed = [];
    /** @type {Caption | undefined} The failure that the user has chosen in the replay, which can be any other. */
    this.followed = undefined;
    /** That of the chart which the user has chosen. */
    this.kind = "";
    /** Whether the table of applications is known, whose charts need not wait for the whole study. */
    this.hasEstate = false;
    this.isJudged = false;
    this.isRequested = false;
    this.expire();
  }

  expire() {
    this.hasEstate = false;
    this.isJudged = false;
    this.failure.disabled = true;
    this.reload();
  }

  /** @param {Estate} estate */
  offerEstate({ applications }) {
    if (this.hasEstate) return;
    this.hasEstate = true;
    const chosen = this.application.value;
    const sorted = applications.toSorted((a, b) => a.label.localeCompare(b.label));
    const options = sorted.map(({ name, label }) => new Option(label, name, false, name === chosen));
    this.application.replaceChildren(new Option("all applications", ""), ...options);
    this.subject.hidden = false;
  }

  /**
   * @param {string} kind
   * @param {string} application
   */
  prefer(kind, application) {
    this.kind = kind;
    this.application.value = application;
    this.reload();
  }

  /** @param {Caption | undefined} caption That of the failure in the replay. None returns to the deciding one. */
  follow(caption) {
    this.followed = caption;
    if (caption) this.kind ||= "failure";
    this.fillFailures(caption?.when ?? "");
    this.reload();
  }

  /** @param {string} chosen */
  fillFailures(chosen) {
    const captions = [...this.listed];
    const { followed } = this;
    if (followed && !captions.some(({ when }) => when === followed.when)) captions.push(followed);
    const options = captions.map(({ label, when }) => new Option(label, when, false, when === chosen));
    this.failure.replaceChildren(new Option("the deciding one", ""), ...options);
  }

  /**
   * The study is done.
   * @param {Failure[]} failures
   * @param {boolean} canCompare
   */
  offer(failures, canCompare) {
    if (this.isJudged) return;
    this.isJudged = true;
    this.failure.disabled = false;
    this.listed = failures.map(({ caption }) => caption);
    this.fillFailures(this.failure.value);
    this.comparison.hidden = !canCompare;
    this.compares.checked &&= canCompare;
    this.isRequested = false;
    this.load();
  }

  reload() {
    this.requests.nextTurn("charts");
    this.node.ariaBusy = "true";
    this.saving.disabled = true;
    this.isRequested = false;
    this.load();
  }

  /** Prepares the chart of before and after, and returns its changes in words. */
  async currentChanges() {
    return this.hasEstate ? await this.prepareComparison() : [];
  }

  /** Charts are drawn only while they are in view. */
  async load() {
    if (this.node.hidden || !(this.isJudged || this.hasEstate) || this.isRequested) return;
    this.isRequested = true;
    if (!this.chart) this.picture.replaceChildren(element("p", "blank", "Drawing the charts…"));
    const turn = this.requests.nextTurn("charts");
    const changes = await this.currentChanges();
    if (!this.requests.isCurrent("charts", turn)) return;
    this.changes = changes;
    /** @type {Chart[] | string} */
    const answer = await this.requests.compute("charts", this.parameters());
    if (!this.requests.isCurrent("charts", turn)) return;
    this.node.ariaBusy = "false";
    const drawn = typeof answer === "string" ? [] : answer;
    const charts = drawn.filter((chart) => !chart.why_hidden);
    this.omission.textContent = drawn.find((chart) => chart.why_hidden)?.why_hidden ?? "";
    this.omission.hidden = charts.length === drawn.length;
    this.thumbnails.replaceChildren(...charts.map((chart) => this.thumbnail(chart)));
    const chart = charts.find(({ kind }) => kind === this.kind) ?? charts[0];
    if (chart) return this.select(chart);
    const reason = typeof answer === "string" ? answer : "This result has nothing to draw.";
    const retry = button("action", () => this.reload(), "Try again");
    this.picture.replaceChildren(element("p", "blank", reason, " ", retry));
  }

  /** @param {Chart} chart */
  thumbnail(chart) {
    const choose = () => {
      this.kind = chart.kind;
      this.select(chart);
    };
    const node = button("", choose, chartImage(chart, ""), chart.label);
    node.value = chart.kind;
    return node;
  }

  /** @param {Chart} chart */
  select(chart) {
    this.chart = chart;
    this.saving.disabled = this.node.ariaBusy === "true";
    this.picture.replaceChildren(chartImage(chart, `Chart: ${chart.label}`));
    for (const node of this.thumbnails.querySelectorAll("button")) node.ariaPressed = String(node.value === chart.kind);
    setTabStop(this.thumbnails, this.thumbnails.querySelector('[aria-pressed="true"]'));
  }

  /**
   * @param {string} route
   * @param {string} extension
   */
  saveFile(route, extension) {
    if (!this.chart) return;
    const { kind } = this.chart;
    this.save(`-${kind}.${extension}`, () => this.requests.file(route, { ...this.parameters(), kind }));
  }

  async copy() {
    if (!this.chart || this.refuses(NOT_COPIED)) return;
    const drawn = this.requests.file("chart", { ...this.parameters(), kind: this.chart.kind });
    try {
      // The clipboard is open only just after the click, so it gets a promise.
      await navigator.clipboard.write([new ClipboardItem({ "image/png": drawn })]);
      this.say("The picture is copied. Paste it into your slide.");
    } catch {
      const content = await drawn;
      const reason = typeof content === "string" ? content : "The browser does not allow it: save the picture instead.";
      this.say(`${NOT_COPIED} ${reason}`);
    }
  }

  saveSvg() {
    if (!this.chart) return;
    const { kind, svg } = this.chart;
    this.save(`-${kind}.svg`, async () => new Blob([svg], { type: "image/svg+xml" }));
  }

  /** @returns {Record<string, string>} */
  parameters() {
    const application = this.hasEstate ? this.application.value : "";
    const common = { application, changes: this.changes.join("\n") };
    if (!this.isJudged) return { ...common, scope: "applications" };
    const when = this.failure.value;
    return this.compares.checked ? { ...common, when, designs: "all" } : { ...common, when };
  }
}

/**
 * @param {Chart} chart
 * @param {string} description
 */
function chartImage({ svg }, description) {
  const image = element("img");
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  image.alt = description;
  return image;
}
