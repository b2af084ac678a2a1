// The status that a node shows to people: its replicas, its log and its disk, as GET /status returns it. The console
// and `azimuth status` read it there; the node's metrics are computed from it.
import type { Metered } from "@azimuth/capacity/partition-meter.ts";
import { describeBlockers, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { WaitingOperation } from "@azimuth/model/maintenance/stop-commands.ts";
import { degradationReason } from "@azimuth/cluster/events/describe-event.ts";
import { controlGroup, type PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { generationOf } from "@azimuth/cluster/map/replica-fate.ts";
import type { RelayedLink } from "@azimuth/cluster/relay/relaying-transport.ts";
import type { JobStatus } from "@azimuth/foundation/background/scheduler.ts";
import { keyLayoutOf, keyRangeText } from "@azimuth/operations/key-ranges.ts";
import type { MapPartition, TableMap } from "@azimuth/operator/locate/key-location.ts";
import type { Placement, ScrubStatus } from "@azimuth/operator/scrub/scrub-report.ts";
import { summarizeJobs, type BackgroundWork } from "@azimuth/operator/status/background-work.ts";
import { sharesKey, type BoundedRange, type SplitBlocker } from "@azimuth/placement/boundary.ts";
import { blockerReason } from "@azimuth/placement/blocker-reason.ts";
import {
  nodeOfReplica,
  type Degradation,
  type GroupStatus,
  type ReplicationHost,
} from "@azimuth/replication/host-api.ts";
import type { MeasuredDelays } from "@azimuth/replication/health/health-monitor.ts";
import type { HostStats } from "@azimuth/replication/replication-host.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import type { DiskStatus } from "./disk-guard.ts";
import type { Identity } from "./identity.ts";
import type { Replicas } from "./replicas/replicas.ts";

export interface NodeGroupStatus extends Omit<GroupStatus, "config"> {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  readonly table?: string | undefined;
  readonly firstToken?: string | undefined;
  readonly lastToken?: string | undefined;
  /** A split in progress, by this node's cluster map: the other half's number and first token (key hash). */
  readonly splitting?: { readonly child: number; readonly at: string } | undefined;
  /** Why the partition does not split, although this replica finds it too large or too hot. */
  readonly splitBlocker?: SplitBlocker | undefined;
  /** That blocker in words. */
  readonly cannotSplit?: string | undefined;
  /** The partition's part of each partition key that it shares with a neighbour, as key values. */
  readonly keyRange?: string | undefined;
  readonly items: number;
  readonly bytes: number;
  /** The number of changes that wait for delivery to global indexes. */
  readonly indexBacklog: number;
  /** Capacity units that this replica has served since it was opened, and requests over capacity. */
  readonly metered?: Metered;
}

export interface NodeStatus {
  readonly name: string;
  readonly zone: string;
  readonly node: number;
  /** The random id of the node's data directory. */
  readonly incarnation: string;
  /** Whether an operator has asked to drain the node, even if it is empty by now. */
  readonly draining: boolean;
  /** The cluster's id; empty until the node has a map. */
  readonly clusterId: string;
  /** Revision of the cluster map that it follows. */
  readonly revision: number;
  readonly groups: readonly NodeGroupStatus[];
  /** The nodes in that map, by which a reader can name the replicas that do not respond. */
  readonly nodes?: readonly { readonly number: number; readonly name: string }[];
  readonly log: ReturnType<LogStore["stats"]>;
  /** The disk's status; undefined if it cannot be measured. */
  readonly disk: DiskStatus | undefined;
  /** What the replication host has done so far; undefined until it is opened. */
  readonly replication: HostStats | undefined;
  /** The scrubs and the damaged replicas; undefined until the replicas are opened. */
  readonly scrub?: ScrubStatus | undefined;
  readonly background?: readonly BackgroundWork[];
  /** The number of nodes that have returned without their data, and whose replicas are not all replaced. */
  readonly retiredNodes?: number;
  /** The evidence that the node is much slower than its peers, if it is. */
  readonly degraded?: (Degradation & { readonly reason: string }) | undefined;
  /** False if the cluster does not react to that by itself. */
  readonly masksGrayFailures?: false;
  /** Set while an operator has shifted leaders and reads away from the node. */
  readonly isShifted?: true;
  /** The processes that the node reaches through another node. */
  readonly relayed?: readonly RelayedLink[] | undefined;
  readonly delays?: MeasuredDelays | undefined;
  /** The unfinished drains and rebalancing. Only the leader of the control plane has them. */
  readonly pendingOperations?: readonly PendingOperation[] | undefined;
  /** The planned operations that wait, if this node leads the control plane and there are any. */
  readonly waiting?: readonly WaitingOperation[] | undefined;
}

/** Returns the name of a table, or "table/index" for a global index. */
export function nameOf(follower: MapFollower, tableOrIndexId: number): string | undefined {
  const table = follower.tableOwning(tableOrIndexId);
  const index = table?.indexes?.find(({ indexId }) => indexId === tableOrIndexId);
  return index === undefined ? table?.name : `${table?.name}/${index.name}`;
}

/** Finds a table, or an index by "table/index". `id` is that of the table or the index. */
export function findByName(follower: MapFollower, name: string) {
  const [tableName = "", indexName] = name.split(/\/(.*)/s);
  const table = follower.tableByName(tableName);
  const index = table?.indexes?.find((each) => each.name === indexName);
  if (table === undefined || (indexName !== undefined && index === undefined)) return undefined;
  return { table, id: index?.indexId ?? table.tableId, isLocal: index?.kind === "local" };
}

function keyRangeOf(follower: MapFollower, tableOrIndexId: number, range: BoundedRange): string | undefined {
  const table = sharesKey(range) ? follower.tableOwning(tableOrIndexId) : undefined;
  return table && keyRangeText(keyLayoutOf(table, tableOrIndexId), range);
}

/** Returns the name of a group's table or index; null for the control plane, or if the map lacks it. */
export function tableOfGroup(follower: MapFollower, group: number): string | null {
  return nameOf(follower, follower.group(group)?.tableId ?? 0) ?? null;
}

export function placementOf(follower: MapFollower): Placement {
  return {
    nodes: [...follower.nodes()].map(({ number, name, incarnation, retired }) => ({
      number,
      name,
      incarnation,
      isRetired: retired === true,
    })),
    groups: [...follower.groups()].map(({ partition: group, voters }) => ({
      group,
      table: tableOfGroup(follower, group),
      voters,
    })),
  };
}

/** Returns the part of the cluster map with which a key of one table or index is located. */
export function tableMapOf(follower: MapFollower, name: string): TableMap {
  const found = findByName(follower, name);
  const layout = found && keyLayoutOf(found.table, found.id);
  return {
    table:
      found === undefined || layout === undefined
        ? null
        : { tableId: found.isLocal ? found.table.tableId : found.id, keyAttribute: layout.partition[0]!, layout },
    nodes: [...follower.nodes()]
      .filter(({ retired }) => retired !== true)
      .map(({ number, name, zone, state }) => ({ number, name, zone, isDraining: state === "draining" })),
    partitions: [...follower.groups()]
      .filter(({ partition }) => partition !== controlGroup)
      .map((record) => {
        const { partition, tableId, firstToken, lastToken, splitting, voters, learners } = record;
        const replicas = [...voters, ...learners].map((replica) => ({
          node: follower.node(nodeOfReplica(replica))?.name ?? "",
          origin: originOf(record, replica),
        }));
        return { partition, tableId, firstToken, lastToken, splitting, replicas };
      }),
  };
}

function originOf({ bootstrap }: PartitionRecord, replica: number): MapPartition["replicas"][number]["origin"] {
  if (bootstrap.includes(replica)) return "placed";
  return generationOf(replica) > 0 ? "moved" : "split";
}

export function nodeStatus(parts: {
  readonly config: { readonly name: string; readonly zone: string };
  readonly isMasking?: boolean;
  readonly isShifted?: boolean;
  readonly identity: Identity;
  readonly host: (ReplicationHost & { stats(): HostStats }) | undefined;
  readonly follower: MapFollower;
  readonly replicas: Replicas | undefined;
  readonly logStore: LogStore;
  readonly disk: DiskStatus | undefined;
  readonly scrub: ScrubStatus | undefined;
  readonly jobs?: readonly JobStatus[];
  readonly degradation?: Degradation | undefined;
  readonly relayed?: NodeStatus["relayed"];
  readonly delays?: NodeStatus["delays"];
  readonly pendingOperations?: NodeStatus["pendingOperations"];
  readonly waitingStops?: readonly WaitingOperation[] | undefined;
}): NodeStatus {
  const { config, identity, host, follower, replicas, logStore, disk, degradation } = parts;
  const groups = (host?.groups() ?? []).flatMap((group): NodeGroupStatus[] => {
    const status = host?.status(group);
    if (status === undefined) return [];
    const { config: membership, ...rest } = status;
    const partition = replicas?.get(group);
    const descriptor = partition?.descriptor;
    const hasStream = descriptor !== undefined && follower.table(descriptor.tableId)?.streams?.[0] !== undefined;
    return [
      {
        ...rest,
        ...(hasStream && rest.healing?.source === "snapshot" && { healing: { ...rest.healing, isLowerBound: true } }),
        voters: membership.voters,
        learners: membership.learners,
        table: descriptor === undefined ? undefined : nameOf(follower, descriptor.tableId),
        firstToken: descriptor?.firstToken,
        lastToken: descriptor?.lastToken,
        splitting: follower.group(group)?.splitting,
        splitBlocker: partition?.splitBlocker,
        cannotSplit: partition?.splitBlocker && blockerReason(partition.splitBlocker),
        keyRange: descriptor && keyRangeOf(follower, descriptor.tableId, descriptor),
        items: partition?.statistics.items ?? 0,
        bytes: partition?.statistics.bytes ?? 0,
        indexBacklog: partition?.statistics.queued ?? 0,
        ...(partition === undefined ? {} : { metered: partition.metered }),
      },
    ];
  });
  const { number: node, incarnation } = identity;
  return {
    name: config.name,
    zone: config.zone,
    node,
    incarnation,
    draining: follower.node(node)?.state === "draining",
    clusterId: follower.clusterId,
    revision: follower.revision,
    groups,
    nodes: [...follower.nodes()].map(({ number, name }) => ({ number, name })),
    log: logStore.stats(),
    disk,
    replication: host?.stats(),
    scrub: parts.scrub,
    background: summarizeJobs(parts.jobs ?? [], (group) => tableOfGroup(follower, group)),
    degraded: degradation && { ...degradation, reason: degradationReason(degradation) },
    ...(parts.isMasking === false && { masksGrayFailures: false }),
    ...(parts.isShifted === true && { isShifted: true }),
    relayed: parts.relayed,
    delays: parts.delays,
    pendingOperations: parts.pendingOperations,
    ...waitingOf(parts.pendingOperations, parts.waitingStops),
    retiredNodes: [...follower.nodes()].filter(({ retired }) => retired === true).length,
  };
}

function waitingOf(
  pending: readonly PendingOperation[] = [],
  stops: readonly WaitingOperation[] = [],
): Pick<NodeStatus, "waiting"> {
  const moves = pending
    .filter(({ blockers }) => blockers.length > 0)
    .map(({ operation, node, blockers }) => ({
      operation,
      target: node,
      reason: describeBlockers(blockers).join(" "),
    }));
  return moves.length + stops.length === 0 ? {} : { waiting: [...moves, ...stops] };
}
