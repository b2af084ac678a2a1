// Tests when the console scrapes, and which alerts follow from the metrics of scripted processes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { scaleOf } from "../page/signals/chart-scale.ts";
import { alertRules } from "../src/signals/alert-rules.ts";
import { partitionSamples } from "../src/signals/cluster-samples.ts";
import { SignalWatch } from "../src/signals/signal-watch.ts";

function setUp(routerZone: string | null = "az-1") {
  const clock = new ManualClock();
  const cluster = {
    polls: 0,
    textByHost: {} as Record<string, (seconds: number) => string>,
    failureByHost: {} as Record<string, string>,
  };
  const watch = new SignalWatch(
    {
      clock,
      hosts: { hasSeparateHosts: false },
      status: async () => ({ partitions: [] }) as unknown as ClusterStatus,
      endpoint: () => ({ silence: cluster.failureByHost["endpoint"], checks: 5, failed: 0 }),
      background: { log: { unexpected: (_, error) => assert.ifError(error) }, signal: new AbortController().signal },
      async fetchJson(url) {
        cluster.polls++;
        const { hostname } = new URL(url);
        const reason = cluster.failureByHost[hostname];
        if (reason !== undefined) return { kind: "unreachable", reason };
        return { kind: "reply", status: 200, body: cluster.textByHost[hostname]?.(clock.now() / 1000) ?? "" };
      },
    },
    {
      cluster: "test",
      agents: [],
      timeoutMs: 1,
      nodes: parseMembers("node-1=az-1=one:1,node-2=az-2=two:1"),
      routers: parseMembers("router-1=az-1=router:1").map((router) => ({ ...router, zone: routerZone })),
    },
  );
  /** Returns the alerts that fire after that time. */
  const after = async (seconds: number): Promise<string[]> => {
    for (let passed = 0; passed < seconds; passed += 5) {
      clock.advance(5_000);
      await setImmediate();
    }
    return watch.firing.map(({ name, place }) => `${name} ${place}`);
  };
  const figures = (panel: string) =>
    watch
      .view()
      .panels.find(({ id }) => id === panel)
      ?.series.map(({ values }) => values.at(-1));
  return { cluster, watch, after, figures };
}

test("a local cluster is scraped only for an hour after someone has looked, and the charts keep ten minutes", async () => {
  const { cluster, watch, after } = setUp();
  await after(60);
  assert.equal(cluster.polls, 0);
  watch.wake();
  await after(4_000);
  assert.equal(cluster.polls, 3 * 720);
  assert.equal(watch.view().times.length, 120);
  assert.doesNotMatch(watch.expose(), /^azimuth/m, "Prometheus gets no old measurement");
});

test("a router that belongs to no zone is shown without the zone that it reports", async () => {
  for (const [zone, name] of [
    [null, "router-1"],
    ["az-1", "router-1 az-1"],
  ] as const) {
    const { cluster, watch, after } = setUp(zone);
    watch.wake();
    cluster.textByHost["router"] = () => 'azimuth_hottest_key_ratio{process="router-1",zone="az-1"} 0.5';
    await after(5);
    assert.deepEqual(
      watch
        .view()
        .panels.find(({ id }) => id === "hot-key")
        ?.series.map((series) => series.name),
      [name],
    );
  }
});

test("the start of an incident counts for the scale of a count, but not of a rate", () => {
  const series = [
    [4, 4, null],
    [3, 3, 0],
  ].map((values) => ({ name: "", labels: {}, values }));
  const times = [5_000, 15_000, 25_000];
  assert.partialDeepStrictEqual(scaleOf({ unit: "count", series }, times, 20_000), { peaks: [4, 3], top: 5 });
  assert.deepEqual(scaleOf({ unit: "per-second", series }, times, 20_000), {
    ownFrom: 20_000,
    peaks: [null, 0],
    top: 1,
  });
});

test("a process that stays down fires its alert, and its links count only once it responds", async () => {
  const { cluster, watch, after, figures } = setUp();
  watch.wake();
  cluster.failureByHost = { two: "no response within 1 ms", endpoint: "ECONNREFUSED" };
  cluster.textByHost["one"] = () => 'azimuth_link_down{peer="node-2"} 1';
  assert.deepEqual(await after(20), []);
  assert.deepEqual(await after(5), ["ProcessDown node-2", "ProcessDown endpoint"]);
  assert.deepEqual(figures("down"), [1, 0, 2, 0]);
  assert.match(watch.expose(), /^azimuth_process_state\{process="node-2",zone="az-2"\} 2$/m);
  cluster.failureByHost = {};
  assert.deepEqual(await after(25), ["LinkDown node-1"]);
  const { summary, zone, start, end } = watch.history[0]!;
  assert.deepEqual([summary, zone, end], ["node-2 does not respond.", "az-2", start + 5_000]);
});

test("slow requests for single items fire an alert, but long scans and polls, a small share or an idle router do not", async () => {
  const { cluster, watch, after } = setUp();
  watch.wake();
  const totals = new Map<string, number>();
  /** Takes the fast and the slow requests of each operation between two scrapes. */
  const serve = (counts: Record<string, readonly [fast: number, slow: number]>): void => {
    cluster.textByHost["router"] = () => {
      for (const [operation, [fast, slow]] of Object.entries(counts)) {
        for (const [le, count] of Object.entries({ "0.5": fast, "+Inf": fast + slow })) {
          const series = `SuccessfulRequestLatency_bucket{le="${le}",Operation="${operation}"}`;
          totals.set(series, (totals.get(series) ?? 0) + count);
        }
      }
      return [...totals].map(([series, total]) => `${series} ${total}\n`).join("");
    };
  };
  serve({ GetItem: [100, 0], PutItem: [100, 4], Scan: [0, 50], Query: [0, 50], GetRecords: [0, 50] });
  await after(60);
  serve({});
  await after(60);
  serve({ PutItem: [0, 100] });
  await after(5);
  serve({});
  await after(60);
  assert.deepEqual(watch.history, []);
  serve({ GetItem: [100, 0], PutItem: [80, 20] });
  assert.deepEqual(await after(40), ["RequestsSlow router-1"]);
  serve({ GetItem: [100, 0] });
  assert.deepEqual(await after(25), []);
});

test("lost responses fire an alert if they continue, but one burst or a small share does not", async () => {
  const { cluster, watch, after, figures } = setUp();
  watch.wake();
  let lost = 0;
  const lose = (perScrape: number): void => {
    cluster.textByHost["router"] = (seconds) =>
      `azimuth_requests_total{result="ok"} ${100 * seconds}\n` +
      `azimuth_requests_total{result="server-error"} 0\nazimuth_unanswered_requests_total ${(lost += perScrape)}\n`;
  };
  lose(5);
  await after(60);
  lost += 400;
  await after(60);
  assert.deepEqual(watch.history, []);
  lose(150);
  assert.deepEqual(await after(25), ["RequestsFailing router-1"]);
  assert.deepEqual([figures("requests"), figures("lost")], [[100], [30]]);
});

test("a partition lacks a replica when one is down, but not during a move or while one lags", () => {
  const lacking = (nodes: string, state: string, leader: string | null = "a") => {
    const partition = {
      leader,
      voters: 3,
      replicas: Array.from(nodes, (node) => ({ node })),
      impaired: [{ node: "c", state }],
    };
    return partitionSamples({ partitions: [partition] } as unknown as ClusterStatus)
      .filter(({ value }) => value === 1)
      .map(({ labels }) => labels["lacking"]);
  };
  assert.deepEqual(lacking("ab", "down"), ["replica"]);
  assert.deepEqual(lacking("abc", "cut off", null), ["leader", "replica"]);
  assert.deepEqual(lacking("abcd", "no data"), []);
  assert.deepEqual(lacking("abc", "lagging"), []);
});

test("round trips that stand out as under packet loss make a node slow, but those of a busy machine do not", () => {
  const slowAmong = (...meansMs: number[]) => {
    const scrapes = [1, 2].map((count) => {
      const samples = (valueOf: (ms: number) => number) =>
        meansMs.map((ms, index) => ({ labels: { process: `node-${index + 1}` }, value: (100 + count) * valueOf(ms) }));
      const samplesByName = new Map([
        ["azimuth_round_trips_total", samples(() => 1)],
        ["azimuth_round_trip_seconds_total", samples((ms) => ms / 1000)],
      ]);
      return { at: 5_000 * count, samplesByName };
    });
    return alertRules
      .find(({ name }) => name === "NodeSlow")
      ?.query.evaluate(scrapes)
      .map(({ labels }) => labels["process"]);
  };
  assert.deepEqual(slowAmong(17, 19, 75, 16, 17, 16), ["node-3"]);
  assert.deepEqual(slowAmong(150, 140, 280, 120, 140, 140), ["node-3"]);
  assert.deepEqual(slowAmong(110, 100, 160, 120, 80, 90), []);
  assert.deepEqual(slowAmong(1, 1, 9), []);
});
