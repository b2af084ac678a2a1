// Mystery incidents in a real browser on a real cluster. Skipped where there is no Chromium.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterNow } from "@azimuth/console/cluster-watch.ts";
import type { RunningView } from "@azimuth/console/incident/incident-view.ts";
import type { SignalsView } from "@azimuth/console/signals/signal-watch.ts";
import type { RequestLog } from "@azimuth/tracing/trace-types.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { eventually, hangMs } from "../wait.ts";

const fileWith = (steps: string): string =>
  `name: secret-name\nload: { kv: 8, keys: 20 }\nsteady: 2s\nrecovery: 1s\nmystery: { within: 0s }\nsteps: [${steps}]`;

test("a mystery incident", needsBrowser, async (context) => {
  await using cluster = await startCluster({ singleProcess: true });
  const api = async <Body>(path: string, body?: object): Promise<Body> => {
    const options = body && {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    };
    return (await (await fetch(`${cluster.console}/api/${path}`, options)).json()) as Body;
  };
  const assertHidden = (text: string) =>
    assert.doesNotMatch(text, /secret-name|killed|SIGKILL|injected|faultEffect|"isCut":true/);

  await context.test("is started, diagnosed, mitigated and debriefed in the browser", async () => {
    await using browser = await openBrowser();
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: "reduce" });
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(error.message));
    page.setDefaultTimeout(hangMs);
    await page.goto(`${cluster.console}/#incident`);
    await page.waitForSelector("#summary.good");
    await assertAccessible(page, "the start of an incident");
    // These seeds give faults of a router, from which only a load balancer could shift the clients away.
    for (const seed of ["5000000002", "5000000004"]) {
      await page.fill("#incident-seed", seed);
      await page.click("#incident-begin");
      await page.waitForSelector(`#incident-start :text("${seed} can be mitigated only with a load balancer")`);
    }
    const buffer = Buffer.from(fileWith("{ fault: kill, target: random node, for: 10min }"));
    await page.setInputFiles("#incident-file", { name: "own.yaml", mimeType: "text/yaml", buffer });
    await page.fill("#incident-seed", "5");
    await page.click("#incident-begin");
    await page.waitForSelector("#incident-declare");

    await page.click("#to-overview");
    const dead = (await page.innerText('#zones .process:has-text("ECONNREFUSED") strong')).trim();
    assert.match(await page.innerText('#zones .process:has-text("ECONNREFUSED")'), /refuses/);
    assertHidden(await page.innerText("body"));
    assert.match(await page.innerText("#faults"), /hidden/);
    for (const path of ["now", "history", "faults", "signals", "drills/runs", "incident/debrief"]) {
      assertHidden(JSON.stringify(await api(path)));
    }
    await assertAccessible(page, "the cluster during an incident");

    await page.click("#incident-banner a");
    await page.waitForSelector(`#incident-signals :text("${dead} does not respond")`);
    assert.deepEqual(await page.locator("#incident-controls .solid").allInnerTexts(), ["I see a problem"]);
    await page.click("#incident-declare");
    await page.waitForSelector("#incident-answer .solid");
    await page.click(':text-is("Get a hint")');
    assert.match(await page.innerText("#incident-hints li"), /whether every process responds/);
    for (const [form, name] of [
      ["#incident-answer", "dead"],
      ["#incident-mitigate", "restart"],
    ] as const) {
      await page.selectOption(`${form} [name=name]`, name);
      await page.selectOption(`${form} [name=where]`, dead);
      await page.click(`${form} button`);
    }
    await page.waitForSelector('#incident-actions :text("applied")');
    assertHidden(JSON.stringify(await api("history")));
    await assertAccessible(page, "a running incident");

    await page.waitForSelector("#incident-signals .plot .before-incident", { state: "attached" });
    const { began } = await api<{ began: number }>("incident");
    await page.route("**/api/signals", async (route) => {
      const alerts = [{ name: "NodeSlow", summary: "It is slow.", start: 0, end: null }];
      const signals = await api<SignalsView>("signals");
      const times = [-300_000, 5_000, 25_000, 30_000].map((ms) => began + ms);
      const series = [{ name: "node-1", labels: {}, values: [9, 5, 0.08, 0.02] }];
      const panels = signals.panels.map((panel) => ({ ...panel, series: panel.id === "sync" ? series : [] }));
      await route.fulfill({ json: { ...signals, times, panels, alerts } });
    });
    await page.waitForSelector('#incident-signals :text-is("NodeSlow: earlier")');
    const sync = page.getByRole("table", { name: "Sync time" });
    assert.deepEqual(await sync.locator("td").allInnerTexts(), ["20 ms", "80 ms"], "earlier values set no peak");
    await page.unrouteAll({ behavior: "wait" });

    await page.evaluate("scrollTo(0, 600)");
    await page.click("#incident-end");
    assert.equal(await page.innerText("#incident-grade"), "Diagnosis: correct");
    await page.waitForSelector("#incident-begin:enabled");
    assert.equal(await page.evaluate("scrollY"), 0);
    assert.match(await page.innerText("#incident-check"), /check (passed: .+|failed\. .+|has no verdict\. .+)\.$/);
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.click(':text-is("Download the debrief")'),
    ]);
    assert.match(
      readFileSync(await download.path(), "utf8"),
      new RegExp(
        `secret-name, seed 5[^]*alert: \\d[^]*diagnose: \\d[^]*Z Fault: ${dead} is killed[^]*Z Mitigation: Restart ${dead}`,
      ),
    );
    const report = await page.getAttribute("#incident-debrief a[target]", "href");
    assert.match(await (await fetch(`${cluster.console}/${report}`)).text(), new RegExp(`${dead} is killed`));
    assert.match(JSON.stringify(await api("history")), new RegExp(`${dead} is killed`));
    await page.setViewportSize({ width: 390, height: 800 });
    await assertAccessible(page, "a debrief");

    await page.click('#incident-list :text-is("secret-name, seed 5")');
    await api("incident", { name: "dead-node" });
    await page.reload();
    await page.waitForSelector("#incident-banner");
    assert.equal(await page.innerText("#incident-debrief h2"), "Debrief: secret-name, seed 5");
    assert.equal(await page.isVisible("#incident-list"), false);
    const { began: second } = await api<{ began: number }>("incident");
    await page.goto(`${cluster.console}/#incident/incident-${Math.round(second)}`);
    await page.getByText("This incident is still running").waitFor();
    await api("incident/end", {});
    await page.waitForSelector("#incident-list li:nth-child(2)");
    await page.goto(`${cluster.console}/#incident/unknown`);
    await page.getByText("There is no such debrief").waitFor();

    await page.click('nav :text-is("Lab")');
    await page.click('header a:text-is("Console")');
    await page.waitForSelector("#to-incident");
    assert.deepEqual(errors, []);
  });

  await context.test("hides its faults in requests and traces, refuses others, and heals at its end", async () => {
    await api("incident", {
      document: fileWith(
        "{ fault: cut, target: node-3, for: 10min }, " +
          "{ at: 0s, fault: responses, effect: lost, percent: 50, target: random router, for: 10min }",
      ),
    });
    await eventually(async () => {
      const { requests } = await api<RequestLog>("request-log", { order: "newest" });
      const lost = requests.find(({ status }) => status === 0);
      assert.equal(lost?.fault, null);
      const trace = JSON.stringify(await api("trace", { requestId: lost.requestId }));
      assert.match(trace, /ended without a response/);
      assertHidden(trace);
    });
    const during = await api<ClusterNow>("now");
    assertHidden(JSON.stringify([during.status, during.incident]));
    assert.deepEqual([during.faults, during.seenFaults.filter(({ ended }) => ended === null)], [[], []]);
    assert.deepEqual(await api("kill", { target: "node-1" }), {
      error: "A mystery incident is in progress: end it first.",
    });
    assert.match(
      JSON.stringify(await api("incident/answer", { name: "dead", where: ["node-9"] })),
      /needs one of the places/,
    );
    await api("incident/end", {});
    const { faults, status } = await api<ClusterNow>("now");
    assert.deepEqual([faults, status.tables.filter((name) => !name.startsWith("$"))], [[], []]);
  });

  await context.test("is listed as not mitigated if it ends while its clients fail", async () => {
    await api("incident", {
      document: fileWith(
        "{ fault: responses, effect: InternalServerError, percent: 50, target: router-1, for: 10min }",
      ),
    });
    // The first failure alone may not count as an effect of the fault.
    await eventually(async () => assert.match((await api<RunningView>("incident")).clients, /, [2-9]\d of the/));
    await api("incident/end", {});
    await using browser = await openBrowser();
    const page = await browser.newPage();
    page.setDefaultTimeout(hangMs);
    for (const [name, outcome] of [
      ["drills", ".report summary strong"],
      ["incident", "#incident-list strong"],
    ] as const) {
      await page.goto(`${cluster.console}/#${name}`);
      const newest = page.locator(outcome).first();
      assert.deepEqual([await newest.innerText(), await newest.getAttribute("class")], ["Not mitigated", "bad"], name);
    }
    await page.click("#to-overview");
    assert.equal(await page.innerText("#drill .verdict.bad h3"), "secret-name: not mitigated");
  });
});
