// Calculates how long one attempt of a command waits for its response. The times double with each earlier attempt that
// has timed out at the same node.
import { leaderTimeouts, replicaTimeouts } from "@azimuth/rpc/request-timeouts.ts";
import type { Timeouts } from "@azimuth/rpc/requests.ts";

/** A batch of index changes, another command for a leader, or a read that any replica may serve. */
export type AttemptKind = "batch" | "leader" | "replica range" | "replica item";

export interface AttemptHistory {
  /** The time until the command's deadline. */
  readonly remainingMs: number;
  /** The number of earlier attempts that have timed out at this node. */
  readonly timeoutsAtNode: number;
  /** The number of earlier attempts, at any node, whose outcome is unknown. */
  readonly lostAttempts: number;
  /** The nodes' election timeout, if it is not the default. */
  readonly electionTimeoutMs: number | undefined;
}

export function attemptTimeouts(kind: AttemptKind, history: AttemptHistory): Timeouts {
  const factor = 2 ** history.timeoutsAtNode;
  const limited = (ms: number): number => Math.min(history.remainingMs, factor * ms);
  const mostMs = factor * leaderTimeouts.mostMs;
  switch (kind) {
    case "batch":
      return { silenceMs: limited(leaderTimeouts.silenceMs), mostMs: limited(leaderTimeouts.mostMs) };
    case "leader":
      return { silenceMs: limited(leaderSilenceMs(history)), mostMs };
    case "replica range":
      return { silenceMs: limited(replicaTimeouts.silenceMs), mostMs };
    case "replica item":
      return { silenceMs: limited(replicaTimeouts.silenceMs), mostMs: limited(replicaTimeouts.mostMs) };
  }
}

/**
 * Returns how long a leader may be silent. Its successor is elected within two election timeouts. The time doubles with
 * each lost attempt, in case the leader is only far away or slow.
 */
function leaderSilenceMs({ electionTimeoutMs = Infinity, lostAttempts }: AttemptHistory): number {
  return Math.min(leaderTimeouts.silenceMs, 2 * electionTimeoutMs * 2 ** lostAttempts);
}
