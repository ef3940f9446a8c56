// Sliders and a field for values to try. They are those of `-P`, and change the file only if they are kept.

import { button, element, labeled, setText } from "./dom.js";
import { heading } from "./lists.js";

/** @import {Control, Objective} from "./types.js" */

/** A slider that is dragged reports its value after this pause. */
const DRAG_MILLISECONDS = 120;
/** The sliders that are shown without being added. */
const SUGGESTED = 3;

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
    /** @type {string[]} The paths in the reasons of the verdicts, the most important first. */
    this.deciding = [];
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
    const missed = objectives.filter(({ verdict }) => verdict === "missed");
    const foremost = missed.flatMap(({ keys = [] }) => keys.slice(0, 1));
    const deciding = [...foremost, ...objectives.flatMap(({ keys = [] }) => keys)];
    if (this.values.size > 0 || deciding.join() === this.deciding.join()) return;
    this.deciding = deciding;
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
    // An `=` within a name in double quotes does not end the path.
    const [, path = "", value] = /^((?:\."[^"]*"(?=[.=])|[^=])*)=(.*)$/.exec(this.field.value) ?? [];
    if (value === undefined) {
      this.field.setCustomValidity("Write it like services.web.instances=5");
      this.field.reportValidity();
      return;
    }
    this.field.value = "";
    this.change(() => this.values.set(path.trim(), value.trim()));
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
    const suggested = suggestions(controls, this.deciding);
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
    node.title = `${path}, which is ${value} in the file`;
    return node;
  }

  /** @param {[string, string]} setting */
  typed([path, value]) {
    const remove = button("plain", () => this.change(() => this.values.delete(path)), `${value} ✕`);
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
 * The controls of the deciding paths; then the size of the largest pool, another of its values, and how long people take.
 * @param {Control[]} controls
 * @param {string[]} deciding A path can also be that of an entry, such as a service.
 */
function suggestions(controls, deciding) {
  const ofReasons = deciding.map((key) => controls.find(({ path }) => `${path}.`.startsWith(`${key}.`)));
  const [first, ...others] = controls;
  const owner = first?.path.replace(/\w+$/, "") ?? "";
  const related = others.find(({ path }) => path.startsWith(owner));
  const human = others.find(({ path }) => path.startsWith("people.") && path.endsWith(".decide"));
  const all = [...ofReasons, first, related, human ?? others.find(({ path }) => path.startsWith("users."))];
  return [...new Set(all)].filter((control) => control !== undefined).slice(0, SUGGESTED);
}
