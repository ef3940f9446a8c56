// The drafts that `hadr.html` of 0.9 kept must open whole. `local-storage.json` is its whole `localStorage`, with an
// edited scenario, and an imported list with a changed cell, an answer, a fix and an edit of its text.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { press, shows } from "./support.js";
import { pageTest, scenarioText } from "./web-support.js";

/** @import {Page} from "playwright-core" */
/** @typedef {{id: string, name: string, text: string, origin: string, changes: {label: string}[]}} Draft */

/** @type {Record<string, string>} */
const STORED = JSON.parse(readFileSync("tests/compat/v0.9/local-storage.json", "utf8"));
/** @type {Draft[]} */
const DRAFTS = Object.values(STORED).map((text) => JSON.parse(text));
const LIST = DRAFTS.find(({ name }) => name === "list-scenario.yaml") ?? assert.fail("no draft of a list");

/** What 0.9 showed: the verdict, the recovery time and the lost data. All are sums of fixed durations. */
const APPLICATIONS = {
  orders: ["FAIL", "5 h", "5 min"],
  mail: ["NOT JUDGED", "not judged", "not judged"],
  directory: ["PASS", "2 h", "5 min"],
  stock: ["PASS", "3 h", "10 min"],
  payroll: ["PASS", "4 h", "4 h"],
  wiki: ["PASS", "7 h", "24 h"],
};

/**
 * Loads the page anew, with the stored drafts.
 * @param {Page} page
 * @param {string} [id] That of the draft which the address names.
 */
async function restore(page, id = "") {
  await page.locator(".start").waitFor();
  await page.evaluate((stored) => {
    for (const [key, value] of Object.entries(stored)) localStorage.setItem(key, value);
  }, STORED);
  await page.evaluate((hash) => history.replaceState(null, "", hash), `#${id}`);
  await page.reload();
}

pageTest("each draft of 0.9 is on the first screen, and opens with its text and its changes", async (page) => {
  await restore(page);
  assert.equal(DRAFTS.length, 2);
  for (const { name, text, changes } of DRAFTS) {
    await page.locator(".draft .choice", { hasText: name }).click();
    assert.equal(await scenarioText(page), text);
    await press(page, `Changes (${changes.length})`);
    for (const { label } of changes) await page.getByRole("button", { name: `Revert: ${label}` }).waitFor();
    await press(page, /^hadr$/);
  }
  assert.deepEqual(await page.evaluate(() => ({ ...localStorage })), STORED);
});

pageTest("the address of a list of 0.9 opens its table", async (page) => {
  await restore(page, LIST.id);
  const estate = page.locator('#replay:not(.stale) .estate[aria-busy="false"]');
  await shows(estate, "orders");
  assert.equal(await estate.locator("tbody tr").count(), Object.keys(APPLICATIONS).length);
  for (const [name, expected] of Object.entries(APPLICATIONS)) {
    const row = estate.locator("tr", { has: page.getByRole("button", { name, exact: true }) });
    const cells = await row.locator(".word, .measured").allTextContents();
    assert.deepEqual(cells.map((text) => text.replace("*", "").trim()).filter(Boolean), expected, name);
  }
});

pageTest("the changes of 0.9 are reverted one by one, and the others are made again", async (page) => {
  await restore(page, LIST.id);
  const [cell, answer, fix, edit] = LIST.changes.map(({ label }) => label);
  /** @type {[label: string | undefined, changed: string, original: string][]} */
  const reversals = [
    [edit, "study: {year: {trials: 2}}\n", ""],
    [cell, "rto: 6 h", "rto: 8 h"],
    [answer, "count: 3, decide: 0 s, guessed: [", "count: 2, decide: 0 s, guessed: [count, "],
    [fix, "every: 4 h", "every: 1 day"],
  ];
  let expected = LIST.text;
  await press(page, "Changes (4)");
  for (const [label, changed, original] of reversals) {
    const revert = page.getByRole("button", { name: `Revert: ${label}` });
    await revert.click();
    await revert.waitFor({ state: "detached" });
    expected = expected.replace(changed, original);
    assert.equal(await scenarioText(page), expected, label);
  }
  assert.equal(expected, LIST.origin);
});
