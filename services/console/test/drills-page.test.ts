// Drives the Drills page in Chromium, against a console with a scripted agent and router.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { startHttpServer } from "@azimuth/operator/http-server.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { createConsole, pageHeaders } from "../src/console.ts";
import { assertAccessible } from "./accessibility.ts";
import { needsBrowser, openBrowser, pageFiles } from "./browser.ts";

const text = `name: long-kill
description: A <b>zone</b> is down.
steady: 100ms
steps: [{ fault: kill, target: az-1, for: 50s }, { fault: kill, target: az-2, for: 5s }]`;

const fetchJson: FetchJson = async (url) => {
  const body = url.startsWith("http://agent:1/")
    ? { processes: [], faults: [] }
    : url.endsWith("/status")
      ? { endpoint: "http://127.0.0.1:8000", region: "eu-west-1" }
      : url.endsWith("/bootstrap-credentials")
        ? { accessKeyId: "A", secretAccessKey: "B" }
        : { router: "router-1", run: "1", detail: "full", now: Date.now(), missed: 0, requests: [] };
  return { kind: "reply", status: 200, body };
};

test(
  "a built-in drill is run from its description, shows its stages, and leaves a report",
  needsBrowser,
  async (context) => {
    const handler = createConsole(
      {
        clock: createRealClock(),
        random: createSeededRandom("1"),
        fetchJson,
        metrics: async () => "",
        builtInDrills: () => [
          { name: "long-kill", text },
          { name: "regions", text: "name: regions\nregions: 2" },
        ],
        pageFiles,
      },
      {
        cluster: "test",
        nodes: [],
        routers: parseMembers("router-1==router:1"),
        agents: ["agent:1"],
        timeoutMs: 100,
        actionTimeoutMs: 100,
      },
    );
    const server = await startHttpServer({
      listen: "127.0.0.1:0",
      port: "console",
      headers: pageHeaders,
      failed: (error) => assert.fail(String(error)),
      handler,
    });
    const browser = await openBrowser();
    context.after(async () => {
      await handler({ method: "POST", path: "/api/drills/stop", headers: {}, body: {} });
      await browser.close();
      await server.close();
    });
    const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
    await page.goto(`http://${server.address}/#drills`);
    assert.match(
      await page.innerText(".built-in li"),
      /A <b>zone<\/b> is down\.\s+az-1 is killed for 50 s · az-2 is killed for 5 s/,
    );
    assert.equal(await page.isDisabled('[aria-label="Run regions"]'), true);
    assert.match(await page.innerText(".built-in li:last-child"), /needs 2 regions, and the cluster has 1/);

    const held = Promise.withResolvers<void>();
    let starts = 0;
    await page.route("**/api/drills", async (route) => {
      if (route.request().method() === "POST" && ++starts === 1) await held.promise;
      await route.continue();
    });
    await page.dblclick('[aria-label="Run long-kill"]');
    await page.waitForSelector('[aria-label="Run long-kill"][aria-busy]');
    await page.keyboard.press("Enter");
    held.resolve();
    await page.waitForSelector('.stages [aria-current]:has-text("az-1 is killed for 50 s") progress[max="50000"]');
    assert.match(
      await page.innerText(".stages"),
      /steady state\s+done.*az-1 is killed for 50 s\s+running.*az-2 is killed for 5 s\s+waiting/s,
    );
    assert.equal(await page.isDisabled('[aria-label="Run long-kill"]'), true);
    assert.deepEqual([starts, await page.locator("[role=alert]:visible").count()], [1, 0]);
    await assertAccessible(page, "a running drill");
    await page.click("#drills-page .stop");
    assert.match(
      await page.innerText(".report"),
      /^No verdict long-kill .* from the console\s+The drill was stopped early\./,
    );
    await assertAccessible(page, "a past drill");
    const [report] = await Promise.all([page.waitForEvent("popup"), page.click(".report > a")]);
    assert.equal(await report.innerText("h1"), "long-kill");

    await report.goto(`${report.url()}0`);
    assert.match(await report.innerText("main"), /not available.*only in its memory, so a restart removes them/s);
    await assertAccessible(report, "a missing report");
    await page.goto(`http://${server.address}/#drills/console-1-1`);
    assert.match(await page.innerText("#drills-page .gone"), /does not have the drill.*keeps the last 20 drills/);
  },
);
