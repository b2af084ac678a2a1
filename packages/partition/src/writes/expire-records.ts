// Deletes idempotency records that no retry can need any more: whole generations (age groups) at a time
// (record-generations.ts), by an entry of the log that the leader proposes.
import type { ReplicationHost } from "@azimuth/replication/host-api.ts";
import { encodeEntry } from "../entry-codec.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { WritePath } from "./write-path.ts";

/** Does nothing on followers, and while a split holds writes back. */
export function expireRecords(host: ReplicationHost, state: ReplicaState, writes: WritePath): void {
  if (state.readyTerm === 0 || writes.isSealed) return;
  const through = state.recordGenerations.expired(state.statistics.generations);
  if (through === undefined) return;
  const data = encodeEntry({
    epoch: state.descriptor.epoch,
    generation: through,
    expires: true,
    itemCountDelta: 0,
    itemBytesDelta: 0,
    record: undefined,
    effects: [],
  });
  host.propose(state.descriptor.partition, data, () => {});
}
