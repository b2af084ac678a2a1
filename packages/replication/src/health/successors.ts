// Finds the replicas to which a leader may hand over its group, by the health of their nodes.
import type { ReplicaId } from "@azimuth/raft/types.ts";
import type { Group } from "../group.ts";
import { nodeOfReplica } from "../host-api.ts";
import type { HealthMonitor } from "./health-monitor.ts";
import { healthiest, healthRanks } from "./health-rank.ts";

export interface Successor {
  readonly replica: ReplicaId;
  readonly match: number;
  readonly rank: number;
}

/** Returns the others among `voters` that follow the leader. */
export function successorsOf(
  { raft }: Group,
  health: HealthMonitor | undefined,
  voters = raft.config.voters,
): Successor[] {
  return raft
    .progress()
    .filter(
      ({ replica, active, state }) => replica !== raft.id && active && state !== "snapshot" && voters.includes(replica),
    )
    .map(({ replica, match }) => ({
      replica,
      match,
      rank: health?.rankOfPeer(nodeOfReplica(replica)) ?? healthRanks.healthy,
    }));
}

/** Returns the most up-to-date of the healthiest successors. */
export function bestOf(successors: readonly Successor[]): Successor[] {
  const candidates = healthiest(successors, ({ rank }) => rank);
  const longest = Math.max(...candidates.map(({ match }) => match));
  return candidates.filter(({ match }) => match === longest);
}
