// Backfills a global secondary index that was added to a table with items. The leader of each of the table's partitions
// scans its items and puts each one into the index queue.
//
// Each item goes through the write path: it is read again, and a log entry queues it. So old items and new writes reach
// the index in the right order. Before it starts, the leader logs the version of the table's indexes. A later leader
// with an older cluster map then rejects writes until it knows the index, so no write misses it.
//
// When the index has applied everything queued up to the end of the scan, the leader logs that this partition is done.
// The control plane makes the index ACTIVE once all partitions are. A new leader restarts the backfill.
import { equalBytes } from "@azimuth/foundation/bytes.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { IndexDefinition, TableDefinition } from "@azimuth/model/table.ts";
import { indexEntryOf } from "@azimuth/operations/index-entries.ts";
import type { PartitionDeps } from "../deps.ts";
import type { IndexWork } from "../entry-codec.ts";
import type { IndexQueue } from "./index-queue.ts";
import { queueRetryPauseMs } from "../limits.ts";
import type { ReplicaState } from "../replica-state.ts";
import { sweepItems } from "../sweep.ts";
import type { WritePath } from "../writes/write-path.ts";
import { nothingToDo, ownTask, type TaskDecision, type WriteTask } from "../writes/write-task.ts";

export class IndexBuilds {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  readonly #queue: IndexQueue;
  #building = false;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath, queue: IndexQueue) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
    this.#queue = queue;
  }

  get isBuilding(): boolean {
    return this.#building;
  }

  /** Starts a backfill if an index needs one. Call it periodically. */
  poll(): void {
    const { readyTerm } = this.#state;
    if (readyTerm === 0 || this.#building) return;
    const index = this.#toBuild();
    if (index === undefined) return;
    this.#building = true;
    const stop = (): void => {
      this.#building = false;
    };
    const lostLeadership = (): boolean => this.#state.readyTerm !== readyTerm;
    this.#submit({ built: [] }, (ok) => (ok ? this.#backfill(index.indexId, lostLeadership, stop) : stop()));
  }

  #toBuild(): IndexDefinition | undefined {
    const { descriptor, statistics } = this.#state;
    const table = this.#deps.findTable(descriptor.tableId);
    if (table?.tableId !== descriptor.tableId) return undefined;
    return table.indexes?.find(
      (index) =>
        index.kind === "global" &&
        index.status === "CREATING" &&
        index.backfilling &&
        !statistics.builtIndexes.includes(index.indexId),
    );
  }

  #backfill(indexId: number, lostLeadership: () => boolean, stop: () => void): void {
    sweepItems(this.#deps, this.#state, this.#writes, {
      kind: "backfill",
      taskOf: (key, value) => this.#taskOf(indexId, key, value),
      done: (complete) => {
        if (!complete) return stop();
        const { partition } = this.#state.descriptor;
        const through = this.#deps.host.status(partition)?.applied ?? 0;
        this.#finish(indexId, through, lostLeadership, stop);
      },
    });
  }

  /** Skips an item that does not belong in the index now: the write that makes it belong will queue it. */
  #taskOf(indexId: number, key: Uint8Array, found: Uint8Array): WriteTask | undefined {
    const { descriptor } = this.#state;
    const current = this.#deps.findTable(descriptor.tableId);
    const scanned = current && entryOf(current, indexId, found);
    if (scanned === undefined) return undefined;
    const task = ownTask(descriptor, [key], (lookup, table): TaskDecision => {
      const item = lookup(key);
      const entry = item && (table === current && equalBytes(item, found) ? scanned : entryOf(table, indexId, item));
      if (entry === undefined) return nothingToDo({});
      const changes = [{ indexId, token: entry.token, key: entry.key, value: entry.value }];
      return { ...nothingToDo({}), indexWork: indexWork(table, { changes }) };
    });
    return { ...task, grows: "new" };
  }

  #finish(indexId: number, through: number, lostLeadership: () => boolean, stop: () => void): void {
    if (lostLeadership()) return stop();
    if (!this.#queue.isThrough(through)) {
      this.#deps.clock.after(queueRetryPauseMs, () => this.#finish(indexId, through, lostLeadership, stop));
      return;
    }
    const { descriptor, statistics } = this.#state;
    const known = this.#deps.findTable(descriptor.tableId)?.indexes ?? [];
    const stillThere = statistics.builtIndexes.filter((id) => known.some((index) => index.indexId === id));
    this.#submit({ built: [...stillThere, indexId] }, stop);
  }

  #submit(work: Partial<IndexWork>, done: (ok: boolean) => void): void {
    const task = ownTask(this.#state.descriptor, [], (_lookup, table) => ({
      ...nothingToDo({}),
      indexWork: indexWork(table, work),
    }));
    this.#writes.submitTask(task, ({ status }) => done(status === "ok"));
  }
}

function entryOf(table: TableDefinition, indexId: number, item: Uint8Array) {
  const index = table.indexes?.find((each) => each.indexId === indexId && each.status !== "DELETING");
  return index && indexEntryOf(table, index, decodeItem(item), item);
}

function indexWork(table: TableDefinition, work: Partial<IndexWork>): IndexWork {
  return { indexVersion: table.indexVersion ?? 0, removed: 0, built: [], changes: [], ...work };
}
