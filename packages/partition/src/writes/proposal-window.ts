// Bounds the bytes that a leader has proposed and not yet applied. A small update can rewrite a large item, which no
// router can foresee, and heartbeats would wait behind a burst of such entries. Further writes wait in the leader's
// queue, where they can still be shed.
import { assert } from "@azimuth/foundation/assert.ts";
import { proposalWaitMs } from "@azimuth/rpc/request-timeouts.ts";
import { decideBatchMax } from "../limits.ts";

/** Two items of the largest size fill the window. */
const proposedBytesMax = 750 << 10;
/** The writes whose items are read together during a backlog. Those that do not fit are read again later. */
const backlogBatchMax = 16;

export class ProposalWindow {
  #bytes = 0;
  /** True from when the window is full until no write waits. */
  #hasBacklog = false;

  get isFull(): boolean {
    return this.#bytes >= proposedBytesMax;
  }

  get hasBacklog(): boolean {
    return this.#hasBacklog;
  }

  get batchMax(): number {
    return this.#hasBacklog ? backlogBatchMax : decideBatchMax;
  }

  hasWaitedTooLong(waitedMs: number): boolean {
    return this.#hasBacklog && waitedMs > proposalWaitMs;
  }

  proposed(bytes: number): void {
    this.#bytes += bytes;
    this.#hasBacklog ||= this.isFull;
  }

  /** Returns whether the window was full. */
  settled(bytes: number, waitingWrites: number): boolean {
    assert(bytes <= this.#bytes, "only a proposed entry is settled");
    const wasFull = this.isFull;
    this.#bytes -= bytes;
    if (waitingWrites === 0 && !wasFull) this.#hasBacklog = false;
    return wasFull;
  }
}
