// Counts the partitions that lack a replica, and the replicas of a zone that are behind. The nodes of one poll respond
// at slightly different times, so a replica is current if it has applied what was committed at the previous poll.
import type { ClusterStatus, ImpairedReplica, PartitionView } from "@azimuth/operator/cluster-status.ts";

/** The replicas of a zone that is behind. `entries` is the sum of what they lack. */
export interface CatchUp {
  readonly current: number;
  readonly replicas: number;
  readonly entries: number;
}

/** Assesses the partitions. `earlier` is the status of the previous poll. */
export function replicationOf(
  { zones, nodes: all, partitions }: Pick<ClusterStatus, "zones" | "nodes" | "partitions">,
  earlier?: Pick<ClusterStatus, "partitions">,
) {
  const hasUnseenNode = all.some(({ isReachedByRouters }) => isReachedByRouters);
  const commits = new Map(earlier?.partitions.map(({ group, commit }) => [group, commit]));
  const cutOff = zones.filter(({ state }) => state === "cut off").flatMap(({ nodes }) => nodes);
  /** Adds what two polls show to the status's own findings. */
  const impairedOf = ({ group, commit, replicas, impaired = [] }: PartitionView): ImpairedReplica[] => [
    ...impaired,
    ...replicas
      .filter(({ node }) => !impaired.some((one) => one.node === node))
      .filter(({ node, applied }) => cutOff.includes(node) || applied < (commits.get(group) ?? 0))
      .map(({ node, applied }): ImpairedReplica => ({
        node,
        state: cutOff.includes(node) ? "cut off" : "lagging",
        behind: commit - applied,
      })),
  ];
  const assessed = partitions.map((partition) => {
    const impaired = impairedOf(partition);
    const current = partition.replicas.filter(({ node }) => !impaired.some((one) => one.node === node));
    // A node that responds only to the routers reports no replica, and has not lost any.
    const isUnknown = hasUnseenNode && impaired.length === 0;
    return { ...partition, impaired, isUnderReplicated: current.length < partition.voters && !isUnknown };
  });
  return {
    partitions: assessed,
    underReplicated: assessed.filter(({ isUnderReplicated }) => isUnderReplicated).length,
    /** Returns null if the replicas of the nodes are all current. */
    catchUpOf(nodes: readonly string[]): CatchUp | null {
      const own = assessed.flatMap(({ commit, replicas, impaired }) =>
        replicas
          .filter(({ node }) => nodes.includes(node) && !cutOff.includes(node))
          .map(({ node, applied }) => ({
            entries: impaired.some((one) => one.node === node && one.state !== "cut off") ? commit - applied : 0,
          })),
      );
      const entries = own.reduce((sum, replica) => sum + replica.entries, 0);
      const current = own.filter((replica) => replica.entries === 0).length;
      return entries === 0 ? null : { current, replicas: own.length, entries };
    },
  };
}
