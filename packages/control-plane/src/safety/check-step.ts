// Decides whether a planned step is safe now: whether every request that would succeed without it still succeeds
// (docs/internals/decisions/0042-safe-operations.md). It is pure, and every planned step of the cluster asks it.
//
// A step may not leave a group with worse quorums than it has (quorums.ts). One that causes an election also needs a
// quorum that is fast enough to finish it. A node that has permission to stop counts as down. Nor may a planned move
// take a replica or a leadership out of a router's reach (router-reach.ts).
import { mergeBlockers, type Need, type Blocker, type PartitionCause } from "@azimuth/cluster/control/blockers.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import { unreachable } from "@azimuth/foundation/assert.ts";
import { nodeOfReplica, replicaIdOf } from "@azimuth/replication/host-api.ts";
import type { ClusterView } from "../autoadmin/observations.ts";
import { defectsOfNode, defectsOfReplica, isHeard, type Defect, type Effect, type Situation } from "./defects.ts";
import { containing, isUnusable, lacking, quorumsOf, worsening } from "./quorums.ts";
import { routersLostBy } from "./router-reach.ts";

/** `nodes` and `node` are node numbers. `add`, `remove` and `to` are replica ids, where 0 means none. */
export type PlannedStep = Stop | Placement | VoterChange | Transfer;

export interface Stop {
  readonly kind: "stop";
  readonly nodes: readonly number[];
  /** If given, a node counts as working only if it has reported since this time on the leader's monotonic clock. */
  readonly reportedSince?: number | undefined;
}

/** A new replica on a node, which is to replace `remove` once it has caught up. */
export interface Placement {
  readonly kind: "place";
  readonly record: PartitionRecord;
  readonly node: number;
  readonly remove: number;
  /** Whether the group lacks a working replica, so that a slow one is better than none. */
  readonly isRepair: boolean;
}

/** The promotion of the learner `add` and the removal of the voter `remove`, which may be the leader. */
export interface VoterChange {
  readonly kind: "change-voters";
  readonly record: PartitionRecord;
  readonly add: number;
  readonly remove: number;
}

export interface Transfer {
  readonly kind: "transfer";
  readonly record: PartitionRecord;
  readonly to: number;
}

/** The effects with which a quorum still finishes an election. */
const harmlessToElections: readonly Effect[] = ["full", "relayed", "mild"];
/** How long after its disk was full a node takes only those repairs that are certain to fit. */
const fullDiskMemoryMs = 3_600_000;

/** Returns the blockers to a step; none if it is safe. */
export function checkStep(view: ClusterView, step: PlannedStep): readonly Blocker[] {
  switch (step.kind) {
    case "stop":
      return mergeBlockers(checkStop(view, step));
    case "place":
      return mergeBlockers(checkPlacement(view, step));
    case "change-voters":
      return mergeBlockers(checkVoterChange({ view }, step));
    case "transfer":
      return mergeBlockers(checkTransfer(view, step));
    default:
      return unreachable(step, "planned step");
  }
}

function checkStop(view: ClusterView, { nodes, reportedSince }: Stop): readonly Blocker[] {
  // A node whose disk has stalled stops reporting, but still confirms reads.
  const stopped = new Set(nodes.filter((node) => !view.isSilent(node) || isHeard(view, node)));
  const relaysForOthers = [...view.observations.reports.values()].some(({ report }) =>
    report.links?.relayed?.some(({ via }) => stopped.has(via)),
  );
  return view.state.groups().flatMap((record) =>
    possibleVoters(view, record)
      .filter((voters) => relaysForOthers || voters.some((voter) => stopped.has(nodeOfReplica(voter))))
      .flatMap((voters) => checkStopIn({ view, stopped, reportedSince }, record.partition, voters)),
  );
}

/** Returns the group's voters, and those that a replacement in progress may give it at any moment. */
function possibleVoters(view: ClusterView, record: PartitionRecord): readonly (readonly number[])[] {
  const { partition, voters, replacing } = record;
  if (replacing === undefined) return [view.group(partition).leader?.voters ?? voters];
  const { leader, byReplica } = view.group(partition);
  const changed = votersAfter(voters, replacing);
  if (leader?.joint === false && leader.voters.includes(replacing.add)) return [changed];
  return replacing.add === 0 || byReplica.get(replacing.add)?.initialised === true ? [voters, changed] : [voters];
}

function checkStopIn(situation: Situation, group: number, voters: readonly number[]): readonly Blocker[] {
  const { view, stopped } = situation;
  const { leader, byReplica } = view.group(group);
  const isStopped = (replica: number): boolean => stopped?.has(nodeOfReplica(replica)) === true;
  const serving = voters.find((voter) => isStopped(voter) && byReplica.get(voter)?.corrupted !== true);
  const before = quorumsOf({ view }, group, voters);
  const after = quorumsOf(situation, group, voters).filter(({ members }) => !members.some(isStopped));
  if (serving === undefined) return blockersOf(view, group, "quorum", worsening(before, after, ["mild"]));
  if (after.length === 0) return [ofPartition(view, group, "too-few-replicas", serving)];
  const missing = blockersOf(view, group, "quorum", lacking(after, ["slow", ...harmlessToElections]));
  if (missing.length > 0) {
    // Nodes that do not report may still form a quorum, and a leader proves that there is one.
    const isLost = leader === undefined && !before.some(({ defects }) => defects.filter(isUnusable).every(mayWork));
    return isLost ? [ofPartition(view, group, "no-quorum", serving)] : missing;
  }
  // Without a leader, nothing says which replicas are behind.
  if (leader === undefined) return withoutLeader(view, group, serving);
  const worse = blockersOf(view, group, "quorum", worsening(before, after, ["mild"]));
  if (worse.length > 0) return worse;
  return isStopped(leader.replica)
    ? blockersOf(view, group, "election", lacking(after, harmlessToElections))
    : blockersOf(view, group, "quorum", lacking(containing(after, leader.replica), ["slow", ...harmlessToElections]));
}

function mayWork({ cause }: Defect): boolean {
  return cause === "unreported" || cause === "silent" || cause === "stopping";
}

function checkPlacement(view: ClusterView, { record, node, remove, isRepair }: Placement): readonly Blocker[] {
  const defects = defectsOfNode({ view }, node).filter(({ effect }) => effect !== "mild");
  if (view.state.nodes.get(node)?.state === "draining") defects.push({ effect: "unusable", cause: "draining", node });
  const unfit = defects.filter(({ effect }) => !isRepair || effect !== "slow");
  if (unfit.length > 0) return blockersOf(view, record.partition, "replica", unfit);
  // A repair may fit once it is compressed, so it is tried unless the disk was full recently.
  const lastFullAt = view.observations.lastFullAtByNode?.get(node) ?? -Infinity;
  if (isRepair && view.now - lastFullAt >= fullDiskMemoryMs) return [];
  // A copy that fills the disk would be cancelled, and begun again. One that has begun already uses some of the space.
  if (replicaOn(record, node) === undefined && !hasSpaceFor(view, node, [record])) {
    return blockersOf(view, record.partition, "replica", [{ effect: "full", cause: "little-space", node }]);
  }
  if (isRepair) return [];
  // A copy that could not become a voter would only be a burden.
  const add = replicaIdOf(0, node);
  const blockers = checkVoterChange({ view, future: add }, { record, add, remove });
  return [...blockers, ...checkRouters(view, record.partition, "replica", { from: remove, to: add })];
}

/** Returns whether a node can take replicas of these groups. Their sizes are those before compression. */
export function hasSpaceFor(view: ClusterView, node: number, records: readonly PartitionRecord[]): boolean {
  const bytes = records.reduce((sum, { partition }) => sum + (view.group(partition).leader?.bytes ?? 0), 0);
  return bytes <= (view.observations.reports.get(node)?.report.spareBytes ?? Infinity);
}

function checkVoterChange(situation: Situation, change: Omit<VoterChange, "kind">): readonly Blocker[] {
  const { view } = situation;
  const { record, add, remove } = change;
  const { partition } = record;
  const { leader } = view.group(partition);
  if (leader === undefined) return withoutLeader(view, partition, remove || add);
  const own = add === 0 ? [] : defectsOfReplica(situation, partition, add);
  const unfit = own.filter((defect) => isUnusable(defect) || defect.effect === "full");
  if (unfit.length > 0) return blockersOf(view, partition, "replica", unfit);
  const before = quorumsOf(situation, partition, leader.voters);
  const after = quorumsOf(situation, partition, votersAfter(leader.voters, change));
  // A further voter takes no quorum away that the group could keep for long: it lacks a replica.
  const worse = worsening(before, after, remove === 0 ? ["slow", "relayed", "mild"] : []);
  if (worse.length > 0) return blockersOf(view, partition, "quorum", worse);
  if (leader.replica === remove) {
    // A degraded node of version 0.8 hands over in the middle of the change, when the old voters must elect too.
    const report = view.observations.reports.get(nodeOfReplica(remove))?.report;
    const electing = report?.links === undefined && report?.isDegraded === true ? [after, before] : [after];
    const slow = electing.flatMap((quorums) => lacking(quorums, harmlessToElections));
    // Any new voter may win the election. A transfer can still avoid it while the learner is only planned.
    const successors = situation.future !== undefined || leader.corrupted ? [] : votersAfter(leader.voters, change);
    const unreached = successors.flatMap((to) => checkRouters(view, partition, "election", { from: remove, to }));
    return [...blockersOf(view, partition, "election", slow), ...unreached];
  }
  const [ledBefore, ledAfter] = [containing(before, leader.replica), containing(after, leader.replica)];
  return blockersOf(view, partition, "quorum", worsening(ledBefore, ledAfter, ["slow", ...harmlessToElections]));
}

function checkTransfer(view: ClusterView, { record: { partition }, to }: Transfer): readonly Blocker[] {
  const { leader } = view.group(partition);
  if (leader === undefined) return withoutLeader(view, partition, to);
  if (view.observations.transfers?.isBackingOff(partition, view.now) === true) {
    return [ofPartition(view, partition, "failed-transfer", leader.replica)];
  }
  const quorums = containing(quorumsOf({ view }, partition, leader.voters), to);
  // The leader must also bring its successor up to date within an election timeout, unless it is degraded and resigns.
  const [pair] = quorumsOf({ view }, partition, [leader.replica, to]);
  const resigns = view.observations.reports.get(nodeOfReplica(leader.replica))?.report.isDegraded === true;
  const ofLink = (pair?.defects ?? []).filter(
    (defect) => defect.peer !== undefined && (isUnusable(defect) || (defect.effect === "slow" && !resigns)),
  );
  return [
    ...blockersOf(view, partition, "election", [...lacking(quorums, harmlessToElections), ...ofLink]),
    ...checkRouters(view, partition, "election", { from: leader.replica, to }),
  ];
}

/** Returns a blocker for each router that reaches the replica `from`, but not the replica `to`. */
function checkRouters(
  view: ClusterView,
  group: number,
  need: Need,
  { from, to }: { readonly from: number; readonly to: number },
): readonly Blocker[] {
  const node = nodeOfReplica(to);
  return routersLostBy(view, { from: nodeOfReplica(from), to: node }).map((peer) => {
    return { cause: "unreached", node: nodeName(view, node), peer, need, partitions: [group] };
  });
}

/** Returns the blockers of a group of which no leader reports. Its followers may know one that is silent. */
export function withoutLeader(view: ClusterView, group: number, replica: number): readonly Blocker[] {
  const named = [...view.group(group).byReplica.values()]
    .filter((report) => report.leader !== 0 && !view.isSilent(nodeOfReplica(report.replica)))
    .flatMap(({ leader }) => defectsOfNode({ view }, nodeOfReplica(leader)).filter(isUnusable));
  return named.length > 0 ? blockersOf(view, group, "quorum", named) : [ofPartition(view, group, "no-leader", replica)];
}

function votersAfter(
  voters: readonly number[],
  { add, remove }: { readonly add: number; readonly remove: number },
): readonly number[] {
  return [...voters.filter((voter) => voter !== remove && voter !== add), ...(add === 0 ? [] : [add])];
}

function blockersOf(view: ClusterView, group: number, need: Need, defects: readonly Defect[]): readonly Blocker[] {
  return defects.map(({ cause, node, peer }) => ({
    cause,
    node: nodeName(view, node),
    ...(peer === undefined ? {} : { peer: nodeName(view, peer) }),
    need,
    partitions: [group],
  }));
}

/** Returns a blocker that is a state of the whole group. `replica` is the one that the step concerns. */
export function ofPartition(view: ClusterView, group: number, cause: PartitionCause, replica: number): Blocker {
  return { cause, node: nodeName(view, nodeOfReplica(replica)), need: "quorum", partitions: [group] };
}

function nodeName({ state }: ClusterView, node: number): string {
  return state.nodes.get(node)?.name ?? `node ${node}`;
}
