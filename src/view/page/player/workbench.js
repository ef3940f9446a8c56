// The views of a plan that can be changed. Its keeper is the server of `hadr serve`, or the browser in `hadr.html`.

import { ChangePane, describeChange, describeOutcome } from "./change-list.js";
import { button, element, setText } from "./dom.js";
import { GuessPane, guessCount } from "./guesses.js";
import { LiveHost } from "./live.js";
import { withRecord } from "./record.js";
import { reasonOf } from "./requests.js";

/** @import {Change, Fix, Hunk, Inputs, Keeper, Step, Transport} from "./types.js" */

export const OUTDATED = "The scenario has errors, or has changed meanwhile.";

export class Workbench {
  /**
   * @param {HTMLElement} root
   * @param {Transport} transport
   * @param {Keeper} keeper
   */
  constructor(root, transport, keeper) {
    this.keeper = keeper;
    this.showLine = keeper.showLine;
    this.correctImport = keeper.correctImport;
    /** Each change waits for the one before it. */
    this.queue = Promise.resolve("");
    /** @type {WeakSet<Fix | Change>} Those whose step is waiting or done, so that a second press does nothing. */
    this.pressed = new WeakSet();
    /** @type {Inputs | undefined} */
    this.inputs = undefined;
    /** The last valid text, which the views describe. */
    this.described = "";
    this.guesses = new GuessPane(this);
    this.changeList = new ChangePane(this, keeper.otherFile);
    this.guessBadge = element("span", "assumed");
    this.guessNote = element("p", "caveat guess-note");
    this.guessNote.hidden = true;
    /** @type {LiveHost} */
    this.host = new LiveHost(root, transport, this);

    const { frame, verdicts } = this.host;
    frame.addView("Changes", this.changeList.node).append(this.changeList.count);
    frame.addView("Guesses", this.guesses.node).append(" ", this.guessBadge);
    frame.addDownload("Scenario", keeper.plan.name, () => this.download(false));
    frame.commands.prepend(
      button("save", () => this.undo(), "Undo"),
      button("save", () => this.redo(), "Redo"),
      this.correctImport ? button("save", this.correctImport, "Check the import") : "",
    );
    frame.commands.append(button("save primary", () => this.download(true), "Save"));
    // The verdicts of an import say what it had to guess.
    frame.showView(keeper.plan.choices ? "Verdicts" : "Replay");
    verdicts.node.prepend(this.guessNote);
    this.host.onVerdicts = ({ explanation }) => this.guesses.showUses(explanation?.objectives ?? []);
  }

  /**
   * @param {Inputs} inputs
   * @param {string} text The one that has them.
   */
  showInputs(inputs, text) {
    const { guesses, title } = inputs;
    this.inputs = inputs;
    this.described = text;
    this.guesses.show(guesses);
    setText(this.guessBadge, guesses.length > 0 ? String(guesses.length) : "");
    const review = button("plain", () => this.host.frame.showView("Guesses").focus(), "Review the guesses");
    this.guessNote.replaceChildren(`${guessCount(guesses)}. `, review);
    this.guessNote.hidden = guesses.length === 0;
    this.host.applications.draw();
    this.changeList.title = title ?? "";
  }

  showChanges() {
    this.changeList.show(this.keeper.plan.changes);
  }

  get text() {
    return this.keeper.plan.text;
  }

  get isList() {
    return this.keeper.isList;
  }

  get reading() {
    return this.keeper.reading;
  }

  /** The edits of values that the list has changed since. */
  get conflicts() {
    return this.keeper.plan.changes.filter(({ conflict }) => conflict);
  }

  /** The answers belong to both sides of "before and after". Returns the other changes that alter a value, in words. */
  async prepareComparison() {
    const { changes } = this.keeper.plan;
    const positions = await this.keeper.compare();
    return changes.filter((_, position) => positions.includes(position)).map(describeChange);
  }

  showComparison() {
    this.host.showChart("changes");
  }

  /** @param {Change} change */
  change(change) {
    return this.revise(describeChange(change), () => ({ change }));
  }

  /** @param {Fix} fix */
  async applyFix(fix) {
    const { summary, settings, diff } = fix;
    const { host, described } = this;
    /** @type {Change} */
    const change = { label: summary, edit: { kind: "fix", variant: host.variant, settings } };
    const refusal = await this.once(fix, () =>
      this.revise(`Applied: ${summary}`, () => ({ change }), { text: described, diff }),
    );
    if (!refusal) host.frame.message.querySelector("button")?.focus();
  }

  /** Returns why a value was not kept, or an empty text. */
  async keepTrial() {
    const { variant, trying } = this.host;
    const labels = trying.descriptions();
    const settings = trying.settings();
    const refusal = await this.change({ label: labels.join("; "), edit: { kind: "trial", variant, settings } });
    if (!refusal) this.host.resetTrial();
    return refusal;
  }

  /**
   * Makes all changes again, without one or with another in its place.
   * @param {Change} old
   * @param {Change} [change]
   */
  replaceChange(old, change) {
    const message = change ? describeChange(change) : `Reverted: ${describeChange(old)}`;
    const step = () => {
      // The steps before it may have moved the change, or removed it.
      const replaces = positionOf(old, this.keeper.plan.changes);
      return replaces < 0 ? undefined : { change, replaces };
    };
    return this.once(old, () => this.revise(message, step));
  }

  /**
   * Takes a step for the first press of a button, and again only if that was refused.
   * @param {Fix | Change} subject
   * @param {() => Promise<string>} take
   */
  async once(subject, take) {
    if (this.pressed.has(subject)) return "";
    this.pressed.add(subject);
    const refusal = await take();
    // "Undo" can bring a change back, and a fix is found anew for each text.
    if (refusal || "edit" in subject) this.pressed.delete(subject);
    return refusal;
  }

  /**
   * One step of the history.
   * @param {string} message
   * @param {() => Step | undefined} findStep It is called when the earlier steps are done.
   * @param {{text: string, diff: Hunk[]}} [base] The only text that the step fits, and its edit if that is known.
   */
  revise(message, findStep, base) {
    return this.enqueue(async () => {
      const { text, changes } = this.keeper.plan;
      const step = findStep();
      if (!step) return;
      if (base && base.text !== text) throw new Error(OUTDATED);
      await this.keeper.take(step, base?.diff ?? []);
      const { plan } = this.keeper;
      // The edit of a cell can take the place of an answer.
      const position = step.replaces ?? plan.changes.findIndex((change, at) => !isSameEdit(change, changes[at]));
      const made = step.change && plan.changes[position];
      // Another tab may have added to the history since.
      const takeBack = () => (this.keeper.plan === plan ? this.undo() : this.takeBack(made, changes[position]));
      const undo = button("plain", takeBack, "Undo");
      if (plan.text !== text) this.host.frame.say(message, undo);
      else this.host.applications.draw();
    });
  }

  /**
   * Undoes a step that is no longer the last one.
   * @param {Change | undefined} made
   * @param {Change | undefined} replaced
   */
  takeBack(made, replaced) {
    if (made && positionOf(made, this.keeper.plan.changes) >= 0) this.replaceChange(made, replaced);
    else if (replaced && !made) this.change(replaced);
    else this.host.frame.say("That change is no longer in the plan.");
  }

  /**
   * Shows and returns why the work is refused, or returns an empty text.
   * @param {() => Promise<void> | void} work
   */
  enqueue(work) {
    this.queue = this.queue.then(work).then(
      () => "",
      (error) => {
        this.host.frame.say(`Not changed: ${reasonOf(error)}`);
        return reasonOf(error);
      },
    );
    return this.queue;
  }

  /** The history ends when a file is read, but the list of changes does not. */
  undo() {
    this.enqueue(async () => {
      const { frame } = this.host;
      frame.say("");
      if ((await this.keeper.undo()) || this.keeper.plan.changes.length === 0) return;
      frame.showView("Changes").focus();
      frame.say("Choose the earlier change to revert.");
    });
  }

  redo() {
    this.enqueue(() => this.keeper.redo());
  }

  /** An updated plan says what it has kept. */
  announceImport() {
    const { changes } = this.keeper.plan;
    if (changes.length > 0) this.sayOutcome(describeOutcome("Kept", changes, this));
  }

  /** @param {string} text What has become of the changes. */
  sayOutcome(text) {
    const { frame } = this.host;
    const review = button("plain", () => frame.showView("Changes").focus(), "Review");
    frame.say(text, review);
  }

  /** @param {KeyboardEvent} event A key with Ctrl that no editor has taken. */
  shortcut(event) {
    const { target, shiftKey } = event;
    const key = event.key.toLowerCase();
    // A field undoes its own typing.
    const isTyping = target instanceof HTMLInputElement && target.value !== target.defaultValue;
    if (key === "s") this.download(true);
    else if (isTyping || !["y", "z"].includes(key)) return;
    else if (key === "y" || shiftKey) this.redo();
    else this.undo();
    event.preventDefault();
  }

  /**
   * It needs no workspace, so it also works once the server has stopped.
   * @param {boolean} isWhole Whether an import or a list of applications keeps its changes, to be handed over.
   */
  async download(isWhole) {
    // A shortcut does not take the focus from the field in which someone is typing.
    if (document.activeElement?.matches("input.value")) document.activeElement.dispatchEvent(new Event("change"));
    await this.queue;
    const { plan } = this.keeper;
    const { frame, tried, trying, estateTab } = this.host;
    const isPlan = plan.choices || this.keeper.onSave || (!estateTab.hidden && plan.changes.length > 0);
    // JSON has no comments.
    const isJson = /\.json$/i.test(plan.name) || plan.text.trimStart().startsWith("{");
    const content = isWhole && isPlan && !isJson ? withRecord(plan) : plan.text;
    frame.saveAs(plan.name, new Blob([content], { type: "application/octet-stream" }));
    if (isWhole) this.keeper.onSave?.();
    const keepAndSave = async () => {
      if (!(await this.keepTrial())) this.download(isWhole);
    };
    const refused = [...frame.root.querySelectorAll(/** @type {"input"} */ ("input.value:invalid"))];
    const openNewer = this.keeper.newerVersionButton?.();
    if (openNewer) {
      frame.say("Saved without the changes that another tab has made.", openNewer);
    } else if (refused.length > 0) {
      const omitted = refused.map(({ ariaLabel, value }) => `${ariaLabel}: ${value}`).join("; ");
      frame.say(`Saved without the values that were not accepted (${omitted}).`);
      for (const field of refused) field.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape" }));
    } else if (trying.values.size > 0) {
      const omitted = trying.descriptions().join("; ");
      frame.say(
        `Saved without the values that you are trying (${omitted}).`,
        button("plain", keepAndSave, "Keep and save"),
      );
    } else if ([...tried.values()].some(({ size }) => size > 0)) {
      frame.say("Saved without the values that you are trying on another design.");
    }
  }
}

/**
 * Each version of a plan has its own objects, so a change of an earlier one is found by its edit. -1 if it is gone.
 * @param {Change} change
 * @param {Change[]} changes
 */
function positionOf(change, changes) {
  if (changes.includes(change)) return changes.indexOf(change);
  return changes.findLastIndex((other) => isSameEdit(other, change));
}

/**
 * @param {Change} one
 * @param {Change | undefined} other
 */
function isSameEdit(one, other) {
  return JSON.stringify(one.edit) === JSON.stringify(other?.edit);
}
