// Plans moves of replicas, so that all nodes of a zone hold about as many. When no repair is pending and a
// node of a zone has clearly more replicas than another one of the same zone (a node joined, or came back
// empty), one replica at a time moves over. The consistent-hashing ring says which (packages/placement, rebalance.ts).
import { nextMove, type ZoneLoad } from "@azimuth/placement/rebalance.ts";
import { angleOf, type Ring } from "@azimuth/placement/ring.ts";
import { healthRanks } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { mergeBlockers, type Blocker, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { hasLongWork } from "./leaderships.ts";
import { checkPlacement } from "./move-targets.ts";
import type { ClusterView } from "./observations.ts";
import { command, type Action } from "./action.ts";
import { replicaCounts } from "../decide/placer.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";

type Zone = ZoneLoad<NodeRecord, PartitionRecord>;
type Move = NonNullable<ReturnType<typeof nextMove<NodeRecord, PartitionRecord>>>;

export function planRebalance(view: ClusterView, ring: Ring<NodeRecord>): readonly Action[] {
  if (awaitedNodes(view).length > 0) return [];
  for (const zone of zonesOf(view, ring)) {
    const move = nextSafeMove(view, zone);
    if (move === undefined) continue;
    const { partition, configEpoch } = move.partition;
    const remove = replicaOn(move.partition, move.from.number) as number;
    const node = move.to.number;
    return [command({ operation: "StartReplacement", partition, configEpoch, remove, node, why: "balance" })];
  }
  return [];
}

/** Returns, for each zone that is out of balance, the node that lacks replicas and what the next move waits for. */
export function pendingRebalancing(view: ClusterView, ring: Ring<NodeRecord>): readonly PendingOperation[] {
  return zonesOf(view, ring).flatMap((zone) => {
    const due = nextMove({ ...zone, movable: (from, to) => partitionsBetween(view, from, to) });
    if (due === undefined) return [];
    const awaited = awaitedNodes(view);
    const next = awaited.length > 0 ? undefined : nextSafeMove(view, zone);
    const blockers = next === undefined ? blockersOf(view, due, awaited) : [];
    return [{ operation: "rebalance", node: (next ?? due).to.name, blockers }];
  });
}

function zonesOf(view: ClusterView, ring: Ring<NodeRecord>): readonly Zone[] {
  const { replicaImbalanceMin, ignoresLoad } = view.options;
  if (replicaImbalanceMin === 0 || ignoresLoad === true) return [];
  const counts = replicaCounts(view.state);
  return [...Map.groupBy(view.liveNodes, ({ zone }) => zone).values()].map((nodes) => ({
    nodes,
    imbalanceMin: replicaImbalanceMin,
    load: (node) => counts.get(node.number) ?? 0,
    movable: (from, to) => partitionsBetween(view, from, to).filter((record) => isMovable(view, record)),
    walk: ({ tableId, firstToken }) => ring.walk(angleOf(tableId, firstToken)),
  }));
}

function nextSafeMove(view: ClusterView, zone: Zone): Move | undefined {
  const accepts = ({ number }: NodeRecord): boolean => view.rankOf(number) === healthRanks.healthy;
  const isSafe = (move: Move): boolean => checkMove(view, move).length === 0;
  // The usual choice is nearly always safe, which spares a check of every partition.
  const usual = nextMove({ ...zone, accepts });
  if (usual === undefined || isSafe(usual)) return usual;
  const movable: Zone["movable"] = (from, to) =>
    zone.movable(from, to).filter((partition) => isSafe({ partition, from, to }));
  return nextMove({ ...zone, accepts, movable });
}

function checkMove(view: ClusterView, { partition: record, from, to }: Move): readonly Blocker[] {
  return checkPlacement(view, { record, remove: replicaOn(record, from.number) as number }, to.number);
}

function blockersOf(view: ClusterView, due: Move, awaited: readonly NodeRecord[]): readonly Blocker[] {
  const { from, to } = due;
  const records = partitionsBetween(view, from, to);
  const dead = [...view.state.nodes.values()].filter(
    ({ number }) => view.isDead(number) && records.some((record) => replicaOn(record, number) !== undefined),
  );
  const holdsUpAll = (cause: Blocker["cause"], { name }: NodeRecord): Blocker => {
    return { cause, node: name, need: "replica", partitions: [] };
  };
  const missing = [...awaited, ...dead].map((node) =>
    holdsUpAll(view.isSilent(node.number) ? "down" : "unreported", node),
  );
  if (missing.length > 0) return mergeBlockers(missing);
  const unsafe = mergeBlockers(records.flatMap((partition) => checkMove(view, { partition, from, to })));
  return unsafe.length > 0 || view.rankOf(to.number) === healthRanks.healthy ? unsafe : [holdsUpAll("degraded", to)];
}

/** Returns the nodes that may soon return, or lose their replicas to others. Either could undo a move. */
function awaitedNodes(view: ClusterView): readonly NodeRecord[] {
  return [...view.state.nodes.values()].filter(
    ({ number, state }) => state !== "draining" && !view.isLive(number) && !view.isDead(number),
  );
}

function partitionsBetween(view: ClusterView, from: NodeRecord, to: NodeRecord): readonly PartitionRecord[] {
  return [...view.state.partitions.values()].filter(
    (record) =>
      record.voters.some((voter) => nodeOfReplica(voter) === from.number) && replicaOn(record, to.number) === undefined,
  );
}

function isMovable(view: ClusterView, record: PartitionRecord): boolean {
  const { leader } = view.group(record.partition);
  return (
    record.replacing === undefined &&
    record.splitting === undefined &&
    record.voters.length >= view.options.replicas &&
    leader !== undefined &&
    !hasLongWork(leader) &&
    !record.voters.some((voter) => view.isDead(nodeOfReplica(voter)))
  );
}
