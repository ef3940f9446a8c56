// The page of `hadr serve`. It asks for the replay first, and for failures and verdicts as their studies end.

import { button, element, setText } from "./dom.js";
import { heading } from "./lists.js";
import { BEFORE, decidingFailure, failureOf, Playback } from "./playback.js";
import { Player } from "./player.js";
import { TrialPanel } from "./trying.js";

/** @import {Control, Design, Failure, ReplayAnswer, ReplayDocument} from "./types.js" */
/** @import {ServerStatus, StudyAnswer, Target} from "./types.js" */

/** The server's answer when an edit or a later request has ended its work. */
const SUPERSEDED = 409;
const RETRY_MILLISECONDS = 300;
const DISCONNECTED = "The server does not answer. If it was stopped, run hadr serve again, and open its new address.";

class LiveHost {
  /** @param {HTMLElement} root */
  constructor(root) {
    this.player = new Player(root, this);
    this.trying = new TrialPanel(() => this.refresh());
    this.watching = element("span", "watching");
    this.problem = element("pre", "problem");
    this.problem.role = "alert";
    this.problem.hidden = true;
    this.warnings = element("pre");
    this.warningBox = element(
      "details",
      "warnings",
      element("summary", "", "The scenario has warnings"),
      this.warnings,
    );
    this.warningBox.hidden = true;
    this.command = element("code", "command");
    this.second = button("second", () => this.arm(!this.isArmed), "+ Second failure here");
    this.save = button("save", () => this.saveReport(), "Save report");
    const copy = button("plain", () => navigator.clipboard.writeText(this.command.textContent ?? ""), "copy");

    const { header, title, main, left, controls } = this.player;
    title.after(this.watching);
    header.append(this.save);
    main.prepend(this.problem, this.warningBox);
    left.append(this.trying.node, element("div", "", heading("As a command", copy), this.command));
    controls.append(this.second);
    root.addEventListener("keydown", ({ key }) => {
      if (key === "Escape") this.arm(false);
    });

    /** @type {ServerStatus | undefined} */
    this.status = undefined;
    this.variants = [""];
    this.variant = "";
    /** @type {Map<string, Map<string, string>>} By variant: the values that are being tried. */
    this.tried = new Map([["", this.trying.values]]);
    /** The failure to show; empty for the deciding one. */
    this.when = "";
    /** @type {ReplayDocument | null} All failures of the current design, once they are known. */
    this.listed = null;
    /** @type {Map<string, {version?: number, design?: Design, earlier?: Design}>} By variant: its last two saves. */
    this.saved = new Map();
    /** Why the current design cannot be simulated, although the file is valid. */
    this.refusal = "";
    /** Whether the current design could not replay `when`. */
    this.lacksFailure = false;
    /** Until the first verdicts or the first input, the page chooses the failure. */
    this.isOpening = true;
    for (const type of ["pointerdown", "keydown"]) {
      root.addEventListener(type, () => {
        this.isOpening = false;
      });
    }
    this.isArmed = false;
    this.isConnected = true;
    /** @type {Map<string, number>} By route: how often it was asked. Only the last answer counts. */
    this.requests = new Map();

    /** @type {EventSource | undefined} */
    this.events = undefined;
    document.addEventListener("visibilitychange", () => this.listenWhileVisible());
    this.listenWhileVisible();
  }

  /** Browsers allow six connections to a host, so a hidden tab frees its own. A new stream begins with the status. */
  listenWhileVisible() {
    this.events?.close();
    if (document.hidden) return;
    this.events = new EventSource("events");
    this.events.addEventListener("message", ({ data }) => this.receive(JSON.parse(data)));
    this.events.addEventListener("error", () => {
      this.isConnected = false;
      this.showProblem();
    });
  }

  /** @param {ServerStatus} status */
  receive(status) {
    const earlier = this.status;
    this.status = status;
    this.isConnected = true;
    this.showProblem();
    if (status.version === 0) return;
    if (status.version !== earlier?.version) this.refresh().then(() => this.loadControls());
    else if (status.finished !== earlier.finished) this.loadStudy();
  }

  /** @param {number} index */
  selectDesign(index) {
    this.variant = this.variants[index] ?? "";
    const values = this.tried.get(this.variant) ?? new Map();
    this.tried.set(this.variant, values);
    this.trying.use(values);
    this.refresh().then(() => this.loadControls());
  }

  /** @param {string} when */
  async choose(when) {
    const refusal = await this.loadReplay(when);
    if (refusal) this.player.say(refusal);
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
    if (refusal) this.player.say(refusal);
    else if (this.player.playback !== playback) this.player.autoplay(from);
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

  /** After a change of the file, the design or a tried value. */
  async refresh() {
    const { player } = this;
    const turn = this.nextTurn("refresh");
    this.nextTurn("study");
    this.listed = null;
    player.objectives.expire();
    player.failures.node.ariaBusy = "true";
    const refusal = this.when ? await this.loadReplay(this.when, player.time) : "";
    if (this.requests.get("refresh") !== turn) return;
    this.lacksFailure = refusal !== "";
    await this.loadStudy();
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
    if (failure) this.nextTurn("replay");
    else {
      /** @type {ReplayAnswer | string | undefined} */
      const answer = await this.ask("replay", when);
      if (typeof answer !== "object") return answer ?? "";
      source = answer.document;
      failure = namedFailure(source, when) ?? source.designs[0]?.failures[0];
      doubts = answer.doubts.join(" ");
    }
    const design = source?.designs[0];
    if (!source || !design || !failure) return "";
    this.when = failure.caption.when;
    this.arm(false);
    this.player.show(new Playback(source, design, failure), time);
    this.player.say(doubts);
    /** @type {{command: string} | string | undefined} */
    const answer = await this.ask("command", this.when);
    if (typeof answer === "object") setText(this.command, answer.command);
    return "";
  }

  async loadStudy() {
    const { player } = this;
    /** @type {StudyAnswer | string | undefined} */
    const answer = await this.ask("study");
    if (answer === undefined) return;
    if (typeof answer === "string" && this.variant && this.trying.values.size === 0) return this.selectDesign(0);
    this.refusal = typeof answer === "string" ? answer : "";
    this.showProblem();
    if (typeof answer === "string") return;

    const { about } = answer;
    document.title = about.title || (this.status?.file ?? "hadr");
    setText(player.title, document.title);
    setText(this.warnings, about.warnings.trimEnd());
    this.warningBox.hidden = about.warnings === "";
    this.variants = about.tabs.map(({ variant }) => variant);
    const tabs = about.tabs.map((tab) => ({ ...tab, title: tab.variant || "baseline" }));
    player.showTabs(tabs, this.variants.indexOf(this.variant));
    if (this.lacksFailure) this.when = "";
    this.lacksFailure = false;
    if (!about.is_listed) return;

    this.listed = answer.document;
    const design = this.listed?.designs[0];
    player.failures.show(design);
    player.failures.node.ariaBusy = "false";
    if (about.is_judged) {
      player.objectives.show(design, about.doubts, this.beforeChange(design));
      this.trying.suggest(design?.objectives ?? []);
    }
    const worst = design && decidingFailure(design);
    if (!worst) {
      this.refusal = about.doubts.join("\n") || "Nothing in this design can fail.";
      this.showProblem();
    } else if (this.isOpening) {
      this.isOpening = !about.is_judged;
      await this.loadReplay(worst.caption.when);
    } else if (!this.when) {
      const earlier = player.playback?.failure.caption.label;
      await this.loadReplay(worst.caption.when);
      if (earlier) player.say(`This design has no failure ${earlier}, so its deciding one is shown.`);
    }
  }

  /**
   * The design of the file while values are being tried, and otherwise that of the previous save.
   * @param {Design | undefined} design The current one, which is remembered.
   */
  beforeChange(design) {
    const known = this.saved.get(this.variant);
    if (this.trying.values.size > 0) return known?.design;
    const version = this.status?.version;
    const earlier = known?.version === version ? known?.earlier : known?.design;
    this.saved.set(this.variant, { version, design, earlier });
    return earlier;
  }

  async loadControls() {
    /** @type {Control[] | string | undefined} */
    const answer = await this.ask("controls");
    if (typeof answer === "object") this.trying.offer(answer);
  }

  async saveReport() {
    if (this.save.ariaBusy === "true") return;
    this.save.ariaBusy = "true";
    setText(this.save, "Simulating…");
    const response = await fetch(this.address("report")).catch(() => undefined);
    if (response?.ok) {
      const link = element("a");
      link.href = URL.createObjectURL(await response.blob());
      link.download = `${this.status?.file.replace(/^.*[/\\]|\.\w+$/g, "") || "report"}.html`;
      link.click();
    } else {
      this.player.say(`The report was not saved: ${(await response?.text()) ?? DISCONNECTED}`);
    }
    this.save.ariaBusy = "false";
    setText(this.save, "Save report");
  }

  showProblem() {
    const text = this.isConnected ? (this.status?.problem ?? this.refusal) : DISCONNECTED;
    setText(this.problem, text.trimEnd());
    this.problem.hidden = text === "";
    setText(this.watching, `${this.isConnected ? "watching" : "not watching"} ${this.status?.file ?? ""}`);
    this.watching.classList.toggle("broken", text !== "");
  }

  /**
   * The JSON of a route, or why there is none. Undefined if the route has been asked again meanwhile.
   * @template Answer
   * @param {string} route
   * @param {string} [when]
   * @returns {Promise<Answer | string | undefined>}
   */
  async ask(route, when) {
    const turn = this.nextTurn(route);
    const address = this.address(route, when);
    // Two tabs cancel each other's replay until one waits long enough.
    for (let pause = RETRY_MILLISECONDS; this.requests.get(route) === turn; pause *= 2) {
      const response = await fetch(address).catch(() => undefined);
      const text = (await response?.text().catch(() => undefined)) ?? "";
      if (this.requests.get(route) !== turn) break;
      if (!text) return DISCONNECTED;
      if (response?.status !== SUPERSEDED) return response?.ok ? JSON.parse(text) : text;
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
    return undefined;
  }

  /** @param {string} route */
  nextTurn(route) {
    const turn = (this.requests.get(route) ?? 0) + 1;
    this.requests.set(route, turn);
    return turn;
  }

  /**
   * @param {string} route
   * @param {string} [when]
   */
  address(route, when) {
    const query = new URLSearchParams({ variant: this.variant });
    for (const setting of this.trying.settings()) query.append("set", setting);
    if (when !== undefined) query.set("when", when);
    return `${route}?${query}`;
  }
}

/**
 * @param {ReplayDocument | null} source
 * @param {string} when
 * @returns {Failure | undefined}
 */
function namedFailure(source, when) {
  return source?.designs[0]?.failures.find(({ caption }) => caption.when === when);
}

new LiveHost(document.getElementById("replay") ?? document.body);
