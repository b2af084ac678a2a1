// Nodes that come and go on real processes, by the commands that people type, while clients read and write: a node is
// added, and one of those that founded the cluster is drained and removed. Every request is answered, nothing is lost,
// and the next start has the nodes that are left.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { GetItemCommand, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { defaultAutoadminOptions } from "@azimuth/control-plane/autoadmin/observations.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { createClient, createTable, Load } from "./load.ts";
import { startTestCluster, type TestCluster } from "./test-cluster.ts";

const items = 100;
const clientsPerWorkload = 3;
const lookMs = 50;
const bin = join(import.meta.dirname, "..", "..", "packages", "cli", "bin", "azimuth.js");
const Item = (number: number) => ({ id: { S: `item-${number}` }, value: { N: String(number) } });
let cluster: TestCluster;

before(async () => {
  process.env["AZIMUTH_PARTITIONS_PER_TABLE"] = "2";
  cluster = await startTestCluster();
});

after(async () => {
  delete process.env["AZIMUTH_PARTITIONS_PER_TABLE"];
  await cluster.stop();
});

async function azimuth(...words: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [bin, ...words, "--data", cluster.directory]);
  return stdout;
}

/** What of a refusal a person sees. */
function refusalOf(...words: readonly string[]): Promise<string> {
  return azimuth(...words).then(
    () => "it was done",
    ({ stderr }: { readonly stderr: string }) => stderr,
  );
}

/** Watches the router's map; the result ends that and returns the most replacements that were under way at once. */
function countMoves(): () => number {
  let most = 0;
  const timer = setInterval(
    () =>
      void (async () => {
        const response = await fetchAsOwner(cluster.directory, `http://${cluster.cluster.routerHttp}/status`);
        const { partitions } = (await response.json()) as {
          readonly partitions: readonly { readonly replacing?: object }[];
        };
        most = Math.max(
          most,
          partitions.filter(({ replacing }) => replacing !== undefined && replacing !== null).length,
        );
      })().catch(() => undefined),
    lookMs,
  );
  return () => {
    clearInterval(timer);
    return most;
  };
}

test("a node is added and a founder removed under load, and a restart finds everything", async (context) => {
  const client = createClient(cluster.endpoint);
  await createTable(client, "kept");
  for (let number = 0; number < items; number++) {
    await client.send(new PutItemCommand({ TableName: "kept", Item: Item(number) }));
  }
  const load = new Load(cluster.endpoint, "moving", clientsPerWorkload);
  await load.start();
  const movesMost = countMoves();

  assert.match(await refusalOf("drain", "node-1"), /only node of zone az-1.* needs 2 .*add-node --zone az-1/);
  assert.match(await azimuth("add-node", "--zone", "az-1"), /node-4 is running in az-1[^]*node-4 holds \d+ replicas/);
  assert.match(await refusalOf("remove-node", "node-1"), /still holds copies/);
  assert.match(await azimuth("drain", "node-1"), /replicas left[^]*node-1 is drained/);
  assert.deepEqual((await cluster.status("node-1"))?.groups, [], "group 0 has left, too");
  assert.match(await azimuth("remove-node", "node-1"), /its data folder is deleted/);
  assert.equal(existsSync(join(cluster.directory, "node-1")), false);
  const { nodes, partitions } = await cluster.overview();
  assert.deepEqual(
    nodes.map(({ name, state }) => `${name} ${state}`),
    ["node-2 running", "node-3 running", "node-4 running"],
  );
  assert.ok(partitions.every(({ replicas, leader }) => replicas.length === 3 && leader !== null));

  const most = movesMost();
  const { operations, unanswered, failures, violations } = await load.finish();
  context.diagnostic(`${operations} requests; at most ${most} of ${partitions.length} partitions moved at once`);
  assert.deepEqual({ unanswered, failures, violations }, { unanswered: 0, failures: [], violations: [] });
  assert.ok(most > 0 && most <= defaultAutoadminOptions.replacementsMax);

  await stopLocalCluster(cluster.directory);
  const {
    cluster: { nodes: next },
  } = await startLocalCluster({ directory: cluster.directory, freePorts: true });
  assert.deepEqual(
    next.map(({ name }) => name),
    ["node-2", "node-3", "node-4"],
  );
  for (let number = 0; number < items; number++) {
    const found = await client.send(
      new GetItemCommand({
        TableName: "kept",
        Key: { id: Item(number).id },
        ConsistentRead: true,
      }),
    );
    assert.deepEqual(found.Item, Item(number));
  }
  client.destroy();
});
