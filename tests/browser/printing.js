// Reads the text of a printout.

import { execFileSync } from "node:child_process";

/** @import {Page} from "playwright-core" */

/**
 * The text of each printed page.
 * @param {Page} page
 * @param {string} [format]
 */
export async function print(page, format = "A4") {
  return pagesOf(new Uint8Array(await page.pdf({ format })));
}

/** @param {Uint8Array} input A PDF. */
export function pagesOf(input) {
  const text = execFileSync("pdftotext", ["-layout", "-", "-"], { input, encoding: "utf8" });
  // Firefox leaves ligatures in the text.
  return text.replace(/[ﬀ-ﬄ]/g, (ligature) => ligature.normalize("NFKC")).split("\f");
}
