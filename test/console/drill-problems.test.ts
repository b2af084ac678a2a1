// Looks at a drill's problems in Chromium on a laptop's screen, in the console and in the HTML reports. The command's
// own publisher sends them over HTTP, and the test plays the runner. AZIMUTH_SCREENSHOTS names a folder for pictures.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { ScenarioPublisher } from "@azimuth/cli/drills/publish-scenarios.ts";
import { allHtml } from "@azimuth/drills/report/all/all-html.ts";
import { judgeRecheck } from "@azimuth/drills/judge/all/recheck.ts";
import { scenarios } from "@azimuth/drills/spec/scenarios.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import type { RunningDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import type { Page } from "playwright-core";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { assertOnScreen, openServicePage } from "../../services/console/test/service-page.ts";
import { hangMs } from "../wait.ts";
import { failed, offered, resultWith } from "./sample-problems.ts";

const headlines = [
  [0, "No problems"],
  [3, "3 problems"],
  [15, "13 problems, and 2 accepted"],
] as const;

async function look(page: Page, name: string): Promise<void> {
  const folder = process.env["AZIMUTH_SCREENSHOTS"];
  for (const colorScheme of folder === undefined ? [] : (["light", "dark"] as const)) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(folder ?? "", `${name}-${colorScheme}.png`) });
  }
  // The charts of a report have thousands of bars, on which axe would spend most of its time.
  await page.evaluate(
    "document.querySelectorAll('figure.timeline svg[role=img]').forEach((svg) => svg.replaceChildren())",
  );
  await assertAccessible(page, name);
}

async function setUp(context: TestContext) {
  const { page, url, runner } = await openServicePage(context, { scenarios: offered });
  const send = createFetchJson();
  const fetchJson: typeof send = (to, options) => send(to, { ...options, timeoutMs: hangMs });
  const publish = (drillId?: string, only?: string): ScenarioPublisher => {
    const publisher = new ScenarioPublisher(
      { clock: createRealClock(), random: createSeededRandom(1), fetchJson },
      { url, drillId },
      scenarios.filter(({ name }) => name === (only ?? name)),
      failed.drill,
    );
    context.after(() => publisher.close());
    return publisher;
  };
  /** Presses a button, and returns the order that the runner gets. */
  const press = async (name: string) => {
    await page.getByRole("button", { name, exact: true }).click();
    while (runner.order === undefined || runner.order.id === runner.endedId) await wait(50);
    return runner.order;
  };
  return { page, runner, publish, press };
}

test(
  "the reports lead with the problems, three fit on the screen, and one click shows the evidence",
  needsBrowser,
  async (context) => {
    const browser = await openBrowser();
    context.after(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
    page.setDefaultTimeout(hangMs);
    for (const [count, headline] of headlines) {
      await page.setContent(allHtml(resultWith(count)));
      await look(page, `report-${count}`);
      assert.equal(await page.innerText("h1"), "Drill of shop");
      assert.equal(await page.innerText("h2"), `${count === 0 ? "Passed" : "Failed"}. ${headline}`);
      await assertOnScreen(page, count === 0 ? ["table.scenarios"] : ["#problem-1", "#problem-3"]);
    }
    assert.match(
      await page.innerText("#problem-15"),
      /accepted\s+src\/orders.js:55, PutItem on Charges.*--recheck 15/s,
    );
    assert.equal(await page.innerText(".fix code"), "{ abortSignal: <i>timeout</i> }");
    await page.getByRole("link", { name: "Problem 12", exact: true }).click();
    await assertOnScreen(page, ["#problem-12"]);

    await page.setContent(reportHtml({ ...failed, problems: resultWith(3).problems }));
    await page.evaluate("scrollTo(0, 0)");
    await look(page, "report-of-one-drill");
    assert.equal(await page.innerText("h1"), "errors on shop");
    await assertOnScreen(page, ["#problem-1", "#problem-3"]);
    await page.getByRole("link", { name: "Evidence of problem 2" }).click();
    await assertOnScreen(page, ["#evidence-2 .pair", "#evidence-2 svg[role=img]"]);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.setContent(allHtml(resultWith(3)));
    await look(page, "report-phone");
  },
);

test("both pages of the console lead with the problems, and three fit on the screen", needsBrowser, async (context) => {
  const { page, runner, publish, press } = await setUp(context);
  for (const [count, headline] of headlines) {
    const { id } = await press("Try every failure");
    await publish(id).finish(resultWith(count));
    runner.endedId = id;
    for (const name of ["overview", "drills"]) {
      await page.click(`#to-${name}`);
      await page.waitForSelector(`#${name}-page:has(.service-form) .results-head:has([href$="${id}"])`);
      await look(page, `console-${name}-${count}`);
      assert.equal(await page.innerText(`#${name}-page .results-head h2`), `shop: ${headline}`);
      const parts = count === 0 ? [".scenarios"] : ['[data-number="1"]', '[data-number="3"]'];
      await assertOnScreen(
        page,
        parts.map((part) => `#${name}-page ${part}`),
      );
    }
  }
  assert.equal(await page.innerText("#drills-page .fix code"), "{ abortSignal: <i>timeout</i> }");
  await page.getByRole("link", { name: "Problem 15", exact: true }).click();
  assert.match(await page.innerText("li:focus"), /accepted\s+src\/orders.js:55, PutItem on Charges/);
  await page.setViewportSize({ width: 390, height: 844 });
  await look(page, "console-phone");
});

test(
  "a problem has its evidence while the run goes on, and can then be checked again",
  needsBrowser,
  async (context) => {
    const { page, runner, publish, press } = await setUp(context);
    const { id } = await press("Try every failure");
    const publisher = publish(id);
    publisher.update(
      resultWith(
        2,
        offered.slice(0, 3).map(({ name }) => name),
      ),
    );
    publisher.begin(3, failed.drill, { events: [] } as unknown as RunningDrill);
    await page.waitForSelector("#drill tr[aria-current]");
    await look(page, "console-overview-running");
    await page.click("#to-drills");
    const [report] = await Promise.all([
      page.waitForEvent("popup"),
      page.getByRole("link", { name: "Evidence of problem 2" }).click(),
    ]);
    await report.waitForLoadState();
    await look(report, "report-evidence");
    await assertOnScreen(report, ["#evidence-2 .pair", "#evidence-2 .places", "#evidence-2 svg[role=img]"]);
    assert.match(
      await report.innerText("#evidence-2"),
      /A faulty request.*<h1>queue full.*was lost.*A normal request.*at src\/server.js:12.*<script>boom.*Scenario: DynamoDB goes silent/s,
    );
    assert.match(await report.innerText(".lead"), /Running\. 2 problems so far.*12 still to come/s);
    assert.doesNotMatch((await report.content()) + (await page.content()), /azimuth drill all/);
    await report.close();
    await look(page, "console-drills-running");
    const text = await page.innerText("#drills-page");
    assert.match(text, /goes silent\s+failed\s+2\s.*DynamoDB fails\s+running\s.*DynamoDB throttles\s+waiting/s);
    assert.equal(text.match(/is cut off/g)?.length, 1);
    await publisher.finish(resultWith(3));
    runner.endedId = id;

    const only = "silence";
    await page.getByRole("combobox", { name: "Flaw of the shop" }).selectOption("write-behind");
    const order = await press("Check again: problem 2");
    assert.partialDeepStrictEqual(order, {
      kind: "all",
      only,
      recheck: { drill: id, problem: 2 },
      value: "write-behind",
    });
    const { problems: earlier } = resultWith(3);
    await publish(order.id, only).finish(judgeRecheck({ problem: earlier[1]!, earlier }, resultWith(3, [only])));
    runner.endedId = order.id;
    await page.waitForSelector("#drills-page:has(.service-form) h2:has-text('shop: Problem 2 is still there.')");
    await page.getByRole("link", { name: "Problem 2", exact: true }).click();
    assert.match(await page.innerText("li:focus"), /^2\. The service does not recover/);
    await page.getByRole("link", { name: "Earlier results" }).click();
    await page.waitForSelector("#drills-page h2:has-text('3 problems')");
    await page.getByRole("combobox", { name: "Scenario" }).selectOption("DynamoDB throttles");
    await page.click("#to-overview");
    assert.partialDeepStrictEqual(await press("Run the scenario"), { kind: "all", only: "throttling" });
  },
);

test(
  "a terminal's run with more problems than one request holds shows the first, with their commands",
  needsBrowser,
  async (context) => {
    const { page, publish } = await setUp(context);
    const all = resultWith(100);
    const problems = all.problems.map((each) => ({ ...each, summary: "語".repeat(350) }));
    await publish().finish({ ...all, service: "node other.js", problems });
    await page.click("#to-drills");
    const omitted = Number(/\d+/.exec(await page.innerText("#drills-page .omitted")));
    assert.equal(await page.locator("#drills-page [data-number]").count(), 100 - omitted);
    assert.match(await page.innerText('#drills-page [data-number="15"]'), /azimuth drill all --recheck 15/);
    assert.equal(await page.getByRole("button", { name: "Check again" }).count(), 0);
    const [report] = await Promise.all([
      page.waitForEvent("popup"),
      page.getByRole("link", { name: "Problem 100", exact: true }).click(),
    ]);
    assert.match(await report.innerText(":target h3"), /^100\. /);
  },
);
