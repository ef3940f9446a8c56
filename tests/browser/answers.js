// The screen of a list, and what becomes of its answers and edits when the list changes or a button is pressed twice.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { press, savedBy, shows } from "./support.js";
import { drop, enter, estate, inFreshProfile, inServer, open, row } from "./web-support.js";

/** @import {Page} from "playwright-core" */
/** @typedef {(page: Page, save: (list: string) => Promise<void>) => Promise<void>} Check */

const FIXTURES = "tests/fixtures/import/plans";
const FIVE = readFileSync(`${FIXTURES}/five.csv`, "utf8");
/** LibreOffice has saved it. */
const REGISTER = readFileSync(`${FIXTURES}/register.xlsx`);

/** @type {Record<string, (list: string, check: Check) => Promise<void>>} Each passes a way to correct the list. */
const HOSTS = {
  "hadr serve": (list, check) =>
    inServer("list.csv", list, (page, { file }) => check(page, async (text) => writeFileSync(file, text))),
  "hadr.html": (list, check) =>
    inFreshProfile(async (page) => {
      await open(page, "list.csv", list);
      await press(page, "Simulate");
      await check(page, async (text) => {
        await drop(page, "list.csv", Buffer.from(text));
        await press(page, "Update the plan");
      });
    }),
};

/**
 * @param {Page} page
 * @param {string} label
 */
function field(page, label) {
  return estate(page).getByLabel(label, { exact: true });
}

/** @param {Page} page */
function questions(page) {
  return estate(page).getByRole("region", { name: "Questions" });
}

/**
 * Enters the answer to a question that may be folded.
 * @param {Page} page
 * @param {string} question
 * @param {string} value
 */
async function answer(page, question, value) {
  await unfold(page);
  await enter(page, question, value);
}

/** @param {Page} page */
async function unfold(page) {
  await questions(page).waitFor();
  const more = questions(page).getByRole("button", { name: /^\d+ more/ });
  if (await more.isVisible()) await more.click();
}

for (const [host, inHost] of Object.entries(HOSTS)) {
  test(`${host} shows each row's worst disaster and its cost, and a shorter time leaves a late row red`, () =>
    inHost(FIVE, async (page) => {
      const headline = estate(page).locator(".overall");
      await shows(headline, "If Leeds or York is destroyed, 1 of 5 applications is late");
      await shows(estate(page).locator(".tally"), "up to £64,000 if Leeds is destroyed");
      await shows(row(page, "ERP"), /FAIL.*5 h.*£10,000.*Leeds/);
      await shows(row(page, "Lab"), /UNPROVEN.*5 h 30 min.*York/);
      // Directory takes 30 min even without the guessed delay, which leaves ERP 150 min.
      await enter(page, "Work of ERP", "179 min");
      await shows(row(page, "ERP"), /FAIL.*4 h 59 min/);
      await shows(row(page, "Shop"), /PASS.*5 h 59 min/);
      await shows(headline, "1 of 5 applications is late");
    }));

  test(`${host} gives no later row an answer`, () => {
    const list = FIVE.replace("daily,3 h", "daily,");
    return inHost(list, async (page, save) => {
      await answer(page, "ERP and Lab", "30 min");
      await save(`${list}Wiki,2,8 h,24 h,backup,,daily,,,Infra,1,Leeds,York,\n`);
      await shows(row(page, "Wiki"), "UNPROVEN");
      assert.equal(await field(page, "Work of Wiki").inputValue(), "4 h");
      assert.equal(await field(page, "Work of Wiki").getAttribute("title"), "A guess");
      assert.equal(await field(page, "Work of ERP").inputValue(), "30 min");
    });
  });

  test(`${host} keeps an answer with its site when another is lost`, () =>
    inHost(FIVE, async (page) => {
      await unfold(page);
      await press(page, /^Confirm: Where are the backups of ERP/);
      await page.getByRole("button", { name: "Changes (1)" }).waitFor();
      await press(page, "Check the import");
      await page.getByLabel("Site that is lost").selectOption("York");
      await press(page, "Update the plan");
      await shows(estate(page).locator(".overall"), "If York is destroyed");
      await unfold(page);
      assert.equal(await questions(page).getByRole("combobox", { name: "backups of Lab" }).inputValue(), "Leeds");
      assert.doesNotMatch(await questions(page).innerText(), /backups of ERP/);
    }));

  test(`${host} counts the cells that an answer no longer reaches`, () => {
    const list = FIVE.replace("Team size,", "")
      .replaceAll(/(Infra|Apps),1/g, "$1")
      .replace(",,,SaaS", ",,SaaS");
    return inHost(list, async (page, save) => {
      await answer(page, "How many people", "1");
      await save(list.replaceAll("Apps", "Web"));
      await shows(page.locator(".message"), "1 of 2 cells not applied");
      await shows(estate(page).locator(".tally"), "a team has 2 people");
      await press(page, "Changes (1, 1 not applied)");
      await shows(page.locator(".changes .caveat"), /the list no longer has .Apps team/);
    });
  });

  test(`${host} asks about an edit of a cell that the list has changed`, () =>
    inHost(FIVE, async (page, save) => {
      await enter(page, "RTO of Shop", "9 h");
      await enter(page, "Work of ERP", "90 min");
      await save(FIVE.replace("daily,3 h", "daily,5 h").replace("Shop,1,8 h", "Shop,1,7 h"));
      await shows(page.locator(".message"), "2 edits conflict with the list");
      await shows(questions(page), "Work of ERP: the list has changed from 3 h to 5 h");
      await shows(row(page, "ERP"), "3 h 30 min");
      await shows(row(page, "Shop"), "UNPROVEN");
      await press(page, "Use the list: Work of ERP");
      await press(page, "Keep my edit: RTO of Shop");
      // 90 min, and then 30 min, 5 h and 1 h of work.
      await shows(row(page, "Shop"), /PASS.*8 h/);
      assert.equal(await field(page, "RTO of Shop").inputValue(), "9 h");
      await press(page, "Changes (1)");
    }));
}

test("the page names a row that a shorter time delays", () =>
  inServer("queue.csv", readFileSync(`${FIXTURES}/queue.csv`), async (page) => {
    await shows(row(page, "Orders"), "5 h");
    // Mail is done at 3 h, before Directory, so its team begins the 10 h of Archive.
    await enter(page, "Work of Mail", "90 min");
    await shows(estate(page).locator(".tally"), "delays Orders (14 h instead of 5 h)");
    await shows(estate(page).locator(".overall"), "1 of 5 applications is late");
    await enter(page, "Work of Mail", "3 h");
    await shows(row(page, "Orders"), "5 h 30 min");
    assert.doesNotMatch(await estate(page).locator(".tally").innerText(), /delays/);
  }));

test("the target of a tier follows an application to another tier", () => {
  const tiers = "Tier,RTO\n1,4 h\n2,24 h\n";
  return inServer("list.csv", `${tiers}\nApplication,Tier,Recovery time\nOrders,1,6 h\nWiki,2,1 h\n`, async (page) => {
    await shows(row(page, "Orders"), "FAIL");
    await enter(page, "Tier of Orders", "2");
    await shows(row(page, "Orders"), /PASS|UNPROVEN/);
    assert.equal(await field(page, "RTO of Orders").inputValue(), "24 h");
    await enter(page, "RTO of Orders", "");
    await shows(row(page, "Orders"), /no target.*7 h 30 min/);
  });
});

test("the page asks about rates and rows that it has not read, and before it discards the answers", (context) => {
  const list = `Application,RTO,Recovery time,Loss per hour
Orders,9 h,,£1000
Shop,9 h,1 h,£20k-£50k
Wiki,9 h,1 h,£100
Total,,,
`;
  return inServer("list.csv", list, async (page) => {
    const tally = estate(page).locator(".tally");

    await context.test("the line on a row that is left out can be dismissed", async () => {
      await shows(tally, "Not read: the row");
      await press(tally, "Dismiss");
      await page.getByRole("button", { name: "Changes (1)" }).waitFor();
      await estate(page).locator(".tally", { hasNotText: "Not read" }).waitFor();
    });

    await context.test("a question lists all of its applications", async () => {
      await unfold(page);
      const question = questions(page).locator(".question", { hasText: "Orders, Shop and 1 more kept" });
      await question.getByText("All 3").click();
      assert.match(await question.innerText(), /Orders; Shop; Wiki/);
    });

    // Orders is back after 5 h 30 min, Shop after 2 h 30 min, and Wiki an hour later.
    await context.test("a rate that is entered joins the total", async () => {
      await shows(tally, "The loss is unknown, since no rate was read for Shop; the others lose up to £5,850");
      await enter(page, "What is the loss per hour of Shop", "£30,000");
      await shows(tally, "The loss is up to £80,850");
    });

    await context.test("a corrected answer is one change, and another spelling none", async () => {
      await enter(page, "Work of Orders", "40 h");
      await enter(page, "Work of Orders", "2 h");
      await shows(row(page, "Orders"), /PASS.*3 h 30 min/);
      await field(page, "Work of Wiki").fill("1 hour");
      await field(page, "Work of Wiki").press("Enter");
      await enter(page, "RTO of Wiki", "8 h");
      assert.equal(await field(page, "Work of Wiki").inputValue(), "1 h");
      await page.getByRole("button", { name: "Changes (4)" }).waitFor();
    });

    await context.test("a new plan begins only if that is confirmed", async () => {
      await press(page, "Check the import");
      const asked = page.waitForEvent("dialog").then(async (dialog) => {
        await dialog.dismiss();
        return dialog.message();
      });
      await press(page, "Start a new plan");
      assert.equal(await asked, "Start a new plan without your answers and changes (4)?");
      assert.ok(await page.locator(".importing").isVisible());
      page.once("dialog", (dialog) => dialog.accept());
      await press(page, "Start a new plan");
      await shows(tally, "The loss is unknown");
    });
  });
});

test("a register is read through one question, and each press and entry counts once", (context) =>
  inServer("register.xlsx", REGISTER, async (page) => {
    const message = page.locator(".message");
    const unread = estate(page).getByRole("group", { name: "Reading" });

    await context.test("the asked columns have samples and a menu of roles", async () => {
      await shows(estate(page).locator(".overall"), "recovery times are not judged");
      await shows(unread, /Back by.*4 h · 4 h · 4 h.*Effort.*0\.5 · 0\.25 · 1.*This is right$/);
      assert.ok(await unread.getByRole("button", { name: "This is right" }).isDisabled());
      await unread.getByLabel("Read Back by as").selectOption("rto");
      await unread.getByLabel("Read Back by as").waitFor({ state: "detached" });
      await unread.getByLabel("Read Effort (hours) as").selectOption("recovery");
      await shows(estate(page).locator(".overall"), /of 30 applications (is|are) late/);
      await page.getByRole("group", { name: "Reading" }).waitFor({ state: "detached" });
    });

    await context.test("the figures are in view at 1024 pixels", async () => {
      await page.setViewportSize({ width: 1024, height: 768 });
      await shows(row(page, "CRM"), "FAIL");
      const sheet = estate(page).locator(".sheet");
      assert.ok(await sheet.evaluate((node) => node.scrollWidth <= node.clientWidth));
      await row(page, "CRM").locator(".measured .missed").last().waitFor();
    });

    await context.test("a double click applies a fix once", async () => {
      await press(estate(page), "CRM");
      await press(page, "Find fixes");
      const apply = page.getByRole("button", { name: /^Apply: Back up CRM/ });
      await apply.waitFor();
      await page.getByText("Trying changes").waitFor({ state: "detached" });
      await apply.dblclick();
      await shows(row(page, "CRM"), /PASS|UNPROVEN|AT RISK/);
      await shows(message, /^Applied: Back up CRM/);
    });

    await context.test("dependencies are accepted as the table shows them", async () => {
      for (const names of ["Oracle DB, DNS", "BI / Reporting"]) await enter(page, "Dependencies of CRM", names);
      assert.equal(await field(page, "Dependencies of CRM").inputValue(), "BI / Reporting");
    });

    await context.test("Ctrl+S saves the value that is being typed", async () => {
      await field(page, "RTO of Wiki").fill("99 h");
      const saved = await savedBy(page, () => page.keyboard.press("Control+s"));
      assert.match(readFileSync(saved, "utf8"), /"label":"RTO of Wiki".*"99 h"/);
    });

    await context.test("a saved plan asks before it discards changes", async () => {
      const asked = page.waitForEvent("dialog").then(async (dialog) => {
        await dialog.dismiss();
        return dialog.message();
      });
      await drop(page, "other.yaml", readFileSync(`${FIXTURES}/plan-0.11.yaml`));
      assert.match(await asked, /^Discard your answers.*other\.yaml/);
      await press(page, "Changes (4)");
    });

    await context.test("three quick presses revert three changes", async () => {
      await page.getByRole("button", { name: /^Revert: / }).evaluateAll((buttons) => {
        // The second click of a slow double click lands on the change that has moved up.
        /** @type {HTMLElement} */ (buttons[3]).dispatchEvent(new MouseEvent("click", { detail: 2 }));
        // The first is pressed twice.
        for (const at of [0, 0, 1, 2]) /** @type {HTMLElement} */ (buttons[at]).click();
      });
      await press(page, "Changes (1)");
      await shows(page.locator(".changes"), "RTO of Wiki");
      await shows(message, /^Reverted/);
    });

    await context.test("a plan of 0.11 applies to it", async () => {
      page.once("dialog", (dialog) => dialog.accept());
      await drop(page, "team-plan.yaml", readFileSync(`${FIXTURES}/team-plan.yaml`));
      await shows(message, "Applied all answers and changes (7)");
    });
  }));
