// The replay in the HTML report.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { address, drag, HADR, part, shows, withPage } from "./support.js";

/** @import {Page} from "playwright-core" */

const FLAGSHIP = "lync-paired-datacenters";

/**
 * @param {Page} page
 * @param {string} name
 */
function choose(page, name) {
  return page.locator("button.failure", { has: page.getByText(name, { exact: true }) }).click();
}

/** @param {Page} page */
function boxes(page) {
  return page.locator("#replay .stage").evaluate((stage) => {
    const origin = stage.getBoundingClientRect();
    return [...stage.querySelectorAll(".site, .card, .tile")].map((node) => {
      const { x, y, width, height } = node.getBoundingClientRect();
      return [x - origin.x, y - origin.y, width, height].map(Math.round);
    });
  });
}

test("every failure of every design of every shipped scenario can be stepped through", async () => {
  const names = readdirSync("scenarios").flatMap((file) => (file.endsWith(".yaml") ? [file.slice(0, -5)] : []));
  assert.ok(names.length > 40);
  // One tab for all, since each new one takes a second.
  await withPage(address("one-pool"), async (page) => {
    for (const name of names) {
      await page.goto(address(name));
      const { replayed, faults } = await page.locator("#replay").evaluate(stepThroughAll);
      assert.ok(replayed > 0, name);
      assert.deepEqual(faults, [], name);
    }
  });
});

/**
 * Runs in the page.
 * @param {HTMLElement} root
 */
function stepThroughAll(root) {
  const buttons = (/** @type {string} */ selector) =>
    /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]);
  const faults = [];
  let replayed = 0;
  for (let design = 0; design < buttons(".tabs button").length; design++) {
    buttons(".tabs button")[design]?.click();
    for (const failure of buttons("button.failure")) {
      failure.click();
      const stage = root.querySelector(".stage");
      if (stage && stage.scrollWidth > stage.clientWidth + 1) faults.push(`too wide: ${failure.textContent}`);
      const events = buttons("button.event");
      for (const event of new Set([events[0], events[events.length >> 1], events.at(-1)])) event?.click();
      const markup = root.querySelector(".main")?.innerHTML ?? "";
      if (/NaN|undefined|Infinity/.test(markup)) faults.push(`no number: ${failure.textContent}`);
      replayed += 1;
    }
  }
  return { replayed, faults };
}

test("a click on a site replays its failure, with the figures of `show --when`", async () => {
  const file = `scenarios/${FLAGSHIP}.yaml`;
  const printed = execFileSync(HADR, ["show", file, "--when", "site porto"], { encoding: "utf8" });
  const loads = [...printed.matchAll(/^ {2}(\S+@lisbon\/1)-\d +\d+ +lisbon +(\S+ \w+ \(\d+%\))$/gm)];
  assert.equal(loads.length, 5);
  await withPage(address(FLAGSHIP), async (page) => {
    await page.getByRole("link", { name: "Replay this failure" }).click();
    await part(page, "porto").click();
    await shows(page.locator(".headline"), "site porto fails");
    await page.locator("button.event", { hasText: "full service restored" }).first().click();
    for (const [, name = "", load = ""] of loads) {
      assert.ok((await part(page, name).getAttribute("aria-label"))?.includes(load), `${name}: ${load}`);
    }
    // A server that is down has a mark as well as a color.
    await shows(part(page, "sql@porto/1"), "✕");
    await shows(part(page, "sql@lisbon/1"), "primary");
    await shows(page.locator(".status"), /^50,000 served$/);
  });
});

test("the link below the chart replays its failure, whatever the replay was left at", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await page.getByRole("button", { name: /^no witness/ }).click();
    await choose(page, "edge@porto/1");
    await page.getByRole("link", { name: "Replay this failure" }).click();
    await shows(page.locator(".headline"), "site lisbon fails");
    await shows(page.locator(".tabs [aria-pressed=true]"), "baseline");
  });
});

test("the flagship fits a laptop, with a key for each mark in use", async () => {
  const check = async (/** @type {Page} */ page) => {
    await page.getByRole("link", { name: "Replay this failure" }).click();
    const viewport = await page.locator("#replay .viewport").boundingBox();
    const stage = await page.locator("#replay .stage").boundingBox();
    assert.ok(viewport && stage && stage.height <= viewport.height + 1, JSON.stringify([viewport, stage]));
    const course = await page.locator("#replay .course").boundingBox();
    assert.ok(course && course.y + course.height <= 768);
    const server = await page.locator("button.failure", { hasText: "front-end@" }).first().boundingBox();
    assert.ok(server && server.y + server.height <= 768);
    const keys = (await page.locator(".legend .key:visible").allTextContents()).join();
    assert.match(keys, /utilization.*down/);
    assert.doesNotMatch(keys, /overloaded|fails some/);
  };
  await withPage(address(FLAGSHIP), check, { viewport: { width: 1366, height: 768 } });
});

test("both sites of the flagship fit a phone", async () => {
  const check = async (/** @type {Page} */ page) => {
    const box = await page.locator("#replay .stage .site").last().boundingBox();
    assert.ok(box && box.x + box.width <= 390, JSON.stringify(box));
  };
  await withPage(address(FLAGSHIP), check, { viewport: { width: 390, height: 844 } });
});

test("without a miss, the replay stands where the load has moved", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await choose(page, "site lisbon");
    await shows(page.locator(".status"), /^25,000 served · 25,000 degraded$/);
    await shows(part(page, "front-end@porto/1"), "94%");
    await shows(part(page, "front-end@lisbon/1"), "✕");
    // The failback is told in a phrase, which must leave room for the title.
    await shows(page.locator("#replay .remarks"), /^failback: /);
    assert.ok(await page.locator(".headline").evaluate((node) => node.scrollWidth <= node.clientWidth));
  });
});

test("a click on a server fails that server, and plays", async () => {
  const check = async (/** @type {Page} */ page) => {
    await part(page, "front-end@porto/5").click();
    await shows(page.locator(".headline"), "front-end@porto/5 fails");
    await shows(part(page, "front-end@porto/5"), "✕");
    await page.getByRole("button", { name: "Pause" }).click();
    assert.doesNotMatch((await part(page, "front-end@porto/1").getAttribute("aria-label")) ?? "", /down/);
    await shows(page.locator("button.event"), "front-end@porto/5 fails");
  };
  await withPage(address(FLAGSHIP), check, { reducedMotion: "no-preference" });
});

test("a drag moves the time and no box, and long pauses are folded", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await choose(page, "site lisbon");
    await drag(page, 0.5, 0.05);
    await shows(page.locator(".clock"), "before");
    const before = await boxes(page);
    // The first 37 minutes of 17 hours take more than a third of the axis.
    const time = await drag(page, 0.2, 0.46);
    assert.ok(time > 900 && time < 2230, String(time));
    await shows(page.locator(".status"), "25,000 served · 25,000 degraded");
    assert.deepEqual(await boxes(page), before);
    await shows(page.locator(".slider .pause"), "13 h");
    await shows(page.locator(".slider text"), "RTO: calls within 10 min");
  });
});

test("another design is shown at the same failure and time, and a lost feature is visible", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await choose(page, "site lisbon");
    await drag(page, 0.2, 0.46);
    await page.getByRole("button", { name: "no pairing" }).click();
    await shows(page.locator(".headline"), "site lisbon fails");
    await shows(page.locator(".status"), "25,000 down");
    await shows(page.locator(".objective.missed"), "calls within 10 min");
    await page.locator("button.failure", { hasText: "files@lisbon/1" }).click();
    await shows(page.locator(".slider text"), "no conferences");
  });
});

test("the keyboard reaches servers and time", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await page.locator("button.failure").first().focus();
    await page.keyboard.press("Tab");
    await page.keyboard.press("End");
    await page.keyboard.press("Enter");
    await shows(page.locator(".headline"), "link lisbon to porto fails");
    await page.keyboard.press("Home");
    await page.keyboard.press("Enter");
    await shows(page.locator(".headline"), "site lisbon fails");
    for (const key of ["Tab", "Tab", "Tab", "Tab", "Home", "ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
    await shows(page.locator(".clock"), "0:01:19");
    await page.keyboard.press("Space");
    await page.getByRole("button", { name: "Pause" }).waitFor();
  });
});

test("40 branches are grouped, and the one that fails is drawn in full", async () => {
  await withPage(address("branches"), async (page) => {
    assert.ok((await page.locator(".chip").count()) >= 38);
    await page.locator(".chip", { hasText: "branch-27" }).click();
    await shows(page.locator(".headline"), "site branch-27 fails");
    await shows(page.locator(".columns button.name[data-state=down]"), "branch-27");
    const fits = (/** @type {HTMLElement} */ view) =>
      (view.firstElementChild?.getBoundingClientRect().height ?? 0) <= view.clientHeight + 1;
    assert.ok(await page.locator(".viewport").evaluate(fits));
  });
});

test("500 servers are grouped, and fit on the screen", async () => {
  await withPage(address("servers"), async (page) => {
    const { replayed, faults } = await page.locator("#replay").evaluate(stepThroughAll);
    assert.ok(replayed >= 6);
    assert.deepEqual(faults, []);
    const fits = (/** @type {HTMLElement} */ view) =>
      (view.firstElementChild?.getBoundingClientRect().height ?? 0) <= view.clientHeight + 1;
    assert.ok(await page.locator(".viewport").evaluate(fits));
  });
});

test("names stay text", async () => {
  await withPage(address("markup"), async (page) => {
    await page.locator("#replay").evaluate(stepThroughAll);
    assert.equal(await page.locator("#replay :is(script, img, iframe, a, i, s, u, em, [onerror])").count(), 0);
    for (const name of ['<i>"east"', "<u>staff", "<iframe>"]) await shows(page.locator("#replay"), name);
  });
});

test("it is absent in print and without scripts", async () => {
  const isAbsent = async (/** @type {Page} */ page) => {
    assert.equal(await page.locator("#replay:visible, .replay-link:visible").count(), 0);
    await shows(page.locator("article:visible"), "TIME");
  };
  const unfolded = async (/** @type {Page} */ page) => {
    await page.locator("#failures summary").click();
    await isAbsent(page);
  };
  await withPage(address("two-sites"), unfolded, { javaScriptEnabled: false });
  await withPage(address("two-sites"), async (page) => {
    await page.emulateMedia({ media: "print" });
    await isAbsent(page);
  });
});

test("the axis folds neither harm nor the time up to an RTO", async () => {
  await withPage(address(FLAGSHIP), async (page) => {
    await choose(page, "Lisbon is lost");
    // Users are degraded until 97 min, and the RTO of the pool failover ends at 105 min.
    const folds = await page.locator(".fold").evaluateAll((all) => all.map((node) => Number(node.getAttribute("x"))));
    assert.ok(
      Number(await page.locator(".deadline", { hasText: "pool failover" }).getAttribute("x1")) < Math.min(...folds),
    );
    await page.getByRole("button", { name: "no witness" }).click();
    await page.locator("button.objective.missed").first().click();
    assert.ok((await drag(page, 0.2, 0.7)) - (await drag(page, 0.2, 0.3)) > 1800);
    // No event ends the 3.3 min without patient records.
    await page.goto(address("hospital"));
    await choose(page, "ups@room-1/1");
    await drag(page, 0.2, 0.7);
    await shows(page.locator(".status"), /degraded$/);
  });
});

test("it opens on the worst case of the missed or tightest objective", async () => {
  await withPage(address("hospital"), async (page) => {
    await shows(page.locator(".headline"), "zone basement");
    await shows(page.locator(".failure[aria-current=true] .decides.missed"), "the six are back");
    const others = {
      "ransomware-drill": /^ransomware/,
      "dr-strategies": /^disaster east/,
      "shared-database": /^cache/,
    };
    for (const [name, failure] of Object.entries(others)) {
      await page.goto(address(name));
      await shows(page.locator(".failure[aria-current=true]"), failure);
    }
  });
});

test("every missing feature is named, and no label lies on a curve", async () => {
  await withPage(address("hospital"), async (page) => {
    for (const feature of ["telephones", "pharmacy"]) await shows(page.locator("text.label"), feature);
    await page.goto(address(FLAGSHIP));
    assert.deepEqual(await overlapping(page, "text.label", ".area, .pool:not(.label)"), []);
  });
});

/**
 * The texts that lie on any of the other elements.
 * @param {Page} page
 * @param {string} texts
 * @param {string} others
 */
function overlapping(page, texts, others) {
  return page.locator(texts).evaluateAll((nodes, selector) => {
    const boxes = [...document.querySelectorAll(selector)].map((node) => node.getBoundingClientRect());
    return nodes.flatMap((node) => {
      const range = new Range();
      range.selectNodeContents(node);
      const { left, right, top, bottom } = range.getBoundingClientRect();
      const meets = boxes.some(
        (box) => left < box.right && box.left < right && top + 2 < box.bottom && box.top < bottom - 2,
      );
      return meets ? [node.textContent] : [];
    });
  }, others);
}

test("a backlog is drawn and counted", async () => {
  await withPage(address("shared-database"), async (page) => {
    await choose(page, "worker stops");
    // 50 messages a second arrive for 200 s, and the replay opens halfway.
    await shows(page.locator("[data-users=orders]"), "about 5,000 messages wait");
    await shows(page.locator(".status"), "50 messages/s accepted");
    await shows(page.locator("text.label"), "orders: up to 10,000 messages wait");
    await shows(page.locator("text.label"), "worker, up to 100% as the backlog drains");
  });
});

test("users and messages are not added", async () => {
  await withPage(address("payments"), async (page) => {
    // It opens on the overload, while the portal still waits for the ledger.
    await shows(part(page, "portal@leeds/1"), /▲\s*150%/);
    const ledger = page.locator("[data-service=ledger]");
    for (const share of [0.05, 0.5]) {
      await drag(page, 0.3, share);
      await shows(ledger, "12,000 users + 40 messages/s");
      assert.doesNotMatch(await page.locator("#replay .main").innerHTML(), /12,040/);
    }
  });
});

test("servers that are up but cannot serve, or have no capacity, do not look full", async () => {
  await withPage(address("hospital"), async (page) => {
    const state = (/** @type {string} */ name) => part(page, name).getAttribute("data-state");
    assert.equal(await state("switch/1"), "blocked");
    // Only one room has lost its power, so the service as a whole works.
    await choose(page, "ups@room-1/1");
    assert.deepEqual([await state("switch/1"), await state("switch/2")], ["blocked", "unrated"]);
  });
});

test("a pool that refuses users is overloaded, and so is its design", async () => {
  await withPage(address("kubernetes-three-zones"), async (page) => {
    await shows(part(page, "shop/2"), /▲\s*113%/);
    await shows(page.locator("text.label"), "shop, offered up to 113%, carries 100%");
    await shows(page.locator(".failure[aria-current=true]"), "shop at 113%");
    await page.goto(address("dr-strategies"));
    await page.getByRole("button", { name: /warm standby ?(\d)\/\1 met ?▲ overload/ }).click();
    await shows(page.locator(".objectives .overload"), "300%");
  });
});

test("backups, a delayed replica and the lost period are drawn", async () => {
  await withPage(address("ransomware-drill"), async (page) => {
    await shows(part(page, "orders/datacenter"), "delayed 8 h");
    await shows(page.locator("text.label"), "the writes of the 4 h before the corruption is detected");
    await shows(page.locator(".backup[data-state=idle]"), "nightly");
    await choose(page, "latent ransomware of orders");
    await shows(page.locator(".site", { has: page.locator(".backup[data-state=restoring]") }), "off-site");
    await shows(page.locator(".service"), "restoring from backup nightly");
    await choose(page, "site off-site");
    await shows(page.locator(".backup[data-state=unavailable]"), "nightly");
  });
});

test("an objective states its target and scope, and is dimmed for a failure outside it", async () => {
  await withPage(address("ransomware-drill"), async (page) => {
    const dimmed = page.locator(".objective.uncovered");
    await shows(page.locator(".asks"), "at most 16 h after a scripted incident");
    assert.equal(await dimmed.count(), 0);
    await choose(page, "latent ransomware of orders");
    assert.equal(await dimmed.count(), 2);
    await page.goto(address("dr-strategies"));
    await choose(page, "disaster west");
    assert.equal(await dimmed.count(), 0);
  });
});

test("each failure says how often it occurs", async () => {
  await withPage(address("ransomware-drill"), async (page) => {
    await shows(page.locator(".titles"), "no stated frequency");
    await shows(page.locator("button.failure", { hasText: "latent" }), "once in 20 years");
  });
});

test("a click on a part without a replay shows an equivalent one, and says so", async () => {
  await withPage(address("kubernetes-three-zones"), async (page) => {
    // `node/2` is in the same zone, but hosts a database.
    await part(page, "node/5").click();
    await shows(page.locator(".notice"), "no replay of node/5, so it shows the equivalent node/4");
    await page.goto(address("retail-chain"));
    await part(page, "branch-7").click();
    await shows(page.locator(".notice"), "no replay of branch-7, so it shows the equivalent branch-1.");
  });
});

test("the events of equal sites are merged", async () => {
  await withPage(address("retail-chain"), async (page) => {
    await choose(page, "site hq");
    const event = "store@branch-1 stops after 4 h without router@branch-1 (and 39 others like it)";
    await shows(page.locator(".event .line"), event);
  });
});

test("boxes hide no arrow, zone tags no load, and names and loads fit", async () => {
  await withPage(address("kubernetes-three-zones"), async (page) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    const layer = (/** @type {string} */ selector) =>
      page
        .locator(selector)
        .first()
        .evaluate((node) => Number(getComputedStyle(node).zIndex));
    assert.ok((await layer(".wires")) > (await layer(".service")));
    assert.deepEqual(await overlapping(page, ".tile .empty", ".tile .zone"), []);
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.goto(address(FLAGSHIP));
    const clipped = await page
      .locator(".service b, .tile .empty")
      .evaluateAll((all) => all.filter((node) => node.scrollWidth > node.clientWidth).map((node) => node.textContent));
    assert.deepEqual(clipped, []);
  });
});

test("a server with partitions shows only its load, and the end of degraded service has a tick", async () => {
  await withPage(address("partitions"), async (page) => {
    await choose(page, "storm");
    const server = part(page, "front-end/1");
    assert.equal(await server.locator(".empty").textContent(), "10%");
    assert.match((await server.getAttribute("aria-label")) ?? "", /primary for 2 of 6 partitions/);
    const ticks = await page.locator(".slider .tick + text").allTextContents();
    assert.deepEqual(ticks.slice(0, 3), ["0 s", "5 min", "35 min"]);
  });
});

test("arrows go around the boxes between their ends", async () => {
  await withPage(address("one-pool"), async (page) => {
    for (const name of ["hospital", "retail-chain", FLAGSHIP]) {
      await page.goto(address(name));
      const crossed = await page.locator(".service").evaluateAll((cards) => {
        const paths = /** @type {SVGPathElement[]} */ ([...document.querySelectorAll(".arrow:not(.unused) path")]);
        const points = paths.flatMap((path) =>
          Array.from({ length: 50 }, (_, step) =>
            path
              .getPointAtLength((path.getTotalLength() * step) / 50)
              .matrixTransform(path.getScreenCTM() ?? undefined),
          ),
        );
        return cards.flatMap((card) => {
          const { left, right, top, bottom } = card.getBoundingClientRect();
          return points.some(({ x, y }) => left < x && x < right && top + 2 < y && y < bottom - 2)
            ? [card.dataset.service]
            : [];
        });
      });
      assert.deepEqual(crossed, [], name);
    }
  });
});
