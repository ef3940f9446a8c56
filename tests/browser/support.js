// Drives pages in Chromium. `.ci/report` writes them, and sets the variables that are read here.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { after } from "node:test";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

/** @import {BrowserContextOptions, Locator, Page} from "playwright-core" */
/** @typedef {{file: string, stop: () => void}} Served */

export const { HADR = "hadr", PAGES = "." } = process.env;

/** Each new window would load these pages of Chromium itself, at the cost of over 2 s of CPU time for each test. */
const WINDOW_FEATURES = "InitialWebUI,PreloadTopChromeWebUI,WebUIOmniboxAimPopup,WebUIOmniboxPopup,WebUIReloadButton";
/** Chromium reads only the last list, so it repeats those that Playwright turns off to stay offline and in control. */
const PLAYWRIGHT_FEATURES = [
  "AimEnabled,HttpsFirstBalancedModeAutoEnable,HttpsUpgrades,LensOverlay,MediaRouter,NetworkTimeServiceQuerying",
  "OptimizationHints,PreconnectToSearch,AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose",
  "PaintHolding,ThirdPartyStoragePartitioning",
].join();

const browser = chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
    `--disable-features=${WINDOW_FEATURES},${PLAYWRIGHT_FEATURES}`,
  ],
});
after(async () => (await browser).close());

export const SCRATCH = mkdtempSync(`${tmpdir()}/hadr-`);
after(() => rmSync(SCRATCH, { recursive: true }));

/** @param {string} name That of a scenario. */
export function address(name) {
  return pathToFileURL(`${PAGES}/${name}.html`).href;
}

/**
 * Runs `check` on a page of 1280 pixels, which must log no error and make no request outside its address.
 * @param {string} url
 * @param {(page: Page) => Promise<void>} check
 * @param {BrowserContextOptions & {expectedErrors?: RegExp}} [options]
 */
export async function withPage(url, check, { expectedErrors, ...options } = {}) {
  const viewport = { width: 1280, height: 800 };
  const page = await (await browser).newPage({ viewport, reducedMotion: "reduce", ...options });
  /** @type {string[]} */
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.stack ?? error.message));
  page.on("console", (message) => {
    if (message.type() === "error" && !expectedErrors?.test(message.text())) faults.push(message.text());
  });
  page.on("request", (request) => {
    const isOwn = [url, "blob:"].some((start) => request.url().startsWith(start));
    if (!request.isNavigationRequest() && !isOwn) faults.push(`request to ${request.url()}`);
  });
  try {
    await page.goto(url);
    await check(page);
  } finally {
    await page.close();
    assert.deepEqual(faults, []);
  }
}

/**
 * Runs `check` on the page of `hadr serve`, for a file in a directory of its own.
 * @param {string} name
 * @param {string | Buffer} content
 * @param {(page: Page, served: Served) => Promise<void>} check
 * @param {BrowserContextOptions} [options]
 */
export async function withServer(name, content, check, options) {
  const directory = mkdtempSync(`${SCRATCH}/served-`);
  const file = `${directory}/${name}`;
  writeFileSync(file, typeof content === "string" ? content : new Uint8Array(content));
  const server = spawn(HADR, ["serve", name], { cwd: directory, stdio: ["ignore", "pipe", "ignore"] });
  try {
    const [address] = await once(createInterface(server.stdout), "line");
    const served = { file, stop: () => server.kill("SIGINT") };
    // The browser logs each request that is refused or superseded.
    const expectedErrors = /status of (409|422)|net::ERR_/;
    await withPage(address, (page) => check(page, served), { ...options, expectedErrors });
  } finally {
    server.kill();
  }
}

/**
 * Waits until an element has these words.
 * @param {Locator} locator
 * @param {string | RegExp} words
 */
export async function shows(locator, words) {
  try {
    await locator.filter({ hasText: words }).first().waitFor();
  } catch {
    assert.fail(`no "${words}" in: ${await locator.allTextContents()}`);
  }
}

/**
 * Presses a button with the keyboard, once it is enabled.
 * @param {Page | Locator} scope
 * @param {string | RegExp} name
 */
export function press(scope, name) {
  return scope.getByRole("button", { name, exact: true, disabled: false }).first().press("Enter");
}

/**
 * The path of the file that an action downloads.
 * @param {Page} page
 * @param {() => Promise<void>} action
 */
export async function savedBy(page, action) {
  const [file] = await Promise.all([page.waitForEvent("download"), action()]);
  const path = `${SCRATCH}/${file.suggestedFilename()}`;
  await file.saveAs(path);
  return path;
}

/**
 * @param {Page} page
 * @param {string} item Of the menu.
 */
export async function download(page, item) {
  await press(page, "Download");
  return savedBy(page, () => press(page.locator(".menu"), new RegExp(`^${item}`)));
}

/**
 * The button of a server, place or link.
 * @param {Page} page
 * @param {string} name
 */
export function part(page, name) {
  return page.locator(`#replay .stage button[aria-label^="${name} ·"]`).first();
}

/**
 * Drags the playhead between two shares of the chart's width.
 * @param {Page} page
 * @param {number} from
 * @param {number} to
 */
export async function drag(page, from, to) {
  const slider = page.getByRole("slider", { name: "Time since the failure" });
  await slider.scrollIntoViewIfNeeded();
  const box = await slider.boundingBox();
  assert.ok(box);
  await page.mouse.move(box.x + from * box.width, box.y + 60);
  await page.mouse.down();
  await page.mouse.move(box.x + to * box.width, box.y + 60, { steps: 4 });
  await page.mouse.up();
  return Number(await slider.getAttribute("aria-valuenow"));
}
