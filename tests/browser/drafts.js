// The drafts that `hadr.html` of a release kept must open whole. `local-storage.json` is its whole `localStorage`, with
// an imported list that has a changed cell, an answer, a fix and an edit of its text. That of 0.9 also has an edited
// scenario. That of 0.10 is for `planned.csv`, with choices for its import; that of 0.11 for the same list with a daily
// backup in place of `Cellar`. `saved-plan.yaml` is what "Save" wrote. The plan of 0.12 is for `planned.csv` again. It
// was made in the workbench of `hadr serve`, and the functions of the page then added the edit of its text, and stored
// it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { focusOn, inFirefox, newProfile, typeKeys } from "./firefox.js";
import { address, press, shows } from "./support.js";
import { open, pageTest, scenarioText } from "./web-support.js";

/** @import {Page} from "playwright-core" */
/** @typedef {{id: string, name: string, text: string, origin: string, changes: {label: string}[]}} Draft */

/**
 * @param {string} version
 * @param {Record<string, string[]>} applications What the release showed: the verdict, the recovery time and the lost
 *   data. All are sums of fixed durations.
 */
function release(version, applications) {
  /** @type {Record<string, string>} */
  const stored = JSON.parse(readFileSync(`tests/stored/v${version}/local-storage.json`, "utf8"));
  /** @type {Draft[]} */
  const drafts = Object.values(stored).map((text) => JSON.parse(text));
  const list = drafts.find(({ name }) => name === "list-scenario.yaml") ?? assert.fail("no draft of a list");
  return { version, applications, stored, drafts, list };
}

const V0_9 = release("0.9", {
  orders: ["AT RISK", "5 h", "5 min"],
  mail: ["NOT JUDGED", "not judged", "not judged"],
  directory: ["PASS", "2 h", "5 min"],
  stock: ["PASS", "3 h", "10 min"],
  payroll: ["PASS", "4 h", "4 h"],
  // Since 0.12, the figures of a row with a questioned cell are marked.
  wiki: ["UNPROVEN", "7 h?", "24 h?"],
});

const V0_10 = release("0.10", {
  kiosk: ["NOT JUDGED", "not judged", "not judged"],
  directory: ["UNPROVEN", "2 h 8 min", "24 h"],
  "SAP S/4HANA": ["PASS", "4 h 8 min", "5 min"],
  stock: ["PASS", "2 h 38 min", "24 h"],
  payroll: ["PASS", "3 h 38 min", "4 h"],
  wiki: ["PASS", "4 h 38 min", "24 h"],
});

// Its column `Notes` was not read. Since 0.12, that is an open question, which leaves each pass unproven.
const V0_11 = release("0.11", {
  kiosk: ["NOT JUDGED", "not judged", "not judged"],
  directory: ["UNPROVEN", "2 h 8 min", "24 h"],
  "SAP S/4HANA": ["UNPROVEN", "4 h 8 min", "5 min"],
  stock: ["UNPROVEN", "3 h 38 min", "24 h"],
  payroll: ["UNPROVEN", "4 h 38 min", "4 h"],
  wiki: ["UNPROVEN", "4 h 38 min", "24 h"],
});

const V0_12 = release("0.12", {
  directory: ["UNPROVEN", "2 h", "24 h"],
  "SAP S/4HANA": ["PASS", "4 h", "5 min"],
  kiosk: ["PASS", "0 s", "0 s"],
  stock: ["PASS", "3 h 30 min", "24 h"],
  payroll: ["PASS", "4 h 30 min", "4 h"],
  wiki: ["PASS", "4 h 30 min", "24 h"],
});

/**
 * Loads the page anew, with the stored drafts.
 * @param {Page} page
 * @param {Record<string, string>} stored
 * @param {string} [id] That of the draft which the address names.
 */
async function restore(page, stored, id = "") {
  await page.locator(".start").waitFor();
  await page.evaluate((items) => {
    for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
  }, stored);
  await page.evaluate((hash) => history.replaceState(null, "", hash), `#${id}`);
  await page.reload();
}

/**
 * @param {Page} page
 * @param {Record<string, string[]>} applications
 */
async function assertTable(page, applications) {
  const estate = page.locator('#replay:not(.stale) .estate[aria-busy="false"]');
  await shows(estate, "payroll");
  assert.equal(await estate.locator("tbody tr").count(), Object.keys(applications).length);
  for (const [name, expected] of Object.entries(applications)) {
    const row = estate.locator("tr", { has: page.getByRole("button", { name, exact: true }) });
    const cells = await row.locator(".word, .measured").allTextContents();
    assert.deepEqual(cells.map((text) => text.trim()).filter(Boolean), expected, name);
  }
}

/**
 * @param {Page} page
 * @param {Draft} draft
 */
async function assertOpen(page, { text, changes }) {
  assert.equal(await scenarioText(page), text);
  await press(page, `Changes (${changes.length})`);
  for (const { label } of changes) await page.getByRole("button", { name: `Revert: ${label}` }).waitFor();
}

for (const { version, applications, stored, drafts, list } of [V0_9, V0_10, V0_11, V0_12]) {
  pageTest(`each draft of ${version} is on the first screen, and opens with its text and its changes`, async (page) => {
    await restore(page, stored);
    for (const draft of drafts) {
      await page.locator(".draft .choice", { hasText: draft.name }).click();
      await assertOpen(page, draft);
      await press(page, /^hadr$/);
    }
    assert.deepEqual(await page.evaluate(() => ({ ...localStorage })), stored);
  });

  pageTest(`the address of a list of ${version} opens its table`, async (page) => {
    await restore(page, stored, list.id);
    await assertTable(page, applications);
  });
}

for (const { version, applications, list } of [V0_10, V0_11, V0_12]) {
  pageTest(`a saved plan of ${version} opens with its table and its changes`, async (page) => {
    await page.locator(".start").waitFor();
    await open(page, "saved-plan.yaml", readFileSync(`tests/stored/v${version}/saved-plan.yaml`));
    await assertTable(page, applications);
    await assertOpen(page, list);
  });
}

pageTest("the changes of 0.9 are reverted one by one, and the others are made again", async (page) => {
  const { stored, list } = V0_9;
  await restore(page, stored, list.id);
  const [cell, answer, fix, edit] = list.changes.map(({ label }) => label);
  /** @type {[label: string | undefined, changed: string, original: string][]} */
  const reversals = [
    [edit, "study: {year: {trials: 2}}\n", ""],
    [cell, "rto: 6 h", "rto: 8 h"],
    [answer, "count: 3, decide: 0 s, guessed: [", "count: 2, decide: 0 s, guessed: [count, "],
    [fix, "every: 4 h", "every: 1 day"],
  ];
  let expected = list.text;
  await press(page, "Changes (4)");
  for (const [label, changed, original] of reversals) {
    const revert = page.getByRole("button", { name: `Revert: ${label}` });
    await revert.click();
    await revert.waitFor({ state: "detached" });
    expected = expected.replace(changed, original);
    assert.equal(await scenarioText(page), expected, label);
  }
  assert.equal(expected, list.origin);
});

test("a draft survives a restart of Firefox", async () => {
  const profile = newProfile();
  const storage = { expression: "JSON.stringify({ ...localStorage })", awaitPromise: false };
  const kept = await inFirefox(profile, address("hadr"), async (call) => {
    await focusOn(call, ".start > .choices button");
    await typeKeys(call, "\n");
    await focusOn(call, ".cm-content");
    await typeKeys(call, "unfinished\n");
    return (await call("script.evaluate", storage)).result?.value ?? "";
  });
  assert.match(kept, /unfinished.*objectives:/);
  await inFirefox(profile, address("hadr"), async (call) => {
    assert.match(await focusOn(call, ".draft .choice"), /Kept in this browser.*Last edit: unfinished/);
    await typeKeys(call, "\n");
    assert.match(await focusOn(call, ".cm-content"), /^unfinishedhadr: 1title: /);
    assert.equal((await call("script.evaluate", storage)).result?.value, kept);
  });
});
