// The progress of one snapshot transfer, at either end: whether it has stalled, and how long it will still take.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Healing } from "../host-api.ts";
import type { ReplicationLimits } from "../limits.ts";

/** The share of its duration so far for which a transfer may stall, because its repetition would cost more. */
const stallShareMax = 0.25;
/** The silence after which the rate so far says nothing about the time left. */
const estimatedSilenceMsMax = 3000;

export class SnapshotProgress {
  readonly #clock: Pick<Clock, "now">;
  readonly #beganAt: number;
  #advancedAt: number;
  #bytes = 0;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
    this.#beganAt = this.#advancedAt = clock.now();
  }

  /** The time from the beginning to the last progress. */
  get activeMs(): number {
    return this.#advancedAt - this.#beganAt;
  }

  get silentMs(): number {
    return this.#clock.now() - this.#advancedAt;
  }

  advance(bytes = 0): void {
    this.#advancedAt = this.#clock.now();
    this.#bytes += bytes;
  }

  /** Returns whether to give up. Only a transfer that has taken longer than the timeout waits for a new connection. */
  hasStalled(timeoutMs: number, isDisconnected: boolean): boolean {
    if (isDisconnected && this.activeMs < timeoutMs) return true;
    return this.silentMs > Math.max(timeoutMs, stallShareMax * this.activeMs);
  }

  /** `expectedBytes` omits records such as a stream's, so the total is unknown once the copy has exceeded it. */
  status(expectedBytes: number): Healing {
    const copiedBytes = this.#bytes;
    const totalBytes = expectedBytes > 0 && copiedBytes <= expectedBytes ? expectedBytes : null;
    const remainingMs =
      totalBytes === null || copiedBytes === 0 || this.silentMs > estimatedSilenceMsMax
        ? null
        : Math.round(((totalBytes - copiedBytes) * this.activeMs) / copiedBytes);
    return { source: "snapshot", copiedBytes, totalBytes, remainingMs };
  }
}

/** Returns the memory of one transfer: the chunks that may be in flight. */
export function snapshotWindowBytesOf({ snapshotWindowChunks, snapshotChunkBytes }: ReplicationLimits): number {
  return snapshotWindowChunks * snapshotChunkBytes;
}
