// What the replay shows whole on a laptop and on a phone, and what stays together in print.

import assert from "node:assert/strict";
import { test } from "node:test";
import { print } from "./printing.js";
import { address, part, press, shows, withPage } from "./support.js";

/** @import {Locator} from "playwright-core" */

const FLAGSHIP = address("lync-paired-datacenters");
const PHONE = { viewport: { width: 360, height: 740 } };
/** The width of A4 within the margins of the report, in pixels. */
const PAPER = { viewport: { width: 703, height: 1000 } };

/**
 * The texts of the elements whose content is wider than they are.
 * @param {Locator} locator
 */
async function cutTexts(locator) {
  assert.ok((await locator.count()) > 0);
  return locator.evaluateAll((all) =>
    all.filter((node) => node.scrollWidth > node.clientWidth + 1).map(({ textContent }) => textContent),
  );
}

/**
 * The number of lines that the text of each element takes.
 * @param {Locator} locator
 */
function lineCounts(locator) {
  return locator.evaluateAll((all) =>
    all.map((node) => {
      const range = new Range();
      range.selectNodeContents(node);
      return new Set(Array.from(range.getClientRects(), ({ bottom }) => Math.round(bottom))).size;
    }),
  );
}

test("an objective shows its verdict, figure and limit, and folds its reasons", () =>
  withPage(address("payments"), async (page) => {
    const miss = page.locator(".judgment:has(.missed)");
    assert.match(await miss.innerText(), /^FAIL\s+headroom\s+150%\s+target: at most [^\n]*\s+Why$/);
    await press(miss, "Why: headroom");
    assert.match(await miss.innerText(), /A load of 12,000 users/);
    // They stay unfolded for the next design.
    await press(page, /^full standby/);
    await shows(page.locator(".folded:visible"), "A load of");
    assert.equal(await page.locator(".folded:visible").count(), 1);
  }));

test("on a laptop, the subtitle is whole, and the mark of an overload is clear of its figure", async () => {
  await withPage(FLAGSHIP, async (page) => assert.deepEqual(await cutTexts(page.locator(".titles > *")), []));
  await withPage(address("kubernetes-three-zones"), async (page) => {
    const tile = part(page, "shop/2");
    await shows(tile, /▲\s*113%/);
    const gap = await tile.locator(".filled").evaluate((text) => {
      const { font, lineHeight } = getComputedStyle(text);
      const pen = new OffscreenCanvas(1, 1).getContext("2d");
      if (!pen) return Number.NaN;
      pen.font = font;
      const ink = pen.measureText("▲").actualBoundingBoxDescent + pen.measureText("113%").actualBoundingBoxAscent;
      return parseFloat(lineHeight) - ink;
    });
    assert.ok(gap >= 1, `${gap} pixels`);
    assert.ok(await tile.evaluate((node) => node.scrollHeight <= node.clientHeight));
  });
});

test("on a phone, the status is whole, and an event takes few lines", () =>
  withPage(
    FLAGSHIP,
    async (page) => {
      await shows(page.locator(".status"), "25,000 served · 25,000 degraded");
      assert.deepEqual(await cutTexts(page.locator("#replay, .status, .titles > *")), []);
      const event = page.locator(".event .line", { hasText: "traffic of lisbon-outside is routed to director@porto" });
      const box = await event.first().boundingBox();
      assert.ok(box && box.width >= 240 && box.height < 40, JSON.stringify(box));
    },
    PHONE,
  ));

test("on a phone, the grid has all designs within the screen", () =>
  withPage(
    FLAGSHIP,
    async (page) => {
      assert.deepEqual(await cutTexts(page.locator("#answer .table")), []);
      const verdict = page.locator("#answer tr", { hasText: "verdict" }).locator("td").nth(5);
      assert.match(await verdict.evaluate((cell) => getComputedStyle(cell, "::before").content), /no pairing/);
    },
    PHONE,
  ));

test("in print, every table fits the paper, and no figure of a design is broken", () =>
  withPage(
    FLAGSHIP,
    async (page) => {
      await page.emulateMedia({ media: "print" });
      // A browser would shrink all pages for one table that is too wide.
      assert.deepEqual(await cutTexts(page.locator(".table:visible")), []);
      const figures = page.locator(":is(#designs, #answer) td", { hasText: /^\W*[\d.]+ (s|min|h)\W*(FAIL)?$/ });
      assert.ok((await figures.filter({ hasText: "▲" }).count()) > 0);
      assert.deepEqual(new Set(await lineCounts(figures)), new Set([1]));
    },
    PAPER,
  ));

test("in print, no page ends with a heading, or between a row and its sentence", () =>
  withPage(FLAGSHIP, async (page) => {
    const headings = await page.locator("main h2").allTextContents();
    // Each sentence gets a mark, and so does the name of its row.
    await page.addStyleTag({
      content: `tr:has(+ .remark) > :first-child::after { content: " ROW+"; }
        .remark > td::before { content: "ROW- "; }`,
    });
    // Each size of paper breaks the pages in other places.
    for (const format of ["A4", "Letter", "A5"]) {
      const pages = await print(page, format);
      assert.match(pages.join(""), /ROW\+/);
      for (const text of pages) {
        const lastLine = text.trim().split("\n").at(-1)?.trim() ?? "";
        assert.ok(!headings.includes(lastLine), `${format}: ${lastLine}`);
        assert.equal(text.split("ROW+").length, text.split("ROW-").length, `${format}: ${text}`);
      }
    }
  }));
