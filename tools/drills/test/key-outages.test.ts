// Tests that unavailable keys are an outage of a table, of a simulation and of a service's users, and that random
// errors are none, however many keys give them a chance. The fault lasts from 10 s to 25 s of half a minute.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { writeOutageOf } from "@azimuth/runs/measures/write-outage.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { checkAssertion } from "../src/judge/assertions.ts";
import { checkUserAssertion } from "../src/judge/user-assertions.ts";
import { computeCallStats } from "../src/measure/calls/call-stats.ts";
import { findKeysOutages } from "../src/measure/calls/key-outages.ts";
import { measureResilience } from "../src/measure/resilience/resilience.ts";
import { request, start } from "./fixtures.ts";

const times = { began: start, faultsBegan: start + 10_000, faultsEnded: start + 25_000, ended: start + 30_000 };
const failed = { status: 500, error: "InternalServerError", disturbance: "InternalServerError" } as const;
const keyOf = (number: number) => ({ id: { S: `key-${number}` } });

interface Load {
  readonly everyMs?: number;
  readonly operation?: string;
  /** It replaces the operation in every fifth call. Only those calls then meet the fault. */
  readonly rareOperation?: string;
  /** The calls that meet the fault succeed after this time. */
  readonly lateMs?: number;
  /** The calls that meet the fault fail when it ends. */
  readonly isSilent?: boolean;
  readonly keysAt: (turn: number) => readonly number[];
  readonly fails: (key: number, at: number) => boolean;
  /** Whether each call writes a new item under its partition key. */
  readonly appends?: boolean;
}

/** All keys are in one partition. A batch leaves the failing keys unprocessed, and any other call fails as a whole. */
function traffic(load: Load): readonly RequestRecord[] {
  const { everyMs = 40, rareOperation, lateMs, keysAt, fails, appends } = load;
  return Array.from({ length: Math.round(30_000 / everyMs) }, (_, turn) => {
    const [at, keys] = [turn * everyMs, keysAt(turn)];
    const operation = (turn % 5 === 0 ? rareOperation : undefined) ?? load.operation ?? "PutItem";
    const failure = load.isSilent ? { ...failed, ended: times.faultsEnded } : failed;
    const effect = lateMs === undefined ? failure : { ended: start + at + lateMs, disturbance: "late" };
    const isFaulty = at >= 10_000 && at < 25_000 && (rareOperation ?? operation) === operation;
    const down = isFaulty ? keys.filter((key) => fails(key, at)) : [];
    const UnprocessedItems = {
      Things: down.map((key) => ({ PutRequest: { Item: { ...keyOf(key), n: { N: "1" } } } })),
    };
    return request(
      at,
      operation,
      {},
      {
        keys: keys.map((key) => JSON.stringify({ ...(appends && { at: { N: `${turn}` } }), ...keyOf(key) })),
        partitions: keys.map(() => ({ table: "Things", partition: 1 })),
        ...(down.length > 0 && (operation === "BatchWriteItem" ? { output: { UnprocessedItems } } : effect)),
        ...(operation === "Scan" && { keys: [], partitions: [] }),
      },
    );
  });
}

/** Returns the result of `outage: 5s`. */
function judge(load: Load, faultsSelectKeys?: boolean) {
  const calls = callsOf(traffic(load));
  const stats = computeCallStats(calls, times, [], false);
  const none = { findings: [], warnings: [], analysed: 0, unanalysedTables: [] };
  const resilience = measureResilience(calls, times, stats);
  const evidence = { ...none, calls, stats, times, resilience, hasFaults: true, faultsSelectKeys };
  const { result, actual } = checkAssertion({ kind: "outage", msMax: 5_000 }, evidence);
  return { text: `${result}: ${actual}`, outages: stats.outages };
}

const inTurn = (turn: number) => [turn % 20];

test("any share of the keys that takes no write is an outage", () => {
  for (const count of [1, 7, 19]) {
    for (const appends of [false, true]) {
      const { text } = judge({ keysAt: inTurn, fails: (key) => key < count, appends });
      assert.match(
        text,
        new RegExp(`^failed: writes to ${5 * count}% of the keys of the table Things failed for 1[45] s`),
      );
    }
  }
  const brief = judge({ everyMs: 10, keysAt: inTurn, fails: (key, at) => key === 0 && at < 13_000 });
  assert.match(brief.text, /^passed: 2\.8 s/);
});

test("one unavailable key counts in batches and transactions, and amid random errors", () => {
  const random = createSeededRandom(1);
  const keysAt = () => [...new Set([random.integer(20), random.integer(20), random.integer(20)])];
  for (const operation of ["BatchWriteItem", "TransactWriteItems"]) {
    assert.match(
      judge({ operation, keysAt, fails: (key) => key === 3 }).text,
      /^failed: writes to 5% .* 1[45] s/,
      operation,
    );
  }
  assert.match(
    judge({ keysAt: inTurn, fails: (key) => key === 3 || random.chance(0.2) }).text,
    /^failed: writes to 5% /,
  );
});

test("random errors are no outage of a key, also with many keys, a hot key or batches", () => {
  for (let seed = 1; seed <= 4; seed++) {
    const random = createSeededRandom(seed);
    const choices: Readonly<Record<string, Load["keysAt"]>> = {
      few: () => [random.integer(20)],
      many: () => [random.integer(500)],
      hot: (turn) => [random.chance(0.05) ? 0 : turn],
      batches: (turn) => [0, 1, 2, 3, 4, 5].map((at) => 6 * (turn % 40) + at),
    };
    for (const [name, keysAt] of Object.entries(choices)) {
      for (const rate of [0.05, 0.3, 0.6, 0.9]) {
        let [last, hasFailed] = [0, false];
        const fails = (_: number, at: number) =>
          at === last ? hasFailed : ([last, hasFailed] = [at, random.chance(rate)])[1];
        const calls = callsOf(traffic({ everyMs: 20, keysAt, fails }));
        assert.equal(findKeysOutages("Things", calls, {}).certain, undefined, `${name} keys, ${rate}, seed ${seed}`);
      }
    }
    const { text } = judge({ keysAt: inTurn, fails: (key) => key === 0 && random.chance(0.5) });
    assert.doesNotMatch(text, /^failed/, `one key, seed ${seed}`);
  }
});

test("short outages of the table that meet the same key do not add up", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = createSeededRandom(seed);
    const { text } = judge({ keysAt: () => [random.integer(40)], fails: (_, at) => at % 4_000 < 800 });
    assert.doesNotMatch(text, /^failed/, `seed ${seed}`);
  }
});

test("keys with one or two calls each cannot show an outage, so a fault that selects keys leaves it untested", () => {
  const unique = { keysAt: (turn: number) => [turn], fails: (key: number) => key % 5 < 2 };
  assert.match(
    judge(unique, true).text,
    /^untested: calls to the table Things failed for 15 s, and their keys got too few/,
  );
  assert.deepEqual(judge(unique).outages, []);
  assert.match(judge(unique, false).text, /^passed/);
  assert.match(judge({ keysAt: (turn) => [turn % 180], fails: (key) => key === 100 }).text, /^untested: .* too few/);
});

test("a key whose calls all wait has an outage until the first of them succeeds", () => {
  const lasting = { keysAt: inTurn, fails: (key: number) => key === 3, lateMs: 6_000 };
  assert.equal(judge(lasting, true).text, "failed: writes to 5% of the keys of the table Things waited for 6 s");
  assert.match(judge({ ...lasting, lateMs: 3_500 }, true).text, /^passed: 3\.5 s/);
  const once = { ...lasting, keysAt: (turn: number) => [turn === 300 ? 3 : 4] };
  assert.match(
    judge(once, true).text,
    /^untested: calls to the table Things waited for 6 s, and their keys got too few/,
  );
  assert.match(judge(once, false).text, /^passed: 0 ms/);
});

test("a key or an operation whose calls hang until the fault ends has an outage", () => {
  const silent = { keysAt: inTurn, fails: (key: number) => key === 3, isSilent: true };
  assert.equal(judge(silent, true).text, "failed: writes to 5% of the keys of the table Things failed for 14 s");
  assert.equal(
    judge({ ...silent, keysAt: (turn) => [turn], fails: () => true, rareOperation: "DeleteItem" }).text,
    "failed: writes to the table Things with DeleteItem failed for 15 s",
  );
  const once = { ...silent, keysAt: (turn: number) => [turn] };
  assert.match(judge({ ...once, fails: (key) => key === 300 }, true).text, /^untested: .* failed for 13 s/);
});

test("calls that hang at random are no outage of a key or an operation", () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = createSeededRandom(seed);
    for (const keys of [20, 500]) {
      for (const rate of [0.05, 0.3, 0.6]) {
        const load = { keysAt: () => [random.integer(keys)], fails: () => random.chance(rate), isSilent: true };
        for (const each of [load, { ...load, rareOperation: "DeleteItem" }]) {
          const { certain, ofOperation } = findKeysOutages("Things", callsOf(traffic(each)), {});
          assert.deepEqual([certain, ofOperation], [undefined, undefined], `${keys} keys, ${rate}, seed ${seed}`);
        }
      }
    }
  }
});

test("many random errors beside an unavailable key do not make it pass", () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = createSeededRandom(seed);
    const fails = (key: number, at: number) => (key === 3 && at < 17_000) || random.chance(0.6);
    assert.doesNotMatch(judge({ keysAt: inTurn, fails }, true).text, /^passed/, `seed ${seed}`);
  }
});

test("random delays, and slow calls that no fault has delayed, are no outage of a key or an operation", () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = createSeededRandom(seed);
    for (const keys of [20, 500]) {
      for (const rate of [0.05, 0.3, 0.6]) {
        const load = { keysAt: () => [random.integer(keys)], fails: () => random.chance(rate), lateMs: 6_000 };
        for (const each of [load, { ...load, rareOperation: "DeleteItem" }]) {
          const { certain, ofOperation } = findKeysOutages("Things", callsOf(traffic(each)), {});
          assert.deepEqual([certain, ofOperation], [undefined, undefined], `${keys} keys, ${rate}, seed ${seed}`);
        }
      }
    }
  }
  const slow = traffic({ operation: "GetItem", rareOperation: "Scan", keysAt: inTurn, fails: () => true, lateMs: 400 });
  const calls = callsOf(slow.map((each) => ({ ...each, disturbance: null })));
  assert.deepEqual(computeCallStats(calls, times, [], false).outages, []);
});

test("one operation that fails or waits while others of its kind succeed is an outage", () => {
  const all = { keysAt: (turn: number) => [turn], fails: () => true };
  assert.equal(
    judge({ ...all, rareOperation: "DeleteItem" }).text,
    "failed: writes to the table Things with DeleteItem failed for 15 s",
  );
  const scans = { ...all, operation: "GetItem", rareOperation: "Scan" };
  assert.equal(judge(scans).text, "failed: reads of the table Things with Scan failed for 15 s");
  assert.equal(judge({ ...scans, lateMs: 6_000 }).text, "failed: reads of the table Things with Scan waited for 6 s");
});

test("random errors of one operation are no outage, also if the retries of a call fail too", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = createSeededRandom(seed);
    for (const rate of [0.05, 0.3, 0.6, 0.8]) {
      const once = traffic({ rareOperation: "DeleteItem", keysAt: (turn) => [turn], fails: () => random.chance(rate) });
      const retried = once.flatMap((each) =>
        (each.status === 200 ? [0] : [0, 1, 2]).map((retry) => ({
          ...each,
          attempt: retry + 1,
          began: each.began + 50 * retry,
          ended: each.ended + 50 * retry,
        })),
      );
      for (const records of [once, retried]) {
        assert.equal(findKeysOutages("Things", callsOf(records), {}).ofOperation, undefined, `${rate}, seed ${seed}`);
      }
    }
  }
});

test("the time for keys grows no faster than the calls", () => {
  const timeFor = (count: number): number => {
    const calls = callsOf(
      traffic({ everyMs: 30_000 / count, keysAt: (turn) => [turn % (count / 20)], fails: (key) => key % 5 === 0 }),
    );
    const before = process.cpuUsage();
    assert.equal(Math.round(findKeysOutages("Things", calls, {}).certain?.keysPercent ?? 0), 20);
    return process.cpuUsage(before).user;
  };
  const [small, large] = [timeFor(5_000), timeFor(40_000)];
  assert.ok(large < 32 * small, `${small} and ${large} microseconds`);
});

test("a simulation's write outage is that of the drill", () => {
  const load = { keysAt: inTurn, fails: (key: number) => key === 3 };
  const requests = traffic(load).map(({ operation, tables, keys, began, ended, status }) => ({
    operation,
    tables,
    began,
    ended,
    kind: "write" as const,
    items: keys.map((key) => ({ table: "Things", key })),
    hasSucceeded: status === 200,
    attempts: [{ began, ended, outcome: status === 200 ? ("completed" as const) : ("error" as const) }],
    stalenessMs: 0,
  }));
  const record = { requests, partitionOf: () => 1, events: {}, times: { ...times, measuredFrom: start }, steps: [] };
  assert.equal(writeOutageOf(record as unknown as Parameters<typeof writeOutageOf>[0]), judge(load).outages[0]?.ms);
});

/** Returns the result of `user outage: 5s` for 20 requests a second, of which every 40th is to a rare route. */
function judgeUsers(statusOf: (request: { route: string; key: number; isFaulty: boolean }) => number): string {
  const requests = Array.from({ length: 600 }, (_, turn): UserRequest => {
    const [began, key] = [start + 50 * turn, turn % 41];
    const name = turn % 40 === 0 ? "GET /report" : "PUT /prices/{shared}";
    const status = statusOf({ route: name, key, isFaulty: turn >= 200 && turn < 500 });
    const sent = turn % 40 === 0 ? [] : [`shared-${key}`, `value-${turn}`];
    const outcome =
      status === 200 ? ({ failure: null, result: "ok" } as const) : ({ failure: "status", result: "unknown" } as const);
    return { name, sent, status, began, ended: began + 5, arrival: turn, attempt: 1, instance: null, ...outcome };
  });
  const none = {
    findings: [],
    checks: [],
    zones: [],
    periods: [],
    checkedInstances: [],
    assertions: [],
    verified: null,
    absence: undefined,
  };
  const { result, actual } = checkUserAssertion(
    { kind: "userOutage", msMax: 5_000 },
    { ...none, requests, times, hasFaults: true },
  );
  return `${result}: ${actual}`;
}

test("one route or one key that is down while the others work is an outage of users", () => {
  assert.match(
    judgeUsers(({ route, isFaulty }) => (isFaulty && route === "GET /report" ? 503 : 200)),
    /^failed: GET \/report failed for 14 s/,
  );
  assert.match(
    judgeUsers(({ route }) => (route === "GET /report" ? 503 : 200)),
    /^failed: GET \/report failed for 28 s/,
  );
  assert.match(
    judgeUsers(({ key, isFaulty }) => (isFaulty && key === 20 ? 503 : 200)),
    /^failed: one key of PUT \/prices\/\{shared\} failed for 1\d s/,
  );
  assert.match(
    judgeUsers(({ route }) => (route === "GET /report" ? 404 : 200)),
    /^passed/,
  );
  for (let seed = 1; seed <= 20; seed++) {
    const random = createSeededRandom(seed);
    assert.doesNotMatch(
      judgeUsers(({ isFaulty }) => (isFaulty && random.chance(0.03) ? 503 : 200)),
      /^failed: (GET|one key)/,
      `seed ${seed}`,
    );
  }
});
