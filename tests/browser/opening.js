// How `hadr.html` opens files, keeps drafts, and moves between its screens.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { press, SCRATCH, savedBy, shows } from "./support.js";
import { drop, editor, hadr, open, pageTest, retype, scenarioText } from "./web-support.js";

/** @import {Page} from "playwright-core" */

const SHOP = /```yaml\r?\n(.*?)```/s.exec(readFileSync("README.md", "utf8"))?.[1] ?? "";
const QUICK_SHOP = `${SHOP}study: {year: {trials: 2}, incidents: {trials: 2}}\n`;

/**
 * @param {string} name
 * @param {number} replicas
 */
function manifests(name, replicas) {
  return Buffer.from(`apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: ${name}, image: ${name}}]}
`);
}

/** @param {string[]} names Those of Deployments. */
function cluster(...names) {
  return Buffer.from(names.map((name) => manifests(name, 2)).join("---\n"));
}

/** @param {string[]} names Those of EC2 instances. */
function terraformPlan(...names) {
  const resources = names.map((name) => {
    const values = { availability_zone: "eu-north-1a" };
    return { address: `aws_instance.${name}`, mode: "managed", type: "aws_instance", name, values };
  });
  return Buffer.from(JSON.stringify({ format_version: "1.2", planned_values: { root_module: { resources } } }));
}

/**
 * Types a capacity for an imported service, and returns the whole text.
 * @param {Page} page
 * @param {string} service
 */
async function typeCapacity(page, service) {
  const firstLine = new RegExp(`^  ${service}:.*\n`, "m");
  const typed = (await scenarioText(page)).replace(firstLine, "$&    capacity_each: 70 requests/s\n");
  assert.match(typed, /capacity_each/);
  await retype(page, typed);
  return typed;
}

/** @param {Page} page */
async function countDrafts(page) {
  await press(page, /^hadr$/);
  await page.locator(".start").waitFor();
  return page.locator(".draft").count();
}

/**
 * The first screen in another tab of the same browser.
 * @param {Page} page
 */
async function otherTab(page) {
  const [tab] = await Promise.all([
    page.waitForEvent("popup"),
    page.evaluate(() => void window.open(location.pathname)),
  ]);
  await tab.locator(".start").waitFor({ timeout: 120000 });
  return tab;
}

for (const name of ["plan.json", "state.json"]) {
  pageTest(`the ${name} of Terraform opens as the import of the program`, async (page) => {
    const path = `tests/fixtures/import/files/${name}`;
    await open(page, name, readFileSync(path));
    await shows(page.locator(".import-bar"), "Check what hadr understood");
    await press(page, "Simulate");
    assert.equal((await scenarioText(page)).split("hadr: 1")[1], hadr("import", path).split("hadr: 1")[1]);
  });
}

pageTest("an updated import keeps typed text, shows the conflict, and stays one draft", async (page) => {
  await open(page, "cluster.yaml", manifests("shop", 3));
  await press(page, "Simulate");
  const typed = (await scenarioText(page)).replace(/^title: .*/m, "title: Our shop").replace(/3(?= +# replicas)/, "7");
  await retype(page, `${typed}objectives: {back: {rto: 5 min}}\n`);
  await shows(page.locator(".top h2"), "Our shop");
  await drop(page, "cluster.yaml", manifests("shop", 5));
  await press(page, "Update the plan");
  assert.match(await scenarioText(page), /title: Our shop.*instances: 5.*objectives: {back: {rto: 5 min}}/s);
  await press(page, /^Changes/);
  await shows(page.locator(".changes .caveat"), /you typed .*instances: 7.*now has .*instances: 5/);

  const saved = readFileSync(await savedBy(page, () => press(page, "Save")));
  assert.equal(await countDrafts(page), 1);
  await open(page, "cluster-scenario.yaml", saved);
  await shows(page.locator(".top h2"), "Our shop");
  assert.equal(await countDrafts(page), 1);
});

pageTest("unrelated manifests are a new import, which Cancel leaves", async (page) => {
  await open(page, "shop.yaml", manifests("shop", 3));
  await page.getByLabel("Entry points").fill("shop");
  await page.keyboard.press("Enter");
  await press(page, "Simulate");
  const text = await scenarioText(page);
  await drop(page, "wiki.yaml", manifests("wiki", 2));
  await shows(page.locator(".sample"), "wiki");
  await press(page, "Cancel");
  assert.equal(await scenarioText(page), text);
});

pageTest("another project's file of the same name is a new scenario", async (page) => {
  await open(page, "plan.json", terraformPlan("shop", "stock"));
  await press(page, "Simulate");
  const first = await typeCapacity(page, "shop");
  await drop(page, "plan.json", terraformPlan("wiki", "mail"));
  await shows(page.locator(".sample"), "wiki");
  assert.deepEqual(await page.locator(".import-bar fieldset button").allTextContents(), ["Simulate"]);
  await press(page, "Simulate");
  assert.doesNotMatch(await scenarioText(page), /shop|capacity_each/);
  assert.equal(await countDrafts(page), 2);

  // One name in common may be chance.
  await open(page, "plan.json", terraformPlan("shop", "till"));
  await shows(page.locator(".sample"), "till");
  assert.equal(await page.locator(".import-bar .primary").innerText(), "Simulate");
  await press(page, "Update the plan");
  assert.match(await scenarioText(page), /capacity_each.*till/s);
  assert.equal(await countDrafts(page), 3);
  await page.locator(".draft .choice").last().click();
  assert.equal(await scenarioText(page), first);
});

pageTest("Undo takes back an update, and the page speaks of no list", async (page) => {
  await open(page, "plan.json", terraformPlan("shop"));
  await press(page, "Simulate");
  const first = (await scenarioText(page)).replace(/(?<=^ {4}in: eu-north-1)a/m, "a # ours");
  await retype(page, first);
  await press(page, "Changes (1)");
  const [picker] = await Promise.all([page.waitForEvent("filechooser"), press(page, "Import corrected files…")]);
  const buffer = Buffer.from(String(terraformPlan("shop", "stock")).replaceAll("1a", "1b"));
  await picker.setFiles({ name: "plan.json", mimeType: "application/json", buffer });
  await press(page, "Update the plan");
  await shows(page.locator(".message"), "1 of 1 value not applied");
  await press(page, "Review");
  assert.doesNotMatch(await page.locator(".changes, .message").allInnerTexts().then(String), /\b(list|cell)/);
  await press(page, "Undo");
  await shows(page.locator(".message"), "The update is undone");
  assert.equal(await scenarioText(page), first);
  await page.reload();
  assert.equal(await scenarioText(page), first);
});

pageTest("an update gives no other service what was typed for one that is gone", async (page) => {
  await open(page, "cluster.yaml", cluster("billing", "search", "web"));
  await press(page, "Simulate");
  await typeCapacity(page, "billing");
  await drop(page, "cluster.yaml", cluster("mailer", "search", "web"));
  await press(page, "Update the plan");
  await shows(page.locator(".message"), "Kept");
  assert.doesNotMatch(await scenarioText(page), /capacity_each/);
  await press(page, "Changes (1, 1 not applied)");
  await shows(page.locator(".changes .caveat"), /Not applied: you typed .capacity_each: 70.*no longer has .billing/);
});

pageTest("one click takes a typed entry point, which no other import inherits", async (page) => {
  const entries = page.getByLabel("Entry points");
  /** A person releases the button after the field has lost the focus. */
  const clickSimulate = () => page.getByRole("button", { name: "Simulate" }).click({ delay: 50 });
  await open(page, "shop.yaml", cluster("billing", "web"));
  await entries.fill("wbe");
  await clickSimulate();
  await shows(page.getByRole("alert"), "the entry point `wbe`");
  await entries.fill("web");
  await clickSimulate();
  assert.match(await scenarioText(page), /enter: web/);

  for (const [name, files] of Object.entries({ "wiki.yaml": ["billing", "web"], "shop.yaml": ["mailer", "web"] })) {
    await drop(page, name, cluster(...files));
    await shows(page.locator(".sample"), `enter: ${files[0]}`);
    assert.equal(await entries.inputValue(), "");
    await press(page, "Cancel");
    await page.locator("#replay").waitFor();
  }
  await drop(page, "shop.yaml", cluster("billing", "mailer", "web"));
  await shows(page.locator(".sample"), "mailer");
  assert.equal(await entries.inputValue(), "web");
});

pageTest("a scenario without its version opens with an error in line 1", async (page) => {
  const text = QUICK_SHOP.replace(/^hadr: 1\r?\n/m, "");
  await open(page, "shop.yaml", text);
  await shows(page.getByRole("alert"), /language version is missing.*shop\.yaml:1:1.*write `hadr: 1`/s);
  assert.equal(await scenarioText(page), text);
});

pageTest("a refused file and a folder leave the design open", async (page) => {
  await open(page, "shop.yaml", QUICK_SHOP);
  await shows(page.locator(".standing"), "125%");
  await drop(page, "cut.json", Buffer.from('{"hadr": "0.11.0", "title": "A'));
  await shows(page.getByRole("alert"), "cut.json");
  await drop(page, "compose.yaml", Buffer.from("services:\n  web: {image: nginx}\n"));
  await shows(page.getByRole("alert"), "Compose files");

  mkdirSync(`${SCRATCH}/manifests`);
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [`${SCRATCH}/manifests`], dragOperationsMask: 1 };
  for (const type of /** @type {const} */ (["dragEnter", "dragOver", "drop"])) {
    await session.send("Input.dispatchDragEvent", { type, x: 700, y: 20, data });
  }
  await shows(page.getByRole("alert"), /manifests.*If it is a folder, open it/);
  await press(page, "Close");
  await shows(page.locator(".standing:visible"), "125%");
});

pageTest("Back, Forward and a bookmark lead to their screens", async (page) => {
  await open(page, "one.yaml", QUICK_SHOP);
  await retype(page, "hadr: 1\nfirst");
  const bookmark = page.url();
  await page.goBack();
  await shows(page.locator(".start"), "Last edit: first");
  await open(page, "two.yaml", QUICK_SHOP);
  await shows(editor(page), "enter: web");
  await page.goBack();
  await page.locator(".start").waitFor();
  await page.goForward();
  await shows(editor(page), "enter: web");
  await page.goto(bookmark);
  await shows(editor(page), "first");
  await page.goto(`${bookmark}0`);
  await shows(page.getByRole("alert"), "keeps no text for that address");
});

pageTest("the first screen follows another tab, which hears of a removal", async (page) => {
  await open(page, "shop.yaml", QUICK_SHOP);
  await retype(page, "hadr: 1\nolder");
  const tab = await otherTab(page);
  await shows(tab.locator(".draft"), "Last edit: older");
  await retype(page, "hadr: 1\nnewer");
  await shows(tab.locator(".draft"), "Last edit: newer");
  await press(tab, /^shop\.yaml/);
  await shows(editor(tab), "newer");
  assert.equal(await countDrafts(tab), 1);

  tab.on("dialog", (question) => question.accept());
  await press(tab, "Remove shop.yaml");
  await shows(page.locator(".notices .caveat:visible"), "Another tab has removed this text");
  await retype(page, "hadr: 1\nnewest");
  await shows(tab.locator(".draft"), "Last edit: newest");
  assert.ok(await page.locator(".notices .caveat").isHidden());
});

pageTest("a tab says that another has a newer version, and that typing makes a copy", async (page) => {
  const notice = page.locator(".notices .caveat:visible");
  await open(page, "shop.yaml", "hadr: 1\n");
  await retype(page, "hadr: 1\nfirst");
  const tab = await otherTab(page);
  await press(tab, /^shop\.yaml/);
  await retype(tab, "hadr: 1\nsecond");
  await shows(notice, "Another tab has changed this scenario.");
  assert.equal(readFileSync(await savedBy(page, () => press(page, "Save")), "utf8"), "hadr: 1\nfirst");
  await shows(page.locator(".message"), "Saved without the changes that another tab has made");
  await press(notice, "Open the newer version");
  await shows(editor(page), "second");
  assert.equal(await notice.count(), 0);

  await retype(tab, "hadr: 1\nthird");
  await shows(notice, "If you edit it here, the browser keeps a second copy");
  await retype(page, "hadr: 1\nfourth");
  await shows(notice, "this is now a second copy");
  assert.equal(await countDrafts(page), 2);
  await shows(page.locator(".start"), /Last edit: fourth.*Last edit: third/);
  assert.equal(await tab.locator(".notices .caveat:visible").count(), 0);
});

pageTest("a result names the values that were not in its file", async (page) => {
  writeFileSync(`${SCRATCH}/set.yaml`, QUICK_SHOP);
  await open(
    page,
    "set.json",
    hadr("run", `${SCRATCH}/set.yaml`, "-P", "services.web.instances=9", "--format", "json"),
  );
  await shows(page.locator(".trial:visible"), "services.web.instances=9");
  assert.ok(await page.getByRole("button", { name: "Back to the file" }).isHidden());
});

pageTest("the result of a study begins as the program does", async (page) => {
  const [small, large] = [`${SCRATCH}/small.yaml`, `${SCRATCH}/large.yaml`];
  const lenient = QUICK_SHOP.replace("rto: 1 min", "rto: 1 week");
  writeFileSync(small, lenient.replace(/^title: .*/m, "title: Small"));
  writeFileSync(large, lenient.replace(/^title: .*/m, "title: Large").replace("instances: 4", "instances: 9"));
  await open(page, "compared.json", hadr("compare", large, small, "--format", "json"));
  await shows(page.locator(".overall"), /^PASSLarge: 2 of 2 objectives met\. 1 of 2 designs fails: Small/);
  await shows(page.locator(".study"), /FAIL/);

  await drop(page, "stress.json", Buffer.from(hadr("stress", small, "--format", "json")));
  const [, conclusion = ""] = /\n\n(.{40})/.exec(hadr("stress", small)) ?? [];
  assert.ok(conclusion);
  await shows(page.locator(".overall"), conclusion);
  assert.doesNotMatch(await page.locator(".verdicts").innerText(), /No objectives|add a line/);
});
