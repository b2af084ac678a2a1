// Explains requests from constructed evidence, for the cases that a real cluster does not produce on demand.
import assert from "node:assert/strict";
import { test } from "node:test";
import { explainRequest, type Evidence } from "../src/explain/explain-request.ts";
import type { FaultPeriod } from "../src/fault-periods.ts";
import type { Attributes, LoggedRequest, RecordedSpan } from "../src/trace-types.ts";
import { describeAttempt } from "../src/explain/wording.ts";

const request: LoggedRequest = {
  requestId: "ID",
  invocation: null,
  attempt: 1,
  client: "",
  operation: "PutItem",
  tables: ["Orders"],
  keys: [],
  began: 0,
  ended: 300,
  status: 200,
  error: null,
  replicas: "",
  router: "router-1",
  durationMs: 300,
  outcome: "ok",
  retries: 0,
  fault: null,
};
const replicas = "node-1,node-2,node-3";

/** `path` is the span's ID. It consists of the parent's ID, a slash and the span's name. */
function span(
  path: string,
  start: number,
  end: number,
  attributes: Attributes = {},
  process = "router-1",
): RecordedSpan {
  const names = path.split("/");
  return {
    id: path,
    parent: names.slice(0, -1).join("/") || null,
    name: names.at(-1)!,
    process,
    start,
    end,
    attributes,
  };
}

function explain(
  spans: readonly RecordedSpan[],
  evidence: Partial<Evidence> = {},
  changes: Partial<LoggedRequest> = {},
) {
  const router = {
    request: { ...request, ...changes },
    traceId: null,
    requestBody: null,
    responseBody: null,
    spans,
    droppedSpans: 0,
  };
  return explainRequest({
    router: { ...router, notes: [] },
    nodes: new Map(),
    faults: [],
    staleRead: null,
    problems: [],
    ...evidence,
  });
}

const attempted = (attributes: Attributes, result = "ok") => [
  span("PutItem", 0, 300),
  span("PutItem/write", 0, 300, { partition: 3, result }),
  span("PutItem/write/attempt", 0, 300, { node: "node-1", partition: 3, result: "ok", ...attributes }),
];
const killed = (target: string, since = -50): FaultPeriod => ({
  fault: { kind: "kill", target },
  process: target,
  since,
  until: null,
});

test("without spans no cause is guessed, even while a fault is active", () => {
  const { cause, isComplete } = explain([], {
    faults: [{ ...killed("router-1"), fault: { kind: "pause", target: "router-1" } }],
  });
  assert.deepEqual(
    [cause, isComplete],
    ["The request took 300 ms, and without its spans the cause is unknown.", false],
  );
});

test("the time of a request that was not sampled is not blamed on the network", () => {
  const { cause, causeKind, notes } = explain(attempted({}));
  assert.deepEqual([cause, causeKind], ["The request waited 300 ms for a response from node-1.", "unknown"]);
  assert.match(notes[0]!, /not sampled when it was sent to node-1/);
});

test("the spans of a node whose clock is ahead are moved into their attempt, with a note", () => {
  const served = span("PutItem/write/attempt/serve write", 5010, 5290, { status: "ok" }, "node-1");
  const nodes = new Map([["node-1", { startedAt: -1, spans: [served], events: [], keysBySpan: {} }]]);
  const { spans, notes, isComplete } = explain(attempted({ sampled: true }), { nodes });
  assert.deepEqual([spans.at(-1)?.start, spans.at(-1)?.end, isComplete], [10, 290, true]);
  assert.deepEqual(notes, ["The clock of node-1 is about 5 s ahead of the router's, so its spans were moved to fit."]);
});

test("a partition without a majority is explained by the faults of its replicas, and by no other or later fault", () => {
  const { cause, causeKind } = explain(
    attempted({ result: "not-leader", replicas }, "unavailable"),
    {
      faults: [killed("node-2"), killed("node-3"), killed("node-4"), killed("node-1", 400)],
    },
    { status: 503, error: "ServiceUnavailable", outcome: "failed", retries: 1 },
  );
  assert.equal(
    cause,
    "The request waited 300 ms for a leader of partition 3 after node-2 was killed and node-3 was killed, " +
      "and then failed with ServiceUnavailable.",
  );
  assert.equal(causeKind, "no-leader");
});

test("a timeout at one node is not blamed on the fault of another", () => {
  const { cause, faults } = explain(
    attempted({ result: "timeout", replicas }),
    { faults: [killed("node-2")] },
    { retries: 1 },
  );
  assert.equal(cause, "The request spent 300 ms on a failed attempt in partition 3, because node-1 did not respond.");
  assert.deepEqual(
    faults.map(({ sentence }) => sentence),
    ["node-2 is killed"],
  );
});

const delayed = (ms: number, process: string, peer: string): FaultPeriod => ({
  fault: { kind: "delay", target: process, from: peer, ms },
  process,
  peers: [peer],
  since: -50,
  until: null,
});

test("an injected latency is the cause of a wait only if it is large enough to explain it", () => {
  const causeWith = (ms: number) => explain(attempted({}), { faults: [delayed(ms, "node-1", "router-1")] }).cause;
  assert.equal(causeWith(3), "The request waited 300 ms for a response from node-1.");
  assert.match(causeWith(140), /injected fault: messages between node-1 and router-1 take 140 ms longer/);
});

test("a latency within the election timeout is not the cause of a missing leader", () => {
  const causeWith = (ms: number) =>
    explain(
      attempted({ result: "not-leader", replicas }),
      {
        faults: [killed("node-2"), delayed(ms, "node-1", "node-3")],
      },
      { retries: 1 },
    ).cause;
  assert.equal(causeWith(50), "The request waited 300 ms for a leader of partition 3 after node-2 was killed.");
  assert.match(causeWith(2000), /injected fault: messages between node-1 and node-3/);
});

test("an expired signature is explained by a large jump of the router's clock", () => {
  const causeWith = (ms: number, message: string) =>
    explain(
      [span("PutItem", 0, 1, { message })],
      {
        faults: [{ ...killed("router-1"), fault: { kind: "clock-jump", target: "router-1", ms } }],
      },
      { status: 400, error: "InvalidSignatureException", durationMs: 1 },
    ).cause;
  assert.match(causeWith(1_200_000, "Signature expired"), /Signature expired \(injected fault: the clock of router-1 /);
  assert.doesNotMatch(
    causeWith(5_000, "Signature expired") + causeWith(1_200_000, "The signature does not match"),
    /injected/,
  );
});

test("an attempt during a leadership transfer is described in words", () => {
  const attributes = { node: "node-1", result: "unavailable", reason: "transferring" };
  assert.equal(describeAttempt({ attributes } as never), "node-1 was transferring its leadership to another replica");
});

test("a request that began as the pause of its router ended has a note on the wait that its trace lacks", () => {
  const notesWith = (target: string, until: number) =>
    explain([span("PutItem", 0, 300)], {
      faults: [{ fault: { kind: "pause", target }, process: target, since: until - 10_000, until }],
    }).notes;
  const note = "router-1 had just been paused for 10 s. The request may have waited that long before its trace began.";
  assert.deepEqual([notesWith("router-1", -20), notesWith("router-1", 3)], [[note], [note]]);
  assert.deepEqual([notesWith("router-1", -5_000), notesWith("router-2", -20)], [[], []]);
});
