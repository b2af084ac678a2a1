// Watches on the items that transactional reads have read. A watch reports whether any applied entry has touched the
// item or its lock since the leader began the read (transaction-reads.ts).
import { bytesName } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { watchLifeMs } from "@azimuth/rpc/request-timeouts.ts";

export const watchesMax = 100_000;

interface Watch {
  readonly item: string;
  readonly openedAt: number;
  /** Whether no entry has touched the item or its lock since the watch was opened. */
  clean: boolean;
}

export class ReadWatches {
  readonly #clock: Clock;
  /** The watches, in the order in which they were opened. */
  readonly #watches = new Map<string, Watch>();
  readonly #byItem = new Map<string, Set<Watch>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Watches an item until `close`. A watch that is already open is unchanged. */
  open(name: string, itemKey: Uint8Array): void {
    this.#forgetOld();
    if (this.#watches.has(name)) return;
    const watch: Watch = { item: itemName(itemKey), openedAt: this.#clock.now(), clean: true };
    this.#watches.set(name, watch);
    const others = this.#byItem.get(watch.item);
    if (others === undefined) this.#byItem.set(watch.item, new Set([watch]));
    else others.add(watch);
  }

  /** Must be called with the key of every applied effect, whether of an item or of its lock. */
  touched(key: Uint8Array): void {
    if (this.#watches.size === 0) return;
    for (const watch of this.#byItem.get(itemName(key)) ?? []) watch.clean = false;
  }

  /** Ends the watch, and returns whether the item is untouched since it was opened here. */
  close(name: string): boolean {
    const watch = this.#watches.get(name);
    if (watch === undefined) return false;
    this.#remove(name, watch);
    return watch.clean;
  }

  clear(): void {
    this.#watches.clear();
    this.#byItem.clear();
  }

  #forgetOld(): void {
    const before = this.#clock.now() - watchLifeMs;
    for (const [name, watch] of this.#watches) {
      if (watch.openedAt >= before && this.#watches.size < watchesMax) return;
      this.#remove(name, watch);
    }
  }

  #remove(name: string, watch: Watch): void {
    this.#watches.delete(name);
    const others = this.#byItem.get(watch.item);
    others?.delete(watch);
    if (others?.size === 0) this.#byItem.delete(watch.item);
  }
}

/** Returns one name for an item and its lock, whose keys differ only in the first byte. */
function itemName(key: Uint8Array): string {
  return bytesName(key.subarray(1));
}
