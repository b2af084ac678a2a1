// Small test suites with the result that a search must give: the kinds of bug in docs/reference/bugs-found.md, their
// corrected forms, and correct code that a rule could accuse. A changed rule shows here what it gains and loses.
import assert from "node:assert/strict";
import { countAll, writeBatch, type Shop } from "./samples.ts";
import type { Document } from "./simulated-search.ts";
import type { At, Suite } from "./simulated-suite.ts";

export interface SuiteSample {
  readonly name: string;
  readonly faults: string;
  /** For each line of the application: its findings as "fault symptom", else its tolerances, else its result. */
  readonly expected: Readonly<Record<number, string>>;
  readonly suite: Suite;
}

const key = (id: string) => ({ id: { S: id } });
const old = { FilterExpression: "#t = :old" };
const eventual = { ConsistentRead: false };
const absent = { ConditionExpression: "attribute_not_exists(id)" };
const ignore = (): undefined => undefined;
const equals = (expected: unknown) => (found: unknown) => assert.equal(found, expected);

/** `resend` builds the next request from the unprocessed keys. */
async function readBatch(shop: Shop, resend: (left: Document) => Document | undefined): Promise<number> {
  let count = 0;
  for (let request: Document | undefined = { RequestItems: { Things: { Keys: [..."abcd"].map(key) } } }; request;) {
    const { Responses, UnprocessedKeys = {} } = await shop.db("BatchGetItem", request);
    count += Responses.Things.length;
    request = Object.keys(UnprocessedKeys).length > 0 ? resend(UnprocessedKeys) : undefined;
  }
  return count;
}

async function countLastPage(shop: Shop): Promise<number> {
  let page = await shop.call("Scan");
  while (page["LastEvaluatedKey"]) page = await shop.call("Scan", { ExclusiveStartKey: page["LastEvaluatedKey"] });
  return page["Count"];
}

/** Creates a table with a sort key and one item, and returns a Query of that item's partition. */
async function oneRevision(at: At, TableName: string): Promise<Document> {
  await at().db("CreateTable", {
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [
      { AttributeName: "id", KeyType: "HASH" },
      { AttributeName: "at", KeyType: "RANGE" },
    ],
    AttributeDefinitions: ["id", "at"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
  });
  await at().call("PutItem", { TableName, Item: { ...key("home"), at: { S: "first" } } });
  return { TableName, KeyConditionExpression: "id = :home" };
}

const book = (shop: Shop) =>
  shop
    .db("TransactWriteItems", {
      TransactItems: [
        { Update: shop.input({ Key: key("a"), UpdateExpression: "SET #n = #n - :1", ConditionExpression: "#n > :0" }) },
      ],
    })
    .then(() => "booked");

const remove = (shop: Shop, id: string) => shop.call("DeleteItem", { Key: key(id) });
const removeIfSeen = async (shop: Shop, id: string) => (await shop.get(id, eventual)) && remove(shop, id);
const increment = async (shop: Shop, more: object) =>
  shop.update(`SET #n = :${Number((await shop.get("a", more)).n?.N ?? 0) + 1}`);

export const suiteSamples: readonly SuiteSample[] = [
  {
    name: "two doubled changes that would cancel each other",
    faults: "lost-response",
    expected: { 1: "lost-response data-differs", 2: "lost-response data-differs" },
    suite: {
      "a.js pays": (at) =>
        at(1)
          .update("ADD #n :5")
          .then(() => at(2).update("SET #n = #n - :5")),
    },
  },
  {
    name: "a retry that fails its condition, where no test looks at the result",
    faults: "lost-response",
    expected: { 1: "rejected-retry" },
    suite: { "a.js creates": (at) => at(1).put("e", absent).catch(ignore) },
  },
  {
    name: "a retry that is rejected in a transaction, an INSERT or a batch of statements",
    faults: "lost-response",
    expected: { 1: "rejected-retry", 2: "rejected-retry", 3: "rejected-retry" },
    suite: {
      "a.js transacts": (at) =>
        at(1)
          .db("TransactWriteItems", {
            TransactItems: [{ Put: at(1).input({ Item: { id: { S: "e" } }, ...absent }) }],
            ClientRequestToken: undefined,
          })
          .catch(ignore),
      "b.js inserts": (at) =>
        at(2).db("ExecuteStatement", { Statement: "INSERT INTO Things VALUE {'id': 'f'}" }).catch(ignore),
      "c.js batches": (at) =>
        at(3).db("BatchExecuteStatement", { Statements: [{ Statement: "INSERT INTO Things VALUE {'id': 'g'}" }] }),
    },
  },
  {
    name: "unprocessed items that are dropped, and resent",
    faults: "partial-batch",
    expected: { 1: "partial-batch data-differs", 2: "survived" },
    suite: { "a.js drops": (at) => writeBatch(at(1), 1), "b.js resends": (at) => writeBatch(at(2), 99) },
  },
  {
    name: "unprocessed keys that are omitted, resent in an invalid request, and resent",
    faults: "partial-batch",
    expected: { 1: "partial-batch command-failed", 2: "partial-batch command-failed", 3: "survived" },
    suite: {
      "a.js omits": (at) => readBatch(at(1), ignore).then(equals(4)),
      "a.js garbles": (at) => readBatch(at(2), (left) => left).then(equals(4)),
      "a.js resends": (at) => readBatch(at(3), (RequestItems) => ({ RequestItems })).then(equals(4)),
    },
  },
  {
    name: "deletes that are resent, and dropped, of items that the test did not write",
    faults: "partial-batch",
    expected: { 1: "survived", 2: "partial-batch data-differs" },
    suite: Object.fromEntries(
      (
        [
          [1, "ab", 99],
          [2, "cd", 1],
        ] as const
      ).map(([line, ids, rounds]) => [
        `a.js ${ids}`,
        async (at) => {
          const shop = at(line);
          let RequestItems = { Things: [...ids].map((id) => ({ DeleteRequest: { Key: key(id) } })) };
          for (let left: number = rounds; left > 0 && RequestItems.Things; left--) {
            RequestItems = (await shop.db("BatchWriteItem", { RequestItems }))["UnprocessedItems"];
          }
        },
      ]),
    ),
  },
  {
    name: "a count of the first page, of the last, and of all",
    faults: "short-page",
    expected: { 1: "short-page command-failed", 2: "short-page command-failed", 3: "survived" },
    suite: {
      "a.js first": async (at) => assert.equal((await at(1).call("Scan"))["Count"], 4),
      "a.js last": (at) => countLastPage(at(2)).then(equals(4)),
      "a.js all": (at) => countAll(at(3)).then(equals(4)),
    },
  },
  {
    name: "a Query of one item that ignores its cursor, follows it, and has a limit",
    faults: "short-page",
    expected: { 1: "short-page output-differs", 2: "survived" },
    suite: {
      "a.js ignores": async (at) => at(1).call("Query", await oneRevision(at, "One")),
      async "a.js follows"(at) {
        const [query, shop] = [await oneRevision(at, "Two"), at(2)];
        for (let page = await shop.call("Query", query); page["LastEvaluatedKey"];) {
          page = await shop.call("Query", { ...query, ExclusiveStartKey: page["LastEvaluatedKey"] });
        }
      },
      "a.js latest": async (at) => at(3).call("Query", { ...(await oneRevision(at, "Three")), Limit: 1 }),
    },
  },
  {
    name: "a page with a limit, and one whose cursor a test sends back",
    faults: "short-page",
    expected: { 1: "single-page", 2: "single-page" },
    suite: {
      "a.js limited": async (at) => assert.equal((await at(1).call("Scan", { Limit: 9 }))["Count"], 4),
      "a.js whole": async (at) => assert.equal((await at(2).call("Scan", old))["Count"], 4),
      "b.js continues": (at) => at(2).call("Scan", { ...old, ExclusiveStartKey: key("a") }),
    },
  },
  {
    name: "a helper whose cursor one caller returns and another drops",
    faults: "short-page",
    expected: { 1: "short-page command-failed" },
    suite: {
      "a.js returns": async (at) => assert.equal((await at(1, 10).call("Scan", old))["Count"], 4),
      "b.js continues": (at) => at(1, 10).call("Scan", { ...old, ExclusiveStartKey: key("a") }),
      "a.js drops": async (at) => assert.equal((await at(1, 20).call("Scan", old))["Count"], 4),
    },
  },
  {
    name: "a debit, a fallback after a failed condition, a second id, and a transaction",
    faults: "lost-response",
    expected: {
      1: "lost-response data-differs",
      2: "lost-response data-differs",
      3: "lost-response data-differs",
      4: "survived",
    },
    suite: {
      "a.js debits": (at) => at(1).update("SET #n = #n - :3"),
      "b.js consumes": (at) =>
        at(2)
          .update("SET #n = :1", "attribute_not_exists(id)", "e")
          .catch(() => at(2).update("ADD #n :1", undefined, "e")),
      "c.js creates": (at) =>
        at(3)
          .put(at().newId(), absent)
          .catch(() => at(3).put(at().newId(), absent)),
      "d.js transacts": (at) => at(4).transact(),
    },
  },
  {
    name: "a condition that most callers of a general function pass",
    faults: "lost-response",
    expected: { 1: "caller-option" },
    suite: {
      "a.js plain": (at) => at(1).put("e"),
      "a.js one": (at) => at(1).put("f", absent),
      "a.js two": (at) => at(1).put("g", absent),
    },
  },
  {
    name: "an expired record that is used, and checked",
    faults: "early-expiry",
    expected: { 1: "early-expiry output-differs", 2: "survived" },
    suite: Object.fromEntries(
      [1, 2].map((line) => [
        `a.js reads-${line}`,
        async (at: At) => {
          const [TableName, now] = [`Timed${line}`, Math.floor(at().now() / 1_000)];
          await at().create(TableName);
          await at().db("UpdateTimeToLive", {
            TableName,
            TimeToLiveSpecification: { Enabled: true, AttributeName: "n" },
          });
          await at().put("e", { TableName, Item: { ...key("e"), n: { N: `${now + 600}` } } });
          const item = await at(line).get("e", { TableName });
          assert.ok(item && (line === 1 || item.n.N > now));
        },
      ]),
    ),
  },
  {
    name: "a stale read of the application's write that is stored, and only returned",
    faults: "stale-read",
    expected: { 2: "stale-read data-differs", 4: "read-own-write" },
    suite: {
      "a.js stores": (at) =>
        at(1)
          .update("SET #n = :20")
          .then(() => increment(at(2), eventual)),
      "a.js returns": (at) =>
        at(3)
          .put("e")
          .then(() => at(4).get("e", eventual))
          .then(assert.ok),
    },
  },
  {
    name: "a stale read of a fixture's item that is stored, guarded, required, only returned, and avoided",
    faults: "stale-read",
    expected: { 1: "stale-read data-differs", 2: "read-own-write", 3: "read-own-write" },
    suite: {
      "a.js stores": (at) => increment(at(1), eventual),
      async "b.js guards"(at) {
        await at().update("SET #n = :20");
        const shop = at(2);
        const seen = Number((await shop.get("a", eventual)).n.N);
        await shop.update(`SET #n = :${seen + 1}`, `#n = :${seen}`);
      },
      async "c.js requires"(at) {
        await at().put("e");
        const shop = at(3);
        if (await shop.get("e", eventual)) await shop.update("SET #n = :1", undefined, "e");
        assert.ok((await at().get("e")).n);
      },
      "d.js returns": async (at) => assert.ok((await at(4).get("a", eventual)).n),
      "e.js avoids": (at) => increment(at(5), {}),
    },
  },
  {
    name: "a failed write that is hidden from a weak test, from a strong one, passed on, replaced, and named",
    faults: "errors",
    expected: { 1: "errors data-differs", 2: "errors data-differs", 3: "survived", 4: "handled-error", 5: "survived" },
    suite: {
      "a.js weak": (at) => at(1).put("e").catch(ignore),
      "a.js strong": (at) =>
        at(2)
          .put("f")
          .catch(ignore)
          .then(() => at().get("f"))
          .then(assert.ok),
      "a.js passes": (at) =>
        at(3)
          .put("g")
          .then(() => at().get("g"))
          .then(assert.ok),
      "a.js replaces": (at) =>
        at(4)
          .put("h")
          .then(
            () => 201,
            () => 500,
          )
          .then(equals(201)),
      "a.js names": (at) =>
        at(5)
          .put("i")
          .catch((error) => assert.fail(error.cause.__type)),
    },
  },
  {
    name: "a hidden put and a hidden delete that the application or the test reads back, also later or by a condition",
    faults: "errors",
    expected: {
      1: "errors data-differs",
      2: "errors data-differs",
      3: "errors data-differs",
      4: "errors data-differs",
      5: "errors data-differs",
      8: "survived",
      9: "survived",
    },
    suite: {
      "a.js puts": (at) =>
        at(1)
          .put("e")
          .catch(ignore)
          .then(() => at(9).get("e"))
          .then(assert.ok),
      "a.js deletes": (at) =>
        remove(at(2), "b")
          .catch(ignore)
          .then(() => at(9).get("b"))
          .then(equals(undefined)),
      "a.js looks": (at) =>
        remove(at(3), "c")
          .catch(ignore)
          .then(() => at().get("c"))
          .then(equals(undefined)),
      "a.js later": (at) =>
        at(4)
          .put("f")
          .catch(ignore)
          .then(() => at().put("g"))
          .then(() => at(9).get("f"))
          .then(assert.ok),
      "a.js requires": (at) =>
        at(5)
          .put("h")
          .catch(ignore)
          .then(() => at(8).update("SET #n = :1", "attribute_exists(id)", "h")),
    },
  },
  {
    name: "an error in other words, followed by a cleanup that reads, by a read of another item, and by a concurrent read",
    faults: "errors",
    expected: {
      1: "handled-error",
      2: "handled-error",
      3: "handled-error",
      4: "handled-error",
      8: "survived",
      9: "survived",
    },
    suite: {
      async "a.js skips"(at) {
        const [writer, reader, cleaner] = [at(1), at(), at(9)];
        await writer
          .put("e")
          .then(
            () => reader.get("e"),
            () => assert.fail("not saved"),
          )
          .finally(() => cleaner.get("e"));
      },
      async "a.js cleans"(at) {
        const [writer, cleaner] = [at(2), at(8)];
        await writer
          .put("f")
          .catch(() => assert.fail("not saved"))
          .finally(async () => (await cleaner.get("f")) && remove(cleaner, "f"));
      },
      "a.js other": async (at) =>
        assert.ok(
          await at(3)
            .put("g")
            .catch(ignore)
            .finally(() => at(9).get("a")),
        ),
      "a.js meanwhile": (at) =>
        Promise.all([
          at(4)
            .put("h")
            .catch(() => assert.fail("not saved")),
          at(9).get("h"),
        ]),
    },
  },
  {
    name: "a stale read of what an earlier test stored through the application, with a hidden omission and a refusal",
    faults: "stale-read",
    expected: { 2: "stale-read command-failed", 4: "read-own-write" },
    suite: {
      "a.js opens": (at) => at(1).put("e"),
      "a.js closes": (at) =>
        removeIfSeen(at(2), "e")
          .then(() => at().get("e"))
          .then(equals(undefined)),
      "b.js opens": (at) => at(3).put("f"),
      "b.js closes": (at) =>
        removeIfSeen(at(4), "f")
          .then(assert.ok)
          .then(() => at().get("f"))
          .then(equals(undefined)),
    },
  },
  {
    name: "a failed read that becomes an absent item in a test that notices and one that does not, and a retry",
    faults: "errors",
    expected: { 1: "handled-error", 2: "unnoticed-error", 3: "survived" },
    suite: {
      "a.js notices": (at) => at(1).get("a").catch(ignore).then(assert.ok),
      "a.js misses": (at) => at(2).get("z").catch(ignore).then(equals(undefined)),
      async "a.js retries"(at) {
        const shop = at(3);
        assert.ok(await shop.get("a").catch(() => shop.get("a")));
      },
    },
  },
  {
    name: "errors that a Go test discards before it deletes the item and before it reads it, and a lost write",
    faults: "errors",
    expected: { 1: "unnoticed-error", 2: "survived", 3: "handled-error", 4: "errors data-differs" },
    suite: {
      "a_test.go deletes": (at) =>
        at(1)
          .put("e")
          .catch(ignore)
          .then(() => at(2).call("DeleteItem", { Key: key("e") })),
      "a_test.go reads": (at) =>
        at(3)
          .put("f")
          .catch(ignore)
          .then(() => at().get("f"))
          .then(assert.ok),
      "a_test.go loses": (at) => at(4).put("g").catch(ignore),
    },
  },
  {
    name: "a broken connection that is passed on, and one that becomes a refusal",
    faults: "lost-responses",
    expected: { 1: "survived", 2: "handled-error" },
    suite: {
      "a.js passes": (at) => at(1).put("e"),
      "a.js refuses": (at) =>
        at(2)
          .put("f")
          .catch(() => assert.fail("taken")),
    },
  },
  {
    name: "a conflict that becomes a refusal, is passed on, and becomes a general failure",
    faults: "conflict",
    expected: { 1: "conflict command-failed", 2: "survived", 3: "handled-error" },
    suite: {
      "a.js refuses": (at) =>
        book(at(1))
          .catch((error) => (error.cause.CancellationReasons ? "sold out" : Promise.reject(error)))
          .then(equals("booked")),
      "a.js passes": (at) => book(at(2)).then(equals("booked")),
      "a.js fails": (at) =>
        book(at(3))
          .catch(() => "try later")
          .then(equals("booked")),
    },
  },
  {
    name: "a wait without an end after an error, and after a stale read",
    faults: "errors stale-read",
    expected: { 1: "errors hang", 2: "survived", 3: "stale-read hang" },
    suite: {
      "a.js error": (at) =>
        at(1)
          .get("a")
          .catch(() => new Promise(ignore)),
      "b.js stale": (at) =>
        at(2)
          .put("e")
          .then(() => at(3).get("e", eventual))
          .then((item) => item ?? new Promise(ignore)),
    },
  },
];
