// The console in a real browser, on a real cluster: from a killed zone to the cause of the slowest request, and the
// accessibility of every page. Skipped where there is no Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { modelStatus } from "../../packages/operator/test/model-cluster.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { hangMs } from "../wait.ts";

const TableName = "Orders";

test("the console of a cluster with traffic", needsBrowser, async (context) => {
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const client = new DynamoDB(cluster.clientOptions);
  context.after(() => client.destroy());
  await client.createTable({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  page.setDefaultTimeout(hangMs);
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(cluster.console);

  await context.test("leads from a killed zone to the reason why the slowest request was slow", async () => {
    const put = () => client.putItem({ TableName, Item: { id: { S: "<b>first</b>" } } });
    await put();
    await page.click('#timeline [aria-label="Zoom in"]');
    const status = (await (await fetch(`${cluster.console}/api/status`)).json()) as ClusterStatus;
    const leader = status.partitions.find(({ table }) => table === TableName)?.leader;
    const zone = status.nodes.find(({ name }) => name === leader)?.zone;
    let isWriting = true;
    const writing = (async () => {
      for (; isWriting; await page.waitForTimeout(20)) await put();
    })();
    try {
      await page.click(`[aria-label="Kill ${zone}"]`);
      await page.waitForSelector(`.zone.down[aria-label="Zone ${zone}"]`);
      await page.waitForSelector("#events >> text=/leaders? moved in .* calls?/");
      assert.match(
        (await page.textContent("#events")) ?? "",
        new RegExp(
          `elected leader of partition \\d+ of ${TableName} in term \\d+ because .*previous leader, ${leader},`,
        ),
      );
      await page.click('nav :text-is("Partitions")');
      assert.match((await page.textContent("#partitions .replica.bad")) ?? "", new RegExp(`^${leader}down`));
      assert.equal(await page.locator("#partitions .state.good").count(), 0);
      await page.click('nav :text-is("Cluster")');
    } finally {
      isWriting = false;
      await writing;
    }

    await page.click('#timeline :text-is("Live")');
    const band = await page.locator("#timeline .shade").boundingBox();
    assert.ok(band !== null);
    await page.mouse.move(band.x + band.width - 1, band.y + band.height - 20);
    await page.mouse.down();
    await page.mouse.move(band.x, band.y + band.height - 20, { steps: 3 });
    await page.mouse.up();
    await page.click("#request-list li:first-child a");
    const cause = (await page.textContent("#cause")) ?? "";
    assert.match(
      cause,
      new RegExp(`^The request waited [\\d.]+ m?s for an election in partition \\d+ after ${zone} was killed`),
    );
    assert.equal(await page.inputValue('#request-filters [name="order"]'), "slowest");
    // The new leader commits nothing if the killed one had already replicated the write.
    assert.match(
      await page.innerText(".waterfall"),
      /PutItem[^]*election[^]*became the leader[^]*serve write[^]*decide/,
    );
    assert.match(await page.innerText('[aria-label="Request body"]'), /"id": \{ "S": "<b>first<\/b>" \}/);
    assert.equal(await page.innerText('[aria-label="Response body"]'), "{}");

    await page.reload();
    assert.equal(await page.textContent("#cause"), cause, "the link opens the same request");
  });

  await context.test("finds a request by its ID, by a beginning of it, and by a link", async () => {
    const before = page.url();
    const { requestId = "" } = (await client.getItem({ TableName, Key: { id: { S: "sought" } } })).$metadata;
    const find = async (text: string): Promise<void> => {
      await page.getByLabel("Request ID").fill(text);
      await page.keyboard.press("Enter");
    };
    const isFound = () => page.waitForSelector('[aria-label="Request body"]:has-text("sought")');
    await find("NOSUCHREQUEST");
    await page.getByRole("alert").getByText("The request NOSUCHREQUEST was not found").waitFor();
    await find(` ${requestId.slice(0, 20).toLowerCase()} `);
    await isFound();
    await page.waitForSelector("#request:focus");
    const link = await page.getByRole("link", { name: requestId }).getAttribute("href");
    assert.equal(link, `#requests/${requestId}`);
    await page.goto("about:blank");
    await page.goto(`${cluster.console}/${link}`);
    await isFound();
    await page.goto(before);
  });

  await context.test("filters the requests", async () => {
    await assert.rejects(
      client.deleteItem({ TableName, Key: { id: { S: "none" } }, ConditionExpression: "attribute_exists(id)" }),
    );
    await page.click(':text-is("Clear period")');
    await page.selectOption('#request-filters [name="outcome"]', "rejected");
    await page.waitForSelector('#request-count:text-is("1 request found.")');
    assert.match(await page.innerText("#request-list"), /^DeleteItem Orders[^]*ConditionalCheckFailed/);
    await page.selectOption('#request-filters [name="operation"]', "PutItem");
    await page.waitForSelector('#request-count:text-is("No request matches.")');
    await page.goBack();
    await page.waitForSelector("#request-list li");
  });

  await context.test("has no accessibility violation on any page, in either colour scheme", async () => {
    await page.waitForSelector("#cause");
    await assertAccessible(page, "a request");
    await cluster.fault({ kind: "delay", target: "router-1", ms: 1, forMs: 300_000 });
    const readyByPage = {
      overview: ".link-impaired .wire >> visible=true",
      partitions: "#heat-map rect",
      tables: "#table-names a",
      drills: "#drills-page button",
      access: "#denials p",
      locate: "#location .node-ring",
      tour: "#tour-next",
      experiments: "#experiment-questions a",
      incident: "#incident-begin",
      signals: "#signals-page .card",
    };
    const pages = await page
      .locator('nav a[href^="#"]')
      .evaluateAll((links) => links.map(({ id }) => id.slice("to-".length)));
    assert.deepEqual(pages.toSorted(), [...Object.keys(readyByPage), "requests"].toSorted());
    for (const [name, ready] of Object.entries(readyByPage)) {
      await page.click(`#to-${name}`);
      await page.waitForSelector(ready);
      if (name === "tables") {
        await page.click(ready);
        await page.waitForSelector('#table[aria-busy="false"] tbody tr');
      }
      await assertAccessible(page, name);
    }
    await page.setViewportSize({ width: 390, height: 844 });
    await page.click("#to-overview");
    await assertAccessible(page, "the overview on a phone");
    await page.click("#routers .process");
    await assertAccessible(page, "a process's dialog");
  });
  assert.deepEqual(errors, []);
});

test(
  "at 1280 by 720 the whole timeline of six nodes is on the screen, and no labels collide",
  needsBrowser,
  async () => {
    await using cluster = await startCluster();
    await using browser = await openBrowser();
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
    page.setDefaultTimeout(hangMs);
    const now = (await (await fetch(`${cluster.console}/api/now`)).json()) as object;
    const status = await modelStatus({ broken: [["az-1", "az-2"]], at: Date.now() });
    const outsideFaults = Array.from({ length: 9 }, (_, at) => ({
      id: `${at}`,
      cause: "partition",
      processes: ["node-1"],
      sentence: "The link between az-1 and az-2 was cut (not injected)",
      since: status.at - 19_000 * at - 9_000,
      ended: at === 0 ? null : status.at - 19_000 * at,
    }));
    await page.route("**/api/now", (route) => route.fulfill({ json: { ...now, status, outsideFaults } }));
    await page.goto(cluster.console);
    await page.waitForSelector(".zone.partly-cut-off");
    const boxes = await page
      .locator("#timeline svg text")
      .evaluateAll((labels) =>
        labels.map((label) => ({ ...label.getBoundingClientRect().toJSON(), text: label.textContent })),
      );
    assert.ok(boxes.length > 10);
    assert.deepEqual(
      boxes.filter(({ bottom }) => bottom > 720),
      [],
    );
    assert.deepEqual(
      boxes.filter((one, at) =>
        boxes
          .slice(0, at)
          .some(
            (other) =>
              one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom,
          ),
      ),
      [],
    );
  },
);
