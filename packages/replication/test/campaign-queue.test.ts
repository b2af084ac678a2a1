// Many groups that lose their leaders together campaign a few at a time and in order, and none waits for ever.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import { nodeOfReplica } from "../src/host-api.ts";
import { defaultReplicationLimits, electionTimeoutMsOf, type ReplicationLimits } from "../src/limits.ts";
import { TestCluster, type TestNode } from "./test-cluster.ts";

const range = (first: number, count: number): number[] => Array.from({ length: count }, (_, at) => first + at);
/** With few slots, a hundred groups have a long queue. */
const slots = 2;

/** Starts groups on the given nodes, and returns when they are quiet and node 1 leads them all. */
function startGroups(limits: Partial<ReplicationLimits>, placements: readonly (readonly [number[], number[]])[]) {
  const elected: number[] = [];
  const events = { elected: (group: number) => void elected.push(group), caughtUp() {} };
  const nodes = Math.max(...placements.flatMap(([, numbers]) => numbers));
  const cluster = new TestCluster({ seed: 1, nodes, limits: { quietAfterTicks: 10, ...limits }, host: { events } });
  for (const [groups, numbers] of placements) for (const group of groups) cluster.createGroup(group, numbers);
  const all = placements.flatMap(([groups]) => groups);
  for (const group of all) {
    cluster.awaitLeader(group).host.transferLeadership(group, cluster.node(1).status(group)!.replica);
  }
  cluster.clock.advance(3000);
  assert.equal(cluster.node(1).host.stats().leaders, all.length);
  elected.length = 0;
  return { cluster, elected };
}

/** Returns the most campaigns that any node has in flight until the condition holds. */
function mostCampaignsUntil(cluster: TestCluster, isDone: () => boolean, limitMs: number): number {
  const countAt = (node: TestNode): number =>
    node.host.groups().filter((group) => node.status(group)!.role.endsWith("candidate")).length;
  let most = 0;
  for (const until = cluster.clock.now() + limitMs; !isDone(); cluster.clock.advance(2)) {
    assert.ok(cluster.clock.now() < until, `the elections took over ${limitMs} ms`);
    most = Math.max(most, ...cluster.alive.map(countAt));
  }
  return most;
}

test("834 groups of a crashed node elect leaders within half a second, with a limited number of campaigns", () => {
  const { cluster, elected } = startGroups({}, [[range(1, 834), [1, 2, 3]]]);
  cluster.node(1).crash();
  const most = mostCampaignsUntil(cluster, () => elected.length >= 834, 500);
  assert.equal(most, defaultReplicationLimits.campaignsPerQueueMax);
  cluster.clock.advance(3000);
  assert.deepEqual(
    elected.toSorted((left, right) => left - right),
    range(1, 834),
  );
});

test("campaigns are also limited when all nodes restart", () => {
  const { cluster, elected } = startGroups({ campaignsPerQueueMax: slots }, [[range(1, 200), [1, 2, 3]]]);
  for (const node of cluster.nodes) node.crash();
  for (const node of cluster.nodes) node.start();
  cluster.clock.advance(10);
  assert.equal(
    mostCampaignsUntil(cluster, () => new Set(elected).size === 200, 2000),
    slots,
  );
});

test("the control plane and the groups with a request are elected before the others", () => {
  const { cluster, elected } = startGroups({ campaignsPerQueueMax: slots }, [
    [
      [...range(1, 200), 0],
      [1, 2, 3],
    ],
  ]);
  const requested = range(1, 10).map((number) => 20 * number);
  cluster.node(1).crash();
  // A router retries at this interval.
  for (let attempt = 0; attempt < 4; attempt++) {
    cluster.clock.advance(20);
    for (const group of requested) cluster.node(2 + (attempt % 2)).host.noteRequest(group);
  }
  cluster.clock.until(() => elected.length > 200, 2000, "all groups have leaders");
  assert.ok(elected.indexOf(0) < 20, `the control plane came at ${elected.indexOf(0)}`);
  const last = Math.max(...requested.map((group) => elected.indexOf(group)));
  assert.ok(last < 60, `the last group with a request came at ${last}`);
});

test("a small cluster fails over at the same moments as without a limit", () => {
  const [limited, unlimited] = [{}, { campaignsPerQueueMax: Infinity }].map((limits) => {
    const { cluster, elected } = startGroups(limits, [[range(0, 33), [1, 2, 3]]]);
    cluster.node(1).crash();
    return range(1, 33).map((count) => cluster.clock.until(() => elected.length >= count, 100, "an election"));
  });
  assert.deepEqual(limited, unlimited);
});

test("groups without a quorum delay no others, even with requests, and elect leaders when it returns", () => {
  const [lost, returning, healthy] = [range(1, 100), range(101, 20), range(121, 20)];
  const { cluster, elected } = startGroups({ campaignsPerQueueMax: slots }, [
    [lost, [1, 2, 4]],
    [returning, [1, 2, 5]],
    [healthy, [1, 2, 3]],
  ]);
  // Only node 2 can win, because the other survivors lack an entry.
  for (const other of [3, 5]) cluster.network.cut(1, other);
  for (const group of [...returning, ...healthy]) cluster.node(1).host.propose(group, utf8("item"), () => {});
  cluster.clock.advance(30);
  for (const number of [1, 4, 5]) cluster.node(number).crash();
  cluster.clock.advance(30);
  for (const group of lost) cluster.node(2).host.noteRequest(group);
  const haveLeaders = (groups: readonly number[]) => () => groups.every((group) => elected.includes(group));
  cluster.clock.until(haveLeaders(healthy), electionTimeoutMsOf() - 100, "the groups with a quorum have leaders");

  cluster.clock.advance(3000);
  cluster.node(5).start();
  cluster.clock.advance(electionTimeoutMsOf());
  // A group that has just had its turn waits for Raft's own timeout.
  assert.ok(returning.filter((group) => !elected.includes(group)).length <= 2 * slots);
  cluster.clock.until(haveLeaders(returning), 5000, "the groups whose quorum is back have leaders");
});

test("a rejected campaign gives up its slot, so that two nodes do not wait for each other's longer logs", () => {
  const groups = range(1, 40);
  const { cluster, elected } = startGroups({ campaignsPerQueueMax: slots }, [[groups, [1, 2, 3]]]);
  // The replica that campaigns first lacks an entry.
  cluster.network.filter = (wire) =>
    wire.kind === "raft" && nodeOfReplica(wire.message.to) === 2 + (wire.group % 2) ? undefined : wire;
  for (const group of groups) cluster.node(1).host.propose(group, utf8("item"), () => {});
  cluster.clock.advance(30);
  cluster.node(1).crash();
  cluster.network.filter = (wire) => wire;
  cluster.clock.until(() => elected.length === groups.length, electionTimeoutMsOf(), "all groups have leaders");
});

test("a campaign that gets no response from a responsive node gives up its slot after an election timeout", () => {
  const { cluster, elected } = startGroups({ campaignsPerQueueMax: slots }, [[range(1, 20), [1, 2, 3]]]);
  cluster.network.filter = (message) => (message.kind === "raft" && message.group <= 10 ? undefined : message);
  cluster.node(1).crash();
  cluster.clock.until(() => elected.length === 10, (10 / slots + 1) * electionTimeoutMsOf(), "the others have leaders");
});

test("with one slot, random faults and random requests, no term has two leaders and no acknowledged entry is lost", () => {
  for (const seed of range(1, 3)) {
    const terms: string[] = [];
    const cluster = new TestCluster({
      seed,
      nodes: 3,
      limits: { campaignsPerQueueMax: 1, preVote: seed % 3 !== 0 },
      host: { events: { elected: (group, { term }) => void terms.push(`${group}/${term}`), caughtUp() {} } },
    });
    const { random, network, clock } = cluster;
    const groups = range(1, 12);
    const acknowledged: (readonly [group: number, entry: string])[] = [];
    for (const group of groups) cluster.createGroup(group, [1, 2, 3]);
    for (let step = 0; step < 400; step++) {
      const [node, group] = [random.pick(cluster.nodes), random.pick(groups)];
      if (!node.alive) node.start();
      else if (random.chance(0.08)) node.crash();
      else if (random.chance(0.03)) network.cut(node.number, (node.number % 3) + 1);
      else if (random.chance(0.1)) network.heal();
      else node.host.noteRequest(group);
      cluster.leaderOf(group)?.host.propose(group, utf8(`${step}`), (result) => {
        if (result.kind === "applied") acknowledged.push([group, `${result.index}:${step}`]);
      });
      clock.advance(random.between(1, 60));
      for (const { host } of cluster.alive) host.checkInvariants();
    }
    network.heal();
    for (const node of cluster.nodes) if (!node.alive) node.start();
    clock.advance(5000);
    assert.equal(new Set(terms).size, terms.length, `seed ${seed}`);
    assert.ok(terms.length > 50 && acknowledged.length > 100, `seed ${seed}: ${terms.length}, ${acknowledged.length}`);
    const stored = new Map(groups.map((group) => [group, cluster.converge(group)]));
    for (const [group, entry] of acknowledged) {
      for (const entries of stored.get(group)!) assert.ok(entries.includes(entry), `seed ${seed}: ${group} ${entry}`);
    }
  }
});
