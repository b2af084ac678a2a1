// The leader's view of writes that are decided (evaluated and proposed) but not yet applied, on top of the storage
// engine, so that writes pipeline without locks and each decision sees the one before. Keyed by whole engine keys.
//
// A decision reads the engine first (asynchronously) and decides later; an entry applied in between would be seen in
// neither place if it left the overlay immediately. So entries applied while a read is in flight stay until that read
// has been used: `pin` before reading, `unpin` after deciding.
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import { bytesName } from "@azimuth/foundation/bytes.ts";

interface OverlayValue {
  /** The value; undefined if it is deleted. */
  readonly value: Uint8Array | undefined;
  /** Log index of the proposal that decided it. */
  readonly index: number;
}

export class Overlay {
  readonly #values = new BusyMap<string, OverlayValue>();
  /** The keys that each proposal wrote, in log order, so that they can be dropped once it is applied. */
  #proposals: { index: number; keys: string[] }[] = [];
  #applied = 0;
  #pinned = false;

  get size(): number {
    return this.#values.size;
  }

  /** Looks up a key by its `bytesName`. Returns undefined if the engine must be read instead. */
  get(name: string): OverlayValue | undefined {
    return this.#values.get(name);
  }

  put(index: number, writes: readonly { readonly key: Uint8Array; readonly value: Uint8Array | undefined }[]): void {
    const keys: string[] = [];
    for (const write of writes) {
      const key = bytesName(write.key);
      keys.push(key);
      this.#values.set(key, { value: write.value, index });
    }
    this.#proposals.push({ index, keys });
  }

  pin(): void {
    this.#pinned = true;
  }

  unpin(): void {
    this.#pinned = false;
    this.#drop();
  }

  /** Drops the values up to `index`, which are now visible in the engine, unless the overlay is pinned. */
  appliedThrough(index: number): void {
    this.#applied = Math.max(this.#applied, index);
    if (!this.#pinned) this.#drop();
  }

  clear(): void {
    this.#values.clear();
    this.#proposals = [];
  }

  #drop(): void {
    let count = 0;
    for (const proposal of this.#proposals) {
      if (proposal.index > this.#applied) break;
      count++;
      for (const key of proposal.keys) {
        if (this.#values.get(key)?.index === proposal.index) this.#values.delete(key);
      }
    }
    if (count > 0) this.#proposals.splice(0, count);
  }
}
