// The layout of the screens that come before a file is shown.

import { button, element } from "../../view/page/player/dom.js";

/**
 * @param {string} title
 * @param {HTMLElement[]} parts
 */
export function screen(title, ...parts) {
  const top = element("header", "top", element("b", "brand", "hadr"), element("h1", "", title));
  const node = element("div", "", top, ...parts);
  node.id = "screen";
  return node;
}

/**
 * @param {HTMLElement} node A screen.
 * @param {() => void} goHome
 */
export function linkLogo(node, goHome) {
  const link = button("home", goHome, "hadr");
  link.title = "Go to the first screen";
  node.querySelector(".brand")?.replaceChildren(link);
}

/** @param {string} text */
export function problemBox(text) {
  const node = element("pre", "problem", text);
  node.role = "alert";
  return node;
}

/**
 * A hidden control, which `click` opens.
 * @param {(files: File[]) => void} open
 */
export function filePicker(open) {
  const picker = element("input");
  picker.type = "file";
  picker.multiple = true;
  picker.hidden = true;
  picker.addEventListener("change", () => open(Array.from(picker.files ?? [])));
  return picker;
}
