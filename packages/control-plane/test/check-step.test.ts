// The safety of steps, for one partition with voters on the nodes 1, 2 and 3, of which the first leads. Node 4 is a
// spare in the zone of node 3.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeBlockers } from "@azimuth/cluster/control/blockers.ts";
import type { GroupReport, NodeReport } from "@azimuth/cluster/control/node-report.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { firstToken, lastToken } from "@azimuth/placement/token.ts";
import { healthRanks } from "@azimuth/replication/health/health-rank.ts";
import { defaultAutoadminOptions, viewCluster, type ClusterView } from "../src/autoadmin/observations.ts";
import { planReplicas } from "../src/autoadmin/plan-replicas.ts";
import { TransferAttempts } from "../src/autoadmin/transfer-attempts.ts";
import { checkStep, type PlannedStep } from "../src/safety/check-step.ts";
import { ControlState } from "../src/state/control-state.ts";

const now = 100_000;
const nodes = [1, 2, 3, 4];
const range = { partition: 1, tableId: 1, firstToken, lastToken, epoch: 1, configEpoch: 1, bootstrap: [] };
const record: PartitionRecord = { ...range, voters: [1, 2, 3], learners: [], replacing: undefined };

interface Situation {
  readonly leader?: number;
  readonly down?: readonly number[];
  readonly stopping?: number;
  readonly behind?: number;
  readonly reported?: Readonly<Record<number, Partial<NodeReport>>>;
  /** Whether node 4 has a learner that is to replace the replica on node 3. */
  readonly moves?: boolean;
  readonly draining?: readonly number[];
  readonly ofLeader?: Partial<GroupReport>;
  readonly transfers?: TransferAttempts;
  /** How long ago the disk of node 4 was full. */
  readonly fullAgoMs?: number;
}

function viewOf(situation: Situation): ClusterView {
  const { leader = 1, down = [], moves = false, draining = moves ? [3] : [] } = situation;
  const state = new ControlState();
  const learners = moves ? [4] : [];
  state.partitions.set(1, { ...record, learners, replacing: moves ? { remove: 3, add: 4, why: "drain" } : undefined });
  const members = [...record.voters, ...learners];
  const progress = members
    .filter((replica) => replica !== leader)
    .map((replica) => ({ replica, active: !down.includes(replica), match: replica === situation.behind ? 1 : 1000 }));
  const common = { group: 1, leader, term: 2, applied: 1000, lastIndex: 1000, initialised: true, corrupted: false };
  const groupOf = (replica: number): GroupReport => ({
    ...{ ...common, replica, voters: record.voters, learners, joint: false, items: 0, bytes: 0 },
    ...(replica === leader ? { role: "leader", progress, ...situation.ofLeader } : { role: "follower", progress: [] }),
  });
  const reports = new Map(
    nodes.map((node) => {
      const identity = { name: `node-${node}`, zone: `az-${Math.min(3, node)}`, endpoint: "", incarnation: "" };
      state.nodes.set(node, { ...identity, number: node, state: draining.includes(node) ? "draining" : "up" });
      const links = { heard: nodes.filter((other) => !down.includes(other)) };
      const groups = members.includes(node) ? [groupOf(node)] : [];
      const report = { node, incarnation: "", session: "", sequence: 1, groups, links, ...situation.reported?.[node] };
      return [node, { report, receivedAt: down.includes(node) ? 0 : now - 100 }];
    }),
  );
  const times = { leadingSince: 0, lastBalanceAt: now, lastBusyAt: -Infinity };
  const memory = { missingSince: new Map(), lastTransferByGroup: new Map(), loads: { of: () => 0 } };
  const transfers = situation.transfers ?? new TransferAttempts();
  const lastFullAtByNode = new Map([[4, now - (situation.fullAgoMs ?? Infinity)]]);
  const observations = { ...times, ...memory, reports, transfers, lastFullAtByNode };
  const view = viewCluster(state, observations, defaultAutoadminOptions, now);
  return { ...view, isStopping: (node) => node === situation.stopping };
}

const stop = (...stopped: readonly number[]): PlannedStep => ({ kind: "stop", nodes: stopped });
const place = (isRepair: boolean): PlannedStep => ({ kind: "place", record, node: 4, remove: 3, isRepair });
const promote: PlannedStep = { kind: "change-voters", record, add: 4, remove: 3 };
const transfer: PlannedStep = { kind: "transfer", record, to: 3 };
const [slow, full] = [{ hasSlowDisk: true }, { lacksSpace: true }];
const tooLarge = { ofLeader: { bytes: 1000 }, reported: { 4: { spareBytes: 999 } } };
const relayedBy = (via: number) => ({ links: { heard: [1, 4], relayed: [{ peer: 1, via }] } });
/** Returns reports by which a router reaches only these nodes. */
const reaching = (...reached: readonly number[]) =>
  Object.fromEntries(nodes.map((node) => [node, { routers: reached.includes(node) ? ["router-1"] : [] }]));

const cases: readonly (readonly [string, Situation, PlannedStep, readonly string[]])[] = [
  ["a leader stops in a healthy cluster", {}, stop(1), []],
  ["two voters stop", {}, stop(1, 2), ["node-1 too-few-replicas"]],
  ["a voter stops while another is down", { down: [2] }, stop(3), ["node-2 down"]],
  ["a voter that is down stops", { down: [2] }, stop(2), []],
  ["a spare stops while a voter is down", { down: [2] }, stop(4), []],
  ["a voter stops while another may stop", { stopping: 2 }, stop(3), ["node-2 stopping"]],
  ["a voter stops while another is behind", { behind: 2 }, stop(3), ["node-2 behind"]],
  ["a voter stops beside a full disk", { reported: { 2: full } }, stop(3), ["node-2 full-disk"]],
  ["a voter stops beside a slow disk", { reported: { 2: slow } }, stop(3), ["node-2 slow-disk"]],
  ["a voter stops beside a slightly slow node", { reported: { 2: { rank: healthRanks.slow } } }, stop(3), []],
  ["the voter with the slow disk stops", { reported: { 2: slow } }, stop(2), []],
  ["a voter stops while all disks are full", { reported: { 1: full, 2: full, 3: full } }, stop(1), []],
  ["a voter stops beside a one-way cut", { reported: { 2: { links: { heard: [3] } } } }, stop(3), ["node-2 cut-link"]],
  [
    "the relay of the only quorum stops",
    { down: [3], reported: { 2: relayedBy(4) } },
    stop(4),
    ["node-2 relayed-link", "node-3 down"],
  ],
  ["the last voter stops", { down: [1, 2], leader: 0 }, stop(3), ["node-3 no-quorum"]],
  [
    "a voter stops, and the reports are older than the request",
    {},
    { kind: "stop", nodes: [3], reportedSince: now },
    ["node-1 unreported", "node-2 unreported"],
  ],
  ["a learner that may be promoted stops while a voter is down", { moves: true, down: [2] }, stop(4), ["node-2 down"]],
  ["a replica moves while a zone is down", { down: [2] }, place(false), []],
  ["a replica moves to a full disk", { reported: { 4: full } }, place(false), ["node-4 full-disk"]],
  ["a replica moves to a disk that it would fill", tooLarge, place(false), ["node-4 little-space"]],
  ["a lost replica is rebuilt on a disk that it may fill", { ...tooLarge, down: [3] }, place(true), []],
  ["a repair may fill a disk again", { ...tooLarge, fullAgoMs: 3_599_000 }, place(true), ["node-4 little-space"]],
  ["a repair may fill a disk that was full an hour ago", { ...tooLarge, fullAgoMs: 3_600_000 }, place(true), []],
  ["a repair fits on a disk that was full", { fullAgoMs: 1000 }, place(true), []],
  ["a replica moves to a slow disk", { reported: { 4: slow } }, place(false), ["node-4 slow-disk"]],
  ["a replica moves to a node that may stop", { stopping: 4 }, place(false), ["node-4 stopping"]],
  ["a lost replica is rebuilt on a slow disk", { down: [3], reported: { 4: slow } }, place(true), []],
  ["a lost replica is rebuilt on a full disk", { down: [3], reported: { 4: full } }, place(true), ["node-4 full-disk"]],
  ["a slow learner replaces a lost voter", { moves: true, down: [3], reported: { 4: slow } }, promote, []],
  ["a learner that is behind is promoted", { moves: true, behind: 4 }, promote, ["node-4 behind"]],
  [
    "a leader is removed, and only a slow quorum is left",
    { moves: true, leader: 3, down: [2], reported: { 1: slow } },
    promote,
    ["node-1 slow-disk", "node-2 down"],
  ],
  [
    "a slow leader is removed, and a fast quorum is left",
    { moves: true, leader: 3, down: [2], reported: { 3: slow } },
    promote,
    [],
  ],
  ["a leader hands over while a zone is down", { down: [2] }, transfer, []],
  ["a slow leader hands over to a fast quorum", { reported: { 1: slow } }, transfer, []],
  [
    "a slow leader hands over while a zone is down",
    { down: [2], reported: { 1: slow } },
    transfer,
    ["node-1 slow-disk", "node-2 down"],
  ],
  [
    "a leader hands over to a voter that does not hear it",
    { reported: { 3: { links: { heard: [2] } } } },
    transfer,
    ["node-3 cut-link"],
  ],
  ["a leader hands over to a node that a router misses", { reported: reaching(1, 2) }, transfer, ["node-3 unreached"]],
  ["a leader hands over, and a router misses both nodes", { reported: reaching(2, 4) }, transfer, []],
  ["a leader hands over, and a router reaches only its zone", { reported: reaching(1) }, transfer, []],
  ["a leader hands over to a node of version 0.8", { reported: { ...reaching(1, 2), 3: {} } }, transfer, []],
  [
    "a replica moves to a node that a router misses",
    { reported: reaching(1, 2, 3) },
    place(false),
    ["node-4 unreached"],
  ],
  ["a lost replica is rebuilt on a node that a router misses", { reported: reaching(1, 2, 3) }, place(true), []],
  [
    "a leader is removed, and a router misses a possible successor",
    { moves: true, leader: 3, reported: reaching(2, 3, 4) },
    promote,
    ["node-1 unreached"],
  ],
];

for (const [what, situation, step, expected] of cases) {
  test(`${what}: ${expected.length === 0 ? "safe" : "unsafe"}`, () => {
    const blockers = checkStep(viewOf(situation), step);
    assert.deepEqual(blockers.map(({ node, cause }) => `${node} ${cause}`).sort(), expected);
  });
}

test("an answer names the partition, the node and the remedy", () => {
  assert.deepEqual(describeBlockers(checkStep(viewOf({ down: [2] }), stop(3))), [
    "node-2 does not respond, and it is needed for the quorum of partition 1. Bring node-2 back.",
  ]);
});

test("the pause after a failed transfer grows, and a success ends it", () => {
  const transfers = new TransferAttempts();
  const isSafe = (): boolean => checkStep(viewOf({ transfers }), transfer).length === 0;
  const afterFailures = [1, 2, 3].map(() => {
    transfers.note(1, 3, now - 5000);
    transfers.review(viewOf({}).group, now);
    return isSafe();
  });
  assert.deepEqual(afterFailures, [true, true, false]);
  transfers.review(viewOf({ leader: 3 }).group, now);
  assert.ok(isSafe());
});

function failedTwice(): TransferAttempts {
  const transfers = new TransferAttempts();
  for (const at of [now - 3000, now - 2000]) transfers.note(1, 1, at);
  return transfers;
}

const moves: readonly (readonly [string, Situation, readonly string[]])[] = [
  ["keeps its leader until the learner has caught up", { leader: 3, behind: 4 }, []],
  ["then moves its leader", { leader: 3 }, ["transfer-leader"]],
  [
    "removes a leader that has twice failed to hand over",
    { leader: 3, transfers: failedTwice() },
    ["add-voter 4", "remove 3"],
  ],
  ["hands over to the voter that the routers reach", { leader: 3, reported: reaching(2, 3, 4) }, ["transfer-leader"]],
  ["waits for a slow target", { reported: { 4: slow } }, []],
  ["is cancelled if it keeps a split waiting", { reported: { 4: slow }, ofLeader: { splitAt: "8" } }, ["remove 4"]],
  ["goes on after its own copy has used the free space", tooLarge, ["add-voter 4", "remove 3"]],
  ["is cancelled when its target is full", { reported: { 4: full } }, ["remove 4"]],
  ["is cancelled when its target is drained", { draining: [3, 4] }, ["remove 4"]],
  ["is cancelled by an undo while a node is down", { draining: [], down: [2] }, ["remove 4"]],
  ["goes on after an undo if its source is lost", { draining: [], down: [3] }, ["add-voter 4", "remove 3"]],
];

for (const [what, situation, expected] of moves) {
  test(`a move ${what}`, () => {
    const steps = planReplicas(viewOf({ moves: true, ...situation })).flatMap((action) => {
      if (action.kind === "command") return action.command.operation;
      const { instruction } = action;
      if (instruction.kind !== "change-replicas") return instruction.kind;
      return instruction.steps.map(({ kind, replica }) => `${kind} ${replica}`);
    });
    assert.deepEqual(steps, expected);
  });
}

test("moves that would fill their target together take turns", () => {
  const startsWith = (spareBytes: number): number => {
    const view = viewOf({ draining: [3], ofLeader: { bytes: 1000 }, reported: { 4: { spareBytes } } });
    for (const partition of [2, 3]) view.state.partitions.set(partition, { ...record, partition });
    return planReplicas({ ...view, group: () => view.group(1) }).length;
  };
  assert.deepEqual([999, 1000, 2999, 3000].map(startsWith), [0, 1, 2, 3]);
});
