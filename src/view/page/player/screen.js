// The layout of the screens that come before a file is shown, and the files and keys that a whole page takes.

import { button, element } from "./dom.js";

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
  picker.addEventListener("change", () => {
    const files = Array.from(picker.files ?? []);
    // Otherwise the same file, once it is corrected, could not be chosen again.
    picker.value = "";
    open(files);
  });
  return picker;
}

/** @param {(files: File[]) => void} open */
export function onDroppedFiles(open) {
  /** @param {DragEvent} event */
  const drag = (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.type === "drop") open(Array.from(event.dataTransfer.files));
  };
  // This captures, since an editor would insert a dropped file into its text.
  addEventListener("dragover", drag, true);
  addEventListener("drop", drag, true);
}

/** @param {(event: KeyboardEvent) => void} handle Gets each key with Ctrl that nothing else has taken. */
export function onShortcut(handle) {
  addEventListener("keydown", (event) => {
    if ((event.ctrlKey || event.metaKey) && !event.altKey && !event.defaultPrevented) handle(event);
  });
}
