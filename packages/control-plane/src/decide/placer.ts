// Chooses the nodes of new replicas, by the consistent-hashing ring and by their loads (replica counts). A node that
// holds more than its zone's even share is skipped while the zone has others. Only nodes that are up get new replicas.
// If a zone has none, a new partition still gets a replica on one of its nodes, which is expected to come back, because
// a partition of two replicas could not survive the loss of a disk.
import { angleOf, createRing, placeReplicas, type Ring, type RingShape } from "@azimuth/placement/ring.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { Space } from "../reported-space.ts";
import type { ControlState } from "../state/control-state.ts";

export interface Placer {
  /** The number of nodes that are up. */
  readonly nodeCount: number;
  /** Chooses the nodes for a new partition, and adds it to their loads. */
  place(tableId: number, firstToken: string): readonly NodeRecord[];
}

/** The rules of placement. Only a simulation departs from their defaults. */
export interface PlacementRules {
  /** The number of replicas of each partition, if there are enough nodes. */
  readonly replicas: number;
  readonly ring?: RingShape | undefined;
  /** Whether the ring alone decides, however many replicas a node has. */
  readonly ignoresLoad?: boolean | undefined;
}

type SpaceOf = (node: number) => Space;

export function createPlacer(state: ControlState, rules: PlacementRules, spaceOf: SpaceOf = () => "unknown"): Placer {
  const { replicas, ring: shape, ignoresLoad } = rules;
  const members = [...state.nodes.values()].filter((node) => !node.retired);
  const up = members.filter((node) => node.state === "up");
  const stopping = new Set(state.meta?.stops?.map(({ name }) => name));
  const nodes = [...Map.groupBy(members, ({ zone }) => zone).values()].flatMap((inZone) =>
    eligibleAmong(inZone, spaceOf, stopping),
  );
  const ring = createRing(nodes, shape);
  const loadByNode = replicaCounts(state);
  const nodesByZone = new Map<string, NodeRecord[]>();
  for (const node of nodes) nodesByZone.set(node.zone, [...(nodesByZone.get(node.zone) ?? []), node]);
  const load = (node: NodeRecord): number => loadByNode.get(node.number) ?? 0;
  const isFull = (node: NodeRecord): boolean => {
    if (ignoresLoad === true) return false;
    const peers = nodesByZone.get(node.zone) as NodeRecord[];
    const total = peers.reduce((sum, other) => sum + load(other), 0);
    return load(node) >= Math.ceil((total + 1) / peers.length);
  };
  const zoneLoad = (zone: string): number => {
    if (ignoresLoad === true || replicas % nodesByZone.size === 0) return 0;
    const inZone = nodesByZone.get(zone) as NodeRecord[];
    return inZone.reduce((sum, node) => sum + load(node), 0) / inZone.length;
  };
  return {
    nodeCount: up.length,
    place(tableId, firstToken) {
      const placed = placeReplicas(ring, angleOf(tableId, firstToken), { replicas, isFull, zoneLoad });
      for (const node of placed) loadByNode.set(node.number, load(node) + 1);
      return placed;
    },
  };
}

/**
 * Returns the nodes of one zone that may get replicas. A draining node is better than one that takes no writes, because
 * it is full or has permission to stop.
 */
function eligibleAmong(
  nodes: readonly NodeRecord[],
  spaceOf: SpaceOf,
  stopping: ReadonlySet<string>,
): readonly NodeRecord[] {
  const up = nodes.filter(({ state }) => state === "up");
  if (up.length === 0) return nodes;
  const notFull = up.filter(({ number }) => spaceOf(number) !== "full");
  const draining = nodes.filter(({ number, state }) => state === "draining" && spaceOf(number) === "enough");
  const staying = [notFull, draining].map((fit) => fit.filter(({ name }) => !stopping.has(name)));
  return [...staying, notFull].find((fit) => fit.length > 0) ?? up;
}

/** Counts the replicas on each node, over all partitions of tables. */
export function replicaCounts(state: ControlState): Map<number, number> {
  const counts = new Map<number, number>();
  for (const partition of state.partitions.values()) {
    for (const replica of [...partition.voters, ...partition.learners]) {
      const node = nodeOfReplica(replica);
      counts.set(node, (counts.get(node) ?? 0) + 1);
    }
  }
  return counts;
}

interface Replacement {
  readonly remove: number;
  readonly replicas: number;
  /** Returns a node's health, where lower is better. */
  readonly rankOf?: (node: number) => number;
}

/**
 * Returns the nodes that may take a new replica of `partition` in place of `remove` (0: in place of none), best first:
 * by health, then the zone of the one removed, then ring order. A zone that a remaining replica uses is ruled out,
 * unless the cluster has fewer zones than replicas; the zones with the fewest replicas then come first.
 */
export function replacementCandidates(
  state: ControlState,
  ring: Ring<NodeRecord>,
  partition: PartitionRecord,
  { remove, replicas, rankOf = () => 0 }: Replacement,
): readonly NodeRecord[] {
  const members = [...partition.voters, ...partition.learners];
  const usedNodes = new Set(members.map(nodeOfReplica));
  const zoneOf = (replica: number): string | undefined => state.nodes.get(nodeOfReplica(replica))?.zone;
  const usedZones = members.filter((member) => member !== remove).map(zoneOf);
  const zones = new Set([...state.nodes.values()].filter((node) => !node.retired).map((node) => node.zone));
  const zonesAreScarce = zones.size < replicas;
  const homeZone = remove === 0 ? undefined : zoneOf(remove);
  const candidates = ring
    .walk(angleOf(partition.tableId, partition.firstToken))
    .filter((node) => !usedNodes.has(node.number) && (zonesAreScarce || !usedZones.includes(node.zone)));
  const inZone = (node: NodeRecord): number => usedZones.filter((zone) => zone === node.zone).length;
  const isAway = (node: NodeRecord): number => Number(inZone(node) === 0 && node.zone !== homeZone);
  return candidates.toSorted(
    (left, right) =>
      inZone(left) - inZone(right) || rankOf(left.number) - rankOf(right.number) || isAway(left) - isAway(right),
  );
}
