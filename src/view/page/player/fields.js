// Values that are edited where they are shown.

import { element, labeled } from "./dom.js";

/** @import {Entry} from "./types.js" */

/**
 * Enter or leaving the field submits a new value, and Escape restores the old one. Enter also confirms a guess.
 * @param {string} label It must be unique in its view, since the focus returns to it by that name.
 * @param {Entry} entry
 * @param {(value: string, text: string) => Promise<string>} submit Gets the value and its words; returns any refusal.
 */
export function valueField(label, { value, text, options, status }, submit) {
  const field = options?.length ? element("select") : element("input");
  field.className = `value ${status ?? ""}`;
  if (status) field.title = status === "guessed" ? "A guess" : "Requirement, not tested";
  const send = async () => {
    const entered = field.value.trim();
    // Enter is followed by `change`.
    if (field.dataset.sent) return;
    field.dataset.sent = "true";
    const chosen = options?.find((option) => option.value === entered);
    field.setCustomValidity(await submit(entered === text && !chosen ? value : entered, chosen?.text ?? entered));
    // Typing stays, so that it can be corrected. A refused choice would look like the current value.
    if (chosen && !field.validity.valid) restore();
  };
  if (field instanceof HTMLSelectElement) {
    const known = options?.some((option) => option.value === value) ? [] : [{ value, text }];
    for (const option of [...known, ...(options ?? [])]) {
      field.append(new Option(option.text, option.value, false, option.value === value));
    }
  } else {
    field.defaultValue = text;
    field.style.setProperty("--letters", String(text.length));
    field.spellcheck = false;
    field.placeholder = "–";
  }
  const initial = field.value;
  const restore = () => {
    field.value = initial;
    field.dispatchEvent(new Event("input"));
  };
  field.oninput = () => {
    field.dataset.sent = "";
    field.setCustomValidity("");
  };
  // A browser also reports a change when it removes a field in which someone is typing.
  field.onchange = () => {
    if (field.value !== initial && !field.closest("[data-redrawn]")) send();
  };
  field.onkeydown = ({ key }) => {
    if (key === "Enter" && !options?.length && (status === "guessed" || field.value !== initial)) send();
    if (key === "Escape") restore();
  };
  field.onblur = field.onchange;
  return { field: labeled(field, label), send };
}

/**
 * Ignores the second click of a double click, which can land on the button that has taken the place of the first.
 * @param {string} classes
 * @param {() => void} action
 * @param {string} text
 */
export function singleButton(classes, action, text) {
  const node = element("button", classes, text);
  node.type = "button";
  node.addEventListener("click", ({ detail }) => {
    if (detail < 2) action();
  });
  return node;
}

/**
 * Replaces the content of a view. Results arrive at any time, so the focus and any unfinished typing stay.
 * @param {HTMLElement} container
 * @param {(Node | string)[]} children
 */
export function redraw(container, ...children) {
  const focused = container.contains(document.activeElement) ? document.activeElement : null;
  const nameOf = (/** @type {Element} */ node) => node.ariaLabel ?? node.textContent;
  container.toggleAttribute("data-redrawn", true);
  container.replaceChildren(...children);
  container.toggleAttribute("data-redrawn", false);
  if (!focused) return;
  const same = [...container.querySelectorAll(focused.tagName)].find((node) => nameOf(node) === nameOf(focused));
  if (same instanceof HTMLElement) same.focus({ preventScroll: true });
  if (same instanceof HTMLInputElement && focused instanceof HTMLInputElement) {
    if (same.defaultValue !== focused.defaultValue || focused.dataset.sent) return;
    same.value = focused.value;
    same.setSelectionRange(focused.selectionStart, focused.selectionEnd);
  }
}
