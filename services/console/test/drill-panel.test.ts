// Drives the drill's controls and its verdict on the Cluster page in Chromium, with scripted views of the drill.
import assert from "node:assert/strict";
import { test } from "node:test";
import { needsBrowser } from "./browser.ts";
import { changeNow, openPage } from "./page-fixture.ts";

test("after Start the focus goes to Heal and check, as soon as that is there", needsBrowser, async (context) => {
  const { page } = await openPage(context);
  await page.waitForSelector("#drill .start button:enabled");
  let phase: string | null = null;
  await page.route("**/api/now", async (route) => {
    const response = await route.fetch();
    const drill =
      phase === null
        ? null
        : {
            name: "Manual drill",
            description: "",
            isByHand: true,
            load: null,
            phase,
            sentence: "",
            began: 0,
            until: null,
            outcome: null,
            findings: [],
          };
    await route.fulfill({ response, json: { ...((await response.json()) as object), drill } });
  });
  await page.route("**/api/drills", async (route) => {
    phase = "preparing";
    await route.fulfill({ json: {} });
  });
  await page.focus("#drill .start button:enabled");
  await page.keyboard.press("Enter");
  await page.waitForSelector("#drill .stop");
  phase = "steady";
  await page.waitForSelector("#drill .check:focus");
});

test("a long verdict hides no control in a box on a low screen", needsBrowser, async (context) => {
  const { page } = await openPage(context);
  await page.setViewportSize({ width: 1280, height: 800 });
  const findings = Array.from({ length: 20 }, (_, at) => ({ tone: "bad", sentence: `Finding ${at}` }));
  await changeNow(page, ({ status }) => ({
    drill: { name: "Manual drill", source: "console", began: status.at, stages: [], outcome: "failed", findings },
  }));
  await page.waitForSelector(".is-low .verdict details[open]");
  assert.equal(await page.locator("#happened").evaluate((box) => box.scrollHeight - box.clientHeight), 0);
});

test(
  "a pass does not stay beside a zone that is down, and a zone that nothing controls offers no Kill",
  needsBrowser,
  async (context) => {
    const { page, states } = await openPage(context);
    const drill = { name: "fares", source: "command line", began: 0, outcome: "passed", findings: [] };
    await changeNow(page, ({ status }) => ({
      drill,
      status: { ...status, nodes: status.nodes.map((node) => ({ ...node, controllable: false })) },
    }));
    await page.waitForSelector("#drill .verdict.good");
    states.set("node-2", "killed");
    await page.waitForSelector(".zone.down");
    assert.deepEqual(
      [await page.locator("#drill .verdict").count(), await page.locator('[aria-label="Kill az-2"]').count()],
      [0, 0],
    );
  },
);

test(
  "the verdict of a drill from the command line is collapsed, and a long key in it wraps",
  needsBrowser,
  async (context) => {
    const { page } = await openPage(context);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.route("**/api/now", async (route) => {
      const response = await route.fetch();
      const drill = {
        name: "fares",
        source: "command line",
        began: 0,
        outcome: "failed",
        findings: [{ tone: "bad", sentence: "W".repeat(300) }],
      };
      await route.fulfill({ response, json: { ...((await response.json()) as object), drill } });
    });
    await page.waitForSelector("#drill .verdict h3");
    assert.equal(await page.isVisible("#drill .verdict li"), false);
    await page.click("#drill .verdict summary");
    const box = await page.locator("#drill .verdict li").boundingBox();
    assert.ok(box !== null && box.x + box.width <= 390, JSON.stringify(box));
  },
);

test(
  "a verdict from an earlier day is collapsed, and leaves the controls on the screen",
  needsBrowser,
  async (context) => {
    const { page } = await openPage(context);
    const findings = [{ tone: "bad", sentence: "A call failed." }];
    const drill = {
      id: "console-1",
      name: "old",
      source: "console",
      began: 0,
      stages: [],
      outcome: "failed",
      findings,
    };
    await changeNow(page, () => ({ drill }));
    await page.waitForSelector("#drill .verdict h3");
    assert.equal(await page.isVisible("#drill .verdict li"), false);
  },
);
