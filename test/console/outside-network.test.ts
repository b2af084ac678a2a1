// Tests the detection of network partitions and of a dead endpoint, and the lines that the console logs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { isolated, modelStatus, type Damage } from "../../packages/operator/test/model-cluster.ts";
import { ClusterLogger } from "@azimuth/console/health/cluster-logger.ts";
import { FaultHistoryReader } from "@azimuth/console/fault-history.ts";
import { OutsideFaultLog } from "@azimuth/console/outside/outside-fault-log.ts";
import { EndpointWatch } from "@azimuth/console/outside/endpoint-watch.ts";
import { pictureOf } from "@azimuth/console/page/cluster/picture.ts";
import { linksOf, zoneState } from "@azimuth/console/page/cluster/topology.ts";
import { EventLog } from "@azimuth/console/event-log.ts";
import { PartitionWatch } from "@azimuth/console/outside/partition-watch.ts";

/** Breaks links from second 30 to second 60. The routers notice it after 3 s, and the nodes after 20 s. */
async function partitionsAfter(damage: Damage, injected: readonly CurrentFault[] = []) {
  const log = new OutsideFaultLog([]);
  const watch = new PartitionWatch(log);
  for (let at = 0; at <= 70_000; at += 1_000) {
    const broken = at >= 33_000 && at < 60_000 ? damage.broken : [];
    watch.observe(
      await modelStatus({ ...damage, broken, at, lostMs: at - 33_000, isIdle: at < 50_000 }),
      at < 58_000 ? injected : [],
    );
  }
  return log.faults.map(({ sentence, since, ended }) => [sentence.replace(" (not injected)", ""), since, ended]);
}

test("a partition is one fault, named after its smallest side, although the processes notice it one by one", async () => {
  for (const nodeCount of [3, 6] as const) {
    for (const [broken, sentence] of [
      [isolated("az-2"), "az-2 was cut off from az-1 and az-3"],
      [isolated("node-1"), "node-1 was cut off from az-2 and az-3"],
      [isolated("router-3"), "router-3 was cut off from az-1 and az-2"],
      [[["az-1", "az-3"]], "The link between az-1 and az-3 was cut"],
      [[...isolated("az-1"), ...isolated("az-2")], "The network was partitioned between az-1, az-2 and az-3"],
    ] as const)
      assert.deepEqual(await partitionsAfter({ nodeCount, broken }), [[sentence, 30_000, 60_000]]);
  }
});

test("a partition ends when its first connection is open again, although others need further attempts", async () => {
  const log = new OutsideFaultLog([]);
  const watch = new PartitionWatch(log);
  for (let at = 0; at <= 70_000; at += 1_000) {
    const broken = at < 33_000 || at >= 54_000 ? [] : at < 47_000 ? isolated("az-3") : [["az-1", "az-3"] as const];
    watch.observe(await modelStatus({ broken, at, lostMs: at - 33_000 }), []);
  }
  assert.deepEqual(
    log.faults.map(({ since, ended }) => [since, ended]),
    [[30_000, 47_000]],
  );
});

test("the connections that a dead process or an injected fault has broken are no partition", async () => {
  assert.deepEqual(await partitionsAfter({ down: ["node-1", "router-2"] }), []);
  const loss = {
    id: "1",
    fault: { kind: "loss", target: "node-1", percent: 100 },
    processes: ["node-1"],
    since: 0,
    until: null,
  } as const;
  assert.deepEqual(await partitionsAfter({ broken: isolated("node-1") }, [loss]), []);
});

test("a connection that is slow to reopen is no partition, even beside an unrelated one or an injected fault", async () => {
  const loss = {
    id: "1",
    fault: { kind: "loss", target: "node-3", percent: 100 },
    processes: ["node-3"],
    since: 0,
    until: null,
  } as const;
  for (const [others, injected] of [
    [[["node-3", "node-4"]], []],
    [isolated("node-3"), [loss]],
  ] as const) {
    const log = new OutsideFaultLog([]);
    const watch = new PartitionWatch(log);
    watch.observe(await modelStatus({}), []);
    for (let lostMs = 0; lostMs <= 16_000; lostMs += 2_000) {
      watch.observe(
        await modelStatus({ broken: [["node-1", "node-2"], ...others], at: 30_000 + lostMs, lostMs }),
        injected,
      );
      assert.equal(log.faults.length, lostMs < 15_000 ? 0 : 1, `after ${lostMs} ms`);
    }
  }
});

test("a silent endpoint is a fault, unless it is still starting or has no router", async () => {
  const [clock, faults] = [new ManualClock(), new OutsideFaultLog([])];
  let down: readonly string[] = [];
  const fetchJson: FetchJson = async (url) =>
    down.includes(new URL(url).hostname)
      ? { kind: "unreachable", reason: "ECONNREFUSED" }
      : { kind: "reply", status: 200, body: "" };
  const endpoint = { url: "http://balancer", routers: parseMembers("r==r:1"), timeoutMs: 2_000 };
  const watch = new EndpointWatch({ clock, fetchJson, faults }, endpoint);
  watch.start({ unexpected: (_, error) => assert.fail(String(error)) }, new AbortController().signal);
  for (down of [["balancer"], [], ["balancer", "r"], [], ["balancer"], []]) {
    for (let step = 0; step < 20; step++) await turn(clock.advance(500));
    assert.equal(watch.health.silence, down.length > 0 ? "ECONNREFUSED" : undefined);
  }
  const zero = clock.wallNow() - 60_000;
  assert.deepEqual(
    faults.faults.map(({ cause, since, ended }) => [cause, since - zero, ended! - zero]),
    [["endpoint", 40_500, 50_500]],
  );
});

test("a fault keeps its start while its agents begin and end their parts", async () => {
  let having: readonly string[] = [];
  const reader = new FaultHistoryReader(
    async (url) => {
      const { hostname } = new URL(url);
      const part = {
        id: "cut",
        fault: { kind: "cut" },
        processes: [hostname],
        since: hostname === "a" ? 10 : 20,
        until: null,
      };
      return { kind: "reply", status: 200, body: { faults: having.includes(hostname) ? [part] : [] } };
    },
    { agents: ["a:1", "b:1"], nodes: [], routers: [], timeoutMs: 1 },
  );
  for (having of [["b"], ["a", "b"], ["a", "b"], ["a"]])
    assert.deepEqual(
      (await reader.active()).map(({ since }) => since),
      [20],
    );
});

test("the log has one line for a death, a return, a degraded node and a wave of elections", async () => {
  const lines: string[] = [];
  const logger = new ClusterLogger({ warn: (message) => void lines.push(message) });
  const fault = {
    id: "1",
    cause: "no-response",
    processes: ["node-2"],
    sentence: "",
    since: 1,
    ended: null,
    hasRestarted: false,
  } as const;
  logger.observe(await modelStatus({ down: ["node-3"] }), []);
  logger.observe(await modelStatus({ hidden: ["node-1"] }), []);
  for (const at of [2, 3]) logger.observe(await modelStatus({ at, down: ["node-2"] }), [fault]);
  for (const at of [5, 6]) logger.observe(await modelStatus({ at }), [{ ...fault, ended: 4 }]);
  const election = (at: number, previous: string | null) =>
    ({ kind: "election", at, previous, node: "node-1" }) as ClusterEvent;
  logger.takeEvents([election(0, null), election(0, "node-2"), election(500, "node-2")], 1_000);
  logger.takeEvents(
    [election(2_000, "node-2"), { kind: "health", sentence: "node-5 is degraded" } as ClusterEvent],
    3_000,
  );
  for (const now of [7_000, 9_000]) logger.takeEvents([], now);
  assert.deepEqual(lines, ["node-2 is down", "node-2 is back", "node-5 is degraded", "3 elections in 2 s"]);
});

const silence = (processes: readonly string[]) =>
  ({
    id: "1",
    cause: "no-response",
    processes,
    sentence: "It is silent",
    since: 0,
    ended: null,
    hasRestarted: false,
  }) as const;

test("the first connections of a node that returned between two distant polls are no partition", async () => {
  const log = new OutsideFaultLog([]);
  const watch = new PartitionWatch(log);
  watch.observe(await modelStatus({ down: ["node-3"] }), []);
  watch.observe(await modelStatus({ at: 4_000 }), []);
  for (const at of [8_000, 11_000, 14_000])
    watch.observe(await modelStatus({ at, broken: [["node-3", "az-2"]], lostMs: at - 7_000 }), []);
  assert.deepEqual(log.faults, []);
});

test("a new console logs the return of a process that went down before its start", async () => {
  const lines: unknown[] = [];
  const logger = new ClusterLogger({ warn: (message, fields) => void lines.push([message, fields]) });
  logger.observe(await modelStatus({ at: 20_000, down: ["router-3"] }), [silence(["router-3"])]);
  logger.observe(await modelStatus({ at: 30_000 }), [{ ...silence(["router-3"]), ended: 30_000 }]);
  assert.deepEqual(lines, [["router-3 is back", { after: "30 s" }]]);
});

test("a zone that only the console has lost is unknown, and neither its links nor its router are down", async () => {
  const hidden = ["node-2", "node-5", "router-2"];
  const [status, outsideFaults] = [await modelStatus({ hidden }), [silence(hidden)]];
  const picture = pictureOf({
    status,
    outsideFaults,
    faults: [],
    seenFaults: [],
    events: [],
    traffic: [],
    drill: null,
  });
  assert.deepEqual(picture.zones.map(zoneState), ["up", "unknown", "up"]);
  assert.deepEqual(
    linksOf(picture).filter(({ state }) => state !== "up"),
    [],
  );
  assert.match(picture.summary.text, /3 did not respond in time/);
  const logger = new ClusterLogger({ warn: (message) => assert.fail(message) });
  logger.observe(await modelStatus({}), []);
  logger.observe(status, outsideFaults);
  const paused = await modelStatus({ hidden: ["router-2"], isIdle: true });
  assert.equal(paused.routers[1]?.isReachedByNodes, undefined);
});

test("the event of a lost router says that its count of calls may be incomplete", async () => {
  const traffic = () => ({ answered: 2, failed: 0, retries: 0, longestMs: 38 });
  for (const [name, ending] of [
    ["router-1", /lost at router-1 may be missing$/],
    ["node-1", /took 38 ms$/],
  ] as const) {
    const log = new EventLog();
    log.observe({
      status: await modelStatus({ at: 5_000, down: [name] }),
      faults: [],
      outsideFaults: [silence([name])],
      traffic,
    });
    assert.match(log.events[0]!.sentence, ending);
  }
});

test("an injected fault of one link explains no other connection of its target", async () => {
  const fault = { kind: "loss", target: "az-3", from: "az-1", percent: 100 } as const;
  const injected = [{ id: "1", fault, processes: ["node-3", "node-6", "router-3"], since: 0, until: null }];
  assert.deepEqual(await partitionsAfter({ broken: [["az-1", "az-3"]] }, injected), []);
  assert.deepEqual(await partitionsAfter({ broken: [["az-1", "az-3"], ...isolated("node-2")] }, injected), [
    ["node-2 was cut off from az-1 and az-3", 30_000, 60_000],
  ]);
});
