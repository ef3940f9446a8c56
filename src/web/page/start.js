// The first screen: a place for files, the user's drafts, the templates and the examples.

import { describeChange } from "../../view/page/player/change-list.js";
import { button, element, labeled } from "../../view/page/player/dom.js";
import { filePicker, screen } from "../../view/page/player/screen.js";
import { allDrafts, discardDraft, findDraft, isUnstored, newDraft } from "./drafts.js";
import { embedded } from "./thread.js";

/** @import {Draft} from "./drafts.js" */
/** @import {Catalog, Example} from "./types.js" */
/** @typedef {{openFiles: (files: File[]) => void, openDraft: (draft: Draft) => void}} Opener */

/**
 * @param {Catalog} catalog
 * @param {Opener} opener
 */
export function startScreen({ version, templates, scenarios, notices }, opener) {
  const card = (/** @type {Example} */ { name, text, title, question }) => {
    const open = () => opener.openDraft(newDraft(name, text));
    return button("panel choice", open, element("b", "", title), element("span", "dim", question ?? name));
  };
  const filter = labeled(element("input"), "Search the templates and examples");
  filter.placeholder = "Search, such as Exchange";
  const searchable = (/** @type {Example[]} */ all, /** @type {string} */ kind) => {
    const cards = element("div", "choices", ...all.map(card));
    filter.addEventListener("input", () => {
      const words = filter.value.toLowerCase().split(" ");
      const found = all.filter(({ name, text }) => words.every((word) => (name + text).toLowerCase().includes(word)));
      cards.replaceChildren(...found.map(card));
      if (found.length === 0) cards.append(element("p", "dim", `No ${kind} has these words.`));
    });
    return cards;
  };

  const summary = element("summary", "", element("h2", "", `Explore one of ${scenarios.length} examples`));
  const examples = element("details", "examples", summary, searchable(scenarios, "example"));
  filter.addEventListener("input", () => {
    examples.open = filter.value.trim() !== "";
  });

  const drafts = element("div", "choices");
  const work = element("section", "work", element("h2", "", "Continue your work"), drafts);
  const followDrafts = () => {
    drafts.replaceChildren(...allDrafts().map((draft) => draftCard(draft, opener, followDrafts)));
    work.hidden = !drafts.hasChildNodes();
  };
  followDrafts();
  const page = element("main", "pane start", dropZone(opener), work);
  page.append(
    element("div", "actions", element("h2", "", "Start from a template"), filter),
    searchable(templates, "template"),
    examples,
    element("details", "dim", element("summary", "", `hadr ${version}: licenses`), element("pre", "", notices)),
  );
  const node = screen("Simulate failures, and see whether your design meets its RTO, RPO and availability", page);
  return { node, followDrafts };
}

/** @param {Opener} opener */
function dropZone(opener) {
  const picker = filePicker((files) => opener.openFiles(files));
  const register = element("a", "", "Download a list to fill in");
  register.href = `data:application/octet-stream;base64,${embedded("register")}`;
  register.download = "register.xlsx";
  return element(
    "section",
    "drop",
    element("h2", "", "Drop your list of applications here"),
    element("p", "", "A workbook or CSV file with columns such as Application, RTO, RPO and Depends on. ", register),
    button("action primary", () => picker.click(), "Choose a file"),
    element(
      "p",
      "dim",
      "Scenarios, saved results, Terraform JSON and Kubernetes manifests open too. Nothing leaves this computer.",
    ),
    picker,
  );
}

/**
 * @param {Draft} draft
 * @param {Opener} opener
 * @param {() => void} redraw
 */
function draftCard(draft, opener, redraw) {
  const time = new Date(draft.time).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });
  const title = /^title: *(.+)/m.exec(draft.text)?.[1];
  const about = [
    element("b", "", title ? `${draft.name}: ${title}` : draft.name),
    isUnstored(draft)
      ? element("span", "caveat", "This browser does not keep this text. Open and save it before you close the page.")
      : element("span", "dim", `Kept in this browser, ${time}`),
  ];
  const last = draft.changes?.at(-1);
  if (last && last.edit.kind !== "text") about.push(element("span", "dim", `Last change: ${describeChange(last)}`));
  else if (draft.editedLine) about.push(element("span", "dim", "Last edit: ", element("code", "", draft.editedLine)));
  const discard = () => {
    if (!confirm(`Remove ${draft.name} from this browser? Changes that you have not saved will be lost.`)) return;
    // Another tab may have changed it while the question was open. That version is shown instead.
    if (findDraft(draft.id)?.text === draft.text) discardDraft(draft);
    redraw();
  };
  const open = button("panel choice", () => opener.openDraft(findDraft(draft.id) ?? draft), ...about);
  return element("div", "draft", open, labeled(button("action", discard, "✕"), `Remove ${draft.name}`));
}
