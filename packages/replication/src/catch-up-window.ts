// Bounds the committed entries in flight to each node, over all groups. Raft's own window is for one group, so a node
// that returns with a thousand replicas would get more than the transport queues: the rest would be dropped, read from
// the log again and sent again. A group that is refused asks again at its next acknowledgement or heartbeat.
import type { ReplicaId } from "@azimuth/raft/types.ts";
import type { Group } from "./group.ts";
import { nodeOfReplica } from "./host-api.ts";

export class CatchUpWindow {
  readonly #bytesMax: number;
  /** For each node, the groups that may have a backlog in flight to it, with their replica there. */
  readonly #sendersByNode = new Map<number, Map<Group, ReplicaId>>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Returns whether a leader may send one more append. Half of the window is left to groups with none in flight. */
  admits(group: Group, to: ReplicaId): boolean {
    const node = nodeOfReplica(to);
    const senders = this.#sendersByNode.get(node) ?? new Map<Group, ReplicaId>();
    this.#sendersByNode.set(node, senders);
    let total = 0;
    for (const [sender, replica] of senders) {
      const bytes = sender.closed ? 0 : sender.raft.inflightBytesTo(replica);
      if (bytes === 0) senders.delete(sender);
      total += bytes;
    }
    if (total >= (senders.has(group) ? this.#bytesMax / 2 : this.#bytesMax)) return false;
    senders.set(group, to);
    return true;
  }

  forget(group: Group): void {
    for (const senders of this.#sendersByNode.values()) senders.delete(group);
  }
}
