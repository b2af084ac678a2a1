// Scans all items of a partition, on its leader, and turns some into write tasks: to backfill a new index, or to delete
// expired items. It reads a chunk, waits until its tasks are done, and continues after it, so that it holds no snapshot
// open and has at most a few hundred tasks in flight. A task reads its item again, and many tasks share a log entry.
// The sweep pauses while the queue of changes for global indexes is long, so that clients' writes are not throttled.
import type { Outcome } from "@azimuth/operations/operation.ts";
import { bulkBatches } from "@azimuth/operations/transfers/bulk-batches.ts";
import type { KeyValue } from "@azimuth/storage/engine.ts";
import { partitionRange } from "@azimuth/storage/keys/item-key.ts";
import type { PartitionDeps } from "./deps.ts";
import { queuedChangesForSweepMax, queueRetryPauseMs, sweepChunkBytes, sweepItemsMax } from "./limits.ts";
import type { ReplicaState } from "./replica-state.ts";
import { mergeTasks, partsOf } from "./writes/bulk-writes.ts";
import type { WritePath } from "./writes/write-path.ts";
import type { WriteTask } from "./writes/write-task.ts";

export interface Sweep {
  /** The keys to scan instead of the items. */
  readonly range?: { readonly start: Uint8Array; readonly end: Uint8Array };
  /** Whether the tasks change items. They then share no entry while the table's changes are recorded. */
  readonly changesItems?: boolean;
  /** Receives each chunk once, before its tasks are made. */
  read?(chunk: readonly KeyValue[]): void;
  /** Returns the task for an item as it was read, or undefined to skip it. Keys are full engine keys. */
  taskOf(key: Uint8Array, value: Uint8Array): WriteTask | undefined;
  /** Receives the outcome of each task that succeeded. */
  succeeded?(outcome: Outcome): void;
  /** `complete`: every item was seen and every task done, in one term of this leader. */
  done(complete: boolean): void;
}

export function sweepItems(deps: PartitionDeps, state: ReplicaState, writes: WritePath, sweep: Sweep): void {
  const { tableId, firstToken, lastToken, epoch } = state.descriptor;
  const term = state.readyTerm;
  const range = sweep.range ?? partitionRange(tableId, firstToken, lastToken);
  const isOver = (): boolean => state.readyTerm !== term || state.descriptor.epoch !== epoch;
  // Without this estimate, each new iterator would read many more large items than its chunk takes.
  let pairBytes = 0;

  const next = (start: Uint8Array): void => {
    if (isOver()) return sweep.done(false);
    if (state.statistics.queued >= queuedChangesForSweepMax) {
      deps.clock.after(queueRetryPauseMs, () => next(start));
      return;
    }
    const iterator = deps.engine.iterate({ start, end: range.end, pairBytes });
    iterator.next(sweepChunkBytes, (pairs) => {
      const chunk = pairs
        .slice(0, sweepItemsMax)
        .map(({ key, value }) => ({ key: Uint8Array.from(key), value: Uint8Array.from(value) }));
      iterator.close();
      // After a range change, the items read may belong to another partition.
      if (isOver()) return sweep.done(false);
      if (chunk.length === 0) return sweep.done(true);
      pairBytes = chunk.reduce((sum, { key, value }) => sum + key.length + value.length, 0) / chunk.length;
      sweep.read?.(chunk);
      run(chunk);
    });
  };

  const tasksOf = (chunk: readonly KeyValue[]): readonly WriteTask[] => {
    const found = chunk.flatMap(({ key, value }) => {
      const task = sweep.taskOf(key, value);
      return task === undefined ? [] : [{ task, bytes: value.length }];
    });
    const changesSeveralItems = sweep.changesItems === true;
    if (changesSeveralItems && writes.recordsChanges) return found.map(({ task }) => task);
    return Array.from(
      bulkBatches(found, ({ bytes }) => bytes, changesSeveralItems ? deps.findTable(tableId) : undefined),
      (batch) => ({ ...mergeTasks(batch.map(({ task }) => task)), changesSeveralItems }),
    );
  };

  const run = (chunk: readonly KeyValue[]): void => {
    const tasks = tasksOf(chunk);
    const last = (chunk.at(-1) as KeyValue).key;
    const nextStart = Buffer.concat([last, Buffer.of(0)]);
    let waiting = tasks.length;
    let failed = false;
    const settle = (): void => {
      if (waiting > 0) return;
      if (!failed) return next(nextStart);
      deps.clock.after(queueRetryPauseMs, () => (isOver() ? sweep.done(false) : run(chunk)));
    };
    if (waiting === 0) deps.clock.defer(settle);
    for (const task of tasks) {
      writes.submitTask(task, (reply) => {
        waiting--;
        if (reply.status !== "ok") failed = true;
        else for (const outcome of partsOf(reply.outcome)) sweep.succeeded?.(outcome);
        settle();
      });
    }
  };

  next(range.start);
}
