// Reads the time on which the nodes agree as a timestamp of a table's archive (packages/model, archive-time.ts).
import { clockToleranceMs, offsetOf, timestampOn } from "@azimuth/model/archives/archive-time.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { PartitionDeps } from "../deps.ts";
import type { ReplicaState } from "../replica-state.ts";

export function timestampNow(deps: PartitionDeps, { descriptor, changeClock }: ReplicaState): number {
  const { tableId, partition } = descriptor;
  const recovery = deps.findTable(tableId)?.recovery;
  const { time, verdict } = deps.agreedClock?.read() ?? { time: deps.clock.wallNow(), verdict: "unchecked" };
  if (verdict === "overruled" || verdict === "disputed") return time + offsetOf(recovery);
  const hasFastClocks = verdict === "unchecked" && (recovery?.fastClocks?.length ?? 0) > 0;
  // The status is too costly to build for every write.
  const node = hasFastClocks ? nodeOfReplica(deps.host.status(partition)?.replica ?? 0) : 0;
  const timestamp = timestampOn(node, recovery, time);
  // Clocks that were all set back would put the change into restore points from before it was made.
  const reached = recovery === undefined ? 0 : changeClock.reachedBy(deps.clock.now());
  return timestamp < reached - clockToleranceMs ? reached : timestamp;
}

/** Returns whether a leader must wait for its peers' readings before it dates a change. */
export function mustWaitForTime({ agreedClock, host }: PartitionDeps, { descriptor }: ReplicaState): boolean {
  if (agreedClock === undefined) return false;
  if (agreedClock.isUndecided()) return true;
  // This wait has no limit, so only a leader takes it that could not commit without a peer anyway.
  return agreedClock.isStale() && (host.status(descriptor.partition)?.config.voters.length ?? 0) > 1;
}

/** Notes a timestamp that the control plane has seen pass. Call it periodically. */
export function notePassed({ clock, agreedClock }: PartitionDeps, { changeClock }: ReplicaState, time: number): void {
  const verdict = agreedClock?.read().verdict;
  // A wrong clock may also run fast, so the time that it has measured since then does not count.
  if (verdict === "overruled" || verdict === "disputed") changeClock.forgetPassed();
  else changeClock.notePassed(time, clock.now());
}
