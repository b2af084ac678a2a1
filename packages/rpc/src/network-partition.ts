// Injects a network partition between this process and some of its peers: nothing passes in either direction, and
// neither side gets an error. Dials and connections hang until they time out, as on a real network. When the partition
// heals, everything that still hangs is aborted immediately.
//
// Only one of the two processes needs to know of the partition; the other sees a peer that does not respond. Messages
// lost in a partition are never delivered later. So an affected connection is always broken before the next message
// passes, as the Transport interface requires.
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

  /** Replaces the set of partitioned peers. Returns those that were removed (`joined`) and added (`cut`). */
  set(peers: readonly Address[]): { readonly joined: readonly Address[]; readonly cut: readonly Address[] } {
    const before = this.#peers;
    this.#peers = new Set(peers);
    const joined = [...before].filter((peer) => !this.has(peer));
    for (const [giveUp, peer] of [...this.#hanging]) {
      if (joined.includes(peer)) this.#release(giveUp);
    }
    return { joined, cut: this.peers.filter((peer) => !before.has(peer)) };
  }

  /**
   * Registers something that hangs on this peer. `giveUp` runs when the partition heals, unless `forget` was called.
   */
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
