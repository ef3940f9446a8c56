// The replay in a saved report, which holds all that it shows.

import { element } from "./dom.js";
import { BEFORE, decidingFailure, failureOf, Playback, representativeOf, targetName } from "./playback.js";
import { Player } from "./player.js";

/** @import {Design, Failure, ReplayDocument, Target} from "./types.js" */

class ReportHost {
  /**
   * @param {HTMLElement} root
   * @param {ReplayDocument} source
   * @param {Design} design
   */
  constructor(root, source, design) {
    this.source = source;
    this.design = design;
    this.player = new Player(root, this);
    this.player.title.textContent = "Replay";
    this.selectDesign(0);
  }

  /**
   * Stays at the same failure and time, so that designs can be compared.
   * @param {number} index
   */
  selectDesign(index) {
    const { player, source } = this;
    const design = source.designs[index] ?? this.design;
    this.design = design;
    const tabs = source.designs.map(({ title, objectives, overload }) => {
      const met = objectives.filter(({ verdict }) => verdict === "met");
      const tally = /** @type {[number, number]} */ ([met.length, objectives.length]);
      const missed = objectives.filter(({ verdict }) => verdict === "missed").length;
      return { title, tally, missed, is_overloaded: overload !== null };
    });
    player.showTabs(tabs, index);
    player.failures.show(design);
    player.objectives.show(design, []);

    const earlier = player.playback?.failure;
    const same = earlier && (this.named(earlier.caption.when) ?? (earlier.target && failureOf(design, earlier.target)));
    this.show(same || decidingFailure(design), same ? player.time : undefined);
    if (earlier && !same)
      player.say(`This design has no replay of ${earlier.caption.label}, so its deciding failure is shown.`);
  }

  /** @param {string} when */
  choose(when) {
    this.show(this.named(when));
  }

  /**
   * The report around the replay is about the first design.
   * @param {string | undefined} when By default, the deciding failure.
   */
  showInFirstDesign(when) {
    this.selectDesign(0);
    this.show(this.named(when) ?? decidingFailure(this.design));
  }

  /** @param {Target} target */
  pick(target) {
    const { design, player } = this;
    const { instance } = target;
    const exact = failureOf(design, target);
    const failure = exact ?? representativeOf(design, target);
    if (!failure) {
      const reason = "this report does not hold its failure, but hadr serve replays it";
      player.say(`No replay of ${targetName(target)}: ${reason}.`);
      return;
    }
    const playback = new Playback(this.source, design, failure);
    const isExact = exact !== undefined || playback.moveTo(instance ?? "");
    player.show(playback);
    choosePanel(failure);
    const shown = targetName(failure.target ?? {});
    if (!isExact)
      player.say(`This report has no replay of ${targetName(target)}, so it shows the equivalent ${shown}.`);
    player.autoplay(BEFORE);
  }

  /** @param {string | undefined} when */
  named(when) {
    return this.design.failures.find(({ caption }) => caption.when === when);
  }

  /**
   * @param {Failure | undefined} failure
   * @param {number} [time]
   */
  show(failure, time) {
    if (!failure) return;
    this.player.show(new Playback(this.source, this.design, failure), time);
    choosePanel(failure);
  }
}

/**
 * Chooses the same failure in the report below, which is the one that is printed.
 * @param {Failure} failure
 */
function choosePanel({ caption }) {
  const choices = [...document.querySelectorAll(/** @type {"input"} */ (".chooser > input"))];
  const choice = choices.find(({ value }) => JSON.parse(value).includes(caption.when));
  if (choice) choice.checked = true;
}

function startReport() {
  const root = document.getElementById("replay");
  /** @type {ReplayDocument | null} */
  const source = JSON.parse(document.getElementById("replay-data")?.textContent ?? "null");
  const first = source?.designs[0];
  if (!root || !source || !first) return;
  root.hidden = false;
  const host = new ReportHost(root, source, first);
  /** @type {(classes: string, when: string | undefined, ...content: (Node | string)[]) => HTMLElement} */
  const link = (classes, when, ...content) => {
    const node = element("a", classes, ...content);
    node.href = "#replay";
    node.addEventListener("click", () => host.showInFirstDesign(when));
    return node;
  };

  const chart = document.getElementById("impact");
  if (chart) chart.append(link("replay-link", undefined, "▶ Replay this failure"));
  else document.querySelector("header nav")?.prepend(link("replay-link", undefined, "▶ Watch the replay"));
  for (const row of document.querySelectorAll(/** @type {"tr"} */ ("#effects tr[data-when]:not(.remark)"))) {
    const { when } = row.dataset;
    const [name] = row.cells;
    if (name && host.named(when)) name.append(link("row-link", when, ...name.childNodes));
  }
}

/** The styles unfold the sections in print, except in a browser that lacks `::details-content`. */
function unfoldForPrint() {
  if (CSS.supports("selector(::details-content)")) return;
  const folds = ":is(.answers, section:not(#appendix)) details";
  for (const fold of document.querySelectorAll(/** @type {"details"} */ (folds))) fold.open = true;
}

addEventListener("beforeprint", unfoldForPrint);
startReport();
