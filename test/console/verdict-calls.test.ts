// Compares the calls in a drill's verdict with those in the timeline, in a real browser and on a real cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { eventually, hangMs } from "../wait.ts";

test("the timeline has as many calls as the verdict of a built-in load", needsBrowser, async () => {
  await using cluster = await startCluster({ inMemory: true });
  await using browser = await openBrowser();
  const page = await browser.newPage();
  page.setDefaultTimeout(hangMs);
  await page.goto(cluster.console);
  await page.getByRole("button", { name: "Start", exact: true }).click();
  await page.getByRole("button", { name: "Heal and check" }).click();
  const calls = /None of (\d+) (?:recorded )?calls failed/.exec(await page.innerText("#drill .verdict"))?.[1];
  // The timeline ends with the last complete second.
  await page.waitForTimeout(3_000);
  const expected = new RegExp(`: ${calls} calls succeeded`);
  const label = async () => (await page.getAttribute("#timeline svg", "aria-label")) ?? "";
  await eventually(async () => assert.match(await label(), expected), { limitMs: 30_000 });
});
