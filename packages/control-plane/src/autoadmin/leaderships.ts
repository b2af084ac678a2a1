// The input of leader planning (plan-leaders.ts, colocate-leaders.ts): which node leads which partitions, which of
// those leaderships can be transferred now, and to which replicas.
import { healthiest } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { checkStep } from "../safety/check-step.ts";
import type { Action } from "./action.ts";
import { isControlGroup, type ClusterView } from "./observations.ts";

/** A partition with the latest status report of its leader. */
export interface Led {
  readonly record: PartitionRecord;
  readonly leader: GroupReport;
  /** The load, where 1 is a partition's full throughput. */
  readonly load: number;
}

/**
 * Groups partitions by their leader's node. The control plane's group and the partitions of deleted tables are included
 * only if that node is draining.
 */
export function groupsByLeader(view: ClusterView): Map<number, Led[]> {
  const ledByNode = new Map<number, Led[]>();
  for (const record of view.state.groups()) {
    const { leader } = view.group(record.partition);
    const isBalanced = !isControlGroup(record) && view.state.tables.get(record.tableId)?.formerName === undefined;
    if (leader === undefined || (!isBalanced && !isOnDrainingNode(view, leader))) continue;
    const node = nodeOfReplica(leader.replica);
    const led = ledByNode.get(node) ?? [];
    ledByNode.set(node, led);
    led.push({ record, leader, load: view.observations.loads.of(record.partition) });
  }
  return ledByNode;
}

function isOnDrainingNode(view: ClusterView, leader: GroupReport): boolean {
  return view.state.nodes.get(nodeOfReplica(leader.replica))?.state === "draining";
}

/** Returns whether an operator has shifted the leaders away from a node (plan-shift.ts). */
export function isShifted({ observations }: ClusterView, node: number): boolean {
  return observations.reports.get(node)?.report.isShifted === true;
}

/** Returns whether the group has had no recent transfer, and has no membership change, split or copy in progress. */
export function isAtRest(view: ClusterView, { record, leader }: Led): boolean {
  const last = view.observations.lastTransferByGroup.get(record.partition);
  const isPastCooldown = last === undefined || view.now - last >= view.options.transferCooldownMs;
  return isPastCooldown && record.replacing === undefined && !leader.joint && !hasLongWork(leader);
}

/** Returns whether a leader is doing work that grows with its partition, and that its successor might repeat. */
export function hasLongWork(leader: GroupReport | undefined): boolean {
  return leader !== undefined && (leader.preparesSplit === true || leader.copiesItems === true || isCopying(leader));
}

export function isCopying({ progress }: GroupReport): boolean {
  return progress.some(({ state, active }) => active && state === "snapshot");
}

/** Returns the healthiest voters that could take over immediately. Only a draining node hands over to a worse one. */
export function transferCandidates(view: ClusterView, { leader }: Led): readonly number[] {
  const rankOf = (replica: number): number => view.rankOf(nodeOfReplica(replica));
  const ready = leader.progress
    .filter(
      ({ replica, match, active }) =>
        active &&
        leader.voters.includes(replica) &&
        view.isLive(nodeOfReplica(replica)) &&
        !isShifted(view, nodeOfReplica(replica)) &&
        match + view.options.caughtUpLagMax >= leader.lastIndex,
    )
    .map(({ replica }) => replica);
  const rankMax = isOnDrainingNode(view, leader) ? Infinity : rankOf(leader.replica);
  return healthiest(ready, rankOf).filter((replica) => rankOf(replica) <= rankMax);
}

export function isSafeTransfer(view: ClusterView, { record }: Pick<Led, "record">, to: number): boolean {
  return checkStep(view, { kind: "transfer", record, to }).length === 0;
}

export function transfer({ record, leader }: Omit<Led, "load">, to: number): Action {
  const instruction = { kind: "transfer-leader" as const, group: record.partition, to };
  return { kind: "instruct", node: nodeOfReplica(leader.replica), instruction };
}
