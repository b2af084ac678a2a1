// The appends that a leader has sent to one follower and that are not acknowledged yet, bounded by count and by bytes.
import { assert } from "@azimuth/foundation/assert.ts";

interface Append {
  readonly lastIndex: number;
  readonly bytes: number;
}

export class Inflights {
  readonly #countMax: number;
  readonly #bytesMax: number;
  readonly #appends: Append[] = [];
  #bytes = 0;

  constructor(countMax: number, bytesMax: number) {
    assert(countMax > 0 && bytesMax > 0, "inflight limits must be positive");
    this.#countMax = countMax;
    this.#bytesMax = bytesMax;
  }

  get count(): number {
    return this.#appends.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The last append may pass the limit of bytes; none may follow it. */
  get full(): boolean {
    return this.#appends.length >= this.#countMax || this.#bytes >= this.#bytesMax;
  }

  /** Returns whether one of the appends has this last index. */
  endsAt(index: number): boolean {
    return this.#appends.some(({ lastIndex }) => lastIndex === index);
  }

  add(lastIndex: number, bytes: number): void {
    assert(!this.full, "more appends in flight than allowed");
    this.#appends.push({ lastIndex, bytes });
    this.#bytes += bytes;
  }

  /** Forgets every append whose last index is at most `index`: the follower has them. */
  freeThrough(index: number): void {
    while ((this.#appends[0]?.lastIndex ?? Infinity) <= index) this.#bytes -= (this.#appends.shift() as Append).bytes;
  }

  clear(): void {
    this.#appends.length = 0;
    this.#bytes = 0;
  }
}
