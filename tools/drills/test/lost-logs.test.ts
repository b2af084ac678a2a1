// Tests the checks of a drill in which a router lost its newest records: a correct cluster is never called violated, a
// lost write never passes, and calls that may have failed unseen are bounded.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { findUnseenFailures } from "../src/measure/calls/unseen-failures.ts";
import { checkWithLostLogs } from "../src/measure/guarantees/check-guarantees.ts";
import { measureUnanswered } from "../src/measure/resilience/unanswered-requests.ts";
import { TrafficReader } from "../src/run/timed/traffic-reader.ts";
import { item, key, put, request, start, traffic, type Passed } from "./fixtures.ts";

const span = (began: number, ended: number) => ({ began: start + began, ended: start + ended });
const lost = { unseen: [span(1_000, 2_000)], silent: [span(2_000, 9_000)] };
const read = (at: number, n?: number, overrides = {}) =>
  request(
    at,
    "GetItem",
    { ...key(), ConsistentRead: true },
    { output: n === undefined ? {} : { Item: item(n) }, ...overrides },
  );
const write = (at: number, n: number, overrides = {}) => request(at, "PutItem", put(n), overrides);
const add = { ...key(), UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": { N: "1" } } };

function check(...requests: readonly Passed[]): string {
  const { guarantees, doubts } = checkWithLostLogs([traffic(...requests)], 0, lost);
  return guarantees.map(({ result, message }) => `${doubts.length > 0 ? "doubtful" : result}: ${message}`).join();
}

test("an item without an unseen write is checked across the gap, and one with such a write on both sides", () => {
  assert.equal(check(write(0, 1), read(1_500, 1), read(3_000, 1)), "held: checked 3 operations on 1 item");
  assert.equal(
    check(write(0, 1), read(1_500, 2), read(3_000, 2)),
    "held: checked 2 operations on 1 item, 1 of them only before and after a router lost its log",
  );
});

test("a write that is lost while the router is down violates the guarantee", () => {
  assert.match(check(write(0, 1), write(3_000, 2), read(4_000, 1)), /^violated/);
  assert.match(check(write(3_000, 2), read(12_000)), /^violated/);
});

test("a write that is lost across the gap prevents a pass, unless the application itself undoes writes", () => {
  const doubt = /^doubtful: a write to Things .* was lost or misread, unless a router lost the record of a later one$/;
  assert.match(check(write(0, 1), write(900, 2), read(3_000, 1)), doubt);
  assert.match(check(write(0, 1), write(1_500, 2), read(3_000, 1)), doubt);
  assert.match(check(write(1_500, 2), read(3_000)), doubt);
  assert.match(
    check(write(0, 1), request(900, "UpdateItem", add), request(3_000, "UpdateItem", add), read(4_000, 2)),
    doubt,
  );
  assert.match(check(request(0, "DeleteItem", key("b")), write(900, 2), read(3_000)), /^held: .* 1 of them only/);
  assert.match(
    check(write(0, 1), write(10, 2), write(20, 1), write(900, 2), read(3_000, 1)),
    /^held: .* 1 of them only/,
  );
});

test("a value that no record explains may show that a silent router kept serving, and is no violation", () => {
  assert.match(check(write(3_000, 1), read(4_000, 7)), /^doubtful/);
  assert.match(check(write(10_000, 1), read(11_000, 7)), /^violated/);
});

test("the writes without a body at a router's restart interrupt only their own items", () => {
  const resultWith = (id: string) =>
    checkWithLostLogs([traffic(write(0, 1), write(500, 2), read(3_000, 1))], 0, {
      unseen: [{ ...span(1_000, 2_000), keys: new Set([JSON.stringify(key(id).Key)]) }],
      silent: [],
    }).guarantees[0]?.result;
  assert.deepEqual([resultWith("a"), resultWith("b")], ["unknown", "violated"]);
});

test("a retry may report what its unseen first attempt did", () => {
  const transaction = { TransactItems: [{ Update: add }], ClientRequestToken: "t" };
  const retry = request(4_000, "TransactWriteItems", transaction, { attempt: 2, keys: [JSON.stringify(key().Key)] });
  assert.match(check(write(0, 1), read(3_000, 2), retry, read(5_000, 2)), /^held/);
});

test("no history of a correct table is violated, whatever the unseen writes and the durations of the others", () => {
  for (let seed = 0; seed < 300; seed++) {
    const random = createSeededRandom(seed);
    const records: RequestRecord[] = [];
    let n: number | undefined;
    for (let at = 0; at < 4_000; at += 1 + random.integer(300)) {
      const times = {
        began: start + at - random.integer(2) * random.integer(1_500),
        ended: start + at + random.integer(2) * random.integer(1_500),
      };
      const kind = random.integer(seed % 2 === 0 ? 3 : 4);
      const record =
        kind === 0
          ? read(at, n, times)
          : kind === 1
            ? write(at, (n = random.integer(5)), times)
            : request(at, kind === 2 ? "UpdateItem" : "DeleteItem", kind === 2 ? add : key(), times);
      if (kind >= 2) n = kind === 2 ? (n ?? 0) + 1 : undefined;
      if (at < 1_000 || at > 2_000 || random.integer(2) === 0) records.push(record);
    }
    const { guarantees } = checkWithLostLogs([traffic(records)], 0, { ...lost, silent: [] });
    assert.notEqual(guarantees[0]?.result, "violated", `seed ${seed}`);
  }
});

test("a router's gap begins before the requests that were in progress, and ends after those without a body", async () => {
  const clock = new ManualClock();
  const zero = clock.wallNow();
  let reply: Partial<RecordedRequests> | undefined;
  const common = { router: "router-2", run: "1", detail: "full", missed: 0, requests: [] } as const;
  const reader = new TrafficReader(
    {
      readRequests: async (after) => {
        const requests = reply?.requests?.filter(({ number }) => number > (after["router-2"] ?? 0)) ?? [];
        return reply ? [{ ...common, now: clock.wallNow(), ...reply, requests }] : [];
      },
    },
    clock,
  );
  const pending = [{ requestId: "slow", isDelayed: false }];
  const { input: _, ...outline } = { ...write(0, 2), number: 1, began: zero + 2_400, ended: zero + 2_700 };
  const restarted = { run: "2", requests: [outline] };
  for (reply of [{ requests: [write(0, 1)] }, {}, { pending }, { pending }, undefined, { run: "2" }, restarted]) {
    await reader.read();
    clock.advance(500);
  }
  assert.deepEqual(reader.gaps, [
    { router: "router-2", began: zero + 500, silentAt: zero + 2_000, resumed: zero + 2_400, ended: zero + 2_700 },
  ]);
});

const kill = {
  ...span(5_000, 15_000),
  processes: ["router-2"],
  outside: { cause: "no-response" },
} as unknown as LoggedFault;

test("calls may have failed unseen unless their client had attempts to spare, or counts them itself", () => {
  const doubtOf = (first: object, retry?: object, countsItself = false) => {
    const records = Array.from({ length: 100 }, (_, at) => read(100 * at, 1, at === 55 ? (retry ?? first) : first));
    const options = { routers: ["router-2"], countsItself: () => countsItself };
    const { countMax, reason } = findUnseenFailures(callsOf(records), [kill], options);
    return `${countMax} ${reason ?? ""}`.trim();
  };
  assert.equal(doubtOf({ attemptsMax: 3 }, { attempt: 2, attemptsMax: 3 }), "0");
  assert.equal(doubtOf({}, { attempt: 2, attemptsMax: 10 }), "0");
  assert.equal(doubtOf({ attemptsMax: 3 }, { attempt: 3, attemptsMax: 3 }), "60 another call needed its last attempt");
  assert.equal(doubtOf({ attemptsMax: 1 }), "60 the client does not retry");
  assert.equal(doubtOf({}), "60 the client's requests do not show that it retries");
  assert.equal(doubtOf({}, {}, true), "0");
});

test("a router that the drill kills hides calls too, unless it was unused, or a relay has seen all of them", () => {
  const injected = { ...span(5_000, 15_000), until: start + 15_000, processes: ["router-2"] };
  const countOf = (kind: string, more: object = {}, client: object = { attemptsMax: 3 }) => {
    const calls = callsOf(Array.from({ length: 100 }, (_, at) => read(100 * at, 1, client)));
    const gaps = [{ router: "router-2", ...span(4_500, 15_000) }];
    const options = { routers: ["router-2"], gaps, countsItself: () => false, ...more };
    return findUnseenFailures(calls, [{ ...injected, spec: { kind } } as unknown as LoggedFault], options).countMax;
  };
  assert.deepEqual([countOf("kill"), countOf("kill", { usedRouters: ["router-1"] }), countOf("pause")], [60, 0, 0]);
  assert.deepEqual([countOf("stop"), countOf("stop", {}, { attemptsMax: 1 })], [0, 60]);
  const relayedWith = (...statuses: readonly number[]) => {
    const relayed = statuses.map((status) => ({ ...span(5_000, 5_100), status, error: null, invocation: "a" }));
    return countOf("kill", { relayed }, { client: "key host instance-1 sdk" });
  };
  assert.deepEqual([relayedWith(0, 200), relayedWith(0), relayedWith(0, 503)], [0, 1, 1]);
});

test("a retry shows that a client outlasts a kill, unless it has abandoned another call", () => {
  const countOf = (other: object) => {
    const special: Record<number, object> = { 55: { attempt: 2 }, 90: other };
    const calls = callsOf(
      Array.from({ length: 100 }, (_, at) => read(100 * at, 1, { attemptsMax: 3, ...special[at] })),
    );
    const gaps = [{ router: "router-2", ...span(4_500, 15_000) }];
    const fault = { ...kill, spec: { kind: "kill" } } as LoggedFault;
    return findUnseenFailures(calls, [fault], { routers: ["router-2"], gaps, countsItself: () => false }).countMax;
  };
  assert.deepEqual([countOf({}), countOf({ status: 0, error: "ClientDisconnected" })], [0, 60]);
});

test("a retry after an error of another router does not show that a client outlasts a kill", () => {
  const records = Array.from({ length: 100 }, (_, at) => read(100 * at, 1, { attemptsMax: 3 }));
  const retry = read(5_550, 1, { attempt: 2, attemptsMax: 3, invocation: "a" });
  const failure = read(5_510, 1, { attemptsMax: 3, invocation: "a", status: 500, error: "InternalServerError" });
  const options = {
    routers: ["router-2"],
    gaps: [{ router: "router-2", ...span(4_500, 15_000) }],
    countsItself: () => false,
  };
  const reasonOf = (...more: typeof records) =>
    findUnseenFailures(callsOf([...records, ...more]), [{ ...kill, spec: { kind: "kill" } } as LoggedFault], options)
      .reason;
  assert.equal(reasonOf(retry), undefined);
  assert.equal(reasonOf(failure, retry), "a call that the client abandons leaves no record");
});

test("a connection that closes while its router is away is no timeout of the client", () => {
  const closed = (at: number) => read(at, 1, { status: 0, error: "ClientDisconnected" });
  assert.equal(measureUnanswered(callsOf([closed(1_000), closed(6_000)]), [kill]).timedOut?.requests, 1);
});
