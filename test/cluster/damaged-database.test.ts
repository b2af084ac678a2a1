// A compaction finds a damaged RocksDB file on a node that is a real process. The node must exit once and be rebuilt,
// whichever call meets the error first.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import * as sdk from "@aws-sdk/client-dynamodb";
import { databasesIn } from "@azimuth/storage/damage/real-damaged-database.ts";
import { eventually, until } from "../wait.ts";
import { createClient, createTable } from "./load.ts";
import { startTestCluster } from "./test-cluster.ts";

const TableName = "Orders";
const node = "node-2";
/** Each restart flushes one file, and four files start a compaction. */
const restartsMax = 8;

/** Inverts a byte in the middle of the largest table file. The items are there, and a start does not read them. */
function damageItems(directory: string): void {
  const [path] = databasesIn(directory)
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
    .filter((each) => each.endsWith(".sst"))
    .toSorted((left, right) => statSync(right).size - statSync(left).size);
  const content = readFileSync(path ?? assert.fail("RocksDB has no table file"));
  content.writeUInt8(content.readUInt8(content.length >> 1) ^ 0xff, content.length >> 1);
  writeFileSync(path!, content, { flag: "r+" });
}

for (const isEncrypted of [false, true]) {
  const mode = isEncrypted ? "with encryption" : "without encryption";

  test(`${mode}, a node whose compaction finds damage exits once, and is rebuilt`, async (context) => {
    const keyFolder = mkdtempSync(join(tmpdir(), "azimuth-test-key-"));
    const key = isEncrypted ? { keyFile: join(keyFolder, "key") } : {};
    const cluster = await startTestCluster({ partitionsPerTable: 1, scrubSeconds: 0, ...key });
    const client = createClient(cluster.endpoint);
    context.after(async () => {
      client.destroy();
      await cluster.stop();
      rmSync(keyFolder, { recursive: true });
    });
    const ids: string[] = [];
    const putItem = async (table: string, id: string): Promise<void> => {
      const Item = { id: { S: id }, note: { S: "n".repeat(20_000) } };
      await eventually(() => client.send(new sdk.PutItemCommand({ TableName: table, Item })));
      if (table === TableName) ids.push(id);
    };
    const logged = (words: string): number =>
      readFileSync(join(cluster.directory, "logs", `${node}.log`), "utf8").split(words).length - 1;
    const restart = async (): Promise<void> => {
      const starts = logged("storage node started");
      await cluster.act("restart", node);
      await until("the node has started", async () => logged("storage node started") > starts);
    };
    const exits = (): number => logged("the storage failed; this node stops");

    // Later writes go to another table, because a write reads the block of its item.
    for (const table of [TableName, "Other"]) await createTable(client, table);
    for (let number = 0; number < 100; number++) await putItem(TableName, `order-${number}`);
    await cluster.caughtUp();
    await restart();
    damageItems(join(cluster.directory, node));
    for (let round = 0; round < restartsMax && exits() === 0; round++) {
      // RocksDB would merge much smaller files with each other, and not read the damaged one.
      for (let number = 0; number < 10; number++) await putItem("Other", `other-${number}`);
      await cluster.caughtUp();
      if (exits() === 0) await restart();
    }
    await until("the node has set its database aside, or has failed again", async () => {
      await putItem("Other", "last");
      return logged("the database is set aside") > 0 || exits() > 1;
    });
    assert.equal(exits(), 1);
    assert.ok(logged("a file of the database in") > 0);

    await eventually(async () => {
      const { partitions, problems } = await cluster.overview();
      assert.deepEqual(problems, []);
      assert.ok(partitions.every(({ voters, replicas }) => voters === 3 && replicas.length === 3));
      const files = databasesIn(join(cluster.directory, node)).flatMap((folder) => readdirSync(folder));
      assert.ok(!files.includes("damaged-1"));
    });
    // The rebuilt node is now needed for a quorum.
    await cluster.act("kill", "node-1");
    await putItem(TableName, "after the rebuild");
    const stored: string[] = [];
    for await (const { Items = [] } of sdk.paginateScan({ client }, { TableName, ConsistentRead: true })) {
      stored.push(...Items.map((item) => item["id"]?.S ?? ""));
    }
    assert.deepEqual(stored.toSorted(), ids.toSorted());
    assert.equal(exits(), 1);
  });
}
