// Sizes the window of the backlogs to one node (catch-up-window.ts) by the time until an append is acknowledged, as TCP
// Vegas does. A distant node needs a large window. On a busy node or a narrow link, the same window is a queue of
// seconds before heartbeats and probes. The link is then taken for broken, and the backlog congests a relay too.

/** The size of one full append. */
const bytesMin = 1 << 20;
/** The delay that the window may add. It keeps the link busy, and is well below an election timeout. */
const queueMsMax = 100;

export class WindowSize {
  readonly #bytesMax: number;
  #bytes = bytesMin;
  /** The time that an append takes without a queue. */
  #baseMs = Infinity;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return Math.min(this.#bytes, this.#bytesMax);
  }

  /** Adapts to one append. `peakBytes` is the most that was in flight meanwhile, so an unused window does not grow. */
  acknowledged(delayMs: number, peakBytes: number): void {
    // The smallest window causes no queue, so it also shows when the link itself has become slower.
    this.#baseMs = this.#bytes === bytesMin ? delayMs : Math.min(this.#baseMs, delayMs);
    const factor = (this.#baseMs + queueMsMax) / Math.max(1, delayMs);
    const hasNoQueue = delayMs < this.#baseMs + queueMsMax / 2;
    const wanted = hasNoQueue ? Math.max(this.bytes + bytesMin, factor * this.bytes) : factor * this.bytes;
    this.#bytes = Math.max(bytesMin, Math.min(wanted, 2 * peakBytes));
  }
}
