// The back pressure of global indexes on one partition of their table. An index partition whose buffer is full asks for
// a pause (`PartitionMeter.buffered`), during which all writes here are over capacity, whether or not they change the
// index. The changes themselves are not delayed, so the rule is the same with and without enforcement.
//
// An index is charged only for the writes of clients. Backfills, restores and expiry therefore throttle nothing.
import type { Clock } from "@azimuth/foundation/clock.ts";

/** The accounting that accompanies a batch of changes to an index partition. */
export interface IndexCharge {
  /** The units of writes that were within all limits, and of those that enforcement would have throttled. */
  readonly units: number;
  readonly unitsOver: number;
  /** The writes during the pauses that this index partition asked for, and how many of them were throttled. */
  readonly writesOver: number;
  readonly refused: number;
}

export class IndexPressure {
  #pause = { indexId: 0, partition: 0, until: -Infinity };
  readonly #pendingByIndex = new Map<number, { units: number; unitsOver: number }>();
  readonly #excessByPartition = new Map<number, { indexId: number; writesOver: number; refused: number }>();

  pause(indexId: number, partition: number, until: number): void {
    if (until > this.#pause.until) this.#pause = { indexId, partition, until };
  }

  /** Returns the id of the index whose buffer is full, if any. */
  fullIndex(clock: Pick<Clock, "now">): number | undefined {
    const { indexId, until } = this.#pause;
    return until !== -Infinity && clock.now() < until ? indexId : undefined;
  }

  /** Counts a write for which `fullIndex` returned an index. */
  exceeded(isRefused: boolean): void {
    const { indexId, partition } = this.#pause;
    const excess = this.#excessByPartition.get(partition) ?? { indexId, writesOver: 0, refused: 0 };
    this.#excessByPartition.set(partition, excess);
    excess.writesOver++;
    if (isRefused) excess.refused++;
  }

  /** Records the units that a write consumed in an index. They are charged with the next changes for it. */
  consumed(indexId: number, units: number, isOver: boolean): void {
    let pending = this.#pendingByIndex.get(indexId);
    if (pending === undefined) this.#pendingByIndex.set(indexId, (pending = { units: 0, unitsOver: 0 }));
    if (isOver) pending.unitsOver += units;
    else pending.units += units;
  }

  /** Drops the charges of deleted indexes, if more indexes have charges than the table has. */
  keepOnly(indexes: readonly { readonly indexId: number }[]): void {
    if (this.#pendingByIndex.size <= indexes.length) return;
    const ids = new Set(indexes.map(({ indexId }) => indexId));
    for (const indexId of this.#pendingByIndex.keys()) if (!ids.has(indexId)) this.#pendingByIndex.delete(indexId);
    for (const [partition, { indexId }] of this.#excessByPartition) {
      if (!ids.has(indexId)) this.#excessByPartition.delete(partition);
    }
  }

  /** Takes the charge for an index partition that gets this share of the index's uncharged changes. */
  takeCharge(indexId: number, partition: number, share: number): IndexCharge {
    const pending = this.#pendingByIndex.get(indexId) ?? { units: 0, unitsOver: 0 };
    const { writesOver = 0, refused = 0 } = this.#excessByPartition.get(partition) ?? {};
    const charge = { units: pending.units * share, unitsOver: pending.unitsOver * share, writesOver, refused };
    pending.units -= charge.units;
    pending.unitsOver -= charge.unitsOver;
    this.#excessByPartition.delete(partition);
    return charge;
  }
}
