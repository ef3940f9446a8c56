// Sliders and a field for values to try. They are those of `-P`, and change the file only if they are kept.

import { button, element, labeled, setText } from "./dom.js";
import { heading } from "./lists.js";

/** @import {Control, Objective} from "./types.js" */

/** A slider that is dragged reports its value after this pause. */
const DRAG_MILLISECONDS = 120;
/** The most sliders that are shown without being added: for the sizes of pools, and for other values. */
const SUGGESTED_SIZES = 2;
const SUGGESTED_OTHERS = 2;
/** A reason names these entries as a whole, although their wait comes from the times in them. */
const DETECTION = /\.(health_check|detect)$/;
/** An `=` within a name in double quotes does not end the path. */
const SETTING = /^((?:\."[^"]*"(?=[.=])|[^=])*)=(.*)$/s;

export class TrialPanel {
  /**
   * @param {() => void} onChange
   * @param {() => void} [keep]
   */
  constructor(onChange, keep) {
    this.onChange = onChange;
    /** @type {Control[]} */
    this.controls = [];
    /** @type {Map<string, string>} By path. */
    this.values = new Map();
    /** @type {Set<string>} The paths whose sliders the user has added. */
    this.added = new Set();
    /** @type {Objective[]} The objectives whose reasons choose the first sliders. */
    this.objectives = [];
    this.timer = 0;

    const reset = button("plain", () => this.change(() => this.values.clear()), "reset");
    this.actions = element("span", "actions", keep ? button("plain", keep, "keep") : "", reset);
    this.actions.hidden = true;
    this.sliders = element("div", "scrolling");
    this.more = labeled(element("select"), "Add a slider");
    this.more.addEventListener("change", () => {
      this.added.add(this.more.value);
      this.fill();
    });
    this.field = labeled(element("input"), "Try any value, as PATH=VALUE");
    this.field.placeholder = "or type PATH=VALUE";
    this.field.spellcheck = false;
    this.field.addEventListener("keydown", ({ key }) => {
      if (key === "Enter") this.submit();
    });
    this.field.addEventListener("input", () => this.field.setCustomValidity(""));
    this.node = element("div", "trying", heading("Try a change", this.actions), this.sliders, this.more, this.field);
  }

  /**
   * Switches to the values that are being tried on another design.
   * @param {Map<string, string>} values
   */
  use(values) {
    this.values = values;
    this.fill();
  }

  /** @param {Control[]} controls */
  offer(controls) {
    this.controls = controls;
    this.fill();
  }

  /**
   * The sliders stay where they are while values are being tried.
   * @param {Objective[]} objectives The missed ones first, and then the tightest.
   */
  suggest(objectives) {
    const paths = (/** @type {Objective[]} */ all) => suggestions(this.controls, all).map(({ path }) => path);
    if (this.values.size > 0) return;
    const isSame = paths(objectives).join() === paths(this.objectives).join();
    this.objectives = objectives;
    if (isSame) return;
    this.fill();
  }

  settings() {
    return [...this.values].map(([path, value]) => `${path}=${value}`);
  }

  /** The same in words. */
  descriptions() {
    const label = (/** @type {string} */ path) => this.controls.find((one) => one.path === path)?.label ?? path;
    return [...this.values].map(([path, value]) => `${label(path)}: ${value}`);
  }

  submit() {
    const text = this.field.value;
    if (!SETTING.test(text)) {
      this.field.setCustomValidity("Write it like services.web.instances=5");
      this.field.reportValidity();
      return;
    }
    this.field.value = "";
    this.add([text]);
  }

  /** @param {string[]} settings Each as PATH=VALUE. They are applied after the values that are being tried. */
  add(settings) {
    this.change(() => {
      for (const setting of settings) {
        const [, path = "", value = ""] = SETTING.exec(setting) ?? [];
        this.values.delete(path.trim());
        this.values.set(path.trim(), value.trim());
      }
    });
  }

  /**
   * The count beside the current one on the slider of a pool. None at its end.
   * @param {Control} control
   * @param {-1 | 1} direction
   */
  nextCount({ path, value, values }, direction) {
    const current = Number(this.values.get(path) ?? value);
    if (direction > 0) return values.find((count) => Number(count) > current);
    return values.findLast((count) => Number(count) < current);
  }

  /**
   * @param {Control} control
   * @param {-1 | 1} direction
   */
  step(control, direction) {
    const count = this.nextCount(control, direction);
    if (count !== undefined) this.change(() => this.choose(control, count));
  }

  /**
   * @param {Control} control
   * @param {string} chosen The value of the file ends the trial.
   */
  choose({ path, value }, chosen) {
    if (chosen === value) this.values.delete(path);
    else this.values.set(path, chosen);
  }

  /** @param {() => void} edit */
  change(edit) {
    edit();
    this.fill();
    this.onChange();
  }

  fill() {
    const { controls, values } = this;
    const suggested = suggestions(controls, this.objectives);
    const chosen = controls.filter(({ path }) => this.added.has(path) || values.has(path));
    const shown = [...new Set([...suggested, ...chosen])].filter((one) => stepsWith(one, values.get(one.path)));
    const typed = [...values].filter(([path]) => !shown.some((control) => control.path === path));
    // A result can arrive while a slider has the keyboard.
    const focused = this.sliders.querySelector("input:focus")?.ariaLabel;
    this.sliders.replaceChildren(
      ...shown.map((control) => this.slider(control)),
      ...typed.map((setting) => this.typed(setting)),
    );
    for (const input of this.sliders.querySelectorAll("input")) {
      if (input.ariaLabel === focused) input.focus();
    }
    this.actions.hidden = values.size === 0;

    const groups = [...new Set(controls.map(({ group }) => group))].map((label) => {
      const options = controls.filter((control) => control.group === label && !shown.includes(control));
      const node = element("optgroup", "", ...options.map((option) => new Option(option.label, option.path)));
      node.label = label;
      return node;
    });
    this.more.replaceChildren(new Option("Add a slider…", ""), ...groups);
  }

  /** @param {Control} control */
  slider(control) {
    const { path, label, value } = control;
    const tried = this.values.get(path);
    const values = stepsWith(control, tried) ?? control.values;
    const shown = element("b", tried === undefined ? "" : "tried", tried ?? value);
    const input = labeled(element("input"), path);
    input.type = "range";
    input.max = String(values.length - 1);
    input.value = String(values.indexOf(tried ?? value));
    input.ariaValueText = tried ?? value;
    input.addEventListener("input", () => {
      const chosen = values[input.valueAsNumber] ?? value;
      this.choose(control, chosen);
      setText(shown, chosen);
      shown.className = chosen === value ? "" : "tried";
      input.ariaValueText = chosen;
      this.actions.hidden = this.values.size === 0;
      clearTimeout(this.timer);
      this.timer = window.setTimeout(this.onChange, DRAG_MILLISECONDS);
    });
    const node = element("label", "setting", element("span", "", label), shown, input);
    node.title = `${path}, which is ${value} ${control.is_default ? "by default" : "in the file"}`;
    return node;
  }

  /** @param {[string, string]} setting */
  typed([path, value]) {
    const remove = button("plain", () => this.change(() => this.values.delete(path)), `✕ ${value}`);
    remove.title = value;
    return element("div", "setting", element("span", "", path), labeled(remove, `Remove ${path}`));
  }
}

/**
 * The steps of a slider, with a typed value in its place among them. None unless all steps have its unit.
 * @param {Control} control
 * @param {string | undefined} tried
 */
function stepsWith({ values }, tried) {
  if (tried === undefined || values.includes(tried)) return values;
  const unit = (/** @type {string} */ text) => /^\d+(?:\.\d+)?(\D*)$/.exec(text)?.[1];
  const [first = "", last = ""] = [values[0], values.at(-1)];
  if (unit(tried) === undefined || values.some((step) => unit(step) !== unit(tried))) return undefined;
  // The steps of an availability descend.
  const direction = Math.sign(parseFloat(last) - parseFloat(first));
  return [...values, tried].sort((a, b) => direction * (parseFloat(a) - parseFloat(b)));
}

/**
 * The first sliders. They begin with the sizes of the pools in the reasons, or else that of the largest. Then comes the
 * foremost value of each miss, such as its longest wait, and then the times of any verdict. If those are too few, they
 * are followed by another value of the first pool, and by how long people take.
 * @param {Control[]} controls The sizes come first, the largest pool before the others.
 * @param {Objective[]} objectives The missed ones first, and then the tightest.
 */
function suggestions(controls, objectives) {
  const choices = controls.filter(({ is_premise }) => !is_premise);
  const sizes = choices.filter(({ pools }) => pools.length > 0);
  const others = choices.filter(({ pools }) => pools.length === 0);
  const inReason = (/** @type {Objective} */ { keys = [] }, /** @type {Control[]} */ among) =>
    keys.flatMap((key) => controlOf(key, among) ?? []);

  const decidingSizes = objectives.flatMap((objective) => inReason(objective, sizes));
  const shownSizes = firstDistinct(decidingSizes.length > 0 ? decidingSizes : sizes.slice(0, 1), SUGGESTED_SIZES);
  const missed = objectives.filter(({ verdict }) => verdict === "missed");
  const foremost = missed.map((objective) => inReason(objective, others)[0]);
  const times = objectives
    .flatMap((objective) => inReason(objective, others))
    .filter(({ seconds }) => seconds !== null);
  const owner = shownSizes[0]?.path.replace(/\w+$/, "") ?? "";
  const related = others.find(({ path }) => path.startsWith(owner));
  const human = others.find(({ path }) => path.startsWith("people.") && path.endsWith(".decide"));
  const users = others.find(({ path }) => path.startsWith("users."));
  return [...shownSizes, ...firstDistinct([...foremost, ...times, related, human ?? users], SUGGESTED_OTHERS)];
}

/**
 * The control of a path in a reason. For a detection, it is that of its longest time.
 * @param {string} key
 * @param {Control[]} controls
 */
function controlOf(key, controls) {
  const bare = (/** @type {string} */ path) => path.replaceAll('"', "");
  if (!DETECTION.test(key)) return controls.find(({ path }) => bare(path) === bare(key));
  const times = controls.filter(({ path, seconds }) => seconds !== null && bare(path).startsWith(`${bare(key)}.`));
  return times.toSorted((a, b) => (b.seconds ?? 0) - (a.seconds ?? 0))[0];
}

/**
 * @param {(Control | undefined)[]} controls
 * @param {number} most
 */
function firstDistinct(controls, most) {
  return [...new Set(controls)].filter((control) => control !== undefined).slice(0, most);
}
