// Plans the replacement of replicas: which ones must be replaced, and the next step of each replacement in progress
// (replacement-steps.ts). A replica is replaced when its node is lost or draining, when its own data is damaged or
// missing, and when another zone could hold it and its own has two.
//
//   StartReplacement (record) → add-learner (group) → it catches up → add-voter + remove, jointly (group)
//     → RecordMembership (record); the node of the removed replica sees the record and destroys it
//
// The first and the last step are commands that change the partition's record in the control plane, the middle ones
// instructions to the partition's leader. A step is derived from what the record and the group's own membership say
// now, never from a memory of the step before, so the sequence survives the loss of either leader anywhere in between.
//
// A partition has one change at a time, and the cluster a bounded number. Nothing starts without a leader that could
// execute it, nor without a target node to which the move is safe (move-targets.ts): during a zone outage the plan
// waits. As a replica id or a node number, 0 means none.
import type { Ring } from "@azimuth/placement/ring.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { sameMembers } from "@azimuth/raft/membership/configuration.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { isBroken, type ClusterView } from "./observations.ts";
import { command, type Action } from "./action.ts";
import { checkStep, hasSpaceFor } from "../safety/check-step.ts";
import { chooseTarget, isDrained, isRepair } from "./move-targets.ts";
import { planRebalance } from "./plan-rebalance.ts";
import { change, isHeldUp, planReplacement, recordMembership, type NextStep } from "./replacement-steps.ts";
import { liveRingOf } from "../kept-rings.ts";
import type { MoveCause } from "@azimuth/cluster/events/cluster-event.ts";

/** The kinds of replacement that the limit on concurrent ones still allows. */
type Allowance = "all" | "repairs" | "none";

/** A replica that is being copied to a node. */
interface Arrival {
  readonly record: PartitionRecord;
  readonly node: number;
  /** Whether it waits for more than its copy, in which case no repair waits for it. */
  readonly isHeldUp?: boolean;
}

export function planReplicas(view: ClusterView): readonly Action[] {
  const actions: Action[] = [];
  const records = view.state.groups();
  const ring = liveRingOf(view);
  const stepByRecord = new Map<PartitionRecord, NextStep>();
  const arrivals: Arrival[] = [];
  let [inProgress, heldUp] = [0, 0];
  for (const record of records) {
    if (record.replacing === undefined) continue;
    const step = planReplacement(view, ring, record, record.replacing);
    stepByRecord.set(record, step);
    // A group without a quorum may never finish its change, so it does not count against the limit.
    if (view.group(record.partition).leader === undefined) continue;
    inProgress++;
    arrivals.push({ record, node: nodeOfReplica(record.replacing.add), isHeldUp: isHeldUp(step) });
    if (isHeldUp(step) && !isRepair(view, { record, remove: record.replacing.remove })) heldUp++;
  }
  const { replacementsMax } = view.options;
  for (const record of records) {
    const allowance = inProgress < replacementsMax ? "all" : inProgress - heldUp < replacementsMax ? "repairs" : "none";
    const { action } = stepByRecord.get(record) ?? { action: planWithoutReplacement(view, record, ring, allowance) };
    if (action === undefined) continue;
    if (action.kind === "command" && action.command.operation === "StartReplacement") {
      const { node, remove } = action.command;
      const rivals = isRepair(view, { record, remove }) ? arrivals.filter((other) => !other.isHeldUp) : arrivals;
      if (!fitsBeside(view, { record, node }, rivals)) continue;
      inProgress++;
      arrivals.push({ record, node });
    }
    actions.push(action);
  }
  const isMoving = [...stepByRecord.keys()].some((record) => !hasLostQuorum(view, record));
  const mayRebalance = view.options.ignoresLoad !== true && !isMoving && !actions.some(isStart);
  if (mayRebalance) actions.push(...planRebalance(view, ring));
  return actions;
}

/** Copies that each fit on a node could fill its disk together, so they then take turns. */
function fitsBeside(view: ClusterView, { record, node }: Arrival, arrivals: readonly Arrival[]): boolean {
  const others = arrivals.filter((arrival) => arrival.node === node).map((arrival) => arrival.record);
  return others.length === 0 || hasSpaceFor(view, node, [record, ...others]);
}

/**
 * Returns whether a group has no leader, and has lost the majority of its old or new voters. A mere election must not
 * count: a moving replica is counted on both of its nodes, so a second move could overshoot.
 */
function hasLostQuorum(view: ClusterView, record: PartitionRecord): boolean {
  if (view.group(record.partition).leader !== undefined) return false;
  const isLost = (voter: number): boolean => view.isDead(nodeOfReplica(voter)) || isBroken(view, record, voter);
  const newVoters = [...record.voters, ...record.learners].filter((voter) => voter !== record.replacing?.remove);
  return [record.voters, newVoters].some((voters) => voters.filter(isLost).length * 2 >= voters.length);
}

function isStart(action: Action): boolean {
  return action.kind === "command" && action.command.operation === "StartReplacement";
}

/** Plans for a partition that has no replacement in progress. */
function planWithoutReplacement(
  view: ClusterView,
  record: PartitionRecord,
  ring: Ring<NodeRecord>,
  allowance: Allowance,
): Action | undefined {
  const { leader, freshest } = view.group(record.partition);
  const hasChanged = freshest !== undefined && !sameMembers(freshest.voters, record.voters);
  if (hasChanged) return recordMembership(view, record, freshest);
  if (leader === undefined || leader.joint) return undefined;
  const orphan = leader.learners[0];
  if (orphan !== undefined) return change(leader, [{ kind: "remove", replica: orphan }]);
  if (allowance === "none") return undefined;
  // Repairs come first: the node that could add a missing replica must not be used to replace another.
  const repair = planRepair(view, record, ring, leader);
  // Only a repair is worth the loss of a split's preparation.
  if (repair !== undefined || allowance === "repairs" || leader.preparesSplit === true) return repair;
  const drained = record.voters.filter((voter) => isDrained(view, voter));
  for (const remove of drained) {
    const { target } = chooseTarget(view, ring, { record, remove });
    if (target !== undefined) return start(record, { remove, node: target.number, why: "drain" });
  }
  const isComplete = record.voters.length >= view.options.replicas;
  const isSound = !record.voters.some((remove) => isRepair(view, { record, remove }));
  return isComplete && isSound && drained.length === 0 ? planSpread(view, record, ring) : undefined;
}

function start(
  { partition, configEpoch }: PartitionRecord,
  move: { readonly remove: number; readonly node: number; readonly why: MoveCause },
): Action {
  return command({ operation: "StartReplacement", partition, configEpoch, ...move });
}

function planRepair(
  view: ClusterView,
  record: PartitionRecord,
  ring: Ring<NodeRecord>,
  leader: GroupReport,
): Action | undefined {
  const lost = record.voters.find((voter) => view.isDead(nodeOfReplica(voter)));
  const broken = record.voters.find((voter) => isBroken(view, record, voter));
  const remove = lost ?? broken ?? 0;
  if (remove === 0 && record.voters.length >= view.options.replicas) return undefined;
  const why = remove === lost ? "node-lost" : remove === broken ? "damaged" : "too-few";
  const { target } = chooseTarget(view, ring, { record, remove });
  if (target !== undefined) return start(record, { remove, node: target.number, why });
  // No other node can take it: remove the replica first, so that its own node can get a new one.
  const mayRemove =
    remove === broken &&
    record.voters.length > 1 &&
    leader.replica !== remove &&
    checkStep(view, { kind: "change-voters", record, add: 0, remove }).length === 0;
  return mayRemove ? start(record, { remove, node: 0, why }) : undefined;
}

/** Moves a replica from the zone with the most (placed during a zone outage) to one that has at least two fewer. */
function planSpread(view: ClusterView, record: PartitionRecord, ring: Ring<NodeRecord>): Action | undefined {
  const zoneOf = (replica: number): string | undefined => view.state.nodes.get(nodeOfReplica(replica))?.zone;
  const zones = record.voters.map(zoneOf);
  // The zone of a founding node is unknown until it has registered.
  if (zones.includes(undefined)) return undefined;
  const countIn = (zone: string | undefined): number => zones.filter((other) => other === zone).length;
  const most = Math.max(...zones.map(countIn));
  if (most < 2 || view.liveNodes.every(({ zone }) => countIn(zone) > most - 2)) return undefined;
  const remove = record.voters.findLast((voter) => countIn(zoneOf(voter)) === most);
  if (remove === undefined) return undefined;
  const { target } = chooseTarget(view, ring, { record, remove }, (node) => countIn(node.zone) <= most - 2);
  return target === undefined ? undefined : start(record, { remove, node: target.number, why: "zones" });
}
