// The view of the cluster from which the autoadmin plans, and the autoadmin's options with their defaults. (The
// autoadmin is the part of the control plane's leader that repairs, splits and balances partitions without being
// asked.) From the latest report of each node, this file derives which nodes are live, silent or dead, and which
// replica leads each partition.
//
// Reports may be stale, so a decision made from them is checked again before it takes effect: against the replicated
// state (decide/membership.ts), and by the partition's leader against the group's own membership
// (packages/cluster/src/control/instructions.ts).
import { healthRanks, rankOf } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { controlGroup, type NodeRecord, type PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { partitionCeiling } from "@azimuth/capacity/partition-meter.ts";
import type { Throughput } from "@azimuth/model/table.ts";
import type { PlacementRules } from "../decide/placer.ts";
import { clusterTimeOf, type ClusterTime } from "./cluster-time.ts";
import { GroupViews, type GroupView } from "./group-views.ts";
import type { LeaderLoads } from "./leader-loads.ts";
import type { TransferAttempts } from "./transfer-attempts.ts";
import type { ControlState } from "../state/control-state.ts";
import type { NodeReport } from "@azimuth/cluster/control/node-report.ts";

export interface AutoadminOptions extends PlacementRules {
  readonly planPeriodMs: number;
  /** The delay from a change to the next plan. */
  readonly planDelayMs: number;
  /** A node that reported within this time may receive new replicas and leaderships. */
  readonly nodeLiveWithinMs: number;
  /** A replica is replaced when its node has been silent, or has not reported it, for this long. */
  readonly nodeDeadAfterMs: number;
  /** The limit on concurrent membership changes in the whole cluster. */
  readonly replacementsMax: number;
  /** The limit on concurrent splits in the whole cluster. */
  readonly splitsMax: number;
  /** Entries that a learner may lack when it is made a voter. */
  readonly caughtUpLagMax: number;
  /** How often leaders are balanced, the limit on transfers per round, and the cooldown between a group's transfers. */
  readonly balancePeriodMs: number;
  readonly transfersPerRoundMax: number;
  readonly transferCooldownMs: number;
  /** Whether the leaders of a busy cluster go to one zone, for nodes that share one machine (colocate-leaders.ts). */
  readonly colocatesLeaders: boolean;
  /** Replicas move within a zone when one node has this many more than another; 0 turns it off. */
  readonly replicaImbalanceMin: number;
  /** A partition's full throughput, against which a leader's load is measured. */
  readonly partitionUnits: Throughput;
  /** Whether the cluster enforces capacity without a fixed number of partitions for new tables (plan-growth.ts). */
  readonly growsAllTables: boolean;
}

export const defaultAutoadminOptions: AutoadminOptions = {
  replicas: 3,
  planPeriodMs: 500,
  planDelayMs: 20,
  nodeLiveWithinMs: 3000,
  nodeDeadAfterMs: 30_000,
  replacementsMax: 8,
  splitsMax: 4,
  caughtUpLagMax: 64,
  balancePeriodMs: 2000,
  transfersPerRoundMax: 4,
  transferCooldownMs: 15_000,
  colocatesLeaders: false,
  replicaImbalanceMin: 2,
  partitionUnits: partitionCeiling,
  growsAllTables: false,
};

export interface ReceivedReport {
  readonly report: NodeReport;
  readonly receivedAt: number;
}

/** What the autoadmin remembers while it leads. */
export interface Observations {
  /** When this leadership began. Nodes that have not reported since count as silent from then. */
  readonly leadingSince: number;
  /** Returns the milliseconds since a time in which this process was not paused. Without it, all of them count. */
  readonly awakeMsSince?: ((time: number) => number) | undefined;
  readonly reports: ReadonlyMap<number, ReceivedReport>;
  /** When this leadership first saw each node. The time before a node joined does not count towards its death. */
  readonly joinedAtByNode?: ReadonlyMap<number, number>;
  /** Replicas that a live node should have and does not report, with the time this was first seen. */
  readonly missingSince: ReadonlyMap<number, ReadonlyMap<number, number>>;
  readonly lastTransferByGroup: ReadonlyMap<number, number>;
  /** The transfers that have not succeeded. Without it, there are none. */
  readonly transfers?: TransferAttempts;
  /** When each node last reported a full disk. Without it, none has. */
  readonly lastFullAtByNode?: ReadonlyMap<number, number>;
  readonly lastBalanceAt: number;
  /** When the cluster was last found busy (colocate-leaders.ts). */
  readonly lastBusyAt: number;
  readonly loads: Pick<LeaderLoads, "of">;
  /** The views of the groups at the last plan. Without them, all are derived anew. */
  readonly groupViews?: GroupViews;
  /** Returns the previous peak of a table or global index, in units per second. */
  readonly previousPeak?: ((owner: number) => Throughput) | undefined;
}

/** The state and the observations, prepared for planning. */
export interface ClusterView {
  readonly state: ControlState;
  readonly options: AutoadminOptions;
  readonly now: number;
  readonly time: ClusterTime;
  readonly observations: Observations;
  /** Nodes that reported recently and are recorded as up. */
  readonly liveNodes: readonly NodeRecord[];
  /** Returns the milliseconds since a time, without the pauses of this process. Every timeout must use it. */
  awakeMsSince(time: number): number;
  isLive(node: number): boolean;
  /** Whether a node's report is overdue, counted at most from the start of this leadership. */
  isSilent(node: number): boolean;
  /** Whether a node is retired or has been silent for too long, so that its replicas count as lost. */
  isDead(node: number): boolean;
  /** Whether a node has permission to stop, so that no step may rely on it. */
  isStopping(node: number): boolean;
  /** Returns a node's health. One whose disk has stalled stops reporting, although it still responds to leaders. */
  rankOf(node: number): number;
  group(id: number): GroupView;
}

export function viewCluster(
  state: ControlState,
  observations: Observations,
  options: AutoadminOptions,
  now: number,
  wallNow = now,
): ClusterView {
  const { awakeMsSince = (time: number) => now - time } = observations;
  const silence = (node: number): number =>
    awakeMsSince(observations.reports.get(node)?.receivedAt ?? observations.leadingSince);
  const isSilent = (node: number): boolean => silence(node) >= options.nodeLiveWithinMs;
  // A report from before a pause is stale, although its node is not silent.
  const isReporting = (node: number): boolean =>
    now - (observations.reports.get(node)?.receivedAt ?? -Infinity) < options.nodeLiveWithinMs;
  const liveNodes = [...state.nodes.values()].filter(
    (node) => node.state === "up" && !node.retired && isReporting(node.number),
  );
  const live = new Set(liveNodes.map((node) => node.number));
  const groups = observations.groupViews ?? new GroupViews();
  groups.update(observations.reports.values(), isReporting);
  const isDead = (node: number): boolean => {
    const record = state.nodes.get(node);
    // A node that founded the control plane has replicas before it has registered.
    if (record === undefined) return silence(node) >= options.nodeDeadAfterMs;
    const memberMs = awakeMsSince(observations.joinedAtByNode?.get(node) ?? -Infinity);
    return record.retired === true || Math.min(silence(node), memberMs) >= options.nodeDeadAfterMs;
  };
  const stopping = new Set([
    ...(state.meta?.stops ?? []).flatMap(({ name }) => state.nodeByName(name)?.number ?? []),
    ...[...observations.reports].flatMap(([node, { report }]) => (report.isStopping && isReporting(node) ? node : [])),
  ]);
  const isDeadByNode = new Map([...state.nodes.keys()].map((node) => [node, isDead(node)]));
  return {
    state,
    options,
    now,
    observations,
    liveNodes,
    awakeMsSince,
    time: observedTime(state, observations, options, { now, wallNow }),
    isLive: (node) => live.has(node),
    isSilent,
    isDead: (node) => isDeadByNode.get(node) ?? isDead(node),
    isStopping: (node) => stopping.has(node),
    rankOf(node) {
      if (isSilent(node)) return healthRanks.stalled;
      const report = observations.reports.get(node)?.report;
      return report?.lacksSpace === true || report?.hasSlowDisk === true ? healthRanks.verySlow : rankOf(report);
    },
    group: (id) => groups.of(id),
  };
}

/** Returns the cluster's time. A new leader first gives every node that is up the time to report. */
export function observedTime(
  { nodes }: ControlState,
  { reports, leadingSince }: Observations,
  { nodeLiveWithinMs }: AutoadminOptions,
  { now, wallNow }: { readonly now: number; readonly wallNow: number },
): ClusterTime {
  const isWaiting =
    now - leadingSince < nodeLiveWithinMs &&
    [...nodes.values()].some(({ number, state, retired }) => state === "up" && !retired && !reports.has(number));
  const recent = isWaiting ? [] : [...reports.values()].filter(({ receivedAt }) => now - receivedAt < nodeLiveWithinMs);
  return clusterTimeOf(
    wallNow,
    recent.map((received) => clockOf(received, now) ?? wallNow),
  );
}

/** Returns what a node's clock shows by now, if it has reported it. */
export function clockOf({ report: { wallTime }, receivedAt }: ReceivedReport, now: number): number | undefined {
  return wallTime === undefined ? undefined : Math.floor(wallTime + now - receivedAt);
}

/** Notes which replicas of live nodes are missing from their reports, and since when. */
export function noteMissing(view: ClusterView): Map<number, Map<number, number>> {
  const before = view.observations.missingSince;
  const missing = new Map<number, Map<number, number>>();
  for (const record of view.state.groups()) {
    for (const replica of record.voters) {
      if (!view.isLive(nodeOfReplica(replica)) || view.group(record.partition).byReplica.has(replica)) continue;
      const since = before.get(record.partition)?.get(replica) ?? view.now;
      const group = missing.get(record.partition) ?? new Map<number, number>();
      missing.set(record.partition, group.set(replica, since));
    }
  }
  return missing;
}

/** Returns true if the replica's node is live but the replica is damaged, or has been missing for too long. */
export function isBroken(view: ClusterView, record: PartitionRecord, replica: number): boolean {
  if (view.group(record.partition).byReplica.get(replica)?.corrupted) return true;
  const since = view.observations.missingSince.get(record.partition)?.get(replica);
  return since !== undefined && view.awakeMsSince(since) >= view.options.nodeDeadAfterMs;
}

export function isControlGroup(record: PartitionRecord): boolean {
  return record.partition === controlGroup;
}
