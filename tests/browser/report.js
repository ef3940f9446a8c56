// The HTML report: its first screen, on a desktop and a phone, in dark mode and in print.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { printInFirefox } from "./firefox.js";
import { pagesOf, print } from "./printing.js";
import { address, withPage } from "./support.js";

/** @import {BrowserContextOptions, Page} from "playwright-core" */

const FLAGSHIP = "lync-paired-datacenters";
const LAPTOP = { viewport: { width: 1366, height: 768 } };
const PHONE = { width: 360, height: 740 };

/**
 * The page's security policy is off, so that it cannot hide a request or a missing escape.
 * @param {string} title
 * @param {string} name
 * @param {BrowserContextOptions} options
 * @param {(page: Page) => Promise<void>} check
 */
function pageTest(title, name, options, check) {
  test(title, () => withPage(address(name), check, { offline: true, bypassCSP: true, ...options }));
}

/**
 * @param {string | null | undefined} text
 * @param {string[]} parts
 */
function assertHas(text, ...parts) {
  for (const part of parts) assert.ok(text?.replace(/\s+/g, " ").includes(part), `no "${part}" in:\n${text}`);
}

/** @param {Page} page */
function unfold(page) {
  return page.evaluate(() => {
    for (const fold of document.querySelectorAll("details")) fold.open = true;
  });
}

/**
 * The text of an element that must be whole on the first screen.
 * @param {Page} page
 * @param {string} selector
 */
async function onFirstScreen(page, selector) {
  const node = page.locator(`header ${selector}`);
  const box = await node.boundingBox();
  assert.ok(box && box.y + box.height <= (page.viewportSize()?.height ?? 0), `${selector}: ${JSON.stringify(box)}`);
  return node.textContent();
}

pageTest("the first screen has the verdict, the failures and the load", "payments", LAPTOP, async (page) => {
  assertHas(await onFirstScreen(page, ".conclusion"), "FAIL", "1 of 2 objectives missed");
  assertHas(
    await onFirstScreen(page, "#effects [aria-current]:first-child"),
    "london",
    "12,000",
    "17 min",
    "0% → 150%",
  );
  assertHas(await onFirstScreen(page, "#impact"), "move to Leeds's portal servers", "0% → 150%");
  const text = (/** @type {string} */ selector) => page.locator(selector).textContent();
  assertHas(await text("#objectives li:first-child"), "FAIL", "headroom", "150%", "london", "12,000");
  assertHas(await text("#objectives li:last-child"), "PASS", "writes");
  assertHas(await text("#answer table"), "full standby", "150% FAIL", "100%", "PASS");
});

pageTest("the report opens on the table and the chart, under one header", FLAGSHIP, LAPTOP, async (page) => {
  assertHas(await onFirstScreen(page, "#effects"), "files", "front-end", "47% → 94%");
  assertHas(await onFirstScreen(page, 'figure[aria-label="Failure"]'), "If Lisbon fails", "25,000 users");
  await onFirstScreen(page, "#impact > a");
  assert.equal(await page.locator(".brand:visible").count(), 1);
  assert.equal(await page.locator("#objectives .gauge").count(), 8);
  assertHas(await page.locator("#answer").textContent(), "no witness", "no pairing");
  await page.goto(address("estate"));
  const recovery = page.locator('header figure[aria-label="Recovery time by service"]');
  assertHas(await recovery.textContent(), "erp", "crm", "mail");
  await page.goto(address("one-pool"));
  await onFirstScreen(page, 'figure[aria-label="Failure"]');
});

pageTest("tables are folded, and open without a script", "two-sites", { javaScriptEnabled: false }, async (page) => {
  assert.deepEqual(await page.locator("table:visible th:first-child").allTextContents(), ["IF THIS FAILS", "DESIGNS"]);
  await page.locator("summary", { hasText: "Sources and assumptions" }).click();
  assertHas(await page.locator("#assumptions").innerText(), "assume.server.mtbf");
});

pageTest(
  "a failure has its diagram, load chart and timeline",
  "two-sites",
  { javaScriptEnabled: false },
  async (page) => {
    await page.locator("#failures summary").click();
    // A locator that matches several panels throws.
    const panel = page.locator("article:visible");
    const figure = (/** @type {string} */ name) => panel.getByRole("figure", { name }).textContent();
    assertHas(await figure("Topology"), "after site dc1 fails", "DOWN", "0 → 1,200 users", "150%");
    await page.locator("label", { hasText: "app@dc1/1" }).click();
    assertHas(await figure("Topology"), "app@dc1/1", "100%");
    assertHas(await figure("Timeline"), "one of the app servers in dc1");
    assertHas(await figure("Load"), "one of the app servers in dc1");
    assertHas(await panel.locator("table").last().innerText(), "TIME", "app@dc1/1");
    await page.keyboard.press("ArrowRight");
    assert.doesNotMatch(await panel.locator("h3").innerText(), /app@dc1\/1/);
  },
);

pageTest(
  "the first screen prints on page 1, and the folds are open",
  "two-sites",
  { javaScriptEnabled: false },
  async (page) => {
    for (const format of ["A4", "Letter"]) {
      const pages = await print(page, format);
      assertHas(pages[0], "1 of 2 objectives missed", "PASS", "FAIL", "full-size DR", "0% → 150%", "min a year");
      const all = pages.join("");
      assertHas(all, "Top risks", "Key assumptions", "on-call time to decide: 10 min", "IF A SITE IS DESTROYED");
      assertHas(all, "State after site dc1 fails", "downtime/year", "DEFAULTS USED", "assume.server.mtbf");
      assertHas(all, "PASS recovery", "The appendix is in the HTML file");
      assert.match(all, /99\.9+\d*%/);
      assert.doesNotMatch(all, /Enlarge|Choose a failure/);
    }
  },
);

pageTest("the printout begins with the verdict, the topology and the replayed failure", FLAGSHIP, {}, async (page) => {
  const order = async (/** @type {string} */ failure) => {
    const text = (await print(page)).join("");
    const start = text.indexOf("Normal operation");
    assertHas(text.slice(0, start), "8 of 8 objectives met", "Top risks");
    assertHas(text.slice(start, text.indexOf("Reasons", start)), `State after ${failure} fails`);
    assert.doesNotMatch(text, /^ *(WORSE|BETTER|CAUSES OF DOWNTIME)|Appendix/m);
  };
  await order("site lisbon");
  await page.locator("button.failure", { hasText: "edge@porto/1" }).click();
  await order("instance edge@porto/1");
});

pageTest("Firefox prints every section and table, and the chosen failure", FLAGSHIP, {}, async (page) => {
  await unfold(page);
  await page.emulateMedia({ media: "print" });
  const parts = await page.locator("section:not(#appendix) :is(h2, h3, th:first-child):visible").allInnerTexts();
  assert.ok(parts.length > 20, parts.join());
  // A cell can wrap, and its neighbors then come between its lines.
  const starts = parts.map((text) => text.split(/\s/).slice(0, 2).join(" "));
  const footer = await page.locator("footer").innerText();
  // Earlier releases of Firefox lack the styles that unfold a section.
  for (const canUnfold of [true, false]) {
    const pdf = await printInFirefox(address(FLAGSHIP), { "layout.css.details-content.enabled": canUnfold });
    assertHas(pagesOf(pdf).join(""), ...starts, "8 of 8 objectives met", "State after site lisbon fails", footer);
  }
});

/**
 * Runs in the page. The parts that reach beyond the screen, or beyond their own box.
 * @param {Element} body
 */
function cutOff(body) {
  const { clientWidth, scrollWidth } = document.documentElement;
  const parts = [
    ...body.querySelectorAll("header :is(h1, h2, p, li, .panel), #effects :is(.table, td, th), .report figure > svg"),
  ];
  const cut = parts.filter((node) => {
    return node.getBoundingClientRect().right > clientWidth + 1 || node.scrollWidth > node.clientWidth + 1;
  });
  return [...(scrollWidth > clientWidth ? ["the page"] : []), ...cut.map((node) => node.textContent?.slice(0, 60))];
}

pageTest(
  "nothing is cut off on a phone, where a chart can be enlarged",
  "estate",
  { viewport: PHONE },
  async (page) => {
    assertHas(await onFirstScreen(page, ".conclusion"), "FAIL");
    await onFirstScreen(page, "#effects tbody tr:first-child");
    await page.locator("#picture .enlarge").click();
    assert.ok(((await page.locator("#picture svg").boundingBox())?.width ?? 0) >= 1000);
    const shipped = readdirSync("scenarios").flatMap((file) => (file.endsWith(".yaml") ? [file.slice(0, -5)] : []));
    for (const name of [...shipped, "estate", "payments", "markup", "v0.2"]) {
      await page.goto(address(name));
      await page.locator("#topology summary, #summary summary").last().click();
      assert.deepEqual(await page.locator("body").evaluate(cutOff), [], name);
    }
  },
);

/**
 * Runs in the page. The tables that are cut, and the cells whose lines have hardly two words.
 * @param {Element} body
 */
function unreadable(body) {
  const cut = [...body.querySelectorAll(".table")].filter((node) => node.scrollWidth > node.clientWidth + 1);
  const narrow = [...body.querySelectorAll("td")].filter((cell) => {
    const words = cell.textContent?.split(" ").length ?? 0;
    return cell.checkVisibility() && words >= 8 && cell.clientWidth < 120;
  });
  return [...cut, ...narrow].map((node) => node.textContent?.slice(0, 60));
}

const LARGE_PHONE = { viewport: { width: 390, height: 844 } };

pageTest(
  "every row of every table can be read on a phone, without a script",
  FLAGSHIP,
  { ...LARGE_PHONE, javaScriptEnabled: false },
  async (page) => {
    for (const name of ["payments", "estate", "branch-office", FLAGSHIP]) {
      await page.goto(address(name));
      await unfold(page);
      assert.deepEqual(await page.locator("body").evaluate(unreadable), [], name);
    }
    const users = page.locator("#failures .table", { hasText: "EACH FAILURE" }).locator("td", { hasText: /^25,000$/ });
    assert.match(await users.first().evaluate((cell) => getComputedStyle(cell, "::before").content), /users/);
  },
);

/**
 * @param {Page} page
 * @param {string} selector
 */
async function assertInView(page, selector) {
  const box = await page.locator(selector).first().boundingBox();
  assert.ok(box && box.y >= 0 && box.y < (page.viewportSize()?.height ?? 0), `${selector}: ${JSON.stringify(box)}`);
}

pageTest("on a phone, a tap on a failure shows its replay", FLAGSHIP, LARGE_PHONE, async (page) => {
  await page.locator("button.failure", { hasText: "edge@porto/1" }).click();
  await assertInView(page, "#replay .headline");
  await page.locator("#effects").getByRole("link", { name: "gateway" }).click();
  await assertInView(page, "#replay .headline");
  assert.match(await page.locator("#replay .headline").innerText(), /gateway@/);
});

pageTest("a table of failures that leaves rows out leads to all", "branches", LARGE_PHONE, async (page) => {
  assertHas(await page.locator("#effects").innerText(), "more");
  await page.getByRole("link", { name: "Show all failures" }).click();
  await page.locator("#failures > details[open]").waitFor();
  await assertInView(page, "#failures-content");
});

/**
 * Runs in the page. The relative luminance of a color property of each element, from 0 for black to 1 for white.
 * @param {Element[]} nodes
 * @param {string} property
 */
function luminances(nodes, property) {
  const canvas = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  if (!canvas) return [];
  return nodes.map((node) => {
    canvas.fillStyle = getComputedStyle(node).getPropertyValue(property);
    canvas.fillRect(0, 0, 1, 1);
    const linear = [...canvas.getImageData(0, 0, 1, 1).data].map((part) => (part / 255) ** 2.2);
    return 0.2126 * (linear[0] ?? 0) + 0.7152 * (linear[1] ?? 0) + 0.0722 * (linear[2] ?? 0);
  });
}

/**
 * Runs in the page. The last filled shape of a chart that is drawn before a text and holds its middle, if any.
 * @param {Element} text
 */
function shapeBelow(text) {
  const { x, y, width, height } = text.getBoundingClientRect();
  const middle = { x: x + width / 2, y: y + height / 2 };
  const shapes = [...(text.closest("svg")?.querySelectorAll(':is(rect, polygon):not([fill="none"])') ?? [])].filter(
    (shape) => {
      const { left, right, top, bottom } = shape.getBoundingClientRect();
      const isEarlier = shape.compareDocumentPosition(text) & Node.DOCUMENT_POSITION_FOLLOWING;
      return isEarlier && left < middle.x && middle.x < right && top < middle.y && middle.y < bottom;
    },
  );
  return shapes.slice(-1);
}

pageTest("dark mode covers the report, its charts and the replay, but not print", "two-sites", {}, async (page) => {
  await unfold(page);
  const grounds = async () => [
    ...(await page.locator(".panel, #replay :is(.side, .service)").evaluateAll(luminances, "background-color")),
    ...(await page.locator("figure > svg > rect:first-child").evaluateAll(luminances, "fill")),
  ];
  const inks = async () => [
    ...(await page.locator(".conclusion, .report :is(p, td), #replay .headline").evaluateAll(luminances, "color")),
    ...(await page.locator('.chart text:not([fill="#FFFFFF"]), .slider text').evaluateAll(luminances, "fill")),
  ];
  assert.ok(Math.min(...(await grounds())) > 0.99);
  await page.emulateMedia({ colorScheme: "dark" });
  const ground = Math.max(...(await grounds()));
  assert.ok(ground < 0.02, String(ground));
  // The contrast that WCAG asks of text.
  const contrast = (Math.min(...(await inks())) + 0.05) / (ground + 0.05);
  assert.ok(contrast >= 4.5, String(contrast));
  // Text in the color of the paper stands on a bar. The panel of a failure has a layout only while it is shown.
  await page.locator(".chooser > article").evaluateAll((panels) => {
    for (const panel of panels) panel.style.display = "block";
  });
  const labels = await page.locator('.chart text[fill="#FFFFFF"]').all();
  assert.ok(labels.length > 0);
  for (const label of labels) {
    const [ink = 0] = await label.evaluateAll(luminances, "fill");
    const shapes = await label.evaluateHandle(shapeBelow);
    const [bar = 0] = await shapes.evaluate(luminances, "fill");
    assert.ok((bar + 0.05) / (ink + 0.05) >= 4.5, `${await label.textContent()}: ${ink} on ${bar}`);
  }
  await page.emulateMedia({ media: "print" });
  assert.ok(Math.min(...(await grounds())) > 0.99);
});

pageTest("the report, its charts and the replay have one font, and one color for PASS", FLAGSHIP, {}, async (page) => {
  await unfold(page);
  for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
    await page.emulateMedia({ colorScheme });
    const passes = await page.locator("body").evaluate((body) => {
      const all = [...body.querySelectorAll(".word, td, text")].filter((node) => node.textContent?.trim() === "PASS");
      // A chart draws a pass in the green of its palette, without the word.
      const marks = [...all, ...body.querySelectorAll('figure [fill="#0A7350"]')];
      return marks.map((node) => ({
        place: node.closest("header, #replay, table, svg")?.localName,
        color: getComputedStyle(node)[node instanceof SVGElement ? "fill" : "color"],
        font: getComputedStyle(node).fontFamily,
      }));
    });
    assert.deepEqual(new Set(passes.map(({ place }) => place)), new Set(["header", "div", "table", "svg"]));
    assert.equal(new Set(passes.map(({ color }) => color)).size, 1, colorScheme);
    assert.equal(new Set(passes.map(({ font }) => font)).size, 1);
  }
});

pageTest("what is down has one color in the chart and the replay", FLAGSHIP, {}, async (page) => {
  const colors = await page.locator("body").evaluate((body) => {
    const canvas = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
    const named = (/** @type {string} */ selector, /** @type {string} */ word) =>
      [...body.querySelectorAll(selector)].findLast((node) => node.textContent?.trim() === word);
    const marks = [
      named("#impact text", "Lisbon is down"),
      body.querySelector('#replay .tile[data-state="down"]'),
      body.querySelector("#replay-down"),
    ];
    return marks.map((node) => {
      if (!canvas || !node) return "missing";
      canvas.fillStyle = getComputedStyle(node)[node instanceof SVGElement ? "fill" : "color"];
      canvas.fillRect(0, 0, 1, 1);
      return canvas.getImageData(0, 0, 1, 1).data.join();
    });
  });
  assert.deepEqual(new Set(colors), new Set(["116,70,163,255"]));
});

pageTest("names stay text", "markup", {}, async (page) => {
  await unfold(page);
  assert.equal(await page.title(), "</title><script>document.title = 'ran'</script>");
  assert.equal(await page.locator("img, iframe, a:not([href^='#']), i, s, u, em, [onerror]").count(), 0);
  // The data and the script of the replay.
  assert.equal(await page.locator("script").count(), 2);
  assertHas(await page.locator("#topology svg").textContent(), '<i>"east"', "<s>|wan|", "<u>staff", '<em>"]&amp;');
  assertHas(await page.locator("body").innerText(), '"><img src=x>', "<iframe>", "<!-- larger", "<a href=x>");
});

pageTest("a result of 0.2 gives a page, which fits a phone", "v0.2", { viewport: PHONE }, async (page) => {
  await unfold(page);
  assertHas(await page.locator("#summary").innerText(), "staff", "downtime/year");
  assertHas(await page.locator("article:visible").innerText(), "TIME");
  assert.deepEqual(await page.locator("body").evaluate(cutOff), []);
});
