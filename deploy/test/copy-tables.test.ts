// Tests the copy of an emulator's tables, with scripted responses on both sides.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { copyTables } from "../compose/copy-tables.ts";

test("the tables of any region reach the cluster with all their items, once the emulator's scripts have ended", async () => {
  const Table = { TableName: "Orders", TableStatus: "ACTIVE", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }] };
  const written: string[] = [];
  let polls = 0;
  const respond = (url: string, request: string): object => {
    if (url.endsWith("/init/ready")) return { completed: ++polls > 1 };
    const [operation] = /(?<=DynamoDB_20120810\.)\w+/.exec(request) ?? [];
    const hasTable = url.includes("emulator") && polls > 1 && request.includes("/eu-west-1/");
    if (operation === "ListTables") return { TableNames: hasTable ? ["Orders"] : [] };
    if (operation === "Scan") {
      return request.includes("ExclusiveStartKey")
        ? { Items: [{ id: { S: "second" } }] }
        : { Items: [{ id: { S: "first" } }], LastEvaluatedKey: { id: { S: "first" } } };
    }
    if (operation === "CreateTable" || operation === "PutItem")
      written.push(`${url} ${/first|second/.exec(request) ?? operation}`);
    return operation === "DescribeTable" ? { Table } : {};
  };
  const fetchJson: FetchJson = async (url, options) => ({
    kind: "reply",
    status: 200,
    body: respond(url, JSON.stringify(options)),
  });
  await copyTables(
    { clock: createRealClock(), random: createRealRandom(), fetchJson },
    { from: "http://emulator", to: "http://cluster", record: { read: () => new Map(), write() {} } },
    () => {},
  );
  assert.deepEqual(
    written.map((each) => each.replace("/ ", " ")),
    ["CreateTable", "first", "second"].map((each) => `http://cluster ${each}`),
  );
});
