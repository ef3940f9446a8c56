// `hadr.html`, from `file://`. `.ci/web` runs this, and the program gives the expected answers.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { download, part, press, SCRATCH, savedBy, shows } from "./support.js";
import { assertFits, drop, editor, hadr, open, pageTest, retype, scenarioText, showEditor } from "./web-support.js";

/** @import {Page} from "playwright-core" */

const SHOP = /```yaml\r?\n(.*?)```/s.exec(readFileSync("README.md", "utf8"))?.[1] ?? "";
const ENDLESS = `${SHOP}study: {year: {trials: 100000000, precision: 0.0001%}}\n`;
const WORKBOOK = "tests/stored/v0.7/plan.xlsx";
/** Its headline once no application is late. It has no backup intervals, so none passes outright. */
const IN_TIME = /4 of 4 applications are unproven/;
const COMPARED = process.env.HADR_FULL
  ? readdirSync("scenarios").filter((name) => name.endsWith(".yaml"))
  : ["one-pool.yaml", "sql-mirror.yaml", "lync-two-pools.yaml", "ransomware-drill.yaml"];
const TOLERANCE = 1e-9;
const STUDY_MILLISECONDS = 600000;
/** For 75 ms after it has opened, the list of completions takes no key. */
const COMPLETION_MILLISECONDS = 200;

/**
 * The verdicts, once they are current.
 * @param {Page} page
 */
function verdicts(page) {
  return page.locator('#replay:not(.stale) .verdicts[aria-busy="false"]');
}

/**
 * @param {Page} page
 * @param {string} name
 * @param {string | Buffer} scenario
 */
async function openVerdicts(page, name, scenario) {
  await open(page, name, scenario);
  await press(page, "Verdicts");
}

/**
 * Accepts the import of a list, and turns from its table to its verdicts.
 * @param {Page} page
 */
async function simulate(page) {
  await press(page, "Simulate");
  await press(page, "Verdicts");
}

/**
 * @param {Page} page
 * @param {RegExp} name
 * @param {string} value
 */
async function settle(page, name, value) {
  const field = page.locator(".guesses").getByRole("textbox", { name });
  await field.fill(value);
  await field.press("Enter");
}

pageTest("from a workbook to a slide, by keyboard", async (page) => {
  await open(page, "plan.xlsx", readFileSync(WORKBOOK));
  await shows(page.locator(".account"), /Sheet “Cover”.*Read 4 rows of applications/s);
  await assertFits(page);
  await press(page, "Ignore the rest");
  await simulate(page);
  // The 3 hours of work miss the target only with the guessed 90 minutes until the work begins.
  await shows(verdicts(page), /INCONCLUSIVERTO of crm, erprecovery time 4\.5 h/);
  await assertFits(page);

  await press(page, "Applications");
  const delay = page.locator(".estate").getByRole("textbox", { name: /until the work begins/ });
  await delay.fill("soon");
  await delay.press("Enter");
  await shows(page.locator(".message"), /Not changed.*soon/);
  await delay.fill("72 min");
  await delay.press("Enter");
  await shows(page.locator(".message"), "72 min");
  assert.match(await scenarioText(page), /team: {.*guessed: \[count\], notice: 72 min}/);
  await assertFits(page);
  await press(page, "Verdicts");
  await shows(verdicts(page), /FAILRTO of crm, erprecovery time 4\.2 h.*before: INCONCLUSIVE 4\.5 h/);
  await press(page, "services.crm.restore.duration");
  await shows(page.locator(".cm-activeLine"), "restore: {decided_by: team, duration: 3 h,");

  const unfixed = await scenarioText(page);
  await press(page, "Find a fix");
  await press(page, "Apply");
  // The card of the fix has the same tally, so that alone does not show that it is applied.
  await shows(page.locator(".message :focus"), "Undo");
  await shows(verdicts(page).locator(".overall"), IN_TIME);
  await page.keyboard.press("Enter");
  await shows(verdicts(page).locator(".overall"), "1 of 4 applications is late");
  assert.equal(await scenarioText(page), unfixed);
  await press(page, "Redo");
  await shows(page.locator(".cm-activeLine"), /restore: {decided_by: team, duration: (?!3 h)/);
  await page.keyboard.press("Control+z");
  assert.equal(await scenarioText(page), unfixed);
  await page.keyboard.press("Control+y");
  await shows(verdicts(page).locator(".overall"), IN_TIME);
  assert.match(hadr("run", await download(page, "Scenario")), IN_TIME);

  const result = await download(page, "Result");
  await press(page, "Charts");
  await press(page, "Recovery");
  await assertFits(page);
  for (const format of ["png", "svg"]) {
    const chart = await savedBy(page, () => press(page, `Save as ${format.toUpperCase()}`));
    hadr("chart", result, "recovery", "-o", `${SCRATCH}/native.${format}`);
    // The program puts its checksum after an SVG, and before the 12 bytes that end a PNG.
    const picture = readFileSync(chart).subarray(0, format === "png" ? -12 : undefined);
    assert.ok(
      picture.equals(new Uint8Array(readFileSync(`${SCRATCH}/native.${format}`).subarray(0, picture.length))),
      format,
    );
  }
  assert.match(readFileSync(await download(page, "Report"), "utf8"), IN_TIME);
  hadr("report", result, "-o", `${SCRATCH}/native.xlsx`);
  const workbook = await download(page, "Workbook");
  // The program's checksum is the comment of the archive, whose length is in the last 2 bytes.
  const archive = readFileSync(workbook).subarray(0, -2).toString("hex");
  assert.ok(readFileSync(`${SCRATCH}/native.xlsx`, "hex").startsWith(archive), "xlsx");
  hadr("chart", result, "recovery", "-o", `${SCRATCH}/native.pptx`);
  const slide = readFileSync(await savedBy(page, () => press(page, "Save as PPTX"))).subarray(0, -2);
  assert.ok(readFileSync(`${SCRATCH}/native.pptx`, "hex").startsWith(slide.toString("hex")), "pptx");
  await press(page, "Replay");
  await assertFits(page);
});

pageTest("a template opens on its text, its verdict and the load that has moved", async (page) => {
  await press(page, /^A web shop in two regions/);
  await shows(page.locator(".standing"), /PASS2 of 2 objectives met/);
  await shows(editor(page), "title: A web shop in two regions");
  await shows(page.locator(".headline"), "west");
  await shows(page.locator(".status"), /^20,000 served$/);
  // 20,000 users on six servers for 6,000 each.
  await shows(part(page, "web@east/1"), "56%");
  await shows(part(page, "web@west/1"), "✕");
  await assertFits(page);
  await page.locator(".standing button").click();
  await shows(verdicts(page), "regional failover");
});

pageTest("a card tries another count, and its name leads to its line", async (page) => {
  await open(page, "shop.yaml", SHOP);
  // A zone takes two of four servers, and then two of six. Each holds 2,000 of the 5,000 users.
  await shows(page.locator(".standing"), /FAIL.*125%/);
  await press(page, "More instances of web");
  await part(page, "web/5").waitFor();
  await page.keyboard.press("Enter");
  await part(page, "web/6").waitFor();
  await shows(page.locator(".standing"), /PASS/);
  await shows(page.locator(".figures"), "63%");
  await shows(page.locator(".setting .tried"), "6");
  assert.equal(await scenarioText(page), SHOP);
  await press(page, "Fewer instances of web");
  await shows(page.locator(".setting .tried"), "5");
  await press(page, "keep");
  await shows(editor(page), "web: {instances: 5");
  await retype(page, `# One\n# Two\n${SHOP}`);
  await press(page, "Scenario text");
  await part(page, "web/5").waitFor({ state: "detached" });
  await press(page.locator(".stage"), "database");
  await shows(page.locator(".cm-activeLine"), "database: {instances: 2");
});

pageTest("a fix that was found during the annual estimate outlasts it", async (page) => {
  await openVerdicts(page, "shop.yaml", `${SHOP}study: {year: {trials: 500, precision: 0.0001%}}\n`);
  await press(page, "Find a fix");
  await page.getByRole("button", { name: "Apply" }).first().focus();
  await shows(page.locator(".activity"), "annual downtime");
  await page.locator(".view-bar progress").waitFor({ state: "hidden" });
  await page.keyboard.press("Enter");
  await shows(page.locator(".message"), "Applied");
});

pageTest("a scenario with many applications opens on their table alone", async (page) => {
  writeFileSync(`${SCRATCH}/five.csv`, "Name,RTO\npay,1 h\nfiles,2 h\nwiki,3 h\nmail,4 h\nchat,5 h\n");
  await open(page, "five.yaml", hadr("import", `${SCRATCH}/five.csv`));
  await shows(page.locator(".estate"), "chat");
  assert.ok(await editor(page).isHidden());
});

pageTest("sheets and columns can be chosen", async (page) => {
  await open(page, "plan.xlsx", readFileSync(WORKBOOK));
  await page.getByLabel("Read the sheet Dependencies").uncheck();
  await shows(page.locator(".account"), "no dependencies are stated");
  await page.getByLabel("RPO in Applications").selectOption("not read");
  await shows(page.locator(".account"), /ignored:.*`RPO`/);
  await press(page, "Simulate");
  const expected = hadr("import", WORKBOOK, "--sheet", "Applications", "--column", "rpo=");
  assert.equal((await scenarioText(page)).split("hadr: 1")[1], expected.split("hadr: 1")[1]);

  await press(page, "Open…");
  await open(page, "odd.csv", "Thing,Keeper,Limit\nmail,Ann,9 h\n");
  await shows(page.locator(".importing .reading"), "what these times are: “Limit”");
  await page.getByLabel("Limit in odd.csv").selectOption("RTO");
  await page.locator(".importing").getByRole("button", { name: "This is right" }).click();
  await page.locator(".importing .reading").waitFor({ state: "detached" });
  await simulate(page);
  await shows(verdicts(page), "target 9 h");
});

pageTest("a value and the site that is lost can be chosen, as by the command", async (page) => {
  const list = "Name,RTO,Protection,Site,DR site\na,9 h,Acme,York,Hull\nb,9 h,Acme,York,Hull\nc,9 h,Acme,Hull,York\n";
  await open(page, "sites.csv", list);
  await shows(page.locator(".question"), /Acme.*not understood\?/);
  await page.getByLabel("Meaning of Acme under Protection").selectOption("replication");
  await shows(page.locator(".account"), "`Acme` (3): replication");
  await page.getByLabel("Site that is lost").selectOption("Hull");
  await press(page, "Simulate");
  assert.match(await scenarioText(page), /lose: Hull\s+values: \[\[protection, Acme, replication\]\]/);
});

pageTest("settling a guess leaves the other guesses marked", async (page) => {
  const heirs = "  api: {like: web, instances: 3}\n  cache: {like: web}\nusers:";
  const scenario = SHOP.replace("needs: database", "guessed: [instances]").replace("users:", heirs);
  await openVerdicts(page, "shop.yaml", `${scenario}guessed: [users.customers.count]\n`);
  await press(page, "Guesses 3");
  await page.getByLabel(/What to set with web/).selectOption("Set all 2 that share this value");
  await settle(page, /web/, "4");
  await shows(page.locator(".guesses"), /2 values are guesses.*api.*customers/);
  await settle(page, /customers/, "6000");
  await shows(page.locator(".guesses"), /1 value is a guess.*api/);
  assert.match(await scenarioText(page), /instances: 3, guessed: \[instances\].*count: 6000/s);
});

pageTest("one application's guess is set alone", async (page) => {
  writeFileSync(`${SCRATCH}/four.csv`, "Name,RPO\npay,30 h\nfiles,31 h\nwiki,32 h\nmail,33 h\n");
  // With users it is no list, whose table would ask the questions instead.
  await openVerdicts(
    page,
    "four.yaml",
    `${hadr("import", `${SCRATCH}/four.csv`)}users: {staff: {count: 9, enter: pay}}\n`,
  );
  await verdicts(page).waitFor();
  await press(page, "Review the guesses");
  await shows(page.locator(".guess").first(), /backup.*Affects/);
  for (const [name, value] of Object.entries({ wiki: "6 h", pay: "12 h" })) {
    const only = `Set only ${name} offsite interval`;
    await page.getByLabel(/What to set with .*backup interval/).selectOption(only);
    await settle(page, /backup interval/, value);
    await page.locator("option", { hasText: only }).waitFor({ state: "detached" });
  }
  await shows(page.locator(".guesses"), "Set all 2 that share this value");
  await press(page, "Verdicts");
  for (const [name, hours] of Object.entries({ pay: 12, files: 24, wiki: 6, mail: 24 })) {
    await shows(verdicts(page), `${name}data loss ${hours} h`);
  }
});

pageTest("a faulty list is imported whole, and its doubts name their cells", async (page) => {
  await open(page, "list.csv", "Name,RTO,Site,Lag\npay,24,Bath,1 s\nwiki,1 h,Bath annex,vendor\n");
  await shows(page.locator(".account"), "`vendor`");
  assert.doesNotMatch(await page.locator("#app").innerText(), /--|hadr import/);
  await press(page, "Simulate");
  await shows(page.locator(".estate"), /Bath annex. under .Site/);
  assert.doesNotMatch(await page.locator(".estate").innerText(), /--/);
});

pageTest("links follow their lines while the text has errors", async (page) => {
  await openVerdicts(page, "shop.yaml", SHOP);
  await shows(verdicts(page), "125%");
  assert.doesNotMatch((await page.locator(".objectives").textContent()) ?? "", /line \d/);
  await showEditor(page);
  await editor(page).press("Control+Home");
  await page.keyboard.insertText("# One\n# Two\nunknown: 1\n");
  await shows(page.getByRole("alert"), "unknown");
  await press(page, "services.web.health_check");
  await shows(page.locator(".cm-activeLine"), "web: {instances: 4");
});

pageTest("close RTOs share a label, the legend fits, and a tab counts misses", async (page) => {
  writeFileSync(`${SCRATCH}/close.csv`, "Name,RTO,Restore time\npay,60 min,4 h\nfiles,61 min,4 h\nwiki,62 min,4 h\n");
  const variant = "what_if: {larger: {people: {team: {count: 3}}}}\n";
  await openVerdicts(page, "close.yaml", hadr("import", `${SCRATCH}/close.csv`) + variant);
  await shows(page.locator(".tabs"), "baseline3 missed");
  await press(page, "Watch the worst case");
  await shows(page.locator(".slider text"), "3 RTOs, 3 ✕");
  assert.ok(await page.locator(".legend").evaluate((node) => node.scrollWidth <= node.clientWidth));
});

pageTest("the views follow an edit, and an error is marked where it is", async (page) => {
  await openVerdicts(page, "shop.yaml", SHOP.replaceAll("\n", "\r\n"));
  await shows(verdicts(page), "125%");
  await retype(page, `# Zürich 🏔\n${SHOP.replace("enter: web", "enter: wbe")}`);
  await shows(page.locator(".cm-lintRange-error"), /^wbe$/);
  await shows(page.getByRole("alert"), "did you mean `web`");
  await shows(page.locator(".stale .verdicts"), "125%");
  await retype(page, `# One\n# Two\n${SHOP}`);
  await press(verdicts(page), "services.web.health_check");
  await shows(page.locator(".cm-activeLine"), "web: {instances: 4");
  await press(page, "Watch the worst case");
  await retype(page, SHOP.replace("5000", "3000"));
  await shows(page.locator(".figures"), "75%");
  await part(page, "web/2").click();
  await shows(page.locator(".figures"), "50%");
});

pageTest("an open question leads to its line, and stating its key settles it", async (page) => {
  const scenario = SHOP.replace("  headroom: {utilization: 80%}\n", "")
    .replace("instances: 4", "instances: 6")
    .replace(", failover: patroni", "");
  await openVerdicts(page, "shop.yaml", scenario);
  await shows(verdicts(page), "1 inconclusive");
  await press(page.locator(".condition"), "services.database.stateful");
  await shows(page.locator(".cm-activeLine"), "database: {instances: 2");
  await retype(page, scenario.replace("instances: 2", "instances: 2, stateful: false"));
  await shows(verdicts(page), /1 of 1 objective met(?!,)/);
});

pageTest("a tried value is saved only if it is kept, and the editor stays closed", async (page) => {
  await openVerdicts(page, "shop.yaml", SHOP);
  await shows(verdicts(page), "125%");
  await press(page, "Scenario text");
  await page.reload();
  await shows(verdicts(page), "125%");
  await press(page, "Replay");
  await press(page, "More instances of web");
  assert.equal(readFileSync(await savedBy(page, () => press(page, "Save")), "utf8"), SHOP);
  await shows(page.locator(".message"), /Saved without .*web instances: 5/);
  const kept = await savedBy(page, () => press(page, "Keep and save"));
  assert.equal(readFileSync(kept, "utf8"), SHOP.replace("instances: 4", "instances: 5"));
  await press(page, "Verdicts");
  await press(verdicts(page), "Find a fix");
  await press(page, "Apply");
  await press(page, "Changes (2)");
  assert.ok(await editor(page).isHidden());
  await page.reload();
  await press(page, "Changes (2)");
  assert.ok(await editor(page).isHidden());
});

pageTest("an edit of a tried value ends its trial", async (page) => {
  await open(page, "shop.yaml", SHOP);
  await press(page, "More instances of web");
  await shows(page.locator(".trial:visible"), "services.web.instances=5");
  await retype(page, SHOP.replace("instances: 4", "instances: 6"));
  await part(page, "web/6").waitFor();
  assert.ok(await page.locator(".trial").isHidden());
});

pageTest("Enter indents the line for the next key", async (page) => {
  await open(page, "shop.yaml", SHOP);
  /** @type {[string, number][]} */
  const cases = [
    ["services:", 2],
    ["services: # all of them", 2],
    ["services:\n  web:", 4],
    ["services:\n  web:\n    instances: 2 # of four", 4],
    ["services:\n  web:\n    # The size follows:", 4],
    ["services:\n  web: {instances: 2}", 2],
    ["runbooks:\n  move:\n    steps:\n      - takes: 5 min", 8],
    ["sources:\n  - A manual", 2],
  ];
  for (const [text, columns] of cases) {
    await retype(page, `hadr: 1\n${text}`);
    await page.keyboard.press("Enter");
    assert.equal(await page.locator(".cm-activeLine").textContent(), " ".repeat(columns), text);
  }
});

pageTest("keys are completed and described", async (page) => {
  await openVerdicts(page, "shop.yaml", SHOP);
  await shows(verdicts(page), "FAIL");
  for (const start of ["  cache:\n    ", "  cache: {instances: 2, "]) {
    await retype(page, `hadr: 1\nservices:\n${start}`);
    await page.keyboard.type("capacity_e");
    await page.getByRole("option", { name: "capacity_each" }).click();
    await shows(page.locator(".key-help"), /^capacity_each: \w+/);
  }
  await page.keyboard.type("5 users, failover: patr");
  await page.getByRole("option", { name: "patroni", exact: true }).waitFor();
  await retype(page, "hadr: 1\nservices:\n  records: {instances: 2}\n  portal:\n    needs: rec");
  await page.keyboard.press("Control+Space");
  await page.getByRole("option", { name: /^records/ }).waitFor();
});

pageTest("Enter accepts a completion only if the list was asked for", async (page) => {
  const start = "hadr: 1\nservices:\n  db-reporting: {instances: 2}\n  web:\n    ";
  await open(page, "shop.yaml", start);
  /** Presses Enter once the list offers a word, and would let it be accepted. */
  const enterAt = async (/** @type {RegExp} */ name) => {
    await page.getByRole("option", { name }).first().waitFor();
    await page.waitForTimeout(COMPLETION_MILLISECONDS);
    await page.keyboard.press("Enter");
  };
  // By then, the editor has its schema.
  await part(page, "web/1").waitFor();
  await editor(page).press("Control+End");

  await page.keyboard.type("overload: refuse");
  await enterAt(/^refuse/);
  await page.keyboard.type("needs: db");
  await enterAt(/^db-reporting/);
  assert.equal(await scenarioText(page), `${start}overload: refuse\n    needs: db\n    `);

  await retype(page, `${start}needs: db`);
  await page.keyboard.press("Control+Space");
  await enterAt(/^db-reporting/);
  assert.equal(await scenarioText(page), `${start}needs: db-reporting`);

  // The request holds for one word.
  await retype(page, start);
  await page.keyboard.press("Control+Space");
  await page.locator(".source").getByRole("option", { selected: true }).waitFor();
  await page.keyboard.type("needs");
  await page.getByRole("option", { name: "needs", exact: true, selected: true }).waitFor();
  await page.keyboard.type(": db");
  await enterAt(/^db-reporting/);
  assert.equal(await scenarioText(page), `${start}needs: db\n    `);
});

pageTest("unsaved text survives a reload and another file", async (page) => {
  await press(page, /^A web application in three zones/);
  await retype(page, "hadr: 1\nunfinished");
  await page.reload();
  await shows(editor(page), "unfinished");
  await drop(page, "web.yaml", Buffer.from(SHOP));
  await shows(page.locator(".standing"), "125%");
  await retype(page, "hadr: 1\nanother");
  await press(page, /^hadr$/);
  await shows(page.locator(".start"), /Last edit: another.*Last edit: unfinished/);
  await assertFits(page);
  await page.locator(".draft .choice").nth(1).click();
  assert.equal(await scenarioText(page), "hadr: 1\nunfinished");
});

pageTest("the templates are in the order of hadr init", async (page) => {
  const names = hadr("init", "--list").match(/^\S+/gm) ?? [];
  const titles = names.map((name) => /^title: "?(.*?)"?$/m.exec(hadr("init", name, "-o", "-"))?.[1]);
  const cards = page.locator(".start > .choices b");
  await cards.first().waitFor();
  assert.deepEqual(await cards.allTextContents(), titles);
});

pageTest("the search finds a template by its product", async (page) => {
  const search = page.getByRole("textbox", { name: "Search the templates and examples" });
  const templates = page.locator(".start > .choices");
  await search.fill("Exchange DAG");
  await shows(templates, /^An Exchange DAG/);
  await search.fill("no-such-product");
  await shows(templates, "No template has these words.");
  await search.fill("zerto");
  await templates.getByRole("button").click();
  assert.equal(await scenarioText(page), readFileSync("src/hadr/cli/templates/replicated-vms.yaml", "utf8"));
});

pageTest("the examples are folded, and the search finds them", async (page) => {
  const flagship = page.getByRole("button", { name: /^Two paired datacenters/ });
  const search = page.getByRole("textbox", { name: "Search the templates and examples" });
  await search.waitFor();
  assert.ok(await flagship.isHidden());
  for (const question of await page.locator(".choice:visible .dim").allTextContents()) assert.match(question, /\?/);
  await search.fill("lync");
  await flagship.waitFor();
  await search.fill("");
  await flagship.waitFor({ state: "hidden" });
  await page.getByText(/^Explore one of \d+ examples$/).click();
  await flagship.waitFor();
});

pageTest("a full storage is reported, and the text stays in the page", async (page) => {
  await openVerdicts(page, "shop.yaml", SHOP);
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await retype(page, "hadr: 1\nunfinished");
  await shows(page.locator(".notices .caveat"), "does not keep your text");
  await press(page, "Open…");
  await shows(page.locator(".draft"), "does not keep this text");
  await press(page, /^shop\.yaml/);
  await shows(editor(page), "unfinished");
});

for (const [name, remedy] of Object.entries({ workspace: "Restart", "lane 0": "Try again" })) {
  pageTest(`work goes on after a crash of the worker "${name}"`, async (page) => {
    await openVerdicts(page, "shop.yaml", SHOP);
    await shows(verdicts(page), "125%");
    // Until the repair, that worker gets a call on which the engine panics.
    await page.evaluate(
      (call) => {
        const { postMessage } = Worker.prototype;
        Worker.prototype.postMessage = function (/** @type {{name: string}} */ message) {
          postMessage.call(this, message.name === call ? { ...message, name: "run", values: ["no job"] } : message);
        };
        addEventListener("repair", () => Object.assign(Worker.prototype, { postMessage }));
      },
      name === "workspace" ? "edit" : "run",
    );
    await retype(page, SHOP.replace("5000", "3000"));
    await shows(page.getByRole("alert"), /hadr failed on this file.*panicked/);
    await page.getByRole("button", { name: remedy }).waitFor();
    await page.dispatchEvent("body", "repair");
    await press(page, remedy);
    await press(page, "Verdicts");
    await shows(verdicts(page), "75%");
  });
}

pageTest("long work shows its progress, and can be stopped", async (page) => {
  await openVerdicts(page, "shop.yaml", ENDLESS);
  await shows(page.locator(".activity"), "Simulating: annual downtime");
  await press(page, "Download");
  await press(page, /^Report/);
  await shows(page.locator(".activity"), "annual downtime");
  const ended = Promise.any(page.workers().map((worker) => new Promise((resolve) => worker.on("close", resolve))));
  await press(page, "Stop");
  await ended;
  await shows(page.locator(".message"), "shop.html was not saved");
  await press(page, "Resume");
  await shows(page.locator(".activity"), "annual downtime");
  await retype(page, SHOP);
  await shows(verdicts(page), "125%");
});

pageTest("damaged files are explained, and a whole result opens", async (page) => {
  await open(page, "plan.xlsx", readFileSync(WORKBOOK).subarray(0, 2000));
  await shows(page.getByRole("alert"), /plan\.xlsx.*damaged/);

  writeFileSync(`${SCRATCH}/whole.yaml`, SHOP);
  const result = hadr("run", `${SCRATCH}/whole.yaml`, "--format", "json");
  await open(page, "cut.json", result.slice(0, result.length / 2));
  await shows(page.getByRole("alert"), "cut.json");
  await open(page, "whole.json", result);
  await shows(verdicts(page), "125%");
  await press(page, "Watch the worst case");
  await shows(page.locator(".figures"), "125%");
  await press(page, "Open…");
  await open(page, "old.json", readFileSync("tests/stored/v0.2/run.json"));
  await press(page, "Charts");
  await press(page, "Availability");
});

pageTest("names stay text", async (page) => {
  const markup = page.locator("#app :is(script, img:not([alt]), iframe, a, i, s, u, em, [onerror])");
  await open(page, "<u>list.csv", "Application,RTO,<i>Owner\n<img src=x>,1 h,<s>Ann\n");
  await shows(page.locator(".tables"), "<img src=x>");
  assert.equal(await markup.count(), 0);
  await simulate(page);
  await shows(verdicts(page), "<img src=x>");
  await press(page, "Charts");
  await press(page, "Objectives");
  assert.equal(await markup.count(), 0);
  await press(page, "Open…");
  await shows(page.locator(".draft"), "<u>list");
});

/**
 * Where two values differ by more than the tolerance, or an empty text. Rows may be in any order, as tied ones are.
 * @param {unknown} actual
 * @param {unknown} expected
 * @returns {string}
 */
function difference(actual, expected) {
  if (typeof actual === "number" && typeof expected === "number") {
    return Math.abs(actual - expected) <= TOLERANCE * Math.abs(expected) ? "" : `: ${actual}, not ${expected}`;
  }
  if (!(actual instanceof Object && expected instanceof Object)) {
    return actual === expected ? "" : `: ${actual}, not ${expected}`;
  }
  if (Object.keys(actual).join() !== Object.keys(expected).join()) return ": other keys";
  const unmatched = Object.values(actual);
  for (const [key, value] of Object.entries(expected)) {
    const found = difference(unmatched[0], value);
    const isRow = Array.isArray(expected) && value instanceof Object;
    if (found && !isRow) return `.${key}${found}`;
    const position = found ? unmatched.findIndex((row) => !difference(row, value)) : 0;
    if (position < 0) return `.${key}${found}`;
    unmatched.splice(position, 1);
  }
  return "";
}

test("the comparison ignores only rounding and the order of rows", () => {
  assert.equal(difference([{ a: 2 }, { a: 1 + 1e-12 }], [{ a: 1 }, { a: 2 }]), "");
  assert.equal(difference([{ a: 1.00000001 }], [{ a: 1 }]), ".0.a: 1.00000001, not 1");
  assert.equal(difference({ verdict: "met" }, { verdict: "missed" }), ".verdict: met, not missed");
  assert.equal(difference([2, 1], [1, 2]), ".0: 2, not 1");
});

for (const name of COMPARED) {
  pageTest(`${name} has the verdicts and figures of the program`, async (page) => {
    page.setDefaultTimeout(STUDY_MILLISECONDS);
    await openVerdicts(page, name, readFileSync(`scenarios/${name}`));
    await verdicts(page).waitFor();
    await assertFits(page);
    const result = JSON.parse(readFileSync(await download(page, "Result"), "utf8"));
    assert.equal(difference(result, JSON.parse(hadr("run", `scenarios/${name}`, "--format", "json"))), "");
  });
}
