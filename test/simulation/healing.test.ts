// A node catches up under load: by one copy after the loss of its disk, and from the log after an absence.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runSimulation } from "@azimuth/simulation/run-simulation.ts";
import { startFaultyCluster } from "./faulty-cluster.ts";

// With seed 4 a leader is elected again, and gets the responses to the appends of its earlier term.
// With 1301168 the leader changes between the first two chunks of a copy.
// With 1303104 a new leader gets the rejection of its probe after it has begun to send the backlog.
for (const seed of ["1", "2", "3", "4", "5", "6", "1301168", "1303104"]) {
  test(`npm run sim -- --seed ${seed} --scenario healing`, async () => {
    const { result } = await runSimulation({ seed, scenario: "healing", loadMs: 0 });
    assert.deepEqual([...result.violations, ...result.undecided], []);
  });
}

test("a node that joins a long-running cluster after the loss of its disk is not marked as down", async () => {
  const cluster = await startFaultyCluster("rejoin", { routers: 1, partitionsPerTable: 1, nodeDeadAfterMs: 5000 });
  await cluster.wait(6000);
  const { node } = cluster.replicas().find(({ group, role }) => group === 0 && role === "follower")!;
  cluster.world.loseDisk(node);
  cluster.world.startNode(node);
  cluster.inject({ kind: "delay", target: node, ms: 300 });
  await cluster.wait(15_000);
  const { events } = [...cluster.world.nodes.values()][0]!.life!.journal!.page().control;
  const causes = events.flatMap(({ event }) => (event.kind === "node" ? [event.cause] : []));
  assert.deepEqual([causes.includes("replaced"), causes.includes("down")], [true, false], causes.join());
  assert.ok(events.some(({ event }) => event.sentence.includes(`was rebuilt on ${node}`)));
});
