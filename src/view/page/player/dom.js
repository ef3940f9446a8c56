// Builds elements. Text only ever becomes a text node or an attribute, never markup.

/** @typedef {Node | string} Child */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} [classes]
 * @param {Child[]} children
 */
export function element(tag, classes = "", ...children) {
  const node = document.createElement(tag);
  if (classes) node.className = classes;
  node.append(...children);
  return node;
}

/**
 * @param {string} classes
 * @param {(event: MouseEvent) => void} action
 * @param {Child[]} children
 */
export function button(classes, action, ...children) {
  const node = element("button", classes, ...children);
  node.type = "button";
  node.addEventListener("click", action);
  return node;
}

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | number>} [attributes]
 * @param {Child[]} children
 */
export function shape(tag, attributes = {}, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, String(value));
  node.append(...children);
  return node;
}

/**
 * Leaves an unchanged text alone, which spares the browser a new layout in each frame.
 * @param {Node} node
 * @param {string} text
 */
export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/**
 * @param {Element} node
 * @param {string} name
 * @param {string} value
 */
export function setAttribute(node, name, value) {
  if (node.getAttribute(name) !== value) node.setAttribute(name, value);
}

/**
 * @template {Element} Named
 * @param {Named} node
 * @param {string} label
 */
export function labeled(node, label) {
  node.setAttribute("aria-label", label);
  return node;
}

/**
 * Makes the buttons in a container one stop of the Tab key, among which the arrow keys move.
 * @param {HTMLElement} container
 */
export function useArrowKeys(container) {
  container.addEventListener("focusin", ({ target }) => {
    if (target instanceof HTMLButtonElement) setTabStop(container, target);
  });
  container.addEventListener("keydown", (event) => {
    if (!(event.target instanceof HTMLButtonElement) || !DIRECTIONS.has(event.key)) return;
    event.preventDefault();
    neighbor([...container.querySelectorAll("button")], event.target, event.key)?.focus();
  });
}

/**
 * @param {HTMLElement} container
 * @param {Element | null} [stop] The first button by default.
 */
export function setTabStop(container, stop) {
  const chosen = stop ?? container.querySelector("button");
  for (const node of container.querySelectorAll("button")) node.tabIndex = node === chosen ? 0 : -1;
}

const DIRECTIONS = new Set(["ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown", "Home", "End"]);

/**
 * Left and right follow the order of the document, so that they reach every button.
 * @param {HTMLButtonElement[]} buttons
 * @param {HTMLButtonElement} current
 * @param {string} key
 */
function neighbor(buttons, current, key) {
  if (key === "Home") return buttons[0];
  if (key === "End") return buttons.at(-1);
  if (key === "ArrowLeft") return buttons[buttons.indexOf(current) - 1];
  if (key === "ArrowRight") return buttons[buttons.indexOf(current) + 1];
  const from = current.getBoundingClientRect();
  let nearest;
  let least = Infinity;
  for (const node of buttons) {
    const to = node.getBoundingClientRect();
    const ahead = key === "ArrowDown" ? to.top - from.bottom : from.top - to.bottom;
    const distance = ahead + 2 * Math.max(0, to.left - from.right, from.left - to.right);
    if (node !== current && to.width > 0 && ahead > -2 && distance < least) {
      nearest = node;
      least = distance;
    }
  }
  return nearest;
}

/**
 * Scrolls a list, but never the page around it.
 * @param {HTMLElement} list
 * @param {HTMLElement} item
 */
export function reveal(list, item) {
  const outer = list.getBoundingClientRect();
  const inner = item.getBoundingClientRect();
  if (inner.top < outer.top || inner.bottom > outer.bottom) list.scrollTop += inner.top - outer.top - outer.height / 3;
}
