// The charts of the chosen design. They are images, so that nothing in them can act on the page.

import { button, element, labeled, setTabStop, useArrowKeys } from "./dom.js";

/** @import {Requests} from "./requests.js" */
/** @import {Chart, Design} from "./types.js" */

export class Gallery {
  /**
   * @param {Requests} requests
   * @param {(suffix: string, content: Blob | string) => void} save
   */
  constructor(requests, save) {
    this.requests = requests;
    this.save = save;
    this.failure = element("select");
    this.compares = element("input");
    this.compares.type = "checkbox";
    this.comparison = element("label", "", this.compares, " Compare all designs");
    this.comparison.hidden = true;
    const png = button("action primary", () => this.savePng(), "Save as PNG");
    const svg = button("action", () => this.saveSvg(), "Save as SVG");
    this.saving = element("fieldset", "actions", png, svg);
    const choices = element(
      "div",
      "actions",
      element("label", "", "Charts of one failure show ", this.failure),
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
    const tools = element("div", "actions", choices, this.saving);
    this.node = labeled(element("section", "pane gallery", tools, this.picture, this.thumbnails), "Charts");

    /** @type {Chart | undefined} */
    this.chart = undefined;
    this.isJudged = false;
    this.isRequested = false;
    this.expire();
  }

  expire() {
    this.isJudged = false;
    this.reload();
  }

  /**
   * The study is done.
   * @param {Design | undefined} design
   * @param {boolean} canCompare
   */
  offer(design, canCompare) {
    if (this.isJudged) return;
    this.isJudged = true;
    const chosen = this.failure.value;
    const captions = design?.failures.filter((failure) => !failure.is_unlisted).map(({ caption }) => caption) ?? [];
    const options = captions.map(({ label, when }) => new Option(label, when, false, when === chosen));
    this.failure.replaceChildren(new Option("the deciding one", ""), ...options);
    this.comparison.hidden = !canCompare;
    this.compares.checked &&= canCompare;
    this.load();
  }

  reload() {
    this.requests.nextTurn("charts");
    this.node.ariaBusy = "true";
    this.saving.disabled = true;
    this.isRequested = false;
    this.load();
  }

  /** Charts are drawn only while they are in view. */
  async load() {
    if (this.node.hidden || !this.isJudged || this.isRequested) return;
    this.isRequested = true;
    if (!this.chart) this.picture.replaceChildren(element("p", "blank", "Drawing the charts…"));
    const turn = this.requests.nextTurn("charts");
    /** @type {Chart[] | string} */
    const answer = await this.requests.compute("charts", this.parameters());
    if (!this.requests.isCurrent("charts", turn)) return;
    this.node.ariaBusy = "false";
    const charts = typeof answer === "string" ? [] : answer;
    this.thumbnails.replaceChildren(...charts.map((chart) => this.thumbnail(chart)));
    const chart = charts.find(({ kind }) => kind === this.chart?.kind) ?? charts[0];
    if (chart) return this.select(chart);
    const reason = typeof answer === "string" ? answer : "This result has nothing to draw.";
    const retry = button("action", () => this.reload(), "Try again");
    this.picture.replaceChildren(element("p", "blank", reason, " ", retry));
  }

  /** @param {Chart} chart */
  thumbnail(chart) {
    const node = button("", () => this.select(chart), chartImage(chart, ""), chart.label);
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

  async savePng() {
    if (!this.chart) return;
    const { kind } = this.chart;
    this.save(`-${kind}.png`, await this.requests.file("chart", { ...this.parameters(), kind }));
  }

  saveSvg() {
    if (this.chart) this.save(`-${this.chart.kind}.svg`, new Blob([this.chart.svg], { type: "image/svg+xml" }));
  }

  /** @returns {Record<string, string>} */
  parameters() {
    const when = this.failure.value;
    return this.compares.checked ? { when, designs: "all" } : { when };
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
