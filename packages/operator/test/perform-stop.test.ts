// Tests the planned restart of a router whose agent keeps its ports open.
import assert from "node:assert/strict";
import { test } from "node:test";
import { performStop, type StoppableCluster } from "../src/stops/perform-stop.ts";

test("a router that keeps its ports needs no permission, but is reported if it does not serve again", async () => {
  let now = 0;
  const cluster: StoppableCluster = {
    clock: {
      now: () => now,
      after(delayMs, callback) {
        now += delayMs;
        callback();
        return { cancel() {} };
      },
    },
    resolve: async (place) => ({
      place,
      processes: [{ name: place, kind: "request-router", state: "serving", keepsPorts: true }],
    }),
    ask: () => assert.fail("The control plane was asked."),
    act: async () => ({ status: 200, body: {} }),
    readinessProblem: async () => "It does not respond.",
  };
  const { body } = await performStop(cluster, { action: "restart", target: "router-1", holder: "one" });
  assert.deepEqual(body, { behind: ["router-1 has not caught up yet: It does not respond."] });
});
