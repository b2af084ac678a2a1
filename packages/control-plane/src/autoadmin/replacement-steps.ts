// Plans the next step of a replacement in progress (plan-replicas.ts), after asking whether that step is safe now.
//
// A replacement that cannot go on waits with its learner, on which no quorum depends. It is cancelled if its target is
// lost, full or drained, if its drain is undone, and if it holds up a repair, a split or a better target.
import { buggify } from "@azimuth/foundation/buggify.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Ring } from "@azimuth/placement/ring.ts";
import { healthiest, rankOf as announcedRankOf } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { sameMembers } from "@azimuth/raft/membership/configuration.ts";
import type { ConfigChangeStep } from "@azimuth/raft/types.ts";
import type { Blocker } from "@azimuth/cluster/control/blockers.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { isReplaced } from "../decide/membership.ts";
import { checkStep, withoutLeader } from "../safety/check-step.ts";
import { command, type Action } from "./action.ts";
import { isSafeTransfer, isShifted, transfer } from "./leaderships.ts";
import { checkPlacement, chooseTarget, isDrained, isForced, isRepair, type Move } from "./move-targets.ts";
import type { ClusterView } from "./observations.ts";

/** A larger copy can itself slow its target for a while, and would do the same to the next one. */
const lightCopyBytesMax = 64 << 20;

/** Without an action or blockers, an earlier step is still taking effect. */
export interface NextStep {
  readonly action?: Action | undefined;
  readonly blockers?: readonly Blocker[];
}

interface Replacement extends Move {
  readonly add: number;
  readonly leader: GroupReport;
}

export function planReplacement(
  view: ClusterView,
  ring: Ring<NodeRecord>,
  record: PartitionRecord,
  replacing: NonNullable<PartitionRecord["replacing"]>,
): NextStep {
  const { remove, add, why } = replacing;
  const { leader, freshest } = view.group(record.partition);
  if (freshest !== undefined && isReplaced(replacing, freshest.voters)) {
    return { action: recordMembership(view, record, freshest) };
  }
  if (leader === undefined) return { blockers: withoutLeader(view, record.partition, remove || add) };
  // The change is done, and is recorded once the followers have applied it. A further step would undo it.
  if (leader.joint || leader.voters.includes(add)) return {};
  const replacement = { record, remove, add, leader };
  const isUndone = why === "drain" && !isDrained(view, remove) && !isRepair(view, replacement);
  if (isUndone || hasLostTarget(view, replacement)) return cancel(replacement);
  const step = advance(view, replacement);
  return isHeldUp(step) && hasBetterMove(view, ring, replacement) ? cancel(replacement) : step;
}

/** Returns whether a replacement waits for more than its own copy. */
export function isHeldUp({ blockers = [] }: NextStep): boolean {
  return blockers.length > 0;
}

function hasLostTarget(view: ClusterView, replacement: Replacement): boolean {
  const { record, add } = replacement;
  if (add === 0) return false;
  const node = nodeOfReplica(add);
  const isDamaged = view.group(record.partition).byReplica.get(add)?.corrupted === true;
  if (view.isDead(node) || !view.state.nodes.has(node) || isDamaged || isDrained(view, add)) return true;
  return !isForced(view, replacement) && checkPlacement(view, replacement, node).some(isFullTarget);
}

function isFullTarget({ cause, need }: Blocker): boolean {
  return cause === "full-disk" && need === "replica";
}

function advance(view: ClusterView, replacement: Replacement): NextStep {
  const { record, remove, add, leader } = replacement;
  const forces = isForced(view, replacement);
  const ofTarget = add === 0 || forces ? [] : checkPlacement(view, replacement, nodeOfReplica(add));
  if (ofTarget.length > 0) return { blockers: ofTarget };
  if (add !== 0 && !leader.learners.includes(add)) {
    return { action: change(leader, [{ kind: "add-learner", replica: add }]) };
  }
  const blockers = checkStep(view, { kind: "change-voters", record, add, remove });
  // Even a forced drain needs a learner that works.
  const ofLearner = blockers.filter((blocker) => blocker.need === "replica" && !isFullTarget(blocker));
  if (ofLearner.length > 0) return { blockers: ofLearner.filter(({ cause }) => cause !== "behind") };
  if (leader.replica === remove && !buggify("a leader is removed before it has handed over")) {
    probe("a replica that is to be removed led its group");
    if (view.observations.transfers?.isInProgress(record.partition, view.now) === true) return {};
    const successor = successorOf(view, record, leader);
    if (successor !== undefined) return { action: transfer({ record, leader }, successor) };
    // The leader then leads the change that removes it, and the new voters elect its successor without its vote.
  }
  if (blockers.length > 0 && !forces) return { blockers };
  if (add !== 0) probe("a learner was made a voter");
  const steps: ConfigChangeStep[] = add === 0 ? [] : [{ kind: "add-voter", replica: add }];
  if (leader.voters.includes(remove)) steps.push({ kind: "remove", replica: remove });
  return { action: change(leader, steps) };
}

/** Returns the healthiest voter with the longest log to which a transfer is safe. */
function successorOf(view: ClusterView, record: PartitionRecord, leader: GroupReport): number | undefined {
  const candidates = leader.progress
    .filter((other) => other.active && leader.voters.includes(other.replica))
    .filter((other) => !view.isSilent(nodeOfReplica(other.replica)));
  // The leader accepts only a successor of the best rank that its peers announce, which ignores disk space.
  const accepted = healthiest(candidates, (other) =>
    announcedRankOf(view.observations.reports.get(nodeOfReplica(other.replica))?.report),
  );
  const safe = accepted.filter(({ replica }) => isSafeTransfer(view, { record }, replica));
  const shifted = ({ replica }: { readonly replica: number }): number =>
    Number(isShifted(view, nodeOfReplica(replica)));
  return healthiest(safe, (other) => view.rankOf(nodeOfReplica(other.replica))).toSorted(
    (left, right) => shifted(left) - shifted(right) || right.match - left.match,
  )[0]?.replica;
}

/** Returns whether a planned move keeps its group from a repair or a split, or has a needlessly slow target. */
function hasBetterMove(view: ClusterView, ring: Ring<NodeRecord>, replacement: Replacement): boolean {
  if (isRepair(view, replacement)) return false;
  const { remove, add, leader } = replacement;
  if (leader.splitAt !== undefined) return true;
  const record = { ...replacement.record, learners: [] };
  const canMove = (voter: number): boolean => chooseTarget(view, ring, { record, remove: voter }).target !== undefined;
  if (record.voters.some((voter) => isRepair(view, { record, remove: voter }) && canMove(voter))) return true;
  const isTargetSlow = checkPlacement(view, replacement, nodeOfReplica(add)).some(
    ({ cause, need }) => need === "replica" && (cause === "slow-disk" || cause === "degraded"),
  );
  return isTargetSlow && leader.bytes <= lightCopyBytesMax && isDrained(view, remove) && canMove(remove);
}

function cancel({ record: { partition, configEpoch }, leader, add }: Replacement): NextStep {
  probe("a replacement was given up");
  if (leader.learners.includes(add)) return { action: change(leader, [{ kind: "remove", replica: add }]) };
  return { action: command({ operation: "CancelReplacement", partition, configEpoch }) };
}

/**
 * Records a membership once a majority of the remaining members has applied it. A removed replica is then destroyed;
 * any earlier, the loss of one member could leave the others with an older configuration that needs its vote.
 */
export function recordMembership(view: ClusterView, record: PartitionRecord, seen: GroupReport): Action | undefined {
  // A split that is done is recorded first: the replica removed may be one of the child's.
  if (record.splitting !== undefined && seen.lastSplit?.child === record.splitting.child) return undefined;
  const { byReplica } = view.group(record.partition);
  const knowing = seen.voters.filter((voter) => {
    const report = byReplica.get(voter);
    return report !== undefined && report.initialised && !report.joint && sameMembers(report.voters, seen.voters);
  });
  if (knowing.length * 2 <= seen.voters.length) return undefined;
  // The report is stale: the record already reflects a newer one.
  if (seen.applied <= (record.configIndex ?? 0)) return undefined;
  return command({
    operation: "RecordMembership",
    partition: record.partition,
    configEpoch: record.configEpoch,
    configIndex: seen.applied,
    voters: seen.voters,
  });
}

export function change(leader: GroupReport, steps: readonly ConfigChangeStep[]): Action {
  const expect = { voters: leader.voters, learners: leader.learners };
  const instruction = { kind: "change-replicas" as const, group: leader.group, steps, expect };
  return { kind: "instruct", node: nodeOfReplica(leader.replica), instruction };
}
