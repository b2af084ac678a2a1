// Counts the partitions that lack a replica, and the replicas of a zone that are behind. The nodes of one poll respond
// at slightly different times, so a replica is current if it has applied what was committed at the previous poll.

/** @typedef {import("@azimuth/operator/cluster-status.ts").ClusterStatus} ClusterStatus */
/** @typedef {{ current: number, replicas: number, entries: number }} CatchUp */

/**
 * `catchUpOf` returns null for a zone whose replicas are all current. `entries` is the sum of what they lack.
 * @param {Pick<ClusterStatus, "zones" | "partitions">} status
 * @param {Pick<ClusterStatus, "partitions">} [earlier] the status of the previous poll
 */
export function replicationOf({ zones, partitions }, earlier) {
  const commits = new Map(earlier?.partitions.map(({ group, commit }) => [group, commit]));
  const cutOff = zones.filter(({ state }) => state === "cut off").flatMap(({ nodes }) => nodes);
  const lags = partitions.map(({ group, commit, voters, replicas }) => ({
    voters,
    replicas: replicas.filter(({ node }) => !cutOff.includes(node)).map(({ node, applied }) =>
      ({ node, entries: applied >= (commits.get(group) ?? 0) ? 0 : commit - applied })),
  }));
  return {
    underReplicated: lags.filter(({ voters, replicas }) =>
      replicas.filter(({ entries }) => entries === 0).length < voters).length,
    /** @param {readonly string[]} nodes @returns {CatchUp | null} */
    catchUpOf(nodes) {
      const own = lags.flatMap(({ replicas }) => replicas.filter(({ node }) => nodes.includes(node)));
      const entries = own.reduce((sum, replica) => sum + replica.entries, 0);
      const current = own.filter((replica) => replica.entries === 0).length;
      return entries === 0 ? null : { current, replicas: own.length, entries };
    },
  };
}
