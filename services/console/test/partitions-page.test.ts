// The Partitions page in a real browser, on a console with a fake cluster. Skipped where there is no Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { noUsage } from "@azimuth/operator/capacity-report.ts";
import { heatMap } from "@azimuth/operator/heat/heat-map.ts";
import { backgroundIn } from "@azimuth/operator/status/background-work.ts";
import { assertAccessible } from "./accessibility.ts";
import { needsBrowser } from "./browser.ts";
import { changeNow, middle, openPage } from "./page-fixture.ts";

test("Split asks first, and shows the split under way and then both halves", needsBrowser, async (context) => {
  const { page, split, errors } = await openPage(context, "#partitions");
  await page.dblclick('[aria-label="Split partition 1 in the middle"]');
  await page.click('#confirm :text-is("Cancel")');
  assert.equal(split.underWay, false);
  await page.keyboard.press("Enter");
  await page.click('#confirm :text-is("Split")');
  await page.waitForSelector(".splitting");
  assert.equal(await page.textContent(".splitting"), "splitting → 2 at 8000…");
  assert.equal(await page.locator('[aria-label="Split partition 1 in the middle"]').count(), 0);
  split.done = true;
  await page.waitForSelector('[aria-label="Split partition 2 in the middle"]');
  const cells = (selector: string) => page.locator(`#partitions ${selector}`).allTextContents();
  assert.deepEqual(await cells("code"), ["0000 … 7fff", "8000 … ffff"]);
  assert.deepEqual(await cells("td:nth-child(6)"), ["15", "25"]);
  assert.equal(await page.isEnabled('[aria-label="Split partition 1 in the middle"]'), true);
  assert.equal(await page.locator("#partitions .leader-bar span").count(), 2);
  assert.deepEqual(errors, []);
});

test(
  "the picture of partitions over time is read with the arrow keys, from before a split to after it",
  needsBrowser,
  async (context) => {
    const { page, errors } = await openPage(context, "#partitions");
    const minute = Math.floor(Date.now() / 60_000) * 60_000 - 120_000;
    const whole = {
      partition: 1,
      firstToken: "0000000000000000",
      lastToken: "ffffffffffffffff",
      epoch: 1,
      since: null,
      until: minute + 10_000,
      cells: [[minute, 10_000, 0, 100, 90, 90]] as const,
    };
    const first = {
      ...whole,
      lastToken: "7fffffffffffffff",
      epoch: 2,
      since: minute + 10_000,
      until: null,
      cells: [[minute + 10_000, 10_000, 0, 60, 0, 0]] as const,
    };
    const spans = [whole, first, { ...first, partition: 2, firstToken: middle, lastToken: whole.lastToken }];
    const report = {
      tables: ["Orders"],
      table: "Orders",
      ceiling: { readUnits: 30, writeUnits: 10 },
      spans,
      problems: [],
    };
    const map = heatMap(report, { now: minute + 25_000, rowsMax: 9 });
    await page.route("**/api/heat", (route) => route.fulfill({ json: map }));
    await page.reload();
    await page.waitForSelector("#heat-map .arrow");
    await page.focus("#heat-map");
    for (const key of ["ArrowDown", "ArrowDown", "ArrowLeft"]) await page.keyboard.press(key);
    const reading = async () => (await page.textContent("#heat-reading")) ?? "";
    assert.match(
      await reading(),
      /partition 2 \(hashes 8000 to ffff\): 0 units read and 6 written per second, 60% .*; nothing/,
    );
    await page.keyboard.press("ArrowLeft");
    assert.match(
      await reading(),
      /partition 1 \(hashes 0000 to ffff\): .* 100% of its limit; 90 requests throttled\.$/,
    );
    await page.click("text=Show as a table");
    assert.deepEqual(await page.locator("#heat-table tbody th").allTextContents(), ["1", "2"]);
    assert.deepEqual(errors, []);
  },
);

test("with 2,500 tables the page stays short, and Back returns to the filtered list", needsBrowser, async (context) => {
  const { page, errors } = await openPage(context);
  const names = Array.from({ length: 2_500 }, (_, index) => `Table${1_000 + index}`);
  await changeNow(page, ({ status }) => ({
    status: {
      ...status,
      tables: names,
      partitions: names.map((table, index) => ({ ...status.partitions[0], table, group: index + 1 })),
    },
  }));
  await page.route("**/api/capacity", (route) => route.fulfill({ json: capacityOf(names) }));
  await page.click("#to-partitions");
  await page.waitForSelector('#partition-pages :text-is("1 to 8 of 2,500")');
  await page.waitForSelector('#capacity :text("the 100 busiest of 2,500")');
  assert.equal(await page.locator("#capacity tbody tr").count(), 101);
  assert.ok((await page.evaluate<number>("document.documentElement.scrollHeight")) < 1_400);
  await page.fill("#filter", "table349");
  for (const key of ["Enter", "Enter"]) await page.press('#partition-pages :text("Next")', key);
  assert.equal(await page.textContent(":focus"), "Next");
  await page.click('#partitions summary:has-text("Table3499")');
  await page.getByRole("link", { name: "Show it on the ring" }).click();
  await page.waitForSelector("#locate-page");
  await page.goBack();
  await page.waitForSelector('#partition-pages :text-is("9 to 10 of 10")');
  assert.deepEqual(await page.locator(".table-name").allTextContents(), ["Table3498", "Table3499"]);
  assert.deepEqual(
    errors.filter((error) => !error.startsWith("Failed to load")),
    [],
  );
});

test("Capacity shows the cost of each table, and says when it cannot be read", needsBrowser, async (context) => {
  const { page } = await openPage(context);
  await page.route("**/api/capacity", (route) => route.fulfill({ json: capacityOf(["Orders", "Users"]) }));
  await page.click("#to-partitions");
  await page.waitForSelector("#capacity table");
  // A million reads and writes cost $0.75. A month has 730 such hours, or 15 units of each kind for 730 hours.
  assert.deepEqual(await page.locator("#capacity tbody tr").allInnerTexts(), [
    "Total\t20\t20\t$1.50\t$1095.00\t$17.08",
    "Orders\t10\t10\t$0.75\t$547.50\t$8.54",
    "Users\t10\t10\t$0.75\t$547.50\t$8.54",
  ]);
  await page.route(/api\/(capacity|heat)/, (route) => route.fulfill({ status: 503, json: { error: "It is down." } }));
  await page.reload();
  await page.getByText("The capacity cannot be read. It is down.").waitFor();
  await page.getByText("The heat map cannot be read. It is down.").waitFor();
});

test("the background work is listed while there is some, also on a phone", needsBrowser, async (context) => {
  const { page, errors } = await openPage(context, "#partitions");
  await page.setViewportSize({ width: 390, height: 844 });
  const table = "T".repeat(255);
  let background = [{ kind: "backfill", tables: [table], running: 1, waiting: { slot: 2 } }];
  await changeNow(page, ({ status }) => ({
    status: { ...status, nodes: status.nodes.map((node) => ({ ...node, ...backgroundIn(node.name, { background }) })) },
  }));
  const list = page.getByRole("list", { name: "Background work" });
  await list.waitFor();
  assert.deepEqual(
    await list.locator("li").allTextContents(),
    [1, 2, 3].map((number) => `node-${number}: backfill of ${table}: 1 running, 2 waiting for a slot`),
  );
  await assertAccessible(page, "background work");
  background = [];
  await page.getByText("Background work").waitFor({ state: "detached" });
  assert.deepEqual(errors, []);
});

function capacityOf(names: readonly string[]): object {
  const total = { ...noUsage(), readUnits: 1e6, writeUnits: 1e6 };
  const rate = { readUnits: 10, writeUnits: 10 };
  const usage = { since: 0, sinceStart: total, lastHour: total, lastMinute: rate, busiestMinute: rate };
  const tables = names.map((table) => ({ table, ...usage }));
  return { tables, keys: [], partitions: [], problems: [], sentences: ["Nothing was throttled."] };
}
