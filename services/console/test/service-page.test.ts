// Drives the Cluster page in Chromium while a service is in the zones. The test plays the service's runner.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../../test/wait.ts";
import { assertAccessible } from "./accessibility.ts";
import { needsBrowser } from "./browser.ts";
import { members } from "./scripted-service.ts";
import { assertOnScreen, openServicePage } from "./service-page.ts";

test(
  "on a laptop's screen, one button runs all scenarios, and a failure shows while they run",
  needsBrowser,
  async (context) => {
    const { page, post, runner } = await openServicePage(context);
    runner.members = members.map((each) => ({ ...each, state: "starting" }));
    await page.waitForSelector("#balancer :text-is('0 of 3 in rotation')");
    runner.members = members.map((each, at) => ({ ...each, isRemoved: at === 1 }));
    await page.waitForSelector("#balancer :text-is('2 of 3 in rotation')");
    await assertAccessible(page, "a service");
    await page.getByLabel("Flaw of the shop").selectOption("<b>x</b>");
    await page.getByRole("button", { name: "Try every failure" }).click();
    await page.waitForSelector("#drill .stop");
    const order = await until("the runner has its order", () => runner.order);
    assert.partialDeepStrictEqual(order, { kind: "all", value: "<b>x</b>" });

    const { id } = order;
    const findings = Array.from({ length: 40 }, (_, at) => ({
      tone: at === 0 ? "bad" : "plain",
      sentence: `<i>Lost</i>: ${at} orders.`,
    }));
    await post("drills/progress", { id, name: "all", began: 1, phase: "faults", sentence: "2 of 14", findings });
    await post("drills/upload", { id, offset: 0, text: "<h1>first</h1>", length: 14 });
    await post("drills/upload", { id, offset: 0, text: "<h1>later</h1>", length: 14 });
    const [report] = await Promise.all([
      page.waitForEvent("popup"),
      page.getByRole("link", { name: "Open the report" }).click(),
    ]);
    assert.equal(await report.innerText("h1"), "later");
    await report.close();
    assert.equal(await page.innerText("#drill li.bad"), "<i>Lost</i>: 0 orders.");
    await assertOnScreen(page, ["#users", "#balancer", "#zones", "#timeline svg", "#drill li.bad", "#heal-all"]);
    await assertAccessible(page, "a failed scenario");
    await page.click("#drill .stop");
    await page.waitForSelector("text=all: no verdict");
    await page.setViewportSize({ width: 390, height: 844 });
    await assertAccessible(page, "a phone");
  },
);
