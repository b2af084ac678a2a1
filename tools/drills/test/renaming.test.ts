// A property test: the names of tables and attributes never change what the checks find. The names are drawn from words
// of DynamoDB's protocol, of the traffic's own values, and of applications.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { runDetectors } from "../src/rules/detectors/detect-findings.ts";
import { checkGuarantees } from "../src/measure/guarantees/check-guarantees.ts";
import { defineTables } from "../src/evidence/traffic/table-definitions.ts";
import { readTraffic } from "../src/evidence/traffic/traffic.ts";
import { lostThenRepeated, request, type Passed } from "./fixtures.ts";

const words = [
  "version",
  "conversion",
  "total_rev",
  "reward_token",
  "updatedAt",
  "ttl",
  "expires",
  "cache",
  "retries",
  "lock",
  "not_exists",
  "attribute_not_exists",
  "Error",
  "Code",
  "ConditionalCheckFailed",
  "LastEvaluatedKey",
  "NextToken",
  "Count",
  "Items",
  "Item",
  "UnprocessedItems",
  "ClientRequestToken",
  "ConsistentRead",
  "constructor",
  "toString",
  "length",
  "ann",
  "channel",
];
const seeds = 150;

/** Returns each scenario's findings, guarantees and tolerances, with every name replaced by its position. */
function resultsWith(names: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const [TableName = "", id = "", , owner = "", IndexName = ""] = names;
  const tables = defineTables([
    {
      TableName,
      KeySchema: [{ AttributeName: id, KeyType: "HASH" }],
      AttributeDefinitions: [
        { AttributeName: id, AttributeType: "S" },
        { AttributeName: owner, AttributeType: "S" },
      ],
      GlobalSecondaryIndexes: [
        { IndexName, KeySchema: [{ AttributeName: owner, KeyType: "HASH" }], Projection: { ProjectionType: "ALL" } },
      ],
    },
  ]);
  return Object.fromEntries(
    Object.entries(scenariosWith(names)).map(([title, requests]) => {
      const records = requests.flat().map((record) => {
        const { Item } = JSON.parse(record.input ?? "{}");
        return { ...record, tables: [TableName], keys: [JSON.stringify({ [id]: Item?.[id] ?? { S: "a" } })] };
      });
      const traffic = readTraffic(records, tables, Infinity);
      const tolerated = new Set<string>();
      const findings = runDetectors([traffic], (name) => tolerated.add(name)).map(({ level, type, attributes }) =>
        [level, type, ...attributes.map((name) => names.indexOf(name)).sort()].join(" "),
      );
      return [title, [...findings, ...tolerated, ...checkGuarantees([traffic], 0).map(({ result }) => result)]];
    }),
  );
}

function scenariosWith([TableName = "", id = "", amount = "", owner = "", IndexName = ""]: readonly string[]) {
  const Key = { [id]: { S: "a" } };
  const item = (value: number) => ({ ...Key, [amount]: { N: `${value}` } });
  const named = { ExpressionAttributeNames: { [`#${amount}`]: amount } };
  const add = {
    TableName,
    Key,
    UpdateExpression: `ADD #${amount} :one`,
    ExpressionAttributeValues: { ":one": { N: "1" } },
    ...named,
  };
  const put = (at: number, Item: object, more = {}) => request(at, "PutItem", { TableName, Item, ...more });
  const get = (at: number, value: number, ConsistentRead = true) =>
    request(at, "GetItem", { TableName, Key, ConsistentRead }, { output: { Item: item(value) } });
  const ifPresent = { ConditionExpression: `attribute_exists(#${amount})`, ...named };
  const race = (from: number) => [
    get(0, from),
    get(10, from),
    put(20, item(from + 1), ifPresent),
    put(30, item(from + 1), ifPresent),
  ];
  const create = { TableName, Item: item(1), ConditionExpression: `attribute_not_exists(#${amount})`, ...named };
  const own = (at: number, key: string, S: string) => put(at, { [id]: { S: key }, [owner]: { S } });
  const ask = (at: number, S: string) =>
    request(
      at,
      "Query",
      {
        TableName,
        IndexName,
        KeyConditionExpression: "#o = :o",
        ExpressionAttributeNames: { "#o": owner },
        ExpressionAttributeValues: { ":o": { S } },
      },
      { output: { Items: [], Count: 0 } },
    );
  const duplicate = [own(0, "a", "bob"), ask(20, "bob"), own(40, "b", "bob")];
  const batch = { [TableName]: [{ PutRequest: { Item: item(1) } }] };
  const Statements = [
    { Statement: `UPDATE "${TableName}" SET "${amount}" = 2 WHERE "${id}" = 'a' RETURNING ALL NEW *` },
  ];
  const conflict = { CancellationReasons: [{ Code: "TransactionConflict", Item: item(1) }] };
  return {
    counter: [lostThenRepeated(0, "UpdateItem", add)],
    race: race(1),
    timestamps: race(1_700_000_000),
    microseconds: race(1_700_000_000_000_000),
    distantExpiry: race(2_000_000_000),
    bytes: race(5_000_000_000),
    ownCondition: [lostThenRepeated(0, "PutItem", create, { status: 400, error: "ConditionalCheckFailedException" })],
    conflict: [
      lostThenRepeated(
        0,
        "TransactWriteItems",
        { TransactItems: [{ Put: create }] },
        { status: 400, error: "TransactionCanceledException", output: conflict },
      ),
    ],
    staleRead: [put(0, item(1)), put(10, item(2)), get(20, 1, false)],
    duplicate,
    sharedOwner: [...duplicate, own(60, "c", "ann"), own(80, "d", "ann")],
    unprocessed: [request(0, "BatchWriteItem", { RequestItems: batch }, { output: { UnprocessedItems: batch } })],
    lastPage: [request(0, "Scan", { TableName }, { output: { Items: [item(1)], Count: 1 } })],
    lostWrite: [
      put(0, item(1)),
      request(10, "BatchExecuteStatement", { Statements }, { output: { Responses: [{ Item: item(2) }] } }),
      get(20, 1),
    ],
  } satisfies Record<string, readonly Passed[]>;
}

test("renaming tables, indexes and attributes changes no finding, guarantee or tolerance", () => {
  const expected = {
    counter: ["error applied twice 2", "held"],
    race: ["error lost update 2", "held"],
    timestamps: ["timestamp", "held"],
    microseconds: ["timestamp", "held"],
    distantExpiry: ["warning lost update 2", "held"],
    bytes: ["error lost update 2", "held"],
    ownCondition: ["warning retry failed its own condition", "held"],
    conflict: [],
    staleRead: ["warning stale read", "held"],
    duplicate: ["error stale read 3"],
    sharedOwner: ["warning stale read"],
    unprocessed: ["error left unprocessed"],
    lastPage: [],
    lostWrite: ["violated"],
  };
  assert.deepEqual(resultsWith(["Things", "id", "amount", "owner", "by-owner"]), expected);
  for (let seed = 1; seed <= seeds; seed++) {
    const names = createSeededRandom(seed).shuffle(words).slice(0, 5);
    assert.deepEqual({ seed, names, ...resultsWith(names) }, { seed, names, ...expected });
  }
});
