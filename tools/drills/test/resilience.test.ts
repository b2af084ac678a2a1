// Tests the measurement of retries, timeouts and backlog on synthetic traffic, above all that it accuses nobody wrongly.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { inOneRegion, type ResilienceAssertion } from "../src/spec/drill.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { reportHtml } from "../src/report/report-html.ts";
import { reportJunit } from "../src/report/report-junit.ts";
import { verdictText } from "../src/report/report-text.ts";
import { checkResilience } from "../src/measure/resilience/check-resilience.ts";
import { amplificationText, backlogText, measureResilience } from "../src/measure/resilience/resilience.ts";
import { scaleTime } from "../src/spec/time-scale.ts";
import { inferRetries } from "../src/evidence/traffic/inferred-retries.ts";
import { describeWrongChecksums, failRejectedChecksums } from "../src/evidence/traffic/wrong-checksums.ts";
import { computeCallStats } from "../src/measure/calls/call-stats.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { key, request, start } from "./fixtures.ts";
import { verdictOf } from "./sample-verdict.ts";

const times = { began: start, faultsBegan: start + 5_000, faultsEnded: start + 15_000, ended: start + 25_000 };
const failure = { status: 500, error: "InternalServerError" };

const get = (at: number, id = `${at}`, overrides = {}): RequestRecord => request(at, "GetItem", key(id), overrides);
const every = (ms: number, from: number, until: number): readonly number[] =>
  Array.from({ length: Math.ceil((until - from) / ms) }, (_, at) => from + at * ms);
const steady = (id?: string) => every(100, 0, 5_000).map((at) => get(at, id));

function measure(...requests: readonly (readonly RequestRecord[])[]) {
  const calls = callsOf(requests.flat());
  return measureResilience(calls, times, computeCallStats(calls, times));
}

function check(assertion: ResilienceAssertion, ...requests: readonly (readonly RequestRecord[])[]): string {
  const { result, actual } = checkResilience(assertion, measure(...requests));
  return `${result}: ${actual}`;
}

test("the retries of the SDK and of the application both multiply the requests", () => {
  const bySdk = every(100, 5_000, 10_000).flatMap((at) =>
    [1, 2, 3].map((attempt) => get(at + 10 * attempt, `${at}`, { ...failure, attempt, invocation: `sdk-${at}` })),
  );
  const byLoop = every(100, 10_000, 15_000).flatMap((at) =>
    every(10, at, at + 50).map((time) => get(time, `${at}`, failure)),
  );
  const { factor, sdkRetries, applicationRetries, peakRate } = measure(steady(), bySdk, byLoop).retries!;
  assert.deepEqual([factor, sdkRetries, applicationRetries, peakRate], [4, 100, 200, 50]);
  assert.match(
    check({ kind: "amplification", factorMax: 3 }, steady(), bySdk, byLoop),
    /^failed: retries multiplied the DynamoDB attempts by 4:/,
  );
  assert.equal(
    check({ kind: "amplification", factorMax: 4 }, steady(), bySdk, byLoop),
    "passed: 4; a retry under a new key is not counted",
  );
  assert.match(check({ kind: "amplification", factorMax: 3 }, steady()), /^untested/);
});

test("failing reads of a popular item are retries only as far as the rate rises", () => {
  const factorAt = (ms: number) =>
    measure(
      steady("hot"),
      every(ms, 5_000, 15_000).map((at) => get(at, "hot", failure)),
    ).retries?.factor;
  assert.deepEqual([factorAt(100), factorAt(80), factorAt(20)], [1, 1, 5]);
});

test("a handler that is repeated from its start also repeats the calls that had succeeded", () => {
  const handler = (at: number, id: string, overrides = {}) => [
    get(at, "settings"),
    request(at + 2, "DeleteItem", key(id), overrides),
  ];
  const before = every(100, 0, 5_000).flatMap((at) => handler(at, `${at}`));
  const attempts = (count: number) =>
    every(100, 5_000, 15_000).flatMap((at) =>
      every(10, at, at + 10 * count).flatMap((time) => handler(time, `${at}`, failure)),
    );
  assert.deepEqual(
    [1, 3, 8].map((count) => measure(before, attempts(count)).retries?.factor),
    [1, 3, 8],
  );
  const unrelatedReads = every(10, 5_005, 15_000).map((at) => get(at, "settings"));
  assert.equal(measure(before, attempts(1), unrelatedReads).retries?.factor, 1);
});

test("a rate that rises with new work is not amplification", () => {
  assert.equal(
    measure(
      steady(),
      every(10, 5_000, 15_000).map((at) => get(at, `${at}`, failure)),
    ).retries?.factor,
    1,
  );
});

test("a timeout is missing only if a client waited longer than the limit", () => {
  const waited = (ms: number, error: string) => [
    get(5_000 + ms / 100, "a", { status: 0, error, ended: start + 5_000 + ms * 1.01 }),
  ];
  const checkWaits = (...waits: readonly RequestRecord[][]) =>
    check({ kind: "timeout", msMax: 5_000 }, steady(), ...waits);
  assert.match(checkWaits(), /^untested: no request met/);
  assert.match(checkWaits(waited(3_000, "NoResponse")), /^untested: the silence ended after 3 s, too early to tell$/);
  assert.match(checkWaits(waited(1_000, "ClientDisconnected"), waited(3_000, "NoResponse")), /^untested/);
  assert.match(
    checkWaits(waited(5_020, "ClientDisconnected"), waited(900, "NoResponse")),
    /^passed: after at most 5 s$/,
  );
  assert.match(
    checkWaits(waited(8_000, "ClientDisconnected"), waited(7_000, "NoResponse")),
    /^failed: .+ after at most 8 s\. Shorten/,
  );
  assert.match(
    checkWaits(waited(1_000, "ClientDisconnected"), waited(9_000, "NoResponse")),
    /^failed: .+ for 9 s, so its timeout is longer.+a timeout of 5000 ms that includes its retries$/,
  );
});

test("the advice on a missing timeout names the setting of the SDK that waited", () => {
  const adviceFor = (userAgent: string) =>
    check({ kind: "timeout", msMax: 5_000 }, steady(), [
      get(5_000, "a", { status: 0, error: "NoResponse", ended: start + 14_000, client: `KEY 127.0.0.1 ${userAgent}` }),
    ]);
  assert.match(adviceFor("Boto3/1.35.0 md/Botocore#1.35.0 ua/2.0"), /boto3.+read_timeout=/);
  assert.match(adviceFor("aws-sdk-js/3.700.0 ua/2.1"), /JavaScript v3.+throwOnRequestTimeout/);
});

test("a backlog with a few failed calls is not said to have 0% of them", () => {
  const textWith = (failures: number): string => {
    const surge = every(20, 15_000, 21_000).map((at, count) => get(at, `${at}`, count < failures ? failure : {}));
    return backlogText(measure(steady(), surge).backlog ?? assert.fail());
  };
  assert.deepEqual(
    [0, 1, 6].map((failures) => /and (.+) of them failed/.exec(textWith(failures))?.[1]),
    ["0%", "under 1%", "2%"],
  );
});

test("a backlog delays the recovery only if calls suffer while the database serves others", () => {
  const surge = (failsEvery: number) =>
    every(20, 15_000, 21_000).map((at, count) => get(at, `${at}`, count % failsEvery === 0 ? failure : {}));
  const normal = every(100, 21_000, 25_000).map((at) => get(at));
  const outcomes = [1_000, 2, 1].map((failsEvery) => measure(steady(), surge(failsEvery), normal).backlog);
  assert.deepEqual(
    outcomes.map((backlog) => [backlog?.ms, backlog?.rate, backlog?.hasDelayedRecovery]),
    [
      [6_000, 50, false],
      [6_000, 50, true],
      [6_000, 50, false],
    ],
  );
  assert.match(
    check({ kind: "backlog", msMax: 5_000 }, steady(), surge(2), normal),
    /^failed: a backlog delayed the recovery: the application sent 50 calls\/s instead of 10 until 6 s after/,
  );
});

test("a backlog needs a baseline, and must follow the faults", () => {
  const checkAfter = (...requests: readonly RequestRecord[][]) =>
    check({ kind: "backlog", msMax: 20_000 }, ...requests);
  const at = (ms: number, from: number, until: number) => every(ms, from, until).map((time) => get(time));
  assert.match(checkAfter(at(20, 15_000, 25_000)), /^untested: too few calls/);
  assert.match(checkAfter(steady(), at(20, 15_000, 25_000)), /^untested: the drill ended after 10 s/);
  assert.match(
    checkAfter(steady(), at(100, 15_000, 22_000), at(20, 22_000, 25_000)),
    /^passed: the call rate did not rise; a queue that is worked off at the usual rate is not seen$/,
  );
});

test("the wait for a stalled body counts for the timeout", () => {
  const stalled = (bodyError: string) => [
    get(5_000, "a", { status: 0, disturbance: "stall", bodyError, ended: start + 8_000 }),
  ];
  assert.equal(check({ kind: "timeout", msMax: 3_000 }, stalled("ClientDisconnected")), "passed: after at most 3 s");
  assert.match(
    check({ kind: "timeout", msMax: 1_000 }, stalled("NoResponse")),
    /^failed: the client was still waiting/,
  );
});

test("a wrong CRC32 fails the calls of a client that has retried after one, and is only noted for another", () => {
  const damaged = (at: number, client: string, more = {}) =>
    get(at, client, { disturbance: "wrong-crc32", client, ...more });
  const calls = callsOf(
    inferRetries(
      failRejectedChecksums([
        damaged(0, "boto"),
        damaged(50, "boto", { invocation: "call-0", attempt: 2 }),
        damaged(100, "unmarked", { invocation: null }),
        get(150, "unmarked", { client: "unmarked", invocation: null }),
        damaged(200, "careless", failure),
        damaged(250, "careless", { invocation: "call-200", attempt: 2 }),
      ]),
    ),
  );
  assert.deepEqual(
    calls.map(({ client, outcome, attempts }) => [client, outcome, attempts.map(({ status }) => status)]),
    [
      ["boto", "failed", [0, 0]],
      ["unmarked", "completed", [0, 200]],
      ["careless", "completed", [500, 200]],
    ],
  );
  assert.match(describeWrongChecksums(calls).join(), /^1 call got a wrong CRC32 without a retry/);
});

test("every report shows refused connections", () => {
  const verdict = verdictOf([
    get(600, "a", { status: 0, error: "ConnectionRefused", disturbance: "no-new-connections" }),
  ]);
  for (const report of [verdictText(verdict, { colour: false }), reportHtml(verdict), reportJunit(verdict)]) {
    assert.match(report, /1 request could not open a connection\./);
  }
});

test("a time scale changes the schedule of a drill's steps, and nothing else", () => {
  const read = readDrillFile(`name: scaled
load: { shop: 5, timeout: 2s }
steps: [{ at: 20s, fault: delay, target: az-1, ms: 50, for: 1min, rampUp: 10s, rampDown: 50s }]
assertions: [amplification: 2.5, timeout: 5s, backlog: 10s]`);
  assert.ok(read.kind === "drill");
  const fault = { kind: "delay", target: "az-1", ms: 50, forMs: 6_000, rampUpMs: 1_000, rampDownMs: 5_000 };
  assert.deepEqual(scaleTime(read.drill, 0.1), { ...read.drill, steps: [{ atMs: 2_000, fault }] });
  assert.deepEqual(
    [read.drill.load?.timeoutMs, read.drill.assertions],
    [
      2_000,
      [
        { kind: "amplification", factorMax: 2.5 },
        { kind: "timeout", msMax: 5_000 },
        { kind: "backlog", msMax: 10_000 },
      ],
    ],
  );
});

test("on a cluster of one region, a step for several is skipped, and the first region is the whole cluster", () => {
  const read = readDrillFile(`name: regional
steps:
  - { fault: endpoint, target: region 1, effect: silent, for: 1s }
  - { fault: pause-replication, target: region 1, for: 1s, if: regions }`);
  assert.ok(read.kind === "drill");
  assert.deepEqual(
    read.drill.steps.map(inOneRegion).map((step) => step?.fault),
    [{ kind: "endpoint", effect: "silent", forMs: 1_000 }, undefined],
  );
});

test("a rate of attempts that fell during the faults is not called a peak", () => {
  const textAt = (peakRate: number) =>
    amplificationText({
      factor: 1.5,
      requests: 6,
      failed: 1,
      sdkRetries: 2,
      applicationRetries: 0,
      rateBefore: 30.1,
      peakRate,
    });
  assert.match(textAt(2), /their rate fell from 30\/s to at most 2\/s$/);
  assert.match(textAt(90), /their rate rose from 30\/s to a peak of 90\/s$/);
});
