// The queue of strong reads on a Raft leader. Each read waits until a quorum has confirmed, after the read arrived,
// that the leader still leads; a leader that was replaced without knowing it would return stale data. This is ReadIndex
// (Raft thesis, section 6.4). When leadership is lost, the reads that wait are dropped.
//
// Reads are not confirmed one by one. Those that arrive before the next output (Ready) share one *position*; its
// heartbeats carry the position, followers echo it, and the position that a quorum has echoed confirms every read at or
// below it. A heartbeat sent later for another reason carries the latest position too, so a lost confirmation is
// recovered.
//
// A leader that has not committed in its term does not know the commit index yet: reads wait until it does.
import { assert } from "@azimuth/foundation/assert.ts";
import type { ConfirmedRead } from "./types.ts";

interface PendingRead {
  readonly id: number;
  readonly index: number;
  readonly position: number;
}

/** Confirmed reads stay in front of the queue until they are this many, so that taking them is cheap. */
const compactAfter = 1024;
const none: readonly never[] = [];

export class ReadQueue {
  readonly #pendingMax: number;
  /** Position of the last round of heartbeats. */
  position = 0;
  #waiting: number[] = [];
  #pending: PendingRead[] = [];
  #head = 0;
  #confirmed: ConfirmedRead[] = [];
  #dropped: number[] = [];

  constructor(pendingMax: number) {
    this.#pendingMax = pendingMax;
  }

  get full(): boolean {
    return this.count >= this.#pendingMax;
  }

  /** Reads not confirmed yet. */
  get count(): number {
    return this.#waiting.length + this.#pending.length - this.#head;
  }

  get hasOutput(): boolean {
    return this.#confirmed.length > 0 || this.#dropped.length > 0;
  }

  /** Are there reads that no round of heartbeats covers yet? */
  get roundWanted(): boolean {
    return this.#pending.length > this.#head && (this.#pending.at(-1) as PendingRead).position > this.position;
  }

  waitForCommit(id: number): void {
    this.#waiting.push(id);
  }

  /** Registers a read as of `index`, to be confirmed by the next round. */
  add(id: number, index: number): void {
    this.#pending.push({ id, index, position: this.position + 1 });
  }

  confirmNow(id: number, index: number): void {
    this.#confirmed.push({ id, index });
  }

  /** The reads that waited for the first commit of the term. */
  takeWaiting(): readonly number[] {
    const waiting = this.#waiting;
    if (waiting.length === 0) return none;
    this.#waiting = [];
    return waiting;
  }

  /** A round of heartbeats goes out: returns the position they carry. */
  startRound(): number {
    if (this.roundWanted) this.position++;
    return this.position;
  }

  /** Starts a new round even if no read waits, and returns its position. The caller must send the heartbeats. */
  forceRound(): number {
    return ++this.position;
  }

  /** A quorum has echoed `position`. */
  confirmThrough(position: number): void {
    assert(position <= this.position, "a read position was echoed before it was sent");
    while (this.#head < this.#pending.length) {
      const read = this.#pending[this.#head] as PendingRead;
      if (read.position > position) break;
      this.#confirmed.push({ id: read.id, index: read.index });
      this.#head++;
    }
    if (this.#head === this.#pending.length) {
      this.#pending.length = 0;
      this.#head = 0;
    } else if (this.#head >= compactAfter) {
      this.#pending.splice(0, this.#head);
      this.#head = 0;
    }
  }

  /** Leadership is lost: none of these will be confirmed here. */
  dropAll(): void {
    for (const id of this.#waiting) this.#dropped.push(id);
    for (const read of this.#pending.slice(this.#head)) this.#dropped.push(read.id);
    this.#waiting = [];
    this.#pending = [];
    this.#head = 0;
  }

  takeConfirmed(): readonly ConfirmedRead[] {
    const confirmed = this.#confirmed;
    if (confirmed.length === 0) return none;
    this.#confirmed = [];
    return confirmed;
  }

  takeDropped(): readonly number[] {
    const dropped = this.#dropped;
    if (dropped.length === 0) return none;
    this.#dropped = [];
    return dropped;
  }
}
