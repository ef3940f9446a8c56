// What the tests of `hadr.html` share.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { address, download, HADR, withPage } from "./support.js";

/** @import {Page} from "playwright-core" */

/** A development build on a busy machine is slow. */
const STEP_MILLISECONDS = 120000;

/**
 * @param {string} title
 * @param {(page: Page) => Promise<void>} check
 */
export function pageTest(title, check) {
  test(title, () => inFreshProfile(check));
}

/** @param {(page: Page) => Promise<void>} check */
export function inFreshProfile(check) {
  const patiently = (/** @type {Page} */ page) => {
    page.setDefaultTimeout(STEP_MILLISECONDS);
    return check(page);
  };
  return withPage(address("hadr"), patiently, { viewport: { width: 1366, height: 768 }, offline: true });
}

/** @param {string[]} words */
export function hadr(...words) {
  const { status, stdout, stderr } = spawnSync(HADR, words, { encoding: "utf8", maxBuffer: 1e9 });
  assert.ok([0, 4, 5].includes(status ?? 1), stderr);
  return stdout;
}

/**
 * @param {Page} page
 * @param {string} name
 * @param {string | Buffer} content
 */
export function open(page, name, content) {
  const buffer = typeof content === "string" ? Buffer.from(content) : content;
  return page.locator("input[type=file]").setInputFiles({ name, mimeType: "application/octet-stream", buffer });
}

/** @param {Page} page */
export function editor(page) {
  return page.getByRole("textbox", { name: "Scenario" });
}

/**
 * @param {Page} page
 * @param {string} text
 */
export async function retype(page, text) {
  await showEditor(page);
  await editor(page).press("Control+a");
  await page.keyboard.insertText(text);
}

/** @param {Page} page */
export async function scenarioText(page) {
  return readFileSync(await download(page, "Scenario"), "utf8");
}

/** @param {Page} page */
export async function assertFits(page) {
  const overflowing = await page.evaluate(() => {
    const root = document.documentElement;
    const wide = [root, ...document.querySelectorAll(".pane, .top")].filter(
      (node) => node.scrollWidth > node.clientWidth,
    );
    return [...wide, ...(root.scrollHeight > innerHeight ? [root] : [])].map((node) => node.className || node.tagName);
  });
  assert.deepEqual(overflowing, []);
}

/** @param {Page} page */
export async function showEditor(page) {
  const toggle = page.getByRole("button", { name: "Scenario text", exact: true });
  if ((await toggle.getAttribute("aria-pressed")) === "false") await toggle.click();
}

/**
 * @param {Page} page
 * @param {string} name
 * @param {Buffer} content
 */
export async function drop(page, name, content) {
  const dataTransfer = await page.evaluateHandle(
    (file) => {
      const dropped = new DataTransfer();
      dropped.items.add(new File([new Uint8Array(file.bytes)], file.name));
      return dropped;
    },
    { name, bytes: [...content] },
  );
  const target = (await editor(page).isVisible()) ? editor(page) : page.locator(".top");
  await target.dispatchEvent("drop", { dataTransfer });
}
