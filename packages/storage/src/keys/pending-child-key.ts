// The record of a partition that a split has made and whose replica on this node does not exist yet: "b" |
// child partition (8 bytes) → its description (packages/partition, split.ts).
//
// It is written in the batch of the split, so that a crash before the replica is created does no harm, and
// deleted once the replica is in the log. It belongs to the node, so no snapshot contains it.
import { groupKey } from "./group-key.ts";
import { pendingChildSpace } from "./spaces.ts";

export function pendingChildKey(child: number): Uint8Array {
  return groupKey(pendingChildSpace, child);
}

/** Returns the range of all pending children on this node. */
export function pendingChildRange(): { start: Uint8Array; end: Uint8Array } {
  return { start: Uint8Array.of(pendingChildSpace), end: Uint8Array.of(pendingChildSpace + 1) };
}
