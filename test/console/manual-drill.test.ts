// Ends manual drills from the Cluster page in Chromium. The cluster is a mock, whose clock runs while the test waits.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { createConsole, pageHeaders } from "@azimuth/console/console.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { startHttpServer } from "@azimuth/operator/http-server.ts";
import { needsBrowser, openBrowser, pageFiles } from "../../services/console/test/browser.ts";
import type { Cell } from "../verdicts/matrix.ts";
import { MockCluster } from "../verdicts/mock-cluster.ts";
import { startApplication } from "../verdicts/planted-application.ts";

/** Returns the text of the verdict. `cell` says which calls are slow, and when. */
async function verdictOf(
  context: TestContext,
  { hasFault, cell }: { hasFault: boolean; cell?: Cell },
): Promise<string> {
  const cluster = new MockCluster();
  const { clock, random, service } = cluster;
  const fetchJson: FetchJson = async (url, options) => {
    if (url.endsWith("/bootstrap-credentials")) return { kind: "reply", status: 200, body: service.credentials };
    if (!url.endsWith("/status") || url.includes("node-")) return cluster.fetchJson(url, options);
    return { kind: "reply", status: 200, body: { endpoint: service.endpoint, region: service.region } };
  };
  const handler = createConsole(
    { clock, random, fetchJson, metrics: async () => "", builtInDrills: () => [], pageFiles },
    { ...cluster.members, balancer: service.endpoint, timeoutMs: 100, actionTimeoutMs: 100 },
  );
  const failed = (error: unknown) => assert.fail(String(error));
  const server = await startHttpServer({
    listen: "127.0.0.1:0",
    port: "console",
    headers: pageHeaders,
    failed,
    handler,
  });
  const browser = await openBrowser();
  context.after(() => browser.close().then(() => server.close()));
  const page = await browser.newPage();
  await page.goto(`http://${server.address}`);
  const pass = (ms: number) => cluster.until(sleep(clock, ms), 50);
  const press = async (name: string, path: string) => {
    await Promise.all([
      page.waitForResponse(`**/api/${path}`),
      page.getByRole("button", { name, exact: true }).click(),
    ]);
  };
  await page.waitForSelector("#drill .start button:enabled");
  await page.getByLabel("Workload for a manual drill").selectOption("my own application");
  await press("Start", "drills");
  startApplication(cluster, { damage: "is slow", cell, intervalMs: 50 });
  await pass(4_000);
  if (hasFault) await cluster.inject({ kind: "pause", target: "node-2", forMs: 4_000 });
  await pass(4_000);
  await press("Heal and check", "drills/check");
  await cluster.until(
    Promise.resolve(handler({ method: "POST", path: "/api/drills/verdict", headers: {}, body: {} })),
    50,
  );
  await pass(2_000);
  return page.innerText("#drill .verdict");
}

test("a manual drill passes if the calls recover", needsBrowser, async (context) => {
  assert.match(await verdictOf(context, { hasFault: true }), /^Manual drill: passed.*Recovered/s);
});

test("a manual drill fails if the calls do not recover, although none has failed", needsBrowser, async (context) => {
  const cell = { extent: "all", time: "after", company: "alone" } as const;
  assert.match(
    await verdictOf(context, { hasFault: true, cell }),
    /^Manual drill: failed.*None of \d+ calls failed.*Not recovered/s,
  );
});

test("a manual drill without a fault has no verdict", needsBrowser, async (context) => {
  assert.match(await verdictOf(context, { hasFault: false }), /^Manual drill: no verdict.*no fault.*None of \d+/is);
});
