// Tests that nodes which are asked to stop take turns, on virtual time. AZIMUTH_STOP_SEEDS sets the number of seeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { ProbedCluster } from "./probed-cluster.ts";

const seeds = Number(process.env["AZIMUTH_STOP_SEEDS"] ?? 1);

async function refusal(cluster: ProbedCluster, name: string): Promise<string> {
  const permission = await cluster.prepareStop(name);
  return permission.mayStop ? "granted" : permission.reason;
}

/** Returns each group's highest commit index, from the replicas themselves. */
function commitsOf({ world }: ProbedCluster): ReadonlyMap<number, number> {
  const commitByGroup = new Map<number, number>();
  for (const { life } of world.nodes.values()) {
    life?.node.visitReplicas(({ group, commit }) =>
      commitByGroup.set(group, Math.max(commit, commitByGroup.get(group) ?? 0)),
    );
  }
  return commitByGroup;
}

/** Asserts that no group has two voters that are stopping, down, or without what was committed at `earlier`. */
function assertOneAbsentAtMost(
  cluster: ProbedCluster,
  stopping: ReadonlySet<string>,
  earlier: ReadonlyMap<number, number>,
): void {
  const { nodes, partitions, control } = cluster.operator.map();
  for (const { partition, voters } of [control!, ...partitions]) {
    const absent = voters
      .map((voter) => nodes.find(({ number }) => number === nodeOfReplica(voter))!.name)
      .filter((name) => {
        let applied = -1;
        cluster.world.nodes.get(name)?.life?.node.visitReplicas((status) => {
          if (status.group === partition) applied = status.applied;
        });
        return stopping.has(name) || applied < (earlier.get(partition) ?? 0);
      });
    assert.ok(absent.length <= 1, `group ${partition} lacks ${absent.join(" and ")}`);
  }
}

for (const nodesPerZone of [1, 2]) {
  for (let seed = 1; seed <= seeds; seed++) {
    test(`${3 * nodesPerZone} nodes that ask at once restart in turns, and no write fails (seed ${seed})`, async () => {
      const cluster = new ProbedCluster(`stop ${seed}`, {
        nodesPerZone,
        syncLatencyMs: (random) => 1 + random.next() * 10,
      });
      const { world } = cluster;
      const random = world.random.split("supervisors");
      await cluster.run(async () => {
        await cluster.startUnderLoad();
        const stopping = new Set<string>();
        let left = cluster.names.length;
        const restarts = cluster.names.map(async (name) => {
          // Odd seeds ask at the very same moment.
          await world.sleep(seed % 2 === 1 ? 0 : random.next() * 30);
          await cluster.untilGranted(name);
          stopping.add(name);
          await world.sleep(random.next() * 2000);
          await cluster.stopGracefully(name);
          await world.sleep(random.next() * 4000);
          world.startNode(name);
          stopping.delete(name);
          await cluster.untilReady(name);
          left--;
        });
        const watch = async (): Promise<void> => {
          for (const history = [commitsOf(cluster)]; left > 0; await world.sleep(100)) {
            history.push(commitsOf(cluster));
            assertOneAbsentAtMost(cluster, stopping, history.at(-10) ?? history[0]!);
          }
        };
        await Promise.all([...restarts, watch()]);
        await world.sleep(1000);
      });
      assert.ok(cluster.writes > 100);
      assert.deepEqual(cluster.failures, []);
    });
  }
}

test("a grant holds up the peers until it expires, and a node that never joined needs no turn", async () => {
  const cluster = new ProbedCluster("expiry");
  await cluster.run(async () => {
    cluster.world.startNode("node-1");
    assert.deepEqual(await cluster.prepareStop("node-1"), { mayStop: true });
    cluster.world.startAll();
    await cluster.untilReady("node-2");
    await cluster.world.sleep(2000);
    assert.match(await refusal(cluster, "node-2"), /^node-1 has permission to stop, and it is needed for the quorum/);
    await cluster.untilGranted("node-2");
    assert.ok(cluster.world.now() >= 60_000);
  });
});

test("a node waits until its routers have found a peer that has restarted", async () => {
  const cluster = new ProbedCluster("routers");
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    await cluster.stopGracefully("node-3");
    world.network.cut("router-1", "node-3");
    world.startNode("node-3");
    await cluster.untilReady("node-3");
    await world.sleep(4000);
    assert.match(await refusal(cluster, "node-1"), /^router-1 has not connected to node-3 yet/);
    world.network.healAll();
    await world.sleep(2000);
    assert.deepEqual(await cluster.prepareStop("node-1"), { mayStop: true });
  });
});

test("a node waits until the replicas of a lost peer are replaced", async () => {
  const cluster = new ProbedCluster("lost", { nodesPerZone: 2, nodeDeadAfterMs: 8000 });
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    const { nodes, control } = cluster.operator.map();
    const [lost, asking] = control!.voters.map((voter) => nodes.find(({ number }) => number === nodeOfReplica(voter))!);
    cluster.world.crashNode(lost!.name);
    await cluster.world.sleep(5000);
    assert.match(
      await refusal(cluster, asking!.name),
      new RegExp(`^${lost!.name} does not respond, .* the control plane`),
    );
    await cluster.untilGranted(asking!.name);
    assert.ok(!cluster.operator.map().control!.voters.map(nodeOfReplica).includes(lost!.number));
  });
});

test("a node may stop neither if it completes a quorum, nor if the control plane cannot say", async () => {
  const cluster = new ProbedCluster("quorum");
  const { world } = cluster;
  await cluster.run(async () => {
    await cluster.startUnderLoad();
    world.crashNode("node-3");
    for (let attempt = 0; attempt < 8; attempt++, await world.sleep(1000)) {
      assert.equal((await cluster.prepareStop("node-1")).mayStop, false);
    }
    world.crashNode("node-2");
    await world.sleep(20_000);
    assert.match(await refusal(cluster, "node-1"), /^The control plane does not respond/);
    for (const name of ["node-2", "node-3"]) world.startNode(name);
    await cluster.untilGranted("node-1");
  });
});
