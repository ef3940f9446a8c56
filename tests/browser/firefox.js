// Prints a page in Firefox. Playwright drives only its own build of that browser, so this speaks WebDriver BiDi.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { SCRATCH } from "./support.js";

/**
 * The PDF of a page, on A4.
 * @param {string} url
 * @param {Record<string, boolean>} preferences
 */
export async function printInFirefox(url, preferences) {
  const profile = mkdtempSync(`${SCRATCH}/firefox-`);
  const lines = Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  writeFileSync(`${profile}/user.js`, lines.join(""));
  const options = ["--headless", "--profile", profile, "--remote-debugging-port", "0"];
  const firefox = spawn(process.env.FIREFOX ?? "firefox", options, { stdio: ["ignore", "ignore", "pipe"] });
  await once(firefox, "spawn");
  const ended = once(firefox, "exit");
  try {
    const socket = new WebSocket(`${await endpoint(firefox.stderr)}/session`);
    await once(socket, "open");
    /** @type {(method: string, params: object) => Promise<Record<string, string>>} */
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
    const { data = "" } = await call("browsingContext.print", { context, page: { width: 21, height: 29.7 } });
    socket.close();
    return new Uint8Array(Buffer.from(data, "base64"));
  } finally {
    firefox.kill();
    await ended;
  }
}

/** @param {NodeJS.ReadableStream} log */
async function endpoint(log) {
  for await (const line of createInterface(log)) {
    const address = /ws:\/\/\S+/.exec(line)?.[0];
    if (address) return address;
  }
  return assert.fail("Firefox did not start");
}
