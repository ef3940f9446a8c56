// What surrounds the views of the interactive page: their tabs, the progress, problems, downloads and messages.

import { button, element, labeled, setText } from "./dom.js";

/** @import {Player} from "./player.js" */
/** @import {WorkspaceStatus} from "./types.js" */

/** A browser has begun a download by then. */
const DOWNLOAD_MILLISECONDS = 60000;

export class Frame {
  /**
   * @param {HTMLElement} root
   * @param {Player} player
   * @param {{stop: () => void, resume: () => void, resetTrial: () => void, noteView: () => void}} host
   * @param {() => void} [keepTrial]
   */
  constructor(root, player, host, keepTrial) {
    this.root = root;
    this.player = player;
    this.host = host;
    this.file = "";
    this.isStopped = false;
    /** Whether the user has chosen a view, which the page then does not leave by itself. */
    this.isViewChosen = false;
    /** @type {Map<string, {tab: HTMLElement, pane?: HTMLElement, onShow?: () => void}>} */
    this.views = new Map();
    this.tabs = labeled(element("nav", "views"), "Views");
    this.activity = element("span", "activity");
    this.progress = labeled(element("progress"), "Progress");
    this.control = button("action", () => (this.isStopped ? host.resume() : host.stop()), "Stop");
    this.bar = element("div", "view-bar", this.tabs, this.activity, this.progress, this.control);

    this.problem = element("pre", "problem");
    this.problem.role = "alert";
    this.warnings = element("pre");
    const summary = element("summary", "", "The scenario has warnings");
    this.warningBox = element("details", "warnings", summary, this.warnings);
    this.tried = element("span");
    this.reset = button("plain", () => host.resetTrial(), "Back to the file");
    this.triedActions = element("span", "actions", keepTrial ? button("plain", keepTrial, "Keep") : "", this.reset);
    this.triedBox = element("p", "trial", this.tried, this.triedActions);
    for (const node of [this.problem, this.warningBox, this.triedBox, this.control]) node.hidden = true;
    this.message = element("div", "message");
    this.message.ariaLive = "polite";

    this.watching = element("span", "watching");
    this.menu = element("div", "menu");
    this.menu.popover = "auto";
    this.opener = element("button", "save", "Download");
    this.opener.popoverTargetElement = this.menu;
    this.commands = element("div", "commands", this.opener, this.menu);
    player.title.after(this.watching);
    player.header.append(this.commands);
    player.header.after(this.bar, element("div", "notices", this.problem, this.warningBox, this.triedBox));
    root.append(this.message);
  }

  /**
   * Returns its tab.
   * @param {string} name
   * @param {HTMLElement} [pane] It covers the replay, which thus keeps its layout.
   * @param {() => void} [onShow]
   */
  addView(name, pane, onShow) {
    const choose = () => {
      this.isViewChosen = true;
      this.showView(name);
    };
    const tab = button("", choose, name);
    this.views.set(name, { tab, pane, onShow });
    this.tabs.append(tab);
    if (pane) this.message.before(pane);
    return tab;
  }

  /**
   * Returns its tab.
   * @param {string} name
   */
  showView(name) {
    const shown = this.views.get(name);
    if (!shown) throw new Error(`there is no view ${name}`);
    this.root.dataset.view = name;
    for (const view of this.views.values()) {
      view.tab.ariaPressed = String(view === shown);
      if (view.pane) view.pane.hidden = view !== shown;
    }
    for (const part of this.root.querySelectorAll(":scope > :is(.side, .main)")) {
      part.toggleAttribute("inert", shown.pane !== undefined);
    }
    this.player.pause();
    this.host.noteView();
    shown.onShow?.();
    return shown.tab;
  }

  /**
   * @param {string} label
   * @param {string} suffix
   * @param {() => void} download
   */
  addDownload(label, suffix, download) {
    const choose = () => {
      this.menu.hidePopover();
      download();
    };
    this.menu.append(button("", choose, label, element("small", "", suffix.slice(suffix.lastIndexOf(".")))));
  }

  /**
   * Names a download after the scenario and the design.
   * @param {string} variant
   * @param {string} suffix
   */
  fileName(variant, suffix) {
    const scenario = this.file.replace(/^.*[/\\]|\.\w+$/g, "") || "scenario";
    return scenario + (variant && `-${variant.replace(/[^\p{L}\p{M}\p{N}]+/gu, "-")}`) + suffix;
  }

  /**
   * @param {string} name
   * @param {Blob} content
   */
  saveAs(name, content) {
    const link = element("a");
    link.href = URL.createObjectURL(content);
    link.download = name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_MILLISECONDS);
    this.say("");
  }

  /**
   * @param {string} text An empty one removes the message.
   * @param {HTMLElement[]} actions
   */
  say(text, ...actions) {
    const close = button("plain", () => this.say(""), "✕");
    this.message.replaceChildren();
    if (text) this.message.append(element("span", "", text), ...actions, labeled(close, "Close the message"));
  }

  /**
   * @param {WorkspaceStatus | undefined} status
   * @param {{problem: string, isStale: boolean, isLost: boolean}} state
   */
  showStatus(status, { problem, isStale, isLost }) {
    this.file = status?.file ?? "";
    setText(this.problem, problem.trimEnd());
    this.problem.hidden = problem === "";
    setText(this.watching, `${isLost ? "not watching" : "watching"} ${this.file}`);
    this.watching.classList.toggle("broken", problem !== "");
    this.root.classList.toggle("stale", isStale);
    this.root.classList.toggle("saved", status?.is_result === true);

    const { work, progress, is_stopped } = isLost || !status ? {} : status;
    this.isStopped = !work && is_stopped === true;
    let activity = "";
    if (work) activity = progress ? `${work}: ${progress.text}` : work;
    else if (this.isStopped) activity = "Stopped";
    else if (isStale && status?.version) activity = "These figures are out of date";
    setText(this.activity, activity);
    this.progress.hidden = !work;
    if (typeof progress?.share === "number") this.progress.value = progress.share;
    else this.progress.removeAttribute("value");
    this.control.hidden = !work && !this.isStopped;
    setText(this.control, this.isStopped ? "Resume" : "Stop");
  }

  /** @param {string} text */
  showWarnings(text) {
    setText(this.warnings, text.trimEnd());
    this.warningBox.hidden = text === "";
  }

  /**
   * @param {string[]} fixed Those of the command line, which the page cannot take back.
   * @param {string[]} tried
   */
  showTried(fixed, tried) {
    const settings = [...fixed, ...tried];
    setText(this.tried, `With values that are not in the file: ${settings.join(", ")}`);
    this.triedBox.hidden = settings.length === 0;
    this.triedActions.hidden = tried.length === 0;
  }
}
