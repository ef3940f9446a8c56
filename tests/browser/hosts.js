// The workbench in both of its hosts, and what only `hadr serve` has to do.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { assertLegible, useFont } from "./legibility.js";
import { press, savedBy, shows } from "./support.js";
import { chartText, drop, enter, estate, figures, inFreshProfile, inServer, open, row } from "./web-support.js";

/** @import {Page} from "playwright-core" */
/** @typedef {(name: string, content: string | Buffer, check: (page: Page) => Promise<void>) => Promise<void>} Host */

const BANK = readFileSync("tests/fixtures/import/planner/bank.xlsx");
const MANUAL = readFileSync("tests/fixtures/import/estate/applications.xlsx");
const LIST = `Application,RTO,RPO,Backup frequency,Recovery time
Orders,3.5 h,24 h,Daily,3 h
Stock,9 h,24 h,Daily,1 h
Payroll,24 h,8 h,Overnight,1 h
Wiki,24 h,24 h,Daily,1 h
Rota,24 h,24 h,Daily,1 h
`;
const DELAY = "How long does it take until the work begins?";
const MOST_ACTIONS = 20;

/** @type {Record<string, Host>} */
const HOSTS = {
  "hadr serve": inServer,
  "hadr.html": (name, content, check) =>
    inFreshProfile(async (page) => {
      await open(page, name, content);
      await check(page);
    }),
};

/**
 * `hadr.html` begins there.
 * @param {Page} page
 */
async function showImport(page) {
  await page.locator(".importing, .estate").first().waitFor({ state: "attached" });
  if ((await page.locator(".importing").count()) === 0) await press(page, "Check the import");
  await shows(page.locator(".import-bar"), "Check what hadr understood");
}

/**
 * Counts the pressed buttons and the entered values from now on.
 * @param {Page} page
 */
async function countActions(page) {
  const counted = await page.evaluateHandle(() => {
    const actions = new Set();
    addEventListener("click", (event) => event.target instanceof HTMLAnchorElement || actions.add(event), true);
    addEventListener("input", (event) => actions.add(event.target), true);
    return actions;
  });
  return () => counted.evaluate(({ size }) => size);
}

for (const [host, inHost] of Object.entries(HOSTS)) {
  test(`${host} takes a bank's register to its summary slide, and to a plan that both hosts open`, async (context) => {
    let [saved, table] = ["", ""];
    await inHost("bank.xlsx", BANK, async (page) => {
      const actions = await countActions(page);
      await showImport(page);
      await page.getByLabel("Parallel recoveries in Recovery Teams").selectOption("People in the team");
      await page.getByLabel("Meaning of Actual Recovery").selectOption("only the work");
      await shows(page.locator(".import-bar"), "Check what hadr understood");
      await press(page.locator(".importing"), "This is right");
      await page.locator(".importing .reading").waitFor({ state: "detached" });
      await press(page, "Simulate");
      await enter(page, DELAY, "0 min");
      await shows(estate(page).locator(".overall"), "8 of 35 applications are late");
      table = await figures(page);
      await press(page, "Charts");
      await press(page.locator(".thumbnails"), "Summary");
      // By the longest chains of the register's own times, APP-010 and 018 take 4.5 h of 4, 011 takes 5, 015 takes 5.5,
      // 027 takes 15 of 12, 030 takes 37 of 24, and 033 and 035 have no DR site. The copies of 012, 023, 033, 034 and
      // 035 are too old or lost.
      assert.match(await chartText(page), /of 35 applications miss their targets.*8 late, 5 losing data \(2 both\)/);
      assert.match(await savedBy(page, () => press(page, "Save as PNG")), /-summary\.png$/);
      context.diagnostic(`${await actions()} clicks and entries`);
      assert.ok((await actions()) <= MOST_ACTIONS);
      saved = readFileSync(await savedBy(page, () => press(page, "Save")), "utf8");
    });
    for (const inOther of Object.values(HOSTS)) {
      await inOther("plan.yaml", saved, async (page) => {
        assert.equal(await figures(page), table);
        await press(page, "Changes (1)");
        await press(page, `Revert: ${DELAY}`);
        await press(page, "Applications");
        await shows(estate(page), "the work begins after 90 min");
      });
    }
  });

  for (const font of ["DejaVu Sans", "Liberation Sans"]) {
    test(`${host} has no overlapping or cut text in ${font}`, () =>
      inHost("bank.xlsx", BANK, async (page) => {
        await useFont(page, font);
        await showImport(page);
        await assertLegible(page);
        await press(page.locator(".importing"), "This is right");
        await page.locator(".importing .reading").waitFor({ state: "detached" });
        await press(page, "Simulate");
        await shows(estate(page), "Questions");
        await assertLegible(page);
        await enter(page, DELAY, "30 min");
        await enter(page, "RTO of Core Banking", "4 h 30 min");
        await press(page, "Close the message");
        await press(estate(page), "Intranet");
        await press(page, "Find fixes");
        await page.locator(".fix .verified").first().waitFor();
        await assertLegible(page);
        await press(page, "Changes (2)");
        await assertLegible(page);
        await press(page, "Chart of before and after");
        await chartText(page);
        await assertLegible(page);
      }));
  }

  test(`${host} has two warnings for the manual's workbook, and takes a typed time`, () =>
    inHost("applications.xlsx", MANUAL, async (page) => {
      await showImport(page);
      const warnings = await page.locator(".account .caveat").allTextContents();
      assert.equal(warnings.length, 2);
      assert.doesNotMatch(warnings.join(), /`[a-z_.]+`(?<!xlsx`)/);
      const meaning = page.getByLabel("Meaning of Daily under Backup interval");
      await meaning.selectOption("Type another…");
      await meaning.fill("3 h");
      await meaning.press("Enter");
      await press(page, "Simulate");
      await shows(row(page, "Payroll").locator(".measured").last(), /^3 h$/);
    }));

  test(`${host} opens a plan that 0.10 saved`, () =>
    inHost("plan.yaml", readFileSync("tests/stored/v0.10/saved-plan.yaml"), async (page) => {
      await shows(row(page, "payroll"), /PASS.*3 h 38 min/);
      await press(page, "Changes (4)");
      await press(page, /^Revert: Back up payroll/);
      await press(page, "Applications");
      await shows(row(page, "payroll"), "FAIL");
    }));
}

test("the answers outlast a saved list, a list that cannot be read, and the server", async () => {
  let saved = "";
  await inServer("list.csv", LIST, async (page, { file, stop }) => {
    const unsaved = page.getByText("Unsaved changes");
    await shows(estate(page), "Questions");
    assert.ok(await unsaved.isHidden());
    await enter(page, DELAY, "0 min");
    await enter(page, "RTO of Rota", "20 h");
    await unsaved.waitFor();

    writeFileSync(file, "Thing,Keeper\nOrders,Ann\n");
    await shows(page.locator(".import-bar"), "This cannot be imported yet");
    writeFileSync(file, LIST.replace(/Rota.*/, "Diary,24 h,24 h,Daily,1 h").replace("Daily,3 h", "Daily,5 h"));
    await shows(page.locator(".message"), "1 of 2 cells not applied");
    await shows(row(page, "Orders"), /FAIL.*5 h/);
    await savedBy(page, () => press(page, "Save"));
    await unsaved.waitFor({ state: "hidden" });

    await enter(page, "RTO of Orders", "6 h");
    await unsaved.waitFor();
    stop();
    await shows(page.getByRole("alert"), "The server does not answer");
    const field = page.getByRole("textbox", { name: "RTO of Wiki" });
    await field.fill("7 h");
    await field.press("Enter");
    await shows(page.locator(".message"), "Not changed");
    saved = readFileSync(await savedBy(page, () => press(page, "Save")), "utf8");
    await shows(page.locator(".message"), /Saved without .*RTO of Wiki: 7 h/);
    assert.equal(await field.inputValue(), "24 h");
    await unsaved.waitFor({ state: "hidden" });
    assert.deepEqual(readdirSync(dirname(file)), ["list.csv"]);
  });
  await inServer("list.csv", LIST, async (page) => {
    await estate(page).waitFor();
    await drop(page, "list-plan.yaml", Buffer.from(saved));
    await shows(page.locator(".message"), "Applied all answers and changes (3)");
    assert.equal(await page.getByRole("textbox", { name: "RTO of Rota" }).inputValue(), "20 h");
    await drop(page, "list.csv", Buffer.from(LIST));
    await shows(page.locator(".message"), "list.csv is no saved plan");
    await press(page, "Undo");
    await press(page, "Changes");
    await shows(page.locator(".changes"), "Nothing has been changed yet");
  });
});

test("a list without a known header opens the import screen", () =>
  inServer("odd.csv", "Thing,Keeper,Limit\nmail,Ann,1 h\n", async (page) => {
    await shows(page.locator(".importing .reading"), "what these times are: “Limit”");
    await page.getByLabel("Limit in odd.csv").selectOption("RTO");
    await page.locator(".importing").getByRole("button", { name: "This is right" }).click();
    await page.locator(".importing .reading").waitFor({ state: "detached" });
    await press(page, "Simulate");
    await shows(row(page, "mail"), /AT RISK.*5 h 30 min/);
    await enter(page, "RTO of mail", "6 h");
    await press(page, "Changes (1)");
  }));

test("a list without a known target opens the import screen, which covers the table", () =>
  inServer("list.csv", LIST.replace("RTO,RPO", "Alpha,Beta"), async (page) => {
    await shows(page.locator(".import-bar"), "Check what hadr understood");
    await shows(page.locator(".importing .reading"), "what these times are: “Alpha”, “Beta”");
    assert.ok(await page.locator(".importing").getByRole("button", { name: "This is right" }).isDisabled());
    await page.locator("#replay table.rows").waitFor({ state: "attached" });
    assert.ok(await page.locator("#replay table.rows").isHidden());
  }));

test("the first screen says what is unconfirmed, and the replay has the titles", () =>
  inServer("list.csv", LIST.replace("RPO", "Beta").replace("Orders", "SAP FI/CO"), async (page) => {
    await shows(estate(page).locator(".tally"), "Unconfirmed: the reading of the column “Beta”");
    await press(page, "Replay");
    await shows(page.locator('.card[data-service="SAP FI-CO"] .head').first(), "SAP FI/CO");
    assert.doesNotMatch((await page.locator(".card").allTextContents()).join(), /FI-CO/);
  }));

test("one button confirms a proposed reading", () =>
  inServer("list.csv", "Name,RTO,Est. Recovery (hrs)\nerp,4 h,9\ncrm,8 h,1\n", async (page) => {
    await shows(row(page, "erp"), "FAIL?");
    await shows(row(page, "crm"), "UNPROVEN");
    assert.equal(await estate(page).getByLabel("Read Est. Recovery (hrs) as").inputValue(), "recovery");
    await press(estate(page), "This is right");
    await shows(row(page, "crm"), "PASS");
    await shows(estate(page).locator(".overall"), "1 of 2 applications is late");
  }));

test("a choice is kept if the next is made while the list is read", () =>
  inServer("list.csv", "Name,RTO,Protection\nerp,4 h,Acme\ncrm,8 h,Zeta\n", async (page) => {
    await press(page, "Check the import");
    await page.getByLabel("Meaning of Acme").waitFor();
    await page.evaluate(() => {
      for (const select of document.querySelectorAll(/** @type {"select"} */ (".meanings select"))) {
        select.value = "stateless";
        select.dispatchEvent(new Event("change"));
      }
    });
    await shows(page.locator(".account"), /`Acme` \(1\): stateless\s+`Zeta` \(1\): stateless/);
  }));

test("a saved plan whose row was renamed opens the import screen with its other choices", () =>
  inServer("list.csv", "Name,RTO,Needs\nSAP,4 h,\ncrm,8 h,ERP\nhr,8 h,Sales\n", async (page, { file }) => {
    await press(page, "Check the import");
    await page.getByLabel("Meaning of ERP").selectOption("SAP");
    await page.getByLabel("Meaning of Sales").selectOption("crm");
    await shows(page.locator(".account"), /`ERP`: SAP\s+`Sales`: crm/);
    await press(page, "Simulate");
    await page.locator("#screen").waitFor({ state: "detached" });
    const saved = readFileSync(await savedBy(page, () => press(page, "Save")));
    await inServer("list.csv", readFileSync(file, "utf8").replace("SAP", "HANA"), async (other) => {
      await row(other, "HANA").waitFor();
      await drop(other, "plan.yaml", saved);
      await shows(other.locator(".account"), /no longer apply.*`SAP` is no meaning.*`Sales`: crm/s);
      await press(other, "Simulate");
      await other.locator("#screen").waitFor({ state: "detached" });
    });
  }));

test("two tabs follow each other's changes", () =>
  inServer("list.csv", LIST, async (page) => {
    const other = await page.context().browser()?.newPage();
    assert.ok(other);
    await other.goto(page.url());
    await enter(page, "RTO of Rota", "20 h");
    await other.getByRole("button", { name: "Changes (1)" }).waitFor();
    await enter(other, "RTO of Wiki", "21 h");
    await press(page, "Changes (2)");
    await shows(page.locator(".changes"), /RTO of Rota.*RTO of Wiki/);
    await press(page.locator(".message", { hasText: "RTO of Rota" }), "Undo");
    await press(page, "Changes (1)");
    await shows(page.locator(".changes"), "RTO of Wiki");
    await other.close();
  }));
