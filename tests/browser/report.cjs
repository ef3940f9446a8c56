// The HTML report in a real browser. `.ci/report` writes the pages and runs this file.
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { after, test } = require("node:test");
const { pathToFileURL } = require("node:url");
const { chromium } = require("playwright-core");

const browser = chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
});
after(async () => (await browser).close());

// The page's security policy is off, so that it cannot hide a request or a missing escape.
function pageTest(title, name, options, check) {
  test(title, async () => {
    const page = await (await browser).newPage({
      offline: true,
      bypassCSP: true,
      javaScriptEnabled: false,
      ...options,
    });
    const url = pathToFileURL(`${process.env.PAGES}/${name}.html`).href;
    const requests = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(url);
    await check(page);
    assert.deepEqual(requests, [url]);
    await page.close();
  });
}

function assertHas(text, ...parts) {
  for (const part of parts) assert.ok(text.replace(/\s+/g, " ").includes(part), `no "${part}" in:\n${text}`);
}

pageTest("choosing a failure shows its diagram, load chart and timeline", "two-sites", {}, async (page) => {
  // A locator that matches several panels throws.
  const panel = page.locator("article:visible");
  const figure = (name) => panel.getByRole("figure", { name }).textContent();
  assertHas(await figure("Topology"), "after site dc1 fails", "DOWN", "0 → 1,200 users", "150%");
  await page.locator("label", { hasText: "app@dc1/1" }).click();
  assertHas(await figure("Topology"), "app@dc1/1", "100%");
  assertHas(await figure("Load"), "app@dc1/1");
  assertHas(await panel.locator("table").last().innerText(), "TIME", "app@dc1/1");
  await page.keyboard.press("ArrowRight");
  assert.doesNotMatch(await panel.locator("h3").innerText(), /app@dc1\/1/);
});

pageTest("the summary prints on page 1, and the details after it", "two-sites", {}, async (page) => {
  for (const format of ["A4", "Letter"]) {
    const text = execFileSync("pdftotext", ["-layout", "-", "-"], {
      input: await page.pdf({ format }),
      encoding: "utf8",
    });
    const [first, ...later] = text.split("\f");
    assertHas(first, "misses 1 of 2", "Contents", "PASS", "FAIL", "downtime/year", "Top risks", "Key assumptions");
    assertHas(first, "on-call time to decide: 10 min");
    assert.doesNotMatch(first, /zone MTBF|services\./);
    assertHas(later.join(""), "IF A SITE IS DESTROYED");
    // A missed objective puts the chart of all objectives in the place of the availability chart.
    assertHas(first, "FAIL: this design misses", "min a year");
    assert.match(later.join(""), /99\.9+\d*%/);
    assertHas(later[0], "Normal operation");
    assertHas(
      later.join(""),
      "full-size DR",
      "State after site dc1 fails",
      "downtime/year",
      "DEFAULTS USED",
      "assume.server.mtbf",
    );
  }
});

pageTest(
  "the conclusion, a chart and the contents are on the first screen",
  "two-sites",
  { viewport: { width: 1280, height: 800 } },
  async (page) => {
    for (const part of [".verdict", "figure", "nav"]) {
      const box = await page.locator(`#summary ${part}`).first().boundingBox();
      assert.ok(box.y + box.height <= 800, `${part} ends at ${box.y + box.height}`);
    }
    await page.locator("nav a", { hasText: "Topology" }).click();
    assert.ok(Math.abs((await page.locator("#topology").boundingBox()).y) < 50);
  },
);

pageTest(
  "the printout begins with the verdict, the topology and the failure of the replay",
  "lync-paired-datacenters",
  { javaScriptEnabled: true },
  async (page) => {
    const print = async () =>
      execFileSync("pdftotext", ["-", "-"], { input: await page.pdf({ format: "A4" }), encoding: "utf8" });
    const text = await print();
    const [first, second] = text.split("\f");
    assertHas(first, "meets all 7 objectives");
    assertHas(second, "Normal operation", "site lisbon fails");
    assert.doesNotMatch(text, /^(WORSE|BETTER|CAUSES OF DOWNTIME)|Appendix/m);
    await page.locator("button.failure", { hasText: "edge@porto/1" }).click();
    assertHas((await print()).split("\f")[1], "edge@porto/1 fails");
  },
);

pageTest("names stay text", "markup", { javaScriptEnabled: true }, async (page) => {
  assert.equal(await page.title(), "</title><script>document.title = 'ran'</script>");
  assert.equal(await page.locator("img, iframe, a:not(nav a), i, s, u, em, [onerror]").count(), 0);
  // The data and the script of the replay.
  assert.equal(await page.locator("script").count(), 2);
  assertHas(await page.locator("#topology svg").textContent(), '<i>"east"', "<s>|wan|", "<u>staff", '<em>"]&amp;');
  assertHas(await page.locator("body").innerText(), '"><img src=x>', "<iframe>", "<!-- larger", "<a href=x>");
});

pageTest(
  "a result of 0.2 gives a page, which fits a phone",
  "v0.2",
  { viewport: { width: 400, height: 800 } },
  async (page) => {
    assertHas(await page.locator("#summary").innerText(), "staff", "downtime/year");
    assertHas(await page.locator("article:visible").innerText(), "TIME");
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 400);
  },
);
