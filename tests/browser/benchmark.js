// Times `hadr.html`: `.ci/web HADR PAGE benchmark`. Times are wall-clock, so the machine must be idle.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { address, download, HADR, press, withPage } from "./support.js";

/** @import {Page} from "playwright-core" */

const SHOP = /```yaml\r?\n(.*?)```/s.exec(readFileSync("README.md", "utf8"))?.[1] ?? "";
const FLAGSHIP = "scenarios/lync-paired-datacenters.yaml";
const ESTATE = "tests/fixtures/import/estate/applications.xlsx";
/** The users that the shop's servers hold after the failure of a zone. */
const SURVIVING_CAPACITY = 4000;
const EDITS = 5;

/** @param {() => unknown} work */
async function secondsOf(work) {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}

/**
 * The median seconds from an edit of the users until the page shows the new utilization. Each edit is new to its cache.
 * @param {Page} page
 */
async function editToFigure(page) {
  const times = [];
  for (let edit = 0; edit < EDITS; edit++) {
    const percent = 131 + edit;
    // Lets the work on the last edit end.
    await setTimeout(2000);
    await page.getByRole("textbox", { name: "Scenario" }).press("Control+a");
    const change = async () => {
      await page.keyboard.insertText(SHOP.replace("5000", String((SURVIVING_CAPACITY * percent) / 100)));
      // biome-ignore lint/performance/useDomNodeTextContent: the figure of a hidden view must not count.
      await page.waitForFunction((text) => document.body.innerText.includes(text), `${percent}%`, { polling: 20 });
    };
    times.push(await secondsOf(change));
  }
  return median(times);
}

/** @param {Page} page */
async function timeTable(page) {
  await page.locator("input[type=file]").setInputFiles(ESTATE);
  await press(page, "Simulate");
  const cell = page.getByRole("textbox", { name: "Backup interval of Payroll" });
  await press(page, "Payroll");
  const times = [];
  const confirmed = [];
  for (let hours = 5; hours < 5 + EDITS; hours++) {
    await cell.fill(`${hours} h`);
    const change = async () => {
      await cell.press("Enter");
      const isShown = (/** @type {string} */ text) => document.querySelector(".estate")?.textContent.includes(text);
      await page.waitForFunction(isShown, `data loss (${hours} h)`, { polling: 20 });
    };
    const first = await secondsOf(change);
    const isConfirmed = () => document.querySelector(".estate")?.ariaBusy === "false";
    times.push(first);
    confirmed.push(first + (await secondsOf(() => page.waitForFunction(isConfirmed, null, { polling: 20 }))));
  }
  console.log(`from an edit to the table of 25 applications: ${median(times).toFixed(2)} s`);
  console.log(`and to its verdicts from random trials: ${median(confirmed).toFixed(2)} s`);
}

/** @param {number[]} times */
function median(times) {
  return times.sort((a, b) => a - b)[(EDITS - 1) / 2] ?? Number.NaN;
}

/** @param {Page} page */
async function timeFlagship(page) {
  page.setDefaultTimeout(600000);
  await page.locator("input[type=file]").setInputFiles(FLAGSHIP);
  await page.locator('.standing[aria-busy="false"]').waitFor();
  await press(page, "Stop");
  const inPage = await secondsOf(() => download(page, "Result"));
  await page.goto("about:blank");
  const options = ["run", FLAGSHIP, "--threads", "1", "--format", "json"];
  const native = await secondsOf(() => spawnSync(HADR, options, { stdio: "ignore" }));
  console.log(`flagship: ${inPage.toFixed(1)} s, which is ${(inPage / native).toFixed(2)} times the program's`);
}

// The test runner only closes the browser.
test("benchmark", async () => {
  for (const view of ["Replay", "Verdicts"]) {
    const timeEdits = async (/** @type {Page} */ page) => {
      const file = { name: "shop.yaml", mimeType: "text/plain", buffer: Buffer.from(SHOP) };
      await page.locator("input[type=file]").setInputFiles(file);
      await press(page, view);
      console.log(`from an edit to ${view}: ${(await editToFigure(page)).toFixed(2)} s`);
    };
    await withPage(address("hadr"), timeEdits, { bypassCSP: true });
  }
  await withPage(address("hadr"), timeTable, { bypassCSP: true });
  await withPage(address("hadr"), timeFlagship);
});
