// Tracks the open snapshots of a RocksDB engine, because a compaction cannot remove what one of them can still see.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type RocksDB from "rocksdb-native";

export interface HeldSnapshot {
  readonly session: RocksDB;
  readonly takenAt: number;
  /** Whether a compaction waits for its release. */
  delaysCompaction: boolean;
  /** Its owner and its iterators, each of which releases it once. */
  holders: number;
}

export class Snapshots {
  readonly #database: RocksDB;
  readonly #clock: Clock;
  readonly #open = new Set<HeldSnapshot>();

  constructor(database: RocksDB, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  take(): HeldSnapshot {
    const session = this.#database.snapshot();
    const held = { session, takenAt: this.#clock.now(), delaysCompaction: false, holders: 1 };
    this.#open.add(held);
    return held;
  }

  share(held: HeldSnapshot): HeldSnapshot {
    held.holders++;
    return held;
  }

  /** Releases a snapshot. Native reads that are in progress hold their own references to it. */
  release(held: HeldSnapshot): void {
    if (--held.holders > 0) return;
    this.#open.delete(held);
    void held.session.close();
  }

  takenBefore(time: number): readonly HeldSnapshot[] {
    return [...this.#open].filter(({ takenAt }) => takenAt < time);
  }
}
