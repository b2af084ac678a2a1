// Cuts this process off from some of its peers, as a broken network would: nothing passes in either
// direction, and neither side gets an error. Calls and connections hang until they time out, as on a real
// network. When the peers are joined again, everything that still hangs is given up at once.
//
// Only one of the two processes needs to be told; the other one meets a process that does not answer.
// Messages lost in a cut are never delivered later. So a connection that was cut is always broken before the
// next message passes, as the Transport door promises.
import type { Address } from "./transport.ts";

export class NetworkPartition {
  #peers: ReadonlySet<Address> = new Set();
  readonly #hanging = new Map<() => void, Address>();

  get peers(): readonly Address[] {
    return [...this.#peers];
  }

  has(peer: Address): boolean {
    return this.#peers.has(peer);
  }

  /** Replaces the peers that this process is cut off from; returns those that are joined again and the new ones. */
  set(peers: readonly Address[]): { readonly joined: readonly Address[]; readonly cut: readonly Address[] } {
    const before = this.#peers;
    this.#peers = new Set(peers);
    const joined = [...before].filter((peer) => !this.has(peer));
    for (const [giveUp, peer] of [...this.#hanging]) {
      if (joined.includes(peer)) this.#release(giveUp);
    }
    return { joined, cut: this.peers.filter((peer) => !before.has(peer)) };
  }

  /** Something that waits for this peer; `giveUp` runs when the peer is joined again, unless `forget` was called. */
  hang(peer: Address, giveUp: () => void): void {
    this.#hanging.set(giveUp, peer);
  }

  forget(giveUp: () => void): void {
    this.#hanging.delete(giveUp);
  }

  #release(giveUp: () => void): void {
    this.#hanging.delete(giveUp);
    giveUp();
  }
}
