// The moments of the tour show only what their trace or event reports.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import type { KeyLocation } from "@azimuth/operator/locate/key-location.ts";
import type { Trace } from "@azimuth/tracing/trace-types.ts";
import type { LoggedEvent } from "../src/event-log.ts";
import {
  catchUpMoments,
  failoverMoments,
  isPlainWrite,
  moment,
  splitMoments,
  withLeaderChange,
  writeMoments,
  type Moment,
} from "../src/tour/replay.ts";
import type { TourCluster } from "../src/tour/tour-cluster.ts";
import { tourSteps } from "../src/tour/tour-steps.ts";
import { location } from "./locations.ts";

/** Returns the trace of a write that is committed at 7 ms. A follower without a time has not responded. */
function traceOf(confirmedAt: Record<string, number | undefined>): Trace {
  const span = (name: string, parent: string | null, start: number, end: number, attributes = {}) => ({
    id: name,
    parent,
    name,
    process: parent === null ? "router-1" : "node-1",
    start,
    end,
    attributes,
    isError: false,
  });
  const acks = Object.entries(confirmedAt).map(([follower, at]) =>
    span("follower ack", "commit", 2, at ?? 5, { follower, ...(at === undefined && { unfinished: true }) }),
  );
  const spans = [
    span("PutItem", null, 0, 9),
    span("serve write", "PutItem", 1, 8),
    span("commit", "serve write", 2, 7),
    span("log write", "commit", 2, 6),
    ...acks,
  ];
  return { spans } as unknown as Trace;
}

const onDisk = ({ replicas }: Moment) =>
  replicas
    .filter(({ note }) => note === "on disk")
    .map(({ node }) => node)
    .join();

test("the copies of a write appear in the order of its trace, and a late or silent follower is not counted", () => {
  for (const late of [20, undefined]) {
    const trace = traceOf({ "node-2": late, "node-3": 4 });
    const moments = writeMoments(location, trace);
    assert.deepEqual(moments.map(onDisk), ["", "", "", "node-3", "node-1,node-3", "node-1,node-3"]);
    assert.deepEqual(
      moments.map(({ afterMs }) => afterMs),
      [0, 1, 2, 4, 6, 7],
    );
    assert.match(moments.at(-1)!.caption, /does not wait for node-2/);
    assert.deepEqual(
      moments.map(({ hidesSizes }) => hidesSizes),
      [true, true, true, true, true, false],
    );
    assert.ok(isPlainWrite(trace));
  }
});

test("a write that all replicas confirmed before its commit shows three copies, and one without a trace shows nothing", () => {
  const trace = traceOf({ "node-2": 5, "node-3": 4 });
  assert.equal(onDisk(writeMoments(location, trace).at(-1)!), "node-1,node-2,node-3");
  assert.equal(isPlainWrite(trace), false);
  assert.deepEqual(writeMoments(location, undefined), []);
});

test("an election shows the votes that its event names, and none if it names no voters", () => {
  const election = {
    kind: "election",
    cause: "timeout",
    node: "node-3",
    previous: "node-1",
    term: 2,
    at: 900,
    durationMs: 30,
    partition: 1,
    table: "T",
    id: 1,
    sentence: "",
    tone: "plain",
  } as const;
  const votesOf = (event: LoggedEvent) =>
    failoverMoments({
      before: location,
      after: location,
      zone: "az-1",
      killedAt: 100,
      events: [event],
      trace: undefined,
    }).map(({ afterMs, messages }) => [afterMs, ...messages.map(({ from, to }) => `${from} > ${to}`)]);
  assert.deepEqual(votesOf({ ...election, voters: ["node-3", "node-2"] }), [
    [0],
    [770, "node-3 > node-2"],
    [800, "node-2 > node-3"],
  ]);
  assert.deepEqual(votesOf(election), [[0], [770], [800]]);
});

test("a trace that lacks spans claims neither a majority nor a confirmation", () => {
  const trace = traceOf({});
  assert.deepEqual(writeMoments(location, trace), []);
  assert.equal(
    failoverMoments({ before: location, after: location, zone: "az-3", killedAt: 0, events: [], trace }).length,
    1,
  );
  assert.match(writeMoments(location, traceOf({ "node-2": 4 })).at(-1)!.caption, /does not wait for node-3/);
});

test("a leader whose followers are faster does not wait for its own disk", () => {
  const { spans } = traceOf({ "node-2": 5, "node-3": 4 });
  const trace = {
    spans: spans.map((span) => (span.name === "log write" ? { ...span, end: 8 } : span)),
  } as unknown as Trace;
  assert.match(writeMoments(location, trace).at(-1)!.caption, /does not wait for its own disk/);
});

const eventOf = (facts: object) =>
  ({ partition: 1, table: "T", id: 1, sentence: "", tone: "plain", ...facts }) as LoggedEvent;
const elected = (node: string, term: number, at: number, cause = "transfer") =>
  eventOf({ kind: "election", node, term, at, cause, durationMs: 1 });
const leaderOf = ({ replicas }: Moment) => replicas.find(({ role }) => role === "leader")?.node;
const ledBy = (leader: string): KeyLocation => ({ ...location, partition: { ...location.partition, leader } });

test("a failover runs forwards, explains a handover before its write, and leaves out one after it", () => {
  const events = [elected("node-2", 4, 9), elected("node-1", 3, 4), elected("node-2", 2, 2, "timeout")];
  const moments = failoverMoments({
    before: ledBy("node-3"),
    after: ledBy("node-2"),
    zone: "az-3",
    killedAt: 0,
    events,
    trace: traceOf({ "node-2": 4 }),
    outcome: "Found.",
  });
  assert.deepEqual(
    moments.map(({ afterMs }) => afterMs),
    [0, 1, 2, 3, 4, 7],
  );
  assert.deepEqual(moments.map(leaderOf), [undefined, undefined, "node-2", undefined, "node-1", "node-1"]);
  assert.match(moments[3]!.caption, /told to take over .*balance/);
  assert.match(moments[5]!.caption, /the new leader, node-1, .* Found\.$/);
});

test("a catch-up keeps its leader although the restarted node has taken over", () => {
  const events = [eventOf({ kind: "catch-up", node: "node-3", entries: 20, at: 5 }), elected("node-3", 3, 5)];
  assert.deepEqual(
    catchUpMoments({ before: location, after: ledBy("node-3") }, events).map(leaderOf),
    Array(3).fill("node-1"),
  );
});

test("a step says that the leader has changed since the last one, and gives a reason only if an event shows a handover", () => {
  const captionOf = (leader: string, ...events: LoggedEvent[]) =>
    withLeaderChange(moment(location, ""), [moment(ledBy(leader), "Next.")], events)[0]!.caption;
  assert.equal(captionOf("node-1"), "Next.");
  assert.equal(
    captionOf("node-2", elected("node-2", 2, 1, "timeout")),
    "Meanwhile node-2 has become the leader. Next.",
  );
  assert.match(captionOf("node-2", elected("node-2", 2, 1)), /the leader: the cluster moves leaders/);
});

test("a split explains a later leader and a fourth copy", () => {
  const view = (group: number, leader: string, nodes: number[]) =>
    ({
      group,
      leader,
      voters: 3,
      replicas: nodes.map((at) => ({ node: `node-${at}`, role: "follower" })),
    }) as unknown as PartitionView;
  const events = [
    eventOf({ kind: "split", cause: "throughput", load: 2, seconds: 5, child: 2, at: 5 }),
    elected("node-2", 2, 6),
  ];
  const partitions = [view(1, "node-2", [1, 2, 3, 4]), view(2, "node-1", [1, 2, 3])];
  const [first, last] = splitMoments({ before: location, after: location }, events, { partitions });
  assert.equal(leaderOf(first!), "node-1");
  assert.match(
    last!.caption,
    /200% of its throughput limit\. .* node-2 has become the leader: .* moves a copy to node-4\.$/,
  );
  assert.deepEqual(
    last!.replicas.flatMap(({ node, note }) => (note ? `${node} ${note}` : [])),
    ["node-4 moving here"],
  );
});

const runStep = (title: string, cluster: object) =>
  tourSteps.find((step) => step.title === title)!.run(cluster as TourCluster);

test("the tour says how many writes it sent before the one that it shows", async () => {
  const traces = [traceOf({ "node-2": 5, "node-3": 4 }), traceOf({ "node-2": 20, "node-3": 4 })];
  const { sentences } = await runStep("Write an item", {
    call: () => ({}),
    lastTrace: () => traces.shift(),
    locate: () => location,
  });
  assert.match(sentences.join(" "), /wrote it 2 times/);
});

test("the zone is restarted even if the partition has no leader without it", async () => {
  let isHealed = false;
  const { sentences } = await runStep("Restart the zone", {
    killedZone: "az-1",
    deps: { clock: { now: () => 0 } },
    describeEarlyEnd: () => undefined,
    until: () => [],
    heal: () => (isHealed = true),
    locate: () => (isHealed ? location : assert.fail("The step waits for a leader.")),
  });
  assert.match(sentences.join(" "), /az-1 is running again/);
});
