// The console's tour in a real browser on a real cluster, and the pages that it leads to. What the page says is compared
// with the cluster's status. Skipped where there is no Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { eventually, hangMs } from "../wait.ts";

test("the console of an empty cluster", needsBrowser, async (context) => {
  await using cluster = await startCluster({ singleProcess: true, partitionsPerTable: 2 });
  await using browser = await openBrowser();
  const client = new DynamoDB(cluster.clientOptions);
  context.after(() => client.destroy());
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, reducedMotion: "reduce" });
  page.setDefaultTimeout(hangMs);
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  const status = async () => await (await fetch(`${cluster.console}/api/status`)).json() as ClusterStatus;
  const partitionsOf = async (name: string) => (await status()).partitions.filter(({ table }) => table === name);
  const groupWithItem = async (name: string) => {
    const find = async () => (await partitionsOf(name)).find(({ items }) => items === 1)?.group;
    let group: number | undefined;
    await eventually(async () => assert.ok(group = await find()));
    return group;
  };
  const killed = async () => (await status()).nodes.filter(({ state }) => state === "killed").map(({ name }) => name);
  const press = (label: string) => page.click(`#tour-next:has-text("${label}")`);
  /** Runs a step, and returns the text of its result. */
  const step = async (label: string): Promise<string> => {
    const done = await page.locator("#tour-steps a").count() % 8;
    await press(label);
    await page.waitForSelector(`#tour-steps li:nth-child(${done + 1})[aria-current] a`);
    assert.match(await page.innerText("#tour-commands pre"), /aws dynamodb |azimuth /);
    return page.innerText("#tour-result ul");
  };

  await context.test("offers a tour that shows the router, the ring, an election, a catch-up and two splits", async () => {
    await page.goto(cluster.console);
    await page.click('#tour-banner :text-is("Take the tour")');
    await step("Write an item");
    assert.match(await page.innerText("#tour-picture"), /router-1[^]*key hash [^]*follower ack/);
    assert.match((await page.textContent("#tour-commands"))!, /explain --last --operation PutItem/);
    assert.match(await step("wrong signature"), /refused .* InvalidSignatureException/);

    const located = await step("Locate");
    const group = await groupWithItem("AzimuthTour");
    assert.match(located, new RegExp(`is in partition ${group}, which is stored on node-\\d, node-\\d, and node-\\d`));

    const failover = await step("Kill");
    const [dead, ...others] = await killed();
    assert.deepEqual(others, []);
    assert.match(failover,
      new RegExp(`the leader ${dead}\\..* a read found[^]*(?!${dead})node-\\d was elected leader of partition ${group} `));
    assert.match(await page.innerText(`.walk-table [data-key="${dead}"]`), /killed/);
    assert.match(failover, /The failover took \d+ ms .* the election took \d+ ms/);
    const tracks = await Promise.all((await page.locator(".node-ring .points").all()).map((track) => track.boundingBox()));
    assert.ok(tracks.some((box) => box!.width > 220), "the ring is large");
    await page.setViewportSize({ width: 1280, height: 1024 });
    const hiddenWidth = await page.$eval("#tour-picture .walk-table", ({ parentElement: box }) => box!.scrollWidth - box!.clientWidth);
    assert.equal(hiddenWidth, 0, "the table fits beside the ring in a tall window");
    await page.setViewportSize({ width: 1366, height: 768 });
    await assertAccessible(page, "the tour");
    await page.reload();
    await page.waitForSelector("#tour-steps a");
    assert.match(await step("Restart"), new RegExp(`${dead} caught up with \\d+ entries of partition ${group} `));

    assert.match(await step("by size"), new RegExp(`Partition ${group} .*split because .* size limit of 1 MB`));
    assert.equal((await partitionsOf("AzimuthTour")).length, 3);
    assert.match((await page.textContent("#tour-commands"))!, /seq -f '%g 0' 48/, "the command fills both partitions");
    assert.match(await step("by throughput"), /split because .* 30 read or 10 write units/);
    assert.ok(await page.locator("#tour-picture .bar > span").count() >= 4);
    assert.equal((await page.innerText("#tour-picture .hash-range")).match(/\d+ items?, /g)?.length,
      await page.locator("#tour-picture .bar > span").count(), "every partition shows its size");
    await step("Clean up");
    assert.deepEqual([(await client.listTables()).TableNames, await killed()], [[], []]);
  });

  await context.test("lists the wrong signature under Access", async () => {
    await page.click("#to-access");
    await page.waitForSelector("#unauthenticated >> text=InvalidSignatureException");
    assert.equal(await page.locator("#unauthenticated a").count(), 1);
  });

  await context.test("creates a table, and leads from an item to its place on the ring", async () => {
    await page.click("#to-tables");
    await page.getByLabel("Table name", { exact: true }).fill("Orders");
    await page.click(':text-is("Create table")');
    await page.click(':text-is("New item")');
    await page.fill("#editor textarea", '{"id": "<b>a&b</b>"}');
    await page.click('#editor :text-is("Save")');
    await page.click("#table tbody button");
    await page.click("#editor a");
    const group = await groupWithItem("Orders");
    assert.match(await page.innerText("#location h3"),
      new RegExp(`^The key <b>a&b</b> has the hash \\w{16}, which is in partition ${group},`));
    await page.selectOption("#locate-join", "az-2");
    assert.match(await page.innerText("#join"), /^If node-4 joined az-2/);
  });

  await context.test("asks before it kills a zone under that table, and cleans up when it is ended early", async () => {
    await page.click("#to-tour");
    for (const label of ["Start again", "wrong signature", "Locate"]) await step(label);
    await press("Kill");
    assert.match(await page.innerText('#tour-controls [role="alert"]'), /other tables: Orders\./);
    assert.deepEqual(await killed(), []);
    await step("Yes");
    assert.equal((await killed()).length, 1);
    await page.click(':text-is("End tour")');
    // In a longer wait, the tour would count as abandoned, and clean up for that reason.
    await eventually(async () => assert.deepEqual([(await client.listTables()).TableNames, await killed()], [["Orders"], []]),
      { limitMs: 120_000 });
  });
  assert.deepEqual(errors, []);
});
