// Sends changes to global secondary indexes. The leader reads this partition's queue in order, sends the changes to the
// leaders of the index partitions, and removes a batch from the queue through the log once all of it is acknowledged.
// It never gives up: an undelivered batch is sent again, to the partitions that the cluster map shows by then.
//
// No progress is kept across leaders. A new one starts at the oldest record, and the index partitions' high-water marks
// (index-writes.ts) discard duplicates. Changes for a deleted index are removed unsent.
import { assert } from "@azimuth/foundation/assert.ts";
import { buggify } from "@azimuth/foundation/buggify.ts";
import type { KeyValue } from "@azimuth/storage/engine.ts";
import { decodeIndexQueueKey, indexQueueRange, type QueuePosition } from "@azimuth/storage/keys/index-queue-key.ts";
import { withCharges } from "../capacity/index-charges.ts";
import type { PartitionDeps } from "../deps.ts";
import { decodeQueueRecord, type QueuedChange } from "../entry-codec.ts";
import type { IndexWriteCommand } from "./index-writes.ts";
import { queueBatchBytes, queueBatchMax, queueReadRecordsMax, queueRetryPauseMs } from "../limits.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { WritePath } from "../writes/write-path.ts";
import { ownTask } from "../writes/write-task.ts";

interface WaitingRecord {
  /** The key of the stored record. The changes of a packed record share this object, and are in one batch. */
  readonly storedKey: Uint8Array;
  readonly position: QueuePosition;
  readonly change: QueuedChange;
}

export class IndexQueue {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  /** Incremented by each reset, which invalidates the work in flight. */
  #resetCount = 0;
  #busy = false;
  #mayHaveMore = false;
  /** The last record that is acknowledged. */
  #cursor: Uint8Array | undefined;
  /** For each acknowledged change, the key of its record. */
  #toRemove: Uint8Array[] = [];
  #removing = false;
  /** Log index of the oldest change that is not acknowledged; undefined when none was found. */
  #oldest: number | undefined;
  #isFailing = false;
  /** The mean size of the last batch's records, by which the engine avoids reading more than a batch. */
  #pairBytes = 0;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
  }

  /** Returns whether the indexes have acknowledged all changes queued up to this log index. */
  isThrough(index: number): boolean {
    if (this.#oldest !== undefined) return this.#oldest > index;
    return !this.#busy && !this.#mayHaveMore;
  }

  /** Whether the last delivery failed and is being retried. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Abandons the work in flight, after a change of leadership or state. */
  reset(): void {
    this.#resetCount++;
    this.#busy = false;
    this.#mayHaveMore = false;
    this.#cursor = undefined;
    this.#toRemove = [];
    this.#removing = false;
    this.#oldest = undefined;
    this.#isFailing = false;
  }

  /** Starts reading the queue, which may have new changes. */
  wake(): void {
    if (this.#state.readyTerm === 0) return;
    this.#mayHaveMore = true;
    if (!this.#busy) this.#read();
  }

  #read(): void {
    const resetCount = this.#resetCount;
    const { start, end } = indexQueueRange(this.#state.descriptor.partition);
    const from = this.#cursor === undefined ? start : Buffer.concat([this.#cursor, Buffer.of(0)]);
    this.#busy = true;
    this.#mayHaveMore = false;
    const iterator = this.#deps.engine.iterate({
      start: from,
      end,
      pairBytes: this.#pairBytes,
      expectedPairs: queueReadRecordsMax,
    });
    iterator.next(queueBatchBytes, (pairs) => {
      const records = batchOf(pairs);
      this.#pairBytes = pairs.reduce((sum, { value }) => sum + value.length, 0) / Math.max(1, pairs.length);
      iterator.close();
      if (resetCount !== this.#resetCount) return;
      this.#oldest = records[0]?.position.index;
      if (records.length > 0) return this.#deliver(records, records);
      this.#busy = false;
      if (this.#mayHaveMore) this.#read();
    });
  }

  /** Sends the unacknowledged changes of a batch, to all their index partitions concurrently. */
  #deliver(batch: readonly WaitingRecord[], remaining: readonly WaitingRecord[]): void {
    const resetCount = this.#resetCount;
    const { wanted, unplaced } = this.#groupByPartition(remaining);
    const failed = [...unplaced];
    let waiting = wanted.size;
    const settle = (): void => {
      if (waiting > 0 || resetCount !== this.#resetCount) return;
      if (failed.length === 0 && buggify("an index change is sent again")) failed.push(...remaining);
      this.#isFailing = failed.length > 0;
      if (!this.#isFailing) return this.#acknowledged(batch);
      const unacknowledged = new Set(failed);
      const inOrder = remaining.filter((record) => unacknowledged.has(record));
      this.#deps.clock.after(queueRetryPauseMs, () => {
        if (resetCount === this.#resetCount) this.#deliver(batch, inOrder);
      });
    };
    if (waiting === 0) return settle();
    const { indexPressure } = this.#state;
    const commands = Array.from(wanted, ([target, records]) => [target, this.#commandOf(records)] as const);
    for (const [target, command] of withCharges(indexPressure, commands)) {
      this.#deps.indexes.deliver(target, command, (taken, pauseMs = 0) => {
        waiting--;
        if (pauseMs > 0) indexPressure.pause(command.indexId, target, this.#deps.clock.now() + pauseMs);
        if (!taken) failed.push(...wanted.get(target)!);
        settle();
      });
    }
  }

  /**
   * Groups changes by index partition (`wanted`), and drops those of deleted indexes. `unplaced` are the changes whose
   * partition is not in this node's map yet.
   */
  #groupByPartition(records: readonly WaitingRecord[]) {
    const { tableId } = this.#state.descriptor;
    const table = this.#deps.findTable(tableId);
    const live = new Set(
      (table?.indexes ?? []).filter((index) => index.status !== "DELETING").map((index) => index.indexId),
    );
    // With a stale map, an unknown index may be a new one rather than a deleted one.
    const isOld = table === undefined || (table.indexVersion ?? 0) < this.#state.statistics.indexVersion;
    const wanted = new Map<number, WaitingRecord[]>();
    const unplaced: WaitingRecord[] = [];
    for (const record of records) {
      const { indexId, token, key } = record.change;
      if (!live.has(indexId) && !isOld) continue;
      const target = live.has(indexId) ? this.#deps.indexes.locate(indexId, token, key) : undefined;
      if (target === undefined) unplaced.push(record);
      else if (wanted.has(target)) wanted.get(target)!.push(record);
      else wanted.set(target, [record]);
    }
    return { wanted, unplaced };
  }

  #commandOf(records: readonly WaitingRecord[]): IndexWriteCommand {
    const first = records[0];
    assert(first !== undefined, "an empty batch is not sent");
    return {
      indexId: first.change.indexId,
      source: this.#state.descriptor.partition,
      changes: records.map(({ position, change }) => ({
        index: position.index,
        ordinal: position.ordinal,
        token: change.token,
        key: change.key,
        value: change.value ?? null,
      })),
    };
  }

  #acknowledged(batch: readonly WaitingRecord[]): void {
    this.#cursor = batch.at(-1)?.storedKey;
    this.#oldest = undefined;
    for (const { storedKey } of batch) this.#toRemove.push(storedKey);
    this.#remove();
    this.#read();
  }

  /** Removes acknowledged records, one entry at a time, so that each is subtracted from the count only once. */
  #remove(): void {
    if (this.#removing || this.#toRemove.length === 0) return;
    const resetCount = this.#resetCount;
    const keys = this.#toRemove;
    this.#toRemove = [];
    this.#removing = true;
    const removal = ownTask(this.#state.descriptor, [], (_lookup, table) => ({
      effects: [],
      unseen: Array.from(new Set(keys), (key) => ({ kind: "delete", key })),
      itemCountDelta: 0,
      itemBytesDelta: 0,
      indexWork: { indexVersion: table.indexVersion ?? 0, removed: keys.length, built: [], changes: [] },
      outcome: {},
    }));
    this.#writes.submitTask({ ...removal, passesSeal: true }, ({ status }) => {
      if (resetCount !== this.#resetCount) return;
      this.#removing = false;
      if (status === "ok") return this.#remove();
      if (status === "wrong-epoch") {
        // The range has changed: start over with the current queue.
        this.reset();
        return this.wake();
      }
      if (status !== "unavailable") return;
      this.#toRemove = [...keys, ...this.#toRemove];
      this.#deps.clock.after(queueRetryPauseMs, () => {
        if (resetCount === this.#resetCount) this.#remove();
      });
    });
  }
}

/** Decodes whole records, up to the one that fills a batch. */
function batchOf(pairs: readonly KeyValue[]): readonly WaitingRecord[] {
  const batch: WaitingRecord[] = [];
  for (const { key, value } of pairs) {
    if (batch.length >= queueBatchMax) break;
    const storedKey = Uint8Array.from(key);
    const { index, ordinal } = decodeIndexQueueKey(key);
    for (const [at, change] of decodeQueueRecord(Buffer.from(value)).entries()) {
      batch.push({ storedKey, position: { index, ordinal: ordinal + at }, change });
    }
  }
  return batch;
}
