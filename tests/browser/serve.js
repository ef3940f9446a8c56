// The page of `hadr serve`. `../cli/serve.rs` tests the rules of the server.

import assert from "node:assert/strict";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { download, drag, part, press, savedBy, shows, withPage, withServer } from "./support.js";

/** @import {Page} from "playwright-core" */
/** @import {Served} from "./support.js" */

const SHOP = `hadr: 1
title: A shop
services:
  web: {instances: 4, capacity_each: 1000 users, needs: database}
  database: {instances: 2, failover: patroni}
users:
  customers: {count: 1800, enter: web}
objectives:
  headroom: {utilization: 80%}
study: {year: {trials: 2}, incidents: {trials: 2}}
what_if:
  small: {services: {web: {instances: 3}}}
`;

/**
 * `SHOP` with one replacement, which must match.
 * @param {string} from
 * @param {string} to
 */
function editedShop(from, to) {
  assert.ok(SHOP.includes(from), `no "${from}" to replace`);
  return SHOP.replace(from, to);
}

/**
 * @param {string} title
 * @param {string} scenario
 * @param {(page: Page, served: Served) => Promise<void>} check
 */
function serverTest(title, scenario, check) {
  test(title, () => withServer("shop.yaml", scenario, check));
}

/** @param {Page} page */
function verdicts(page) {
  return page.locator('.objectives[aria-busy="false"]');
}

/**
 * A headless browser treats every tab as visible.
 * @param {Page} page
 * @param {boolean} isHidden
 */
function setHidden(page, isHidden) {
  return page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, isHidden);
}

serverTest("a save updates the picture, and an invalid one keeps it", SHOP, async (page, { file, stop }) => {
  await part(page, "web/3").click();
  await shows(page.locator(".headline"), "web/3 fails");
  await shows(page.locator(".figures"), "60%");
  await shows(verdicts(page), "PASS");

  // Many editors save to another file, and rename that.
  writeFileSync(`${file}.new`, editedShop("1800", "2700"));
  renameSync(`${file}.new`, file);
  await shows(page.locator(".figures"), "90%");
  await shows(page.locator(".headline"), "web/3 fails");
  await shows(verdicts(page), "FAIL");

  writeFileSync(file, editedShop("enter: web", "enter: wbe"));
  await shows(page.getByRole("alert"), /shop\.yaml:7:[\s\S]*did you mean `web`/);
  await shows(page.locator(".figures"), "90%");
  assert.ok(await part(page, "web/3").isVisible());

  writeFileSync(file, editedShop("instances: 4", "instances: 2"));
  await shows(page.locator(".notice"), "has no failure instance web/3");
  assert.ok(await page.getByRole("alert").isHidden());
  stop();
  await shows(page.getByRole("alert"), "The server does not answer");
});

serverTest("the page turns to the deciding failure once it has verdicts", SHOP, async (page) => {
  await shows(page.locator(".failure[aria-current=true]"), /^web\/1.*worst case: headroom/);
});

serverTest("− and + on a card move the slider of its pool", SHOP, async (page) => {
  // 1,800 users on the servers that are left, each for 1,000.
  await shows(page.locator(".standing"), /PASS.*60%/);
  await press(page, "Fewer instances of web");
  await shows(page.locator(".standing"), /FAIL.*90%/);
  await shows(page.locator(".command"), "-P services.web.instances=3");
  await shows(page.locator(".setting .tried"), "3");
  await press(page, "More instances of web");
  await shows(page.locator(".standing"), /PASS.*60%/);
  await page.locator(".setting .tried").waitFor({ state: "detached" });
});

const VIEWS = ["Replay", "Verdicts", "Charts"];

/**
 * @param {Page} page
 * @param {string} setting
 */
async function tryValue(page, setting) {
  const field = page.getByPlaceholder("PATH=VALUE");
  await field.fill(setting);
  await field.press("Enter");
}

serverTest("every view and every saved file names a tried value", SHOP, async (page, { file }) => {
  await press(page, /^small/);
  await shows(page.locator(".standing"), /FAIL.*90%/);
  await press(page, "More instances of web");
  await shows(page.locator(".tabs [aria-pressed=true]"), /^small1\/1 met.*with tried values/);
  for (const view of VIEWS) {
    await press(page, view);
    await shows(page.locator(".trial:visible"), "not in the file: services.web.instances=4");
  }
  const saved = async () => [
    readFileSync(await savedBy(page, () => press(page, "Save as SVG")), "utf8"),
    readFileSync(await download(page, "Report"), "utf8"),
  ];
  for (const text of await saved()) assert.match(text, /web instances = 4/);
  // The design is the same once the file has the value, but what is said of it is not.
  writeFileSync(file, editedShop("instances: 3", "instances: 4"));
  await page.locator(".trial").waitFor({ state: "hidden" });
  for (const text of await saved()) assert.doesNotMatch(text, /web instances = 4/);
});

serverTest("the charts and downloads are those of the tab, also in a comparison", SHOP, async (page) => {
  const saved = () => savedBy(page, () => press(page, "Save as SVG"));
  await press(page, "Charts");
  await page.getByLabel("Compare all designs").check();
  await shows(page.locator(".thumbnails"), "Designs");
  assert.match(readFileSync(await saved(), "utf8"), /is met: 60%/);
  await press(page, /^small/);
  const chart = await saved();
  assert.match(chart, /shop-small-objectives\.svg$/);
  assert.match(readFileSync(chart, "utf8"), /is missed: 90%.*· small/s);
  await shows(page.locator(".thumbnails"), "Designs");
  const report = await download(page, "Report");
  assert.match(report, /shop-small\.html$/);
  await withPage(pathToFileURL(report).href, async (opened) => {
    await shows(opened.locator("h1"), "variant: small");
    await shows(opened.locator(".conclusion"), /^FAIL/);
  });
});

serverTest("an invalid value ends the wait for verdicts, and stays with its tab", SHOP, async (page) => {
  await press(page, /^small/);
  await shows(verdicts(page), "FAIL");
  await tryValue(page, "services.web.instances=many");
  await shows(page.getByRole("alert"), "many");
  await shows(page.locator(".objectives .list-head"), "not simulated");
  await press(page, /^baseline/);
  await shows(verdicts(page), "PASS");
  await press(page, /^small/);
  await shows(page.getByRole("alert"), "many");
  await shows(page.locator(".tabs [aria-pressed=true]"), /^small/);
  await press(page, "Back to the file");
  await shows(verdicts(page), "FAIL");
});

serverTest("no chart is copied while the file has an error", SHOP, async (page, { file }) => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const copiedTypes = () => page.evaluate(async () => (await navigator.clipboard.read()).flatMap(({ types }) => types));
  await page.evaluate(() => navigator.clipboard.writeText("earlier"));
  await press(page, "Charts");
  await page.locator(".picture img").waitFor();
  writeFileSync(file, editedShop("enter: web", "enter: wbe"));
  await shows(page.getByRole("alert"), "wbe");
  await press(page, "Copy picture");
  await shows(page.locator(".message"), "The picture was not copied. Correct the errors");
  assert.deepEqual(await copiedTypes(), ["text/plain"]);
  writeFileSync(file, editedShop("1800", "2700"));
  await page.locator(".message span").waitFor({ state: "detached" });
  await press(page, "Copy picture");
  await shows(page.locator(".message"), "The picture is copied");
  assert.deepEqual(await copiedTypes(), ["image/png"]);
});

serverTest("an edit of a value in the file ends its trial, and no other", SHOP, async (page, { file }) => {
  await shows(verdicts(page), /PASS.*60%/);
  await tryValue(page, "services.web.instances=6");
  await tryValue(page, "users.customers.count=2700");
  await shows(verdicts(page), /PASS.*54%.*before: PASS 60%/);
  writeFileSync(file, editedShop("instances: 4", "instances: 6"));
  await shows(page.locator(".trial"), /file: users\.customers\.count=2700Back/);
  writeFileSync(file, SHOP);
  await shows(verdicts(page), /FAIL.*90%/);
  // The file's own design has not been simulated since these saves.
  assert.doesNotMatch(await verdicts(page).innerText(), /before:/);
  writeFileSync(file, editedShop("1800", "900"));
  await shows(verdicts(page), /PASS.*30%/);
  assert.ok(await page.locator(".trial").isHidden());
});

const HEIR = editedShop("  web: {instances: 4,", "  web: {like: base}\n  base: {instances: 4,");

serverTest("so does an edit of the value that an entry inherits", HEIR, async (page, { file }) => {
  await tryValue(page, "services.web.instances=7");
  await shows(verdicts(page), /PASS.*30%/);
  writeFileSync(file, HEIR.replace("instances: 4", "instances: 3"));
  await shows(verdicts(page), /FAIL.*90%/);
});

serverTest("a typed value moves its slider, and outlasts a reload with the view", SHOP, async (page, { file }) => {
  await press(page, /^small/);
  await part(page, "database/2").click();
  await tryValue(page, "services.web.instances=20");
  const slider = page.getByRole("slider", { name: "services.web.instances" });
  const isAtEnd = async () => (await slider.inputValue()) === (await slider.getAttribute("max"));
  await part(page, "web/20").waitFor();
  assert.ok(await isAtEnd());
  await press(page, "Verdicts");
  await page.reload();
  await shows(page.locator(".verdicts:visible"), "9.5%");
  await shows(page.locator(".tabs [aria-pressed=true]"), "small");
  await press(page, "Replay");
  await shows(page.locator(".headline"), "database/2");
  await shows(page.locator(".setting .tried"), "20");
  assert.ok(await isAtEnd());
  writeFileSync(file, editedShop("instances: 3", "instances: 2"));
  await page.reload();
  await shows(verdicts(page), "FAIL");
});

serverTest("the tab of a renamed variant goes, with its tried value", SHOP, async (page, { file }) => {
  await press(page, /^small/);
  await tryValue(page, "services.web.instances=7");
  await shows(verdicts(page), "30%");
  writeFileSync(file, editedShop("small:", "lean:"));
  await shows(page.locator(".tabs"), /^baseline.*lean/);
  await shows(verdicts(page), "60%");
  assert.ok((await page.getByRole("alert").isHidden()) && (await page.locator(".trial").isHidden()));
});

serverTest("the refusal to save goes once the errors are corrected", SHOP, async (page, { file }) => {
  await shows(verdicts(page), "PASS");
  writeFileSync(file, editedShop("enter: web", "enter: wbe"));
  await shows(page.getByRole("alert"), "wbe");
  await press(page, "Download");
  await press(page, /^Report/);
  await shows(page.locator(".message"), "Correct the errors");
  writeFileSync(file, SHOP);
  await page.locator(".message span").waitFor({ state: "detached" });
});

const README_SHOP = /```yaml\r?\n(.*?)```/s.exec(readFileSync("README.md", "utf8"))?.[1] ?? "";

serverTest("the only site is listed, and the charts follow the replay", README_SHOP, async (page) => {
  const menu = page.getByLabel("Charts of one failure show");
  const chart = async () => readFileSync(await savedBy(page, () => press(page, "Save as SVG")), "utf8");
  await press(page, "Charts");
  await shows(menu, "site frankfurt");
  await press(page, "Replay");
  await page.locator("button.failure", { hasText: /^site frankfurt.*14 h/ }).click();
  await shows(page.locator(".headline"), "site frankfurt");
  await press(page, "Charts");
  assert.match(await chart(), /If Frankfurt fails: 5,000\susers down for 14\sh/);
  assert.equal(await menu.inputValue(), "site frankfurt");
  // The study lists only one of the equal servers.
  await press(page, "Replay");
  await part(page, "web/4").click();
  await shows(page.locator(".headline"), "web/4");
  await press(page, "Charts");
  assert.match(await chart(), /If one of the web servers fails/);
  assert.match(await menu.inputValue(), /web\/4/);
});

serverTest("a default is cited without a line", README_SHOP.replace("# shop.yaml\n", ""), async (page) => {
  await press(page, "Verdicts");
  await shows(page.locator(".terms"), "assume.");
  assert.doesNotMatch(await page.locator(".verdicts").innerText(), /assume\.\S*, line/);
});

const FLAGSHIP = readFileSync("scenarios/lync-paired-datacenters.yaml", "utf8");

for (const [name, scenario] of Object.entries({ shop: README_SHOP, flagship: FLAGSHIP })) {
  const viewport = { width: 1366, height: 650 };
  const check = async (/** @type {Page} */ page) => {
    await shows(page.locator(".failure[aria-current=true]"), "worst case");
    const axis = await page.getByRole("slider", { name: "Time since the failure" }).boundingBox();
    assert.ok(axis && axis.y + axis.height <= viewport.height, JSON.stringify(axis));
    const shown = await page.locator(".failures .scrolling").evaluate((list) => {
      list.scrollTop = 0;
      const { bottom } = list.getBoundingClientRect();
      return [...list.children].filter((item) => item.getBoundingClientRect().bottom <= bottom).length;
    });
    assert.ok(shown >= 4, `${shown} failures`);
  };
  test(`a low window shows the time axis and four failures of the ${name}`, () =>
    withServer("design.yaml", scenario, check, { viewport }));
}

const ENDLESS = editedShop("year: {trials: 2}", "year: {trials: 100000000, precision: 0.0001%}").replace(
  "objectives:\n",
  "objectives:\n  uptime: {availability: 99%}\n",
);

serverTest("during the annual estimate, a design can fail but not pass", ENDLESS, async (page, { file }) => {
  const headline = page.locator('.standing[aria-busy="false"]');
  await shows(headline, /^So far 1 of 1 objective met; 1 awaits the annual estimate/);
  assert.deepEqual(await page.locator(".objective .word").allTextContents(), ["PASS"]);
  await press(page, "Verdicts");
  await shows(page.locator(".overall"), /^So far/);
  await shows(page.locator(".awaited"), "uptime");
  writeFileSync(file, ENDLESS.replace("1800", "2700"));
  await shows(page.locator(".overall"), /^FAILSo far 1 of 1 objective missed/);
  writeFileSync(file, ENDLESS.replace("100000000", "2"));
  await shows(page.locator(".overall"), /of 2 objectives/);
  assert.equal(await page.locator(".awaited").count(), 0);
});

serverTest("a second failure is added at the playhead", SHOP, async (page) => {
  await part(page, "web/1").click();
  await shows(page.locator(".headline"), "web/1 fails");
  const time = await drag(page, 0.2, 0.4);
  assert.ok(time > 0);
  await page.getByRole("button", { name: "Second failure" }).click();
  await part(page, "web/4").click();
  await shows(page.locator(".headline"), /web\/1.*, then web\/4 after/);
  await shows(page.locator(".figures"), "90%");
  for (const name of ["web/1", "web/4"]) await shows(part(page, name), "✕");
  const shown = await page.getByRole("slider", { name: "Time" }).getAttribute("aria-valuenow");
  assert.ok(Math.abs(Number(shown) - time) <= 0.5, `${shown} for ${time}`);
  await shows(page.locator(".command"), /^hadr run shop\.yaml --timeline ".*, then web\/4 after [\d.]+ s"$/);
});

serverTest("values are tried without a change to the file, and saved in a report", SHOP, async (page, served) => {
  await part(page, "web/1").click();
  await page.getByRole("button", { name: "small" }).click();
  await shows(verdicts(page), "FAIL");
  await shows(page.locator(".setting"), "web instances3");
  await page.getByRole("slider", { name: "services.web.instances" }).press("End");
  await shows(page.locator(".command"), "--variant small -P services.web.instances=11 --timeline");
  await shows(verdicts(page), "PASS");

  const field = page.getByPlaceholder("PATH=VALUE");
  await field.fill("services.web.instances=many");
  await field.press("Enter");
  await shows(page.getByRole("alert"), "many");
  await field.fill("services.web.instances=7");
  await field.press("Enter");
  await shows(page.locator(".figures"), "30%");

  const report = await download(page, "Report");
  await withPage(pathToFileURL(report).href, (saved) => part(saved, "web/7").waitFor());
  assert.equal(readFileSync(served.file, "utf8"), SHOP);
});

serverTest("a miss has its reason, a fix and charts", editedShop("1800", "2700"), async (page, { file }) => {
  const before = readFileSync(file, "utf8");
  await press(page, "Verdicts");
  await shows(page.locator(".terms"), "services.web.capacity_each, line 4");
  // A quarter of 2,700 users, and their load on four and then three servers for 1,000 each.
  await shows(page.locator(".effects tr"), /^! web4\.8 a year675.*68% → 90%/);
  await press(page, "Find a fix");
  await shows(page.locator(".fix ins"), "web: {instances: 5,");
  assert.equal(await page.getByRole("button", { name: "Apply" }).count(), 0);
  await press(page, "Charts");
  const chart = await savedBy(page, () => press(page, "Save as PNG"));
  assert.equal(readFileSync(chart, "latin1").slice(1, 4), "PNG");
  const slide = readFileSync(await savedBy(page, () => press(page, "Save as PPTX")), "latin1");
  assert.ok(slide.includes("slides/slide1.xml") && !slide.includes("slides/slide2.xml"));
  assert.match(readFileSync(await download(page, "Slides"), "latin1"), /slides\/slide2\.xml/);
  assert.equal(readFileSync(file, "utf8"), before);
});

serverTest("a slider keeps the focus when a result arrives", SHOP, async (page, { file }) => {
  await shows(verdicts(page), "PASS");
  const slider = page.getByRole("slider", { name: "services.web.instances" });
  await slider.focus();
  const before = await slider.elementHandle();
  writeFileSync(file, editedShop("1800", "2700"));
  await shows(verdicts(page), "FAIL");
  await page.waitForFunction((input) => !input?.isConnected, before);
  await page.keyboard.press("ArrowRight");
  await shows(page.locator(".command"), "-P services.web.instances=5");
});

serverTest("hidden tabs leave connections for the others, and catch up when shown", SHOP, async (page, { file }) => {
  const context = await page.context().browser()?.newContext();
  assert.ok(context);
  for (let count = 0; count < 7; count++) {
    const tab = await context.newPage();
    await tab.goto(page.url().slice(0, -1));
    await shows(verdicts(tab), "PASS");
    await setHidden(tab, true);
  }
  writeFileSync(file, editedShop("1800", "2700"));
  await shows(verdicts(page), "FAIL");
  const [first] = context.pages();
  assert.ok(first);
  await setHidden(first, false);
  await shows(verdicts(first), "FAIL");
  await context.close();
});

serverTest(
  "an overload is flagged although all objectives are met",
  editedShop("utilization: 80%", "rto: 1 day").replace("needs: database", "needs: database, overload: serve"),
  async (page, { file }) => {
    writeFileSync(file, readFileSync(file, "utf8").replace("1800", "3120"));
    await shows(page.locator(".tabs [aria-pressed=true]"), /(\d)\/\1 met\s*▲ overload/);
    for (const list of [".objectives", ".failures"]) await shows(page.locator(`${list} .overload`), "web at 104%");
  },
);

const CLUSTER = readFileSync("scenarios/kubernetes-three-zones.yaml", "utf8");

serverTest("a click fails a pod, or the only site", CLUSTER, async (page) => {
  await part(page, "shop/3").click();
  await shows(page.locator(".headline"), "shop/3");
  await shows(part(page, "shop/3"), "✕");
  await part(page, "frankfurt").click();
  await shows(page.locator(".headline"), "site frankfurt fails");
});

const SMALL_DATABASE = SHOP.replace("failover: patroni", "failover: patroni, capacity_each: 2000 users");

/**
 * Waits until the sliders are those of these paths.
 * @param {Page} page
 * @param {string[]} paths
 */
async function showsSliders(page, ...paths) {
  await verdicts(page).waitFor();
  await page.getByRole("slider", { name: paths.at(-1) }).waitFor();
  const shown = await page.locator(".setting input").evaluateAll((inputs) => inputs.map(({ ariaLabel }) => ariaLabel));
  assert.deepEqual(shown, paths);
}

serverTest("the key that decides a miss has a slider, which stays while it is tried", SMALL_DATABASE, async (page) => {
  await shows(verdicts(page), "FAIL");
  await press(page, "Why: headroom");
  await shows(page.locator(".folded"), /1,800 users goes to the busiest instance .* room for 2,000/);
  await shows(page.locator(".setting").nth(1), "database capacity per server");
  await page.getByRole("slider", { name: "services.database.capacity_each" }).press("End");
  await shows(verdicts(page), "PASS");
  await shows(page.locator(".setting").nth(1), "database capacity per server");
});

// A zone takes two of the four web servers. Users wait for its repair, which is given, and for the health check.
serverTest("the first sliders are the size of a pool and the time that decides", README_SHOP, async (page) => {
  const paths = ["instances", "health_check.interval", "capacity_each"].map((key) => `services.web.${key}`);
  await showsSliders(page, ...paths);
  const hints = await page.locator(".setting").evaluateAll((all) => all.map((node) => node.getAttribute("title")));
  assert.match(hints.join("\n"), /is 4 in the file\n.*is 10 s by default\n.*is 2000 users in the file$/);
});

const RESTORED = `hadr: 1
places: [west, east]
services:
  web: {in: [west, east], instances: 4, needs: database}
  database: {in: west, backups: {nightly: {every: 24 h, in: east}}, restore: {to: east, duration: 6 h}}
users: {staff: {count: 100, enter: web}}
objectives: {site loss: {rto: 1 h, rpo: 1 h, after: disaster}}
study: {year: {trials: 2}, incidents: {trials: 2}}
`;

serverTest("each miss gets the slider of its longest time", RESTORED, async (page) => {
  const times = ["backups.nightly.every", "restore.duration"].map((key) => `services.database.${key}`);
  await showsSliders(page, "services.web.instances", ...times);
});

serverTest("a fix is tried with one click, on the design of its tab", SHOP, async (page, { file }) => {
  await press(page, /^small/);
  await shows(page.locator(".standing"), /FAIL.*90%/);
  await press(page, "Verdicts");
  await press(page, "Find a fix");
  await press(page, "Try it");
  await shows(page.locator(".trial"), "not in the file: services.web.instances=4");
  await shows(page.locator(".judged summary"), /PASS.*60%.*before: FAIL 90%/);
  await shows(page.locator(".tabs [aria-pressed=true]"), /^small.*with tried values/);
  assert.equal(readFileSync(file, "utf8"), SHOP);
  // The keyboard is on "Back to the file".
  await page.keyboard.press("Enter");
  await shows(page.locator(".overall"), "FAIL");
});

const PRICED = editedShop("needs: database", "cost_each: $100/year, needs: {database: {tolerate: 5 min}}");

serverTest("a change shows the cost and the figures from before it", PRICED, async (page, { file }) => {
  await shows(verdicts(page), "$400 per year");
  assert.match((await page.getByLabel("Add a slider").textContent()) ?? "", /web running time without database/);
  writeFileSync(file, PRICED.replace("1800", "2700"));
  await shows(verdicts(page), /FAIL.*90%.*before: PASS 60%/);
  await page.getByRole("slider", { name: "services.web.instances" }).press("ArrowRight");
  await shows(verdicts(page), /\$500 per year.*before: 6 servers, \$400.*before: FAIL 90%/);
});

serverTest("a name with = works in the sliders and the field", SHOP.replaceAll("web", "app=web"), async (page) => {
  const path = 'services."app=web".instances';
  await page.getByRole("slider", { name: path }).press("Home");
  await shows(page.locator(".command"), "=1' --timeline");
  const field = page.getByPlaceholder("PATH=VALUE");
  await field.fill(`${path}=7`);
  await field.press("Enter");
  await part(page, "app=web/7").waitFor();
  await shows(page.locator(".tried"), "7");
});

serverTest("names stay text", readFileSync("tests/fixtures/topology/markup.yaml", "utf8"), async (page, { file }) => {
  await shows(page.locator(".stage"), "<u>staff");
  await page.locator(".tile").last().click();
  await shows(page.locator(".command"), "--timeline");
  writeFileSync(file, 'hadr: 1\n"<img src=x>": 1\n');
  await shows(page.getByRole("alert"), "<img src=x>");
  assert.equal(await page.locator("#replay :is(script, img, iframe, a, i, s, u, em, [onerror])").count(), 0);
});
