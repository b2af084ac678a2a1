// Tests how often a console without viewers collects the status.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { createConsole } from "../src/console.ts";

/** Returns the seconds between the console's last two requests for a node's status, in ten idle minutes. */
async function statusIntervalSeconds(partitions: number): Promise<number> {
  const clock = new ManualClock();
  const groups = Array.from({ length: partitions }, (_, group) => ({ group, role: "leader", voters: [1] }));
  const askedAt: number[] = [];
  const fetchJson: FetchJson = async (url) => {
    const isNodeStatus = url === "http://n:1/status";
    if (isNodeStatus) askedAt.push(clock.now());
    const body = {
      "/status": isNodeStatus ? { node: 1, groups } : {},
      "/faults": { faults: [] },
      "/events": { own: { id: "run", events: [] }, control: { id: "", events: [] } },
      "/requests": { router: "r", run: "1", now: clock.wallNow(), requests: [], last: 0, successes: [] },
    }[new URL(url).pathname];
    return { kind: "reply", status: 200, body: body ?? {} };
  };
  const stopping = new AbortController();
  createConsole(
    {
      clock,
      fetchJson,
      random: createSeededRandom(1),
      builtInDrills: () => [],
      metrics: async () => "",
      background: { log: silentLogger, signal: stopping.signal },
    },
    {
      cluster: "c",
      nodes: parseMembers("n=az-1=n:1"),
      routers: parseMembers("r==r:1"),
      agents: ["a:1"],
      timeoutMs: 1,
      actionTimeoutMs: 1,
    },
  );
  for (let second = 0; second < 600; second++) {
    clock.advance(1000);
    await setImmediate();
  }
  stopping.abort();
  return (askedAt.at(-1)! - askedAt.at(-2)!) / 1000;
}

test("an idle console collects the status of many partitions less often", async () => {
  assert.deepEqual([await statusIntervalSeconds(10), await statusIntervalSeconds(1000)], [30, 120]);
});
