// `azimuth locate` on a real cluster: it names the partition that serves a key, and predicts what a new node takes over.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { DynamoDB, PutItemCommand, type AttributeValue } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { KeyLocation } from "@azimuth/operator/locate/key-location.ts";
import { azimuth } from "../../packages/cli/test/run-azimuth.ts";
import { tryFor } from "../try-for.ts";

const numbers = Array.from({ length: 12 }, (_, number) => number);
const keysByType = {
  S: ["Nina Simone", "Ærø 🎵", "1.0", "a&b=c", ...numbers.map((number) => `user-${number}`)],
  N: ["1.0", "1e3", "-2.50", "12345678901234567890123456789012345678", ...numbers.map(String)],
  B: numbers.map((number) => Buffer.from([0, number, 255, 1]).toString("base64")),
};
const types = ["S", "N", "B"] as const;
const limitMs = 60_000;

let cluster: Awaited<ReturnType<typeof startCluster>>;
let client: DynamoDB;

before(async () => {
  cluster = await startCluster({ singleProcess: true, partitionsPerTable: 2 });
  client = new DynamoDB(cluster.clientOptions);
  for (const AttributeType of types) {
    await client.createTable({
      TableName: `Keys${AttributeType}`, BillingMode: "PAY_PER_REQUEST", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType }],
    });
  }
});

after(async () => {
  client.destroy();
  await cluster.stop();
});

function run(command: string, ...words: string[]) {
  return azimuth([command, "--data", cluster.directory, ...words], { now: Date.now });
}

async function locate(...words: string[]): Promise<KeyLocation> {
  const { code, out, warnings } = await run("locate", "--json", ...words);
  assert.equal(code, 0, warnings.join());
  return JSON.parse(out) as KeyLocation;
}

/** Writes an item, and returns the header that names the replica that served it. */
async function put(type: keyof typeof keysByType, key: string): Promise<string> {
  const id: AttributeValue = type === "B" ? { B: Buffer.from(key, "base64") } : type === "N" ? { N: key } : { S: key };
  const command = new PutItemCommand({ TableName: `Keys${type}`, Item: { id } });
  let header = "";
  command.middlewareStack.add((next) => async (request) => {
    const result = await next(request);
    header = (result.response as { headers: Record<string, string> }).headers["x-azimuth-replica"]!;
    return result;
  }, { step: "deserialize" });
  await client.send(command);
  return header;
}

for (const type of types) {
  test(`locate names the partition that serves a key of type ${type}, before and after a split`, async () => {
    const compareAll = async (): Promise<KeyLocation[]> => {
      const found = [];
      for (const key of keysByType[type]) {
        const [served, location] = [await put(type, key), await locate(`Keys${type}`, "--", key)];
        assert.match(served, new RegExp(`; partition=${location.partition.partition};`), key);
        found.push(location);
      }
      return found;
    };
    const { table, key, hash, partition: { partition } } = (await compareAll())[0]!;
    // The key becomes the first one of the new partition.
    assert.equal((await run("split", String(partition), "--at", hash!)).code, 0);
    await tryFor(limitMs, async () => assert.equal((await locate(table, key!)).partition.firstToken, hash));
    assert.equal(new Set((await compareAll()).map((location) => location.partition.partition)).size, 3);
  });
}

test("the text has the hash of the request's trace, also through the console", async () => {
  await put("S", "Nina Simone");
  const [, hash] = /key hash ([0-9a-f]{16})/.exec((await run("explain", "--last")).out) ?? assert.fail("no hash");
  const { out } = await azimuth(["locate", "KeysS", "Nina Simone", "--console", cluster.console]);
  assert.match(out, new RegExp(`^hash +${hash}$`, "m"));
  assert.equal(out.match(/^node-\d +az-\d .* It is the first node of az-\d after the partition\.$/gm)?.length, 3);
});

test("bad input gets a sentence that names the cause", async () => {
  const cases = [
    [["Nothing", "a"], /There is no table Nothing/], [["KeysN", "one"], /is id, a number: /], [["KeysB", "?"], /binary data in base64/],
    [["KeysS", ""], /empty/], [["KeysS", "a".repeat(3000)], /size limit/], [["KeysS", "a", "--join", "az-9"], /no zone az-9/],
  ] as const;
  for (const [words, message] of cases) {
    const { code, warnings } = await run("locate", ...words);
    assert.notEqual(code, 0);
    assert.match(warnings.join(), message);
  }
});

test("a new node takes over the replicas that were predicted", async () => {
  const joins = await Promise.all(types.map(async (type) => (await locate(`Keys${type}`, "1234", "--join", "az-1")).join!));
  const predicted = joins.flatMap(({ moves }) => moves.map(({ partition }) => partition));
  assert.ok(predicted.length >= 3);
  assert.equal((await run("add-node", "--zone", "az-1")).code, 0);
  await tryFor(limitMs, async () => {
    const moved = (JSON.parse((await run("status", "--json")).out) as ClusterStatus).partitions
      .filter(({ table, replicas }) => table?.startsWith("Keys") && replicas.some(({ node }) => node === joins[0]!.node));
    assert.deepEqual(new Set(moved.map(({ group }) => group)), new Set(predicted));
  });
});
