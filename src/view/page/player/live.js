// The interactive page, for `hadr serve` and for `hadr.html`. It asks for the replay first, and for failures and
// verdicts as their studies end.

import { ApplicationPane } from "./applications.js";
import { button, element, setText } from "./dom.js";
import { Frame } from "./frame.js";
import { Gallery } from "./gallery.js";
import { Headline, overallVerdict } from "./headline.js";
import { heading } from "./lists.js";
import { BEFORE, decidingFailure, failureOf, Playback } from "./playback.js";
import { Player } from "./player.js";
import { PoolTools } from "./pools.js";
import { Requests } from "./requests.js";
import { TrialPanel } from "./trying.js";
import { VerdictPane } from "./verdicts.js";

/** @import {About, Control, Design, Editing, Explanation, Failure, Fix, ReplayAnswer} from "./types.js" */
/** @import {Replaced, ReplayDocument, StudyAnswer, Target, Transport, WorkspaceStatus} from "./types.js" */

/**
 * What the page shows. The history of the tab keeps it for a reload.
 * @typedef {object} Shown
 * @property {string} [view] None until the user chooses one.
 * @property {string} [variant]
 * @property {string} [when]
 * @property {LiveHost["tried"]} [tried]
 * @property {LiveHost["replaced"]} [replaced]
 */

const HAS_ERRORS = "Correct the errors in the scenario first.";
/** They need only the table of applications. */
const TABLE_VIEWS = ["Applications", "Changes"];
/** The route, the suffix of the file, and the label. */
const DOWNLOADS = /** @type {const} */ ([
  ["report", ".html", "Report"],
  ["deck", ".pptx", "Slides"],
  ["workbook", "-result.xlsx", "Workbook"],
  ["result", "-result.json", "Result"],
]);

export class LiveHost {
  /**
   * @param {HTMLElement} root
   * @param {Transport} transport
   * @param {Editing} [editing]
   */
  constructor(root, transport, editing) {
    this.player = new Player(root, this);
    const keepTrial = editing && (() => editing.keepTrial());
    this.trying = new TrialPanel(() => this.refresh(), keepTrial);
    this.requests = new Requests(transport, () => ({ variant: this.variant, settings: this.trying.settings() }));
    this.frame = new Frame(root, this.player, this, keepTrial);
    this.applications = new ApplicationPane(this.requests, this, editing);
    this.verdicts = new VerdictPane(this.requests, this, editing);
    this.headline = new Headline(() => this.frame.showView("Verdicts").focus());
    this.frame.triedBox.before(this.headline.node);
    this.pools = new PoolTools(this.trying, editing);
    this.player.diagram.tools = this.pools;
    this.gallery = new Gallery(this.requests, {
      save: (suffix, produce) => this.save(suffix, produce),
      refuses: (failure) => this.refuses(failure),
      say: (text) => this.frame.say(text),
      prepareComparison: async () => {
        const changes = (await editing?.prepareComparison()) ?? [];
        return [...changes, this.variant, ...this.trying.descriptions()].filter(Boolean);
      },
    });
    this.estateTab = this.frame.addView("Applications", this.applications.node);
    this.estateTab.hidden = true;
    this.frame.addView("Replay");
    this.frame.addView("Verdicts", this.verdicts.node);
    this.frame.addView("Charts", this.gallery.node, () => this.gallery.load());
    for (const [route, suffix, label] of DOWNLOADS) {
      this.frame.addDownload(label, suffix, () => this.download(route, suffix));
    }
    /** @type {((answer: StudyAnswer) => void) | undefined} */
    this.onVerdicts = undefined;
    /** @type {(() => void) | undefined} Called when the page turns to the table of applications. */
    this.onEstate = undefined;
    /** @type {((status: WorkspaceStatus) => void) | undefined} */
    this.onStatus = undefined;
    this.command = element("code", "command");
    this.second = button("second", () => this.arm(!this.isArmed), "+ Second failure here");
    const copy = button("plain", () => navigator.clipboard.writeText(this.command.textContent ?? ""), "copy");

    const { left, controls } = this.player;
    left.append(this.trying.node, element("div", "", heading("As a command", copy), this.command));
    controls.append(this.second);
    root.addEventListener("keydown", ({ key }) => {
      if (key === "Escape") this.arm(false);
    });

    /** @type {WorkspaceStatus | undefined} */
    this.status = undefined;
    /** @type {About["tabs"]} */
    this.designs = [];
    /** @type {Shown} */
    const shown = history.state?.shown ?? {};
    /** The view to return to, once all views are there. */
    this.earlierView = shown.view;
    this.variant = shown.variant ?? "";
    /** @type {Map<string, Map<string, string>>} By variant: the values that are being tried. */
    this.tried = shown.tried ?? new Map();
    this.trying.use(this.triedValues());
    /** @type {Map<string, Map<string, string | null>>} By variant and setting: a digest of what it replaces. */
    this.replaced = shown.replaced ?? new Map();
    /** @type {string[]} The values of `-P`, in `hadr serve` or in a saved result. */
    this.fixedSettings = [];
    /** The failure to show; empty for the deciding one. */
    this.when = shown.when ?? "";
    /** @type {ReplayDocument | null} All failures of the current design, once they are known. */
    this.listed = null;
    /** @type {Map<string, {version?: number, design?: Design, earlier?: Design}>} By variant: its last two saves. */
    this.saved = new Map();
    /** Why the current design cannot be simulated, although the file is valid. */
    this.refusal = "";
    /** Whether the current design could not replay `when`. */
    this.lacksFailure = false;
    /** Until the first verdicts or the first input, the page chooses the failure. */
    this.isOpening = !this.when;
    for (const type of ["pointerdown", "keydown"]) {
      root.addEventListener(type, () => {
        this.isOpening = false;
      });
    }
    this.isArmed = false;
    /** Why the workspace does not answer. */
    this.lost = "";
    /** Whether the plan has a version that the workspace has not shown yet. */
    this.isEdited = false;
    /** Whether a view of the current estate has needed more than its table. */
    this.needsWholeStudy = false;
    /** @type {Node | null} The message that a file was not saved because of errors. */
    this.refusedSave = null;

    transport.listen(
      (status) => this.receive(status),
      (reason) => {
        this.lost = reason;
        this.showStatus();
      },
    );
  }

  /** @param {WorkspaceStatus} status */
  receive(status) {
    const earlier = this.status;
    this.status = status;
    this.lost = "";
    this.showStatus();
    this.onStatus?.(status);
    if (!status.problem && this.refusedSave?.isConnected) this.frame.say("");
    if (status.version === 0) return;
    if (!earlier?.version) this.returnToView();
    if (status.version !== earlier?.version) {
      // The replay of the new text can arrive before its line numbers.
      this.updateCards(() => this.pools.lines.clear());
      this.refresh().then(() => this.loadControls());
    } else if (status.finished !== earlier.finished) {
      this.loadStudy();
    }
  }

  /** The table of applications opens by itself, if there is one. */
  returnToView() {
    const { frame, earlierView } = this;
    if (!earlierView || frame.views.get(earlierView)?.tab.hidden !== false) return;
    frame.isViewChosen = true;
    frame.showView(earlierView);
  }

  /** Saves what the page shows, for a reload. */
  remember() {
    const { frame, variant, tried, replaced } = this;
    // The history may already be that of another screen.
    if (!this.status?.version || !frame.root.isConnected) return;
    const view = frame.isViewChosen ? frame.root.dataset.view : undefined;
    /** @type {Shown} */
    const shown = { view, variant, when: this.isOpening ? "" : this.when, tried, replaced };
    history.replaceState({ ...history.state, shown }, "");
  }

  /** Those of the chosen design. */
  triedValues() {
    const values = this.tried.get(this.variant) ?? new Map();
    this.tried.set(this.variant, values);
    return values;
  }

  /** @param {number} index */
  selectDesign(index) {
    this.variant = this.designs[index]?.variant ?? "";
    this.trying.use(this.triedValues());
    this.showTabs();
    this.refresh().then(() => this.loadControls());
  }

  showTabs() {
    const tabs = this.designs.map((tab) => {
      const isTried = tab.variant === this.variant && this.trying.values.size > 0;
      return { ...tab, title: tab.variant || "baseline", isTried };
    });
    const selected = tabs.findIndex(({ variant }) => variant === this.variant);
    this.player.showTabs(tabs, selected);
  }

  /** @param {string} when */
  async choose(when) {
    const refusal = await this.loadReplay(when);
    if (refusal) this.player.say(refusal);
    else this.chartShownFailure();
  }

  chartShownFailure() {
    const { playback } = this.player;
    if (playback && !(this.status?.is_result && playback.failure.is_unlisted))
      this.gallery.follow(playback.failure.caption);
  }

  /** @param {Target} target */
  async pick(target) {
    const { playback, time } = this.player;
    if (!playback) return;
    const isSite = playback.design.structure.sites.some(({ name }) => name === target.place);
    const place = `${isSite ? "site" : "zone"} ${target.place}`;
    const name = target.instance ?? (target.link === undefined ? place : `link ${target.link}`);
    const listed = this.listed?.designs[0];
    let when = (listed && failureOf(listed, target)?.caption.when) ?? name;
    let from = BEFORE;
    if (this.isArmed) {
      const { opening, last_failure } = playback.failure;
      const delay = Math.max(0, time - last_failure);
      const seconds = delay > 60 && !this.player.axis?.times.includes(time) ? Math.round(delay) : +delay.toFixed(3);
      when = `${opening}, then ${name} after ${seconds} s`;
      from = last_failure + seconds;
      this.arm(false);
    }
    const refusal = await this.loadReplay(when, from < 0 ? undefined : from);
    if (refusal) return this.player.say(refusal);
    if (this.player.playback === playback) return;
    this.player.autoplay(from);
    this.chartShownFailure();
  }

  /**
   * While it is armed, a click adds a failure at the playhead.
   * @param {boolean} isWanted
   */
  arm(isWanted) {
    const { player } = this;
    const earliest = player.playback?.failure.last_failure ?? 0;
    this.isArmed = isWanted && player.playback !== undefined;
    this.second.ariaPressed = String(this.isArmed);
    if (!this.isArmed) return player.say("");
    player.stopAt(Math.max(player.time, earliest));
    player.say("Click the server, site or link that also fails at the playhead. Escape cancels.");
    player.diagram.stage.querySelector(/** @type {"button"} */ ('[tabindex="0"]'))?.focus({ preventScroll: true });
  }

  showsMoreThanTable() {
    return !this.estateTab.hidden && !TABLE_VIEWS.includes(this.frame.root.dataset.view ?? "");
  }

  /** The other failures and the annual estimate of an estate wait until a view needs them. */
  noteView() {
    this.remember();
    if (this.needsWholeStudy || !this.showsMoreThanTable()) return;
    this.needsWholeStudy = true;
    this.loadStudy();
  }

  /** After a change of the file, the design or a tried value. */
  async refresh() {
    const { player } = this;
    const turn = this.requests.nextTurn("refresh");
    this.requests.nextTurn("study");
    this.needsWholeStudy = this.showsMoreThanTable();
    this.applications.expire();
    this.verdicts.expire();
    this.headline.expire();
    this.gallery.expire();
    this.showTried();
    player.main.ariaBusy = "true";
    this.listed = null;
    player.objectives.expire();
    this.refusal = "";
    this.showStatus();
    player.failures.node.ariaBusy = "true";
    await this.endEditedTrials();
    if (!this.requests.isCurrent("refresh", turn)) return;
    this.showTried();
    this.remember();
    // A playhead that the user has not moved follows the moment that it stands for.
    const time = player.time === player.playback?.tellingTime() ? undefined : player.time;
    const refusal = this.when ? await this.loadReplay(this.when, time) : "";
    if (!this.requests.isCurrent("refresh", turn)) return;
    this.lacksFailure = refusal !== "";
    await this.loadStudy();
  }

  /** A value is no longer tried once the file has another one in its place, or has lost the design. */
  async endEditedTrials() {
    const { variant, trying } = this;
    const tried = [...trying.values];
    /** @type {Replaced | string | undefined} */
    let answer = { has_design: true, digests: [] };
    if (tried.length > 0) answer = await this.requests.ask("replaced");
    if (typeof answer !== "object" || variant !== this.variant) return;
    const earlier = this.replaced.get(variant);
    const current = new Map();
    for (const [index, [path, value]] of tried.entries()) {
      const setting = `${path}=${value}`;
      const digest = answer.digests[index] ?? null;
      const isEdited = earlier?.has(setting) && earlier.get(setting) !== digest;
      if (answer.has_design && !isEdited) current.set(setting, digest);
      else if (trying.values.get(path) === value) trying.values.delete(path);
    }
    this.replaced.set(variant, current);
    if (current.size < tried.length) trying.fill();
  }

  showTried() {
    this.frame.showTried(this.fixedSettings, this.trying.settings());
  }

  /**
   * Returns why there is no such replay, or an empty text.
   * @param {string} when
   * @param {number} [time]
   */
  async loadReplay(when, time) {
    let source = this.listed;
    let failure = namedFailure(source, when);
    let doubts = "";
    if (failure) this.requests.nextTurn("replay");
    else {
      /** @type {ReplayAnswer | string | undefined} */
      const answer = await this.requests.ask("replay", { when });
      if (typeof answer !== "object") return answer ?? "";
      source = answer.document;
      failure = namedFailure(source, when) ?? source.designs[0]?.failures[0];
      doubts = answer.doubts.join(" ");
    }
    const design = source?.designs[0];
    if (!source || !design || !failure) return "";
    this.when = failure.caption.when;
    this.remember();
    this.arm(false);
    this.player.show(new Playback(source, design, failure), time);
    this.player.main.ariaBusy = "false";
    this.player.say(doubts);
    /** @type {{command: string} | string | undefined} */
    const answer = await this.requests.ask("command", { when: this.when });
    if (typeof answer === "object") setText(this.command, answer.command);
    return "";
  }

  async loadStudy() {
    const { player } = this;
    /** @type {StudyAnswer | string | undefined} */
    const answer = await this.requests.ask("study", this.needsWholeStudy ? {} : { scope: "applications" });
    if (answer === undefined) return;
    if (typeof answer === "string" && this.variant && this.trying.values.size === 0) return this.selectDesign(0);
    this.refusal = typeof answer === "string" ? answer : "";
    this.showStatus();
    if (typeof answer === "string") return;

    const { about } = answer;
    document.title = about.title || (this.status?.file ?? "hadr");
    setText(player.title, document.title);
    this.frame.showWarnings(about.warnings);
    this.designs = about.tabs;
    for (const variant of this.tried.keys()) {
      if (!this.designs.some((tab) => tab.variant === variant)) this.tried.delete(variant);
    }
    this.fixedSettings = about.settings;
    this.showTried();
    this.showTabs();
    if (this.lacksFailure) {
      this.when = "";
      this.gallery.follow(undefined);
    }
    this.lacksFailure = false;
    this.showEstate(about);
    this.updateCards(() => {
      this.pools.lines = new Map(about.service_lines);
    });
    if (!about.is_listed) return;

    this.listed = answer.document;
    const design = this.listed?.designs[0];
    player.failures.show(design);
    player.failures.node.ariaBusy = "false";
    // A screening has no pass, so an objective that it leaves undecided needs no attention yet.
    const hasVerdicts = Boolean(about.is_judged || answer.early);
    player.failures.node.classList.toggle("screened", !hasVerdicts);
    if (hasVerdicts) this.showVerdicts(answer);
    if (about.is_judged) {
      // Only a simulation gives the charts of a failure that the study does not list.
      const failures = player.failures.listed().filter(({ is_unlisted }) => !(is_unlisted && this.status?.is_result));
      this.gallery.offer(failures, this.designs.length > 1 && this.trying.values.size === 0);
      this.onVerdicts?.(answer);
    }
    const worst = design && decidingFailure(design);
    if (!worst && this.status?.is_result) {
      player.say("This result has no replay.");
    } else if (!worst) {
      this.refusal = about.doubts.join("\n") || "Nothing in this design can fail.";
      this.showStatus();
    } else if (this.isOpening) {
      this.isOpening = !about.is_judged;
      await this.loadReplay(worst.caption.when);
    } else if (!this.when) {
      const earlier = player.playback?.failure.caption.label;
      await this.loadReplay(worst.caption.when);
      if (earlier) player.say(`This design has no failure ${earlier}, so its deciding one is shown.`);
    }
  }

  /** @param {StudyAnswer} answer */
  showVerdicts(answer) {
    const { about, explanation, early } = answer;
    const simulated = answer.document?.designs[0];
    const design = simulated && early ? withoutAwaited(simulated, early) : simulated;
    const before = this.beforeChange(design);
    this.player.objectives.show(design, about.doubts, before);
    this.trying.suggest(design?.objectives ?? []);
    this.verdicts.show(answer, before);
    this.headline.show(explanation ?? early, design, about.doubts);
  }

  /** @param {() => void} update It may change the lines or the controls of the services. */
  updateCards(update) {
    const { diagram, playback } = this.player;
    const earlier = this.pools.state();
    update();
    if (playback && this.pools.state() !== earlier) diagram.show(playback);
  }

  /** @param {About} about */
  showEstate(about) {
    const { is_estate, estate, is_judged, is_preliminary } = about;
    const { frame, applications } = this;
    if (is_estate && this.estateTab.hidden) {
      if (!frame.isViewChosen) frame.showView("Applications");
      this.onEstate?.();
    }
    if (!is_estate && !applications.node.hidden) frame.showView("Verdicts");
    this.estateTab.hidden = !is_estate;
    frame.root.classList.toggle("has-estate", is_estate);
    this.noteView();
    if (!estate) return;
    applications.show(estate, about);
    if (is_preliminary) return;
    this.gallery.offerEstate(estate);
    if (!is_judged) this.gallery.load();
  }

  /**
   * @param {string} kind
   * @param {string} [application]
   */
  showChart(kind, application = "") {
    this.gallery.prefer(kind, application);
    this.frame.showView("Charts").focus();
  }

  /**
   * The design of the file while values are being tried, and otherwise that of the previous save.
   * @param {Design | undefined} design The current one, which is remembered.
   */
  beforeChange(design) {
    const known = this.saved.get(this.variant);
    const version = this.status?.version;
    if (this.trying.values.size > 0) {
      if (known?.version === version) return known?.design;
      // The file was saved during the trial, and that version has not been simulated.
      this.saved.delete(this.variant);
      return undefined;
    }
    const earlier = known?.version === version ? known?.earlier : known?.design;
    this.saved.set(this.variant, { version, design, earlier });
    return earlier;
  }

  async loadControls() {
    /** @type {Control[] | string | undefined} */
    const answer = await this.requests.ask("controls");
    if (typeof answer === "object") this.updateCards(() => this.trying.offer(answer));
  }

  /** @param {string} when */
  watch(when) {
    this.frame.showView("Replay").focus();
    this.choose(when);
  }

  /** @param {Fix} fix */
  tryFix({ settings }) {
    this.trying.add(settings);
    // The button of the fix goes with the verdicts that it was found for.
    this.frame.reset.focus();
  }

  resetTrial() {
    this.trying.change(() => this.trying.values.clear());
  }

  stop() {
    this.requests.ask("stop");
  }

  async resume() {
    await this.requests.ask("resume");
    await this.refresh();
  }

  /** @param {boolean} isEdited */
  markEdited(isEdited) {
    this.isEdited = isEdited;
    this.showStatus();
  }

  /**
   * @param {string} route
   * @param {string} suffix
   */
  download(route, suffix) {
    this.save(suffix, async () => {
      this.frame.say("Preparing the file…");
      const changes = route === "deck" ? await this.gallery.currentChanges() : [];
      return this.requests.file(route, { changes: changes.join("\n") });
    });
  }

  /**
   * @param {string} suffix
   * @param {() => Promise<Blob | string>} produce Gives the file of the chosen design, or the reason why there is none.
   */
  async save(suffix, produce) {
    const name = this.frame.fileName(this.variant, suffix);
    const failure = `${name} was not saved.`;
    if (this.refuses(failure)) return;
    const content = await produce();
    if (typeof content === "string") this.frame.say(`${failure} ${content}`);
    else this.frame.saveAs(name, content);
  }

  /**
   * While the scenario has errors, the figures are those of an earlier text, and must not leave the page.
   * @param {string} failure A sentence on what was not done, which is shown in that case.
   */
  refuses(failure) {
    if (!this.status?.problem) return false;
    this.frame.say(`${failure} ${HAS_ERRORS}`);
    this.refusedSave = this.frame.message.firstChild;
    return true;
  }

  showStatus() {
    const problem = this.lost || (this.status?.problem ?? this.refusal);
    const isStale = this.isEdited || Boolean(this.lost || this.status?.problem);
    this.frame.showStatus(this.status, { problem, isStale, isLost: this.lost !== "" });
    this.player.objectives.showWait(!this.lost && !this.refusal && !this.frame.isStopped);
  }
}

/**
 * A study without the annual estimate calls its annual objectives untested, although they only have to wait.
 * @param {Design} design
 * @param {Explanation} early
 * @returns {Design}
 */
function withoutAwaited(design, early) {
  if (!early.awaited?.length) return design;
  const objectives = design.objectives.filter(({ name }) => !early.awaited?.includes(name));
  return { ...design, objectives, tally: overallVerdict(early).tally };
}

/**
 * @param {ReplayDocument | null} source
 * @param {string} when
 * @returns {Failure | undefined}
 */
function namedFailure(source, when) {
  return source?.designs[0]?.failures.find(({ caption }) => caption.when === when);
}
