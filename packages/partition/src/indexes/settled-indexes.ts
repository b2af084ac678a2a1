// Waits until the global indexes have applied a partition's writes so far. A router requests this before it reads an
// index for a client that must see its own writes (`--reads latest`), and each write of an import ends with it. The
// wait lasts at most a second, and is skipped while deliveries to an index are failing.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { settleWithinMs } from "@azimuth/rpc/request-timeouts.ts";
import type { PartitionReply } from "../requests.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { IndexQueue } from "./index-queue.ts";

/** The RPC method, sent to the leader of one partition of the table. */
export const settleIndexesMethod = "settle-indexes";
/** The median delay until a change reaches its index is about 9 ms. */
const pollPeriodMs = 3;

export function settleIndexes(
  clock: Clock,
  state: ReplicaState,
  queue: IndexQueue,
  done: (reply: PartitionReply) => void,
): void {
  const written = state.visibleIndex;
  const deadline = clock.now() + settleWithinMs;
  const poll = (): void => {
    if (state.readyTerm === 0) return done({ status: "not-leader", leader: state.leaderNode });
    const isSettled = queue.isThrough(written);
    if (isSettled || queue.isFailing || clock.now() >= deadline) done({ status: "ok", outcome: { isSettled } });
    else clock.after(pollPeriodMs, poll);
  };
  poll();
}
