// Drives Firefox. Playwright drives only its own build of that browser, so this speaks WebDriver BiDi.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { SCRATCH } from "./support.js";

/** @typedef {{context?: string, data?: string, result?: {value: string}, exceptionDetails?: {text: string}}} Result */
/** @typedef {(method: string, params: object) => Promise<Result>} Call Sends a command to a tab. */

/**
 * The directory of a new profile.
 * @param {Record<string, boolean>} [preferences]
 */
export function newProfile(preferences = {}) {
  const profile = mkdtempSync(`${SCRATCH}/firefox-`);
  const lines = Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  writeFileSync(`${profile}/user.js`, lines.join(""));
  return profile;
}

/**
 * Starts Firefox, uses a tab with a page, and quits as a user does.
 * @template Value
 * @param {string} profile
 * @param {string} url
 * @param {(call: Call) => Promise<Value>} use
 */
export async function inFirefox(profile, url, use) {
  const options = ["--headless", "--profile", profile, "--remote-debugging-port", "0"];
  const firefox = spawn(process.env.FIREFOX ?? "firefox", options, { stdio: ["ignore", "ignore", "pipe"] });
  await once(firefox, "spawn");
  const ended = once(firefox, "exit");
  try {
    const socket = new WebSocket(`${await endpoint(firefox.stderr)}/session`);
    await once(socket, "open");
    /** @type {Call} */
    const call = async (method, params) => {
      // Nothing is subscribed to, so the next message is the answer.
      socket.send(JSON.stringify({ id: 1, method, params }));
      const [event] = await Promise.race([once(socket, "message"), ended]);
      const { result, message = "Firefox has ended" } = JSON.parse(event?.data ?? "{}");
      return result ?? assert.fail(`${method}: ${message}`);
    };
    await call("session.new", { capabilities: {} });
    const { context } = await call("browsingContext.create", { type: "tab" });
    await call("browsingContext.navigate", { context, url, wait: "complete" });
    // The commands for scripts name their tab as a target.
    const value = await use((method, params) => call(method, { context, target: { context }, ...params }));
    await call("browser.close", {});
    await ended;
    return value;
  } finally {
    firefox.kill();
    await ended;
  }
}

/**
 * The PDF of a page, on A4.
 * @param {string} url
 * @param {Record<string, boolean>} preferences
 */
export function printInFirefox(url, preferences) {
  return inFirefox(newProfile(preferences), url, async (call) => {
    const { data = "" } = await call("browsingContext.print", { page: { width: 21, height: 29.7 } });
    return new Uint8Array(Buffer.from(data, "base64"));
  });
}

/**
 * Waits for an element, gives it the focus, and returns its text.
 * @param {Call} call
 * @param {string} selector
 */
export async function focusOn(call, selector) {
  const find = async (/** @type {string} */ wanted) => {
    for (const deadline = Date.now() + 120000; Date.now() < deadline;) {
      const node = document.querySelector(wanted);
      if (node instanceof HTMLElement) {
        node.focus();
        return node.textContent;
      }
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`no ${wanted} in: ${document.getElementById("app")?.textContent}`);
  };
  const { result, exceptionDetails } = await call("script.callFunction", {
    functionDeclaration: String(find),
    arguments: [{ type: "string", value: selector }],
    awaitPromise: true,
  });
  return result?.value ?? assert.fail(exceptionDetails?.text);
}

/**
 * Presses the key of each letter, and Enter for a line break.
 * @param {Call} call
 * @param {string} text
 */
export function typeKeys(call, text) {
  const keys = [...text.replaceAll("\n", "\uE007")];
  const actions = keys.flatMap((value) => ["keyDown", "keyUp"].map((type) => ({ type, value })));
  return call("input.performActions", { actions: [{ type: "key", id: "keyboard", actions }] });
}

/** @param {NodeJS.ReadableStream} log */
async function endpoint(log) {
  for await (const line of createInterface(log)) {
    const address = /ws:\/\/\S+/.exec(line)?.[0];
    if (address) return address;
  }
  return assert.fail("Firefox did not start");
}
