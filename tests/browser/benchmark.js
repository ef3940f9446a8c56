// Times `hadr.html`: `.ci/web HADR PAGE benchmark`. Times are wall-clock, so the machine must be idle.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { address, download, HADR, press, withPage } from "./support.js";

/** @import {Page} from "playwright-core" */

const SHOP = /```yaml\r?\n(.*?)```/s.exec(readFileSync("README.md", "utf8"))?.[1] ?? "";
const FLAGSHIP = "scenarios/lync-paired-datacenters.yaml";
const LISTS = "tests/fixtures/import/lists";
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

/**
 * @param {Page} page
 * @param {string} name That of a workbook.
 */
async function timeList(page, name) {
  page.setDefaultTimeout(600000);
  const appears = (/** @type {string} */ selector) =>
    secondsOf(() => page.waitForFunction((wanted) => document.querySelector(wanted), selector, { polling: 20 }));
  await page.locator("input[type=file]").setInputFiles(`${LISTS}/${name}`);
  await press(page, "Simulate");
  const first = await appears(".estate .rows");
  const sampled = first + (await appears('.estate[aria-busy="false"]'));
  await press(page, "Find fixes");
  const candidates = await appears(".fix");
  const verified = candidates + (await appears(".fix .verified"));
  const times = Object.entries({ "first table": first, "sampled table": sampled, candidates, verified });
  console.log(`${name}: ${times.map(([what, seconds]) => `${what} ${seconds.toFixed(2)} s`).join(", ")}`);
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
  for (const name of ["hospital.xlsx", "manufacturer.xlsx"]) {
    await withPage(address("hadr"), (page) => timeList(page, name), { bypassCSP: true });
  }
  await withPage(address("hadr"), timeFlagship);
});
