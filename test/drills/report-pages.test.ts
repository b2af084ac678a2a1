// Opens the HTML reports of a drill, of a comparison and of a fault search in Chromium, with long texts that contain markup.
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareVariants } from "@azimuth/drills/judge/compare/comparison.ts";
import { comparisonHtml } from "@azimuth/cli/drills/compare/comparison-report.ts";
import { summarizeRun } from "@azimuth/drills/judge/compare/run-summary.ts";
import { concludeLimit, limitRunOf } from "@azimuth/drills/judge/limit/bisection.ts";
import { limitHtml } from "@azimuth/drills/report/limit/limit-html.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import type { ExploreFinding } from "@azimuth/explore/explore-types.ts";
import { exploreHtml } from "@azimuth/explore/report/explore-html.ts";
import { lostThenRepeated, put, request, start } from "../../tools/drills/test/fixtures.ts";
import { add, lostUpdate, verdictOf } from "../../tools/drills/test/sample-verdict.ts";
import { runVirtual } from "../../tools/drills/test/virtual-service.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { hangMs } from "../wait.ts";

const markup = '"><u>x</u>';
const long = `${markup}${"w".repeat(90)}`;

function drillReport(): string {
  const update = { ...add, ConditionExpression: "#m <> :m", ExpressionAttributeNames: { "#m": long } };
  const values = { ...add.ExpressionAttributeValues, ":m": { S: markup } };
  const verdict = verdictOf(
    [
      request(0, "PutItem", put(5, { [long]: { S: markup } })),
      ...lostUpdate,
      ...[600, 900].flatMap((at) =>
        lostThenRepeated(at, "UpdateItem", { ...update, ExpressionAttributeValues: values }),
      ),
    ].map((each) => ({ ...each, client: long })),
  );
  return reportHtml({
    ...verdict,
    drill: { ...verdict.drill, name: long, description: long },
    warnings: verdict.findings.slice(0, 1),
    notes: [long],
    faults: Array.from({ length: 12 }, (_, number) => ({
      fault: `${long} responses to 20 % of the UpdateItem requests on Things are lost (${number})`,
      processes: [],
      began: start + number * 300,
      ended: start + number * 300 + 200,
      touched: number,
    })),
    guarantees: [{ name: "reads and writes are linearizable", result: "held", message: long, pictures: [] }],
    application: { command: long, output: long, code: 0, signal: null, exitedAt: null },
  });
}

function comparisonReport(): string {
  const run = { ...summarizeRun(verdictOf(lostUpdate)), notes: [long], failures: [long], report: long };
  const faults = [{ fault: long, began: start + 500, ended: start + 2_500 }];
  const variants = [100, 2_000].map((p99Ms) => ({
    name: `${long}${p99Ms}`,
    runs: [0, 10, 20].map((more) => ({ ...run, faults, values: { ...run.values, p99Ms: p99Ms + more } })),
  }));
  return comparisonHtml(compareVariants({ name: long, description: long, variants }));
}

/** Returns the reports of a drill with a service that loses requests and then fails, and of a search for its limit. */
async function serviceReports(): Promise<readonly [string, string]> {
  const request = JSON.stringify({ send: `PUT /${long}/{id}`, verify: `GET /${long}/{id}` });
  const verdict = await runVirtual(
    `name: x\nservice: { run: app }\ntraffic: { requests: [${request}] }
steps: [{ fault: kill, target: az-2, for: 5s }]`,
    ({ now, call, items }) =>
      async ({ method, path }) => {
        if (method !== "PUT") return path === "/health" || items.has(path) ? 200 : 404;
        if ((await call()) && now() < 5_000) items.add(path);
        return now() > 12_000 ? [500, long] : 200;
      },
  );
  const runs = [10, 200, 45, 47].map((value) => ({
    ...limitRunOf(value, verdict, long),
    ...(value < 46 && { result: "passed" as const }),
  }));
  const varied = { name: long, path: [], low: 10, high: 200, unit: "number", step: 1 } as const;
  return [reportHtml(verdict), limitHtml(concludeLimit({ name: long, varied, seed: 1, runs }, true))];
}

function searchReport(): string {
  const call = {
    number: 1,
    title: `UpdateItem on ${long}`,
    details: [long],
    attempts: ["applied, response lost", "ok"],
  };
  const finding = (id: string, summary: string): ExploreFinding => ({
    id,
    summary,
    level: "violation",
    symptom: "check-failed",
    faults: [{ kind: "lost-response", description: long, call }],
    following: [{ ...call, number: 2, attempts: ["InternalServerError"] }],
    followingCount: 3,
    itemCount: 1,
    items: [{ table: long, expected: long, found: null }],
    lines: { expected: [long], found: [] },
    output: long,
    checkOutput: long,
    fix: long,
    sameEffect: [],
    key: id,
    isAccepted: false,
  });
  return exploreHtml(
    {
      faultCounts: { planned: 3, tried: 3 },
      tolerances: [],
      refusedHosts: [],
      sites: [],
      version: 1,
      command: long,
      outcome: "violations",
      exitCode: 1,
      error: null,
      stopped: null,
      masked: [long],
      notes: [long],
      findings: [finding("a", long), finding("b", long), finding("c", "The check failed.")],
      coverage: [{ call, attempts: [{ id: markup, faults: ["lost-response"], result: "violation", reason: null }] }],
      runs: 4,
      durationMs: 900,
      commandMs: 500,
      overheadMs: 100,
    },
    { replayCommand: (id) => `azimuth explore --replay ${id}` },
  );
}

/** Returns the pairs of visible texts whose boxes overlap, and the texts that leave the page. */
const findOverlaps = `(() => {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), boxes = [];
  while (walker.nextNode()) {
    const node = walker.currentNode, range = document.createRange();
    if (node.data.trim() === "" || node.parentElement.closest(".unseen")) continue;
    range.selectNodeContents(node);
    for (const box of range.getClientRects()) boxes.push({ node, box, text: node.data.slice(0, 30) });
  }
  const shared = (one, other, from, to) => Math.min(one[to], other[to]) - Math.max(one[from], other[from]);
  return boxes.flatMap((one, position) => one.box.left < 0 ? [one.text] : boxes.slice(0, position)
    .filter(({ node, box }) => node !== one.node && shared(one.box, box, "left", "right") > 1 && shared(one.box, box, "top", "bottom") > 3)
    .map(({ text }) => text + " | " + one.text));
})()`;

test(
  "the reports are accessible, escape users' text, load nothing, and no label overprints another",
  needsBrowser,
  async (context) => {
    const browser = await openBrowser();
    context.after(() => browser.close());
    const [service, limit] = await serviceReports();
    const reports = [
      ["drill", drillReport(), 3],
      ["search", searchReport(), 2],
      ["comparison", comparisonReport(), 0],
      ["service", service, 0],
      ["limit", limit, 0],
    ] as const;
    for (const [name, html, cards] of reports) {
      const page = await browser.newPage();
      page.setDefaultTimeout(hangMs);
      const requested: string[] = [];
      page.on("request", (each) => requested.push(each.url()));
      await page.setContent(html);
      await page.evaluate('for (const details of document.querySelectorAll("details")) details.open = true');
      assert.deepEqual(
        [await page.locator("u, script").count(), await page.locator(".card .sequence").count()],
        [0, cards],
        name,
      );
      for (const width of [1_440, 360]) {
        await page.setViewportSize({ width, height: 900 });
        await assertAccessible(page, `the ${name} report at ${width} px`);
        assert.deepEqual(await page.evaluate(findOverlaps), [], `the ${name} report at ${width} px`);
      }
      assert.deepEqual(requested, []);
    }
  },
);
