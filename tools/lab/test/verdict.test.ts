// The verdict accepts a correct cluster's response to every kind of request, and detects each forged response.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { Session } from "../src/player/session.ts";
import { defaultZones as zones } from "@azimuth/model/topology.ts";
import { defaultSettings as settings, parseAction, type Request } from "../src/run/experiment.ts";
import { add, findByColour, get, put, putTogether, remove } from "../src/run/requests.ts";
import { checkRun } from "../src/verdict/check-run.ts";

const [TableName, ConsistentRead] = ["Things", true];
const call = (operation: string, input: Request["input"]): Request => ({ operation, input });
const statement = (Statement: string): Request => call("ExecuteStatement", { Statement, ConsistentRead });

const writesOf = (id: string, v: number): readonly Request[] => [
  put(id, v, { colour: "red" }),
  call("PutItem", { ...put(id, v).input, ReturnValues: "ALL_OLD", ReturnConsumedCapacity: "INDEXES" }),
  statement(`UPDATE Things SET v = ${v} SET tags = <<'b', 'a'>> WHERE id = '${id}' RETURNING ALL OLD *`),
  call("BatchWriteItem", {
    RequestItems: { Things: [id, "other"].map((one) => ({ PutRequest: { Item: put(one, v).input["Item"] } })) },
  }),
  call("BatchExecuteStatement", {
    Statements: [{ Statement: "?" }, { Statement: `UPDATE Things SET v = ${v} WHERE id = '${id}'` }],
  }),
  call("ExecuteTransaction", { TransactStatements: [{ Statement: `UPDATE Things SET v = ${v} WHERE id = '${id}'` }] }),
  putTogether([put(id, v), put("other", v)]),
  add(id, v + 0.1),
  statement(`DELETE FROM Things WHERE id = '${id}'`),
];

const strongReadsOf = (id: string): readonly Request[] => [
  get(id, "strongly"),
  statement(`SELECT * FROM Things WHERE id = '${id}'`),
  call("Scan", { TableName, ConsistentRead }),
  call("Query", {
    TableName,
    ConsistentRead,
    KeyConditionExpression: "id = :i",
    ExpressionAttributeValues: { ":i": { S: id } },
  }),
  call("BatchGetItem", { RequestItems: { Things: { ConsistentRead, Keys: [{ id: { S: id } }] } } }),
  call("BatchExecuteStatement", {
    Statements: [{ Statement: `SELECT * FROM Things WHERE id = '${id}'`, ConsistentRead }],
  }),
  call("TransactGetItems", { TransactItems: [{ Get: remove(id).input }] }),
];

async function bench() {
  const session = await Session.open({ settings, actions: [] });
  const verdict = (): string => {
    const runVerdict = checkRun(session.recording, session.at);
    return [runVerdict.verdict, ...runVerdict.sentences].join(" ");
  };
  /** Returns the response body. */
  const send = async (request: Request, outcome = "ok"): Promise<string> => {
    await session.act({ kind: "request", zone: "az-2", ...request });
    await session.goTo(Infinity, () => session.recording.calls.at(-1)?.end !== undefined);
    await session.goTo(session.at + (request.operation.endsWith("Table") ? 3000 : 200));
    const end = session.recording.calls.at(-1)?.end;
    assert.equal(end?.outcome, outcome, end?.body);
    return end?.body ?? "";
  };
  /** Returns the verdict as if the last call had ended differently. */
  const verdictWith = (forged: object): string => {
    const end = session.recording.calls.at(-1)?.end ?? {};
    const real = { ...end };
    assert.match(verdict(), /^ok/);
    Object.assign(end, forged);
    const found = verdict();
    Object.assign(end, real);
    return found;
  };
  return { session, send, verdict, verdictWith };
}

test("a write of any kind that a strong read misses is noticed", async () => {
  const { send, verdictWith } = await bench();
  for (const write of writesOf("cart", 2)) {
    await send(put("cart", 1));
    const body = await send(get("cart", "strongly"));
    await send(write);
    await send(get("cart", "strongly"));
    assert.match(verdictWith({ body }), /^violated .*read → 1 .* on cart/, JSON.stringify(write));
  }
});

test("a strong read of any kind that shows an old item, or none, is noticed", async () => {
  const { send, verdictWith } = await bench();
  for (const read of strongReadsOf("cart")) {
    const old = [];
    for (const write of [remove("cart"), put("cart", 1), put("cart", 2)]) {
      await send(write);
      old.push(await send(read));
    }
    for (const body of old.slice(0, 2)) assert.match(verdictWith({ body }), /^violated/, JSON.stringify(read));
  }
});

test("a transaction without a response may be missing, until a read has shown a part of it", async () => {
  const { session, send, verdictWith } = await bench();
  for (const id of ["left", "right"]) await send(put(id, 1));
  const body = await send(get("right", "strongly"));
  await send(putTogether([put("left", 2), put("right", 2)]));
  Object.assign(session.recording.calls.at(-1)?.end ?? {}, { outcome: "unknown" });
  await send(get("left", "strongly"));
  assert.match(verdictWith({ body: body.replace("right", "left") }), /^ok/);
  await send(get("right", "strongly"));
  assert.match(verdictWith({ body }), /^violated .*read → 1 .* on right/);
});

test("an eventual read may show an old item, but not one whose write was rejected", async () => {
  const { send, verdictWith } = await bench();
  for (const v of [1, 2]) await send(put("cart", v, { colour: "red" }));
  await send(put("cart", 3, { colour: "red", expected: "1" }), "rejected");
  for (const read of [get("cart", "eventually"), findByColour("red"), call("Scan", { TableName })]) {
    const body = await send(read);
    assert.match(verdictWith({ body: body.replace('"2"', '"1"') }), /^ok .*Checked: \d eventual read/);
    assert.match(verdictWith({ body: body.replace('"2"', '"3"') }), /^violated/);
  }
});

test("conditions and returned values are checked in any table, until its items may change by themselves", async () => {
  const { send, verdict, verdictWith } = await bench();
  await send(
    call("CreateTable", {
      TableName: "Orders",
      BillingMode: "PAY_PER_REQUEST",
      AttributeDefinitions: [
        { AttributeName: "who", AttributeType: "S" },
        { AttributeName: "n", AttributeType: "N" },
      ],
      KeySchema: [
        { AttributeName: "who", KeyType: "HASH" },
        { AttributeName: "n", KeyType: "RANGE" },
      ],
    }),
  );
  const insert = statement("INSERT INTO Orders VALUE {'who': 'ann', 'n': 7, 'paid': 10}");
  await send(insert);
  assert.match(
    verdictWith({ outcome: "rejected", error: "DuplicateItemException" }),
    /^violated .* on ann, 7 in Orders/,
  );
  await send(insert, "rejected");
  assert.match(verdictWith({ outcome: "ok", error: "", body: "{}" }), /^violated/);
  const body = await send(
    statement("UPDATE Orders SET paid = paid + 1 WHERE who = 'ann' AND n = 7 RETURNING ALL NEW *"),
  );
  assert.match(verdictWith({ body: body.replace("11", "12") }), /^violated/);
  await send(
    call("UpdateTimeToLive", {
      TableName: "Orders",
      TimeToLiveSpecification: { AttributeName: "paid", Enabled: true },
    }),
  );
  assert.match(verdict(), /^ok Checked: 0 calls.* Left out: the table Orders, because it has a time to live/);
});

test("a correct cluster passes under concurrent requests and faults", async () => {
  for (let seed = 1; seed <= Number(process.env["AZIMUTH_SEEDS"] ?? 2); seed++) {
    const random = createSeededRandom(String(seed));
    const session = await Session.open({ settings: { ...settings, seed: String(seed) }, actions: [] });
    for (let turn = 0; turn < 300; turn++) {
      const id = `item-${random.integer(8)}`;
      const request = random.pick([
        ...writesOf(id, turn),
        ...strongReadsOf(id),
        get(id, "eventually"),
        findByColour("red"),
        put(id, "no number"),
        statement(`INSERT INTO Things VALUE {'id': '${id}'}`),
        statement("SELECT v FROM Things"),
        statement(`SELECT * FROM Things WHERE id IN ['${id}', 'other']`),
        statement("SELECT * FROM Things WHERE v > 99"),
        call("Scan", { TableName, ConsistentRead, Segment: turn % 3, TotalSegments: 3 }),
        call("Scan", { TableName, ConsistentRead, Limit: 3, ExclusiveStartKey: { id: { S: id } } }),
        call("TransactWriteItems", { ...putTogether([put(id, 0)]).input, ClientRequestToken: id }),
      ]);
      await session.act({ kind: "request", zone: random.pick(zones), ...request });
      const fault = random.pick([
        ...["kill", "cut", "stale-reads"].map((kind) => ({ kind })),
        ...["lost", "partial"].map((effect) => ({ kind: "responses", effect })),
      ]);
      if (turn % 50 === 0)
        await session.act(parseAction({ kind: "fault", fault: { ...fault, target: random.pick(zones), forMs: 700 } }));
      await session.goTo(session.at + random.integer(60));
    }
    for (const at of [session.at / 2, session.at]) {
      const { verdict, sentences } = checkRun(session.recording, at);
      assert.notEqual(verdict, "violated", `seed ${seed}: ${sentences.join(" ")}`);
      assert.match(sentences.join(" "), /Checked: \d\d+ calls/);
    }
  }
});

test("writes that pile up on one item are checked while nobody reads it, and the item is named when that is too hard", async () => {
  const session = await Session.open({ settings, actions: [] });
  await session.act({ kind: "load", load: "one hot item", perSecond: 100 });
  for (const target of zones) {
    await session.act({ kind: "fault", fault: { kind: "pause", target: "leader of Things", forMs: 600 } });
    await session.act({ kind: "fault", fault: { kind: "cut", target, forMs: 1500 } });
    await session.goTo(session.at + 2000);
  }
  assert.equal(checkRun(session.recording, session.at).verdict, "ok");
  await session.act({ kind: "request", zone: "az-1", ...get("hot", "strongly") });
  await session.goTo(session.at + 2000);
  const { verdict, sentences } = checkRun(session.recording, session.at);
  assert.equal(verdict, "unknown");
  assert.match(sentences.join(" "), /Not decided: hot, because/);
});

test("the verdict counts the reads that it leaves out for their projection", async () => {
  const { send, verdict } = await bench();
  await send(put("cart", 1));
  for (const read of strongReadsOf("cart")) await send(read);
  assert.doesNotMatch(verdict(), /Left out/);
  const Key = { id: { S: "cart" } };
  await send(call("GetItem", { TableName, Key, ProjectionExpression: "v" }));
  await send(statement("SELECT v FROM Things"));
  await send(call("BatchGetItem", { RequestItems: { Things: { Keys: [Key], ProjectionExpression: "v" } } }));
  await send(call("TransactGetItems", { TransactItems: [{ Get: { TableName, Key, ProjectionExpression: "v" } }] }));
  await send(call("Scan", { TableName, Select: "COUNT" }));
  assert.match(verdict(), /^ok .*Left out: 5 reads without whole items/);
});
