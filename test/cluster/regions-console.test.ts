// The console of a cluster with three regions: its page in a real browser, and the control API's reset and snapshots.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { eventually, hangMs } from "../wait.ts";
import { createTable } from "./load.ts";

const names = ["us-east-1", "us-east-2", "us-west-2"] as const;
const cluster = await startCluster({ inMemory: true, regions: names, regionRtt: 2 });
const clients = names.map((name) => new DynamoDB({ ...cluster.regions[name] }));
const [east, ohio, west] = clients as [DynamoDB, DynamoDB, DynamoDB];
after(async () => {
  for (const client of clients) client.destroy();
  await cluster.stop();
});

const put = (client: DynamoDB, TableName: string, id: string) => client.putItem({ TableName, Item: { id: { S: id } } });

/** Returns each region's tables with their items, as eventually consistent reads show them. */
const contents = () =>
  Promise.all(
    clients.map(async (client) => {
      const { TableNames = [] } = await client.listTables();
      return (
        await Promise.all(
          TableNames.map(
            async (TableName) =>
              `${TableName}(${(await client.scan({ TableName })).Items?.map(({ id }) => id?.S)
                .toSorted()
                .join("")})`,
          ),
        )
      ).join(" ");
    }),
  );

async function addReplicas(client: DynamoDB, TableName: string, regions: readonly string[], more = {}): Promise<void> {
  await client.updateTable({
    TableName,
    ReplicaUpdates: regions.map((RegionName) => ({ Create: { RegionName } })),
    ...more,
  });
  await eventually(async () => {
    const { TableStatus, Replicas = [] } = (await client.describeTable({ TableName })).Table ?? {};
    const active = Replicas.filter(
      ({ RegionName = "", ReplicaStatus }) => regions.includes(RegionName) && ReplicaStatus === "ACTIVE",
    );
    assert.deepEqual([TableStatus, active.length], ["ACTIVE", regions.length]);
  });
}

async function createGlobalTable(): Promise<void> {
  await createTable(west, "Global");
  await addReplicas(west, "Global", ["us-east-1"]);
}

test("a snapshot and a reset cover the tables of every region", async () => {
  await Promise.all([createTable(east, "Same"), createTable(west, "Same")]);
  await Promise.all([put(east, "Same", "e"), put(west, "Same", "w")]);
  const snapshot = await cluster.snapshot();
  await Promise.all([put(west, "Same", "x"), createTable(ohio, "Later"), east.deleteTable({ TableName: "Same" })]);
  await cluster.restore(snapshot);
  assert.deepEqual(await contents(), ["Same(e)", "", "Same(w)"]);
  await cluster.kill("us-west-2");
  await cluster.reset();
  assert.deepEqual(await contents(), ["Same()", "", "Same()"]);
  await cluster.reset("drop");
  assert.deepEqual(await contents(), ["", "", ""]);
});

test("a strongly consistent table with a witness is restored and dropped", async () => {
  await createTable(ohio, "Strong");
  await addReplicas(ohio, "Strong", ["us-west-2"], {
    MultiRegionConsistency: "STRONG",
    GlobalTableWitnessUpdates: [{ Create: { RegionName: "us-east-1" } }],
  });
  await put(west, "Strong", "a");
  const snapshot = await cluster.snapshot();
  await cluster.reset("drop");
  assert.deepEqual(await contents(), ["", "", ""]);
  await cluster.restore(snapshot);
  assert.deepEqual(await contents(), ["", "Strong(a)", "Strong(a)"]);
  assert.equal(
    (await west.describeTable({ TableName: "Strong" })).Table?.GlobalTableWitnesses?.[0]?.RegionName,
    "us-east-1",
  );
  await cluster.reset("drop");
});

test("a restore undoes writes to a global table in any region, and brings back its replicas", async () => {
  await createGlobalTable();
  await put(west, "Global", "a");
  const ResourceArn = (await west.describeTable({ TableName: "Global" })).Table?.TableArn;
  const Tags = [{ Key: "coast", Value: "west" }];
  await west.tagResource({ ResourceArn, Tags });
  const snapshot = await cluster.snapshot();
  await Promise.all([put(east, "Global", "b"), put(west, "Global", "c")]);
  await cluster.restore(snapshot);
  assert.deepEqual(await contents(), ["Global(a)", "", "Global(a)"]);
  await cluster.reset("drop");
  assert.deepEqual(await contents(), ["", "", ""]);
  await cluster.restore(snapshot);
  assert.deepEqual(await contents(), ["Global(a)", "", "Global(a)"]);
  assert.deepEqual((await west.listTagsOfResource({ ResourceArn })).Tags, Tags);
  await cluster.cut("us-west-2");
  await put(west, "Global", "d");
  await assert.rejects(cluster.snapshot(), /changes of Global in us-west-2 have not reached us-east-1/);
  await cluster.reset();
  assert.deepEqual(await contents(), ["Global()", "", "Global()"]);
});

test("the page shows regions and links, and cuts, kills and heals them", needsBrowser, async (context) => {
  const browser = await openBrowser();
  context.after(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(hangMs);
  if ((await west.listTables()).TableNames?.length === 0) await createGlobalTable();
  const errors: Error[] = [];
  page.on("pageerror", (error) => errors.push(error));
  await page.goto(cluster.console);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  await page.getByText("3 of 3 regions are up.").waitFor();
  await press("Cut the link between us-east-1 and us-west-2");
  await page.getByText("faults affect 1 link").waitFor();
  await put(west, "Global", "e");
  await page
    .getByRole("article", { name: "Region us-west-2" })
    .getByText(/To us-east-1: 1 unsent change, .* behind/)
    .waitFor();
  await press("Zones of us-east-2");
  await press("Kill us-east-2/az-1");
  await page.getByText("3 of 3 regions are up; us-east-2 is degraded; faults affect 1 link.").waitFor();
  await assertAccessible(page, "the diagram of regions");
  await press("Heal the link between us-east-1 and us-west-2");
  await press("More faults for us-west-2");
  await page.getByRole("combobox", { name: "Fault", exact: true }).selectOption("pause-replication");
  await press("Inject fault");
  await page.getByRole("button", { name: "Heal the link between us-east-2 and us-west-2" }).waitFor();
  assert.deepEqual(
    (await cluster.faults()).map(({ id }) => id),
    ["kill us-east-2/az-1", "pause-replication us-west-2"],
  );
  await press("Heal all");
  await page.getByText("3 of 3 regions are up.").waitFor();
  assert.deepEqual(errors, []);
});
