// A planner's work in `hadr.html`, and the guide in `hadr serve`. An edited cell must give the table of a list that has this value.

import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { download, press, SCRATCH, savedBy, shows } from "./support.js";
import {
  assertFits,
  chartText,
  drop,
  enter,
  estate,
  figures,
  hadr,
  inFreshProfile,
  inServer,
  open,
  pageTest,
  retype,
  row,
  scenarioText,
} from "./web-support.js";

/** @import {Page} from "playwright-core" */

const GUIDE = readFileSync("docs/planners.md", "utf8");
const WORKBOOK = readFileSync(/\(\.\.\/(.*\.xlsx)\)/.exec(GUIDE)?.[1] ?? "");
const SAVED_PLAN = `${SCRATCH}/saved-plan.yaml`;
const HOSPITAL = readFileSync("tests/fixtures/import/lists/hospital.xlsx");
const KEY_OR_LINE = /\b(services|people|assume|objectives|users|links)\.\w|\bline \d|tier \d+ group|\b(prod|dr)\b|`/;
const LIST = `Application,Tier,RTO,RPO,Depends on,Primary site,DR site,DR method,Replication lag,Backup frequency,Recovery time
Directory,0,3 h,1 h,,York,Hull,Replication,5 min,Daily,30 min
Records,1,4 h,15 min,Directory,York,Hull,Replication,5 min,Daily,3 h
Lab v2.1,1,4 h,15 min,Directory,York,Hull,Replication,30 min,Daily,1 h
Pharmacy,1,6 h,1 h,Records,York,Hull,Replication,10 min,Daily,45 min
Mail,1,8 h,1 h,Directory,SaaS,,,,,
Payroll,2,24 h,4 h,Directory,York,Hull,Backup,,Daily,3 h
<i>Rota,2,12 h,24 h,,York,Hull,Backup,,Daily,
Archive,3,,,,York,Hull,Backup,,Weekly,
`;

/**
 * @param {Page} page
 * @param {string} text
 */
async function importList(page, text) {
  await open(page, "list.csv", text);
  // "Start a new plan" asks first.
  const accept = (/** @type {import("playwright-core").Dialog} */ dialog) => dialog.accept();
  page.on("dialog", accept);
  await press(page, /^(Simulate|Start a new plan)$/);
  page.off("dialog", accept);
  await estate(page).waitFor();
}

/** @type {((page: Page, ...quoted: string[]) => Promise<void>)[]} Each gets the words that its step has in quotes. */
const STEPS = [
  async (page, check) => {
    await press(page, check);
    await shows(page.locator(".import-bar"), "Check what hadr understood");
    if (process.env.HADR_RENEW) await page.screenshot({ path: "docs/images/planner-import.png" });
  },
  async (page, ignore, value, meaning, simulate) => {
    await press(page.locator(".importing"), ignore);
    await page.locator(".importing .unread").waitFor({ state: "detached" });
    await page.getByLabel(`Meaning of ${value}`).selectOption(meaning);
    await press(page, simulate);
  },
  async (page, headline) => {
    await shows(estate(page), headline);
    await shows(row(page, "Email and Teams"), "NOT JUDGED");
    assert.equal(await estate(page).locator("tbody tr").count(), 25);
    assert.ok((await page.locator(".question").count()) <= 8);
  },
  async (page, application) => {
    await row(page, application).locator(".application").click();
    await shows(page.getByRole("region", { name: application }), /late.*waits for a dependency/);
    if (process.env.HADR_RENEW) await page.screenshot({ path: "docs/images/planner-table.png" });
  },
  async (page, question, time) => {
    await enter(page, question, time);
    // It has no time to spare, so it is late if someone is free early and begins a longer task.
    await shows(row(page, "Customer web shop"), /UNPROVEN.*4 h/);
    await shows(page.getByRole("region", { name: "Customer web shop" }), "is late if other work ends sooner");
  },
  async (page, application, find) => {
    await press(estate(page), application);
    await press(page, find);
  },
  async (page, fix, preview, apply) => {
    await press(page, new RegExp(`^${preview}: ${fix}`));
    await shows(row(page, "Payroll"), /FAIL.*24 h○ 4 h/);
    assert.doesNotMatch(await page.locator("#replay").innerText(), KEY_OR_LINE);
    await press(page, new RegExp(`^${apply}: ${fix}`));
    await shows(row(page, "Payroll"), "PASS");
  },
  async (page, application, find, apply) => {
    await press(estate(page), application);
    await press(page, find);
    await press(page.locator(".fix", { hasText: "Requirement, not tested" }).first(), new RegExp(`^${apply}`));
    await shows(row(page, application), "UNPROVEN");
    assert.doesNotMatch(await figures(page), /FAIL|AT RISK/);
  },
  async (page, changes, chart) => {
    await press(page, `${changes} (3)`);
    assert.doesNotMatch(await page.locator("#replay").innerText(), KEY_OR_LINE);
    await press(page, chart);
    // The answer has put the web shop on time on both sides.
    assert.match(await chartText(page), /0 of 25 applications miss their targets \(2 before\).*Payroll every 4 h/);
    assert.doesNotMatch(await chartText(page), /until the work begins/);
    assert.doesNotMatch(await chartText(page), KEY_OR_LINE);
  },
  async (page, copy, save) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await press(page, copy);
    await shows(page.locator(".message"), "is copied");
    assert.deepEqual(await page.evaluate(async () => (await navigator.clipboard.read())[0]?.types), ["image/png"]);
    const picture = await savedBy(page, () => press(page, save));
    assert.match(picture, /-changes\.png$/);
    assert.equal(readFileSync(picture).toString("latin1", 1, 4), "PNG");
    if (process.env.HADR_RENEW) copyFileSync(picture, "docs/images/planner-changes.png");
  },
  async (page, save) => {
    await shows(page.getByRole("status"), "Unsaved changes");
    copyFileSync(await savedBy(page, () => press(page, save)), SAVED_PLAN);
    assert.ok(readFileSync(SAVED_PLAN, "utf8").startsWith(await scenarioText(page)));
  },
  async (page, changes, apply) => {
    const before = await scenarioText(page);
    await press(page, `${changes} (3)`);
    await press(page, /^Revert: Back up Payroll/);
    await press(page, `${changes} (2)`);
    const [picker] = await Promise.all([page.waitForEvent("filechooser"), press(page, apply)]);
    await picker.setFiles(SAVED_PLAN);
    await shows(page.locator(".message"), "Applied all answers and changes (3)");
    assert.equal(await scenarioText(page), before);
  },
];

test("the planner's guide leads to a slide, without a key or a line number", () =>
  inServer("applications.xlsx", WORKBOOK, async (page) => {
    const steps = GUIDE.match(/^\d+\. .*/gm) ?? [];
    assert.equal(steps.length, STEPS.length);
    for (const [index, step] of steps.entries()) {
      await STEPS[index]?.(page, ...Array.from(step.matchAll(/"(.*?)"/g), ([, words = ""]) => words));
      if (index === 0) continue;
      await page.locator("#screen").waitFor({ state: "detached" });
      assert.doesNotMatch(await page.locator("#replay").innerText(), KEY_OR_LINE, step);
      await assertFits(page);
    }
  }));

pageTest("edited cells give the table of the corrected list", async (page) => {
  await importList(page, LIST);
  // The delay and Directory take 2 h. One person restores Rota, and the other needs 1 h + 3 h.
  await shows(row(page, "Records"), /AT RISK.*6 h/);
  assert.equal(await page.locator("#app i").count(), 0);
  await enter(page, "RTO of Records", "7 h");
  await enter(page, "RTO of Mail", "1 h");
  await enter(page, "RPO of Archive", "2 days");
  await enter(page, "Tier of Payroll", "1");
  await enter(page, "Work of <i>Rota", "2 h 30 min");
  await enter(page, "Protection of Payroll", "Replication");
  await enter(page, "Protection of Pharmacy", "Backup");
  // A new replica has a guessed lag and guessed work, and is unproven until both are stated.
  await shows(row(page, "Payroll"), "UNPROVEN");
  await enter(page, "Work of Payroll", "2 h");
  await press(page, "Payroll");
  await enter(page, "Replication lag of Payroll", "30 min");
  await press(page, "Lab v2.1");
  await enter(page, "Replication lag of Lab v2.1", "10 min");
  await enter(page, "Dependencies of Lab v2.1", "Records");
  const edited = await figures(page);
  const checked = JSON.parse(hadr("check", await download(page, "Scenario"), "--format", "json"));
  assert.doesNotMatch(JSON.stringify(checked), /"warning"/);

  await press(page, "Open…");
  const corrected = LIST.replace("Records,1,4 h", "Records,1,7 h")
    .replace("Mail,1,8 h", "Mail,1,1 h")
    .replace("Archive,3,,", "Archive,3,,2 days")
    .replace(/Payroll,2(.*)Backup,,Daily,3 h/, "Payroll,1$1Replication,30 min,Daily,2 h")
    .replace(/Rota.*/, "$&150 min")
    .replace("Replication,10 min,Daily,45 min", "Backup,,Daily,")
    .replace("Directory,York,Hull,Replication,30 min", "Records,York,Hull,Replication,10 min");
  await importList(page, corrected);
  assert.equal(edited, await figures(page));
  // The whole study replaces the quick one, once a view needs it.
  assert.ok(await page.locator(".view-bar progress").isHidden());
  await press(page, "Verdicts");
  await page.locator('.verdicts[aria-busy="false"]').waitFor();
  await press(page, "Applications");
  assert.equal(edited, await figures(page));
});

pageTest("a wrong entry changes nothing, and every question can be answered", async (page) => {
  await importList(page, LIST);
  const [text, table] = [await scenarioText(page), await figures(page)];
  const entries = {
    "RTO of Records": "soon",
    "Tier of Records": "-1",
    "How many people": "1,000 {",
    "Work of Records": "",
  };
  for (const [name, value] of Object.entries(entries)) {
    const field = estate(page).getByRole("textbox", { name });
    await field.fill(value);
    await field.press("Enter");
    await shows(page.locator(".message"), "Not changed");
    assert.doesNotMatch(await page.locator(".message").innerText(), /\w\.\w/);
    await field.press("Escape");
    await press(page, "Close the message");
  }
  assert.equal(await scenarioText(page), text);

  await enter(page, "Where are the backups", "York");
  await shows(row(page, "Payroll"), "all data");
  await press(page, "Changes (1)");
  await enter(page, "Where are the backups", "Hull");
  await press(page, "Applications");
  await estate(page).waitFor();
  for (let open = await page.locator(".question").count(); open > 0; open--) {
    await press(page, /^Confirm: /);
    await page
      .locator(".question")
      .nth(open - 1)
      .waitFor({ state: "detached" });
  }
  // With nothing left to guess, only Pharmacy stays amber: it would be back after 5 h 45 min with enough people.
  // Red rows precede amber ones, so the order can change.
  // Archive has no target, so its row begins without a verdict.
  const rows = (/** @type {string} */ text) =>
    `|${text}`.split(/(?=\|(?:PASS|FAIL|AT RISK|NOT JUDGED|Archive)\|)/).sort();
  const plain = table.replaceAll("UNPROVEN", "PASS").replace("AT RISK|Records", "FAIL|Records");
  assert.deepEqual(rows(await figures(page)), rows(plain));
  assert.equal(await page.locator(".estate .guessed").count(), 0);
});

pageTest("a shortened time is a requirement until it is tested", async (page) => {
  await importList(page, LIST);
  await press(page, "Records");
  await press(page, "Find fixes");
  await press(page.locator(".fix", { hasText: "Requirement, not tested" }), /^Apply/);
  await shows(row(page, "Records"), "UNPROVEN");
  await enter(page, "Work of Records", "50 min");
  await enter(page, "Work of Payroll", "2 h");
  await page.reload();
  const requirements = estate(page).getByRole("region", { name: "Requirements" });
  await shows(requirements, "Records to fail over in 50 min instead of 3 h");
  await press(requirements.locator(".caveat", { hasText: "Payroll to be restored in 2 h" }), "It is tested");
  await press(page, "Changes (4)");
  await press(page, "Chart of before and after");
  for (const text of [await chartText(page), readFileSync(await download(page, "Report"), "utf8")]) {
    assert.match(text, /Records to fail over in 50.min instead of 3.h/);
    assert.doesNotMatch(text, /Payroll to be restored/);
  }
});

pageTest("each change is reverted alone after a reload, and follows a corrected list", async (page) => {
  await importList(page, LIST);
  const original = await scenarioText(page);
  await enter(page, "How many people", "4");
  await retype(page, (await scenarioText(page)).replace("title: Recovery", "title: Return"));
  await enter(page, "Work of Payroll", "5 h");
  await page.reload();
  await press(page, "Changes (3)");
  await press(page, /^Revert: How many people/);
  await press(page, "Changes (2)");
  const expected = original.replace("title: Recovery", "title: Return").replace("duration: 3 h", "duration: 5 h");
  assert.equal(await scenarioText(page), expected);
  await press(page, "Undo");
  await press(page, "Changes (3)");

  const corrected = LIST.replace(/Payroll.*\n/, "").replace("Records,1,4 h", "Records,1,9 h");
  const [picker] = await Promise.all([page.waitForEvent("filechooser"), press(page, "Import a corrected list…")]);
  await picker.setFiles({ name: "second.csv", mimeType: "text/csv", buffer: Buffer.from(corrected) });
  await press(page, "Update the plan");
  await shows(page.locator(".message"), "1 of 3 cells not applied");
  await shows(row(page, "Records"), "PASS");
  assert.match(await scenarioText(page), /title: Return.*team: {count: 4/s);
  await press(page, "Changes (3, 1 not applied)");
  await shows(page.locator(".changes .caveat"), /no application .Payroll/);
  await press(page, "Remove: Work of Payroll");
  await press(page, "Changes (2)");
});

pageTest("in a written estate, a cell changes one application of those that are alike", async (page) => {
  await open(page, "estate.yaml", readFileSync("scenarios/application-estate.yaml"));
  await enter(page, "Work of erp", "20 min");
  await enter(page, "RTO of wiki", "1 h");
  await shows(row(page, "wiki"), "FAIL");
  await shows(row(page, "archive"), "PASS");
  assert.equal(await page.getByLabel("Work of wms").inputValue(), "45 min");
  assert.equal(await page.locator(".value.required").count(), 1);
  await page.getByLabel("Protection of erp").selectOption("Backup");
  await shows(page.locator(".message"), "Not changed: this would also change");
  await press(page, "erp");
  await press(page, "Show what it needs");
  assert.match(await chartText(page), /directory/);
  assert.doesNotMatch(await chartText(page), /wiki/);
});

pageTest("a saved result opens on its table", async (page) => {
  writeFileSync(`${SCRATCH}/list.csv`, LIST);
  writeFileSync(`${SCRATCH}/list.yaml`, hadr("import", `${SCRATCH}/list.csv`));
  await open(page, "list.json", hadr("run", `${SCRATCH}/list.yaml`, "--format", "json"));
  const saved = await figures(page);
  assert.equal(await page.locator(".estate .value").count(), 0);
  await press(page, "Open…");
  await importList(page, LIST);
  assert.equal(await figures(page), saved);
});

/**
 * Keeps the texts that an element has from now on, however briefly.
 * @param {Page} page
 * @param {string} selector
 */
async function watch(page, selector) {
  const seen = await page.evaluateHandle((wanted) => {
    /** @type {Set<string>} */
    const texts = new Set();
    const note = () => texts.add(document.querySelector(wanted)?.textContent ?? "");
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true });
    return texts;
  }, selector);
  return () => seen.evaluate((texts) => [...texts]);
}

pageTest("a preliminary table or fix says so, and shows no final verdict", async (page) => {
  await importList(page, LIST);
  const tables = await watch(page, ".estate.preliminary");
  await enter(page, "RTO of Records", "5 h");
  await shows(row(page, "Records"), "AT RISK");
  const preliminary = (await tables()).filter(Boolean);
  assert.ok(preliminary.length > 0);
  for (const text of preliminary) {
    assert.match(text, /^Preliminary: .*PASS\?/);
    assert.doesNotMatch(text, /(PASS|UNPROVEN|AT RISK|FAIL)[^?]/);
  }

  const fixes = await watch(page, ".find");
  await press(page, "Find fixes");
  await page.locator(".fix .verified").first().waitFor();
  assert.match((await fixes()).join("\n"), /Preliminary, not verified yet/);
  assert.doesNotMatch(await page.locator(".find").innerText(), /Preliminary/);
});

pageTest("a hospital's plan goes to a slide, and to a colleague who updates it", async (page) => {
  await open(page, "hospital.xlsx", HOSPITAL);
  await page.getByLabel("Meaning of Tape backup").selectOption("Yes, that is right");
  await shows(page.locator(".account"), /`Tape backup` \(1\): backup\n/);
  await press(page, "This is right");
  await page.locator(".importing .reading").waitFor({ state: "detached" });
  await press(page, "Simulate");
  await enter(page, "How far behind is the replica", "5 min");
  await shows(row(page, "Maternity System"), /APP-0\d\d · .* · last test: Fail, 11 h.*failed its test/);
  await enter(page, "Protection of Building Management", "Backup");
  await enter(page, "RTO of Oncology System", "24 h");
  await shows(row(page, "Oncology System"), /PASS|UNPROVEN/);
  await assertFits(page);
  await press(page, "Charts");
  await press(page.locator(".thumbnails"), "Summary");
  assert.match(
    await chartText(page),
    /of 40 applications (may )?miss their targets.*Maternity System .* 11 h in its test/,
  );
  await press(page, "Replay");
  await shows(page.locator("#replay .stage"), "Main Campus DC");
  await press(page, "Applications");
  const [table, text] = [await figures(page), await scenarioText(page)];
  const saved = await savedBy(page, () => press(page, "Save"));
  assert.match(hadr("check", saved), /valid/);

  await inFreshProfile(async (other) => {
    await open(other, "plan.yaml", readFileSync(saved, "utf8").replaceAll("\n", "\r\n"));
    assert.equal(await figures(other), table);
    assert.equal(await scenarioText(other), text);
    await press(other, "Changes (3)");
    await press(other, "Revert: RTO of Oncology System");
    await press(other, "Changes (2)");
    await drop(other, "hospital.xlsx", HOSPITAL);
    await shows(other.locator(".account"), /`Tape backup` \(1\): backup\n/);
    await press(other, "Update the plan");
    await shows(other.locator(".message"), "Kept all answers and changes (2)");
    await shows(row(other, "Oncology System"), /FAIL|AT RISK/);
    assert.doesNotMatch(await row(other, "Building Management").innerText(), /never/);
  });
});

pageTest("a saved plan keeps what was typed into it, and opens if its comment is damaged", async (page) => {
  await importList(page, LIST);
  await enter(page, "Work of Payroll", "5 h");
  const saved = readFileSync(await savedBy(page, () => press(page, "Save")), "utf8");
  await drop(page, "typed.yaml", Buffer.from(saved.replace("title: Recovery", "title: Return")));
  await press(page, "Changes (2)");
  await press(page, "Revert: Work of Payroll");
  await press(page, "Changes (1)");
  assert.match(await scenarioText(page), /title: Return.*duration: 3 h/s);

  const cut = saved.slice(0, -20);
  await drop(page, "cut.yaml", Buffer.from(cut));
  await shows(page.locator(".message"), "is damaged");
  assert.equal(await scenarioText(page), cut);
});

pageTest("a doubt about the list leads back to its import", async (page) => {
  await importList(page, LIST.replace("Recovery time", "Actual RTO"));
  await press(estate(page).locator(".question", { hasText: "Actual RTO" }), "Correct…");
  await page.getByLabel("Meaning of Actual RTO").selectOption("from the disaster");
  await shows(page.locator(".account"), /\(\d\): from the disaster/);
  await press(page, "Simulate");
  await estate(page).waitFor();
  assert.match(await scenarioText(page), /test-recovery-time, Actual RTO, from the disaster/);
});
