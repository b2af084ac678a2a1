// Loads the items of a restored table from the source table's archive (its items and changes in an object store), on
// the leader of each partition. Items go through the write path, so replicas and indexes receive them like any change.
// Progress is logged with every page, and the next leader resumes from there: loading an item twice is idempotent.
// A restore resumes in the same way after it has given its memory to another one that waits.
import { openTableAt, readerBytesMax } from "@azimuth/archive/table-at.ts";
import type { ArchivedItem } from "@azimuth/archive/archive-format.ts";
import { ArchiveDamage } from "@azimuth/archive/object-store.ts";
import { inStep, reserved, waitingFor } from "@azimuth/foundation/background/async-job.ts";
import type { Job } from "@azimuth/foundation/background/scheduler.ts";
import { Backoff } from "@azimuth/foundation/errors/backoff.ts";
import { restoreStalledMsMax } from "@azimuth/model/backup.ts";
import type { TableDefinition, TableRestore } from "@azimuth/model/table.ts";
import { bulkBatches } from "@azimuth/operations/transfers/bulk-batches.ts";
import type { ArchiveDeps, PartitionDeps } from "../deps.ts";
import type { IndexQueue } from "../indexes/index-queue.ts";
import { damagedRestoreAttemptsMax, queuedChangesForSweepMax, queueRetryPauseMs, restoreTurn } from "../limits.ts";
import type { ReplicaState } from "../replica-state.ts";
import { bulkPut, mergeTasks } from "../writes/bulk-writes.ts";
import type { WritePath } from "../writes/write-path.ts";
import { nothingToDo, ownTask, type WriteTask } from "../writes/write-task.ts";
import { pauseAfterFailure } from "./archive-failure.ts";

export class Restorer {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  readonly #indexQueue: IndexQueue;
  readonly #backoff = new Backoff();
  #isBusy = false;
  /** The end of the backoff after a failure, in Clock.now time. */
  #backoffUntil = 0;
  /** The failed attempts of one term since the last progress. `reason` is set once they are too many. */
  #stall: { readonly term: number; since: number; damaged: number; reason?: string } | undefined;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath, indexQueue: IndexQueue) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
    this.#indexQueue = indexQueue;
  }

  /** Why the restore cannot proceed. The control plane then deletes the table. */
  get failure(): string | undefined {
    return this.#stall?.term === this.#state.readyTerm ? this.#stall.reason : undefined;
  }

  /** Starts loading if a restore is pending. Call it periodically. */
  poll(): void {
    const {
      archive,
      descriptor: { partition, tableId, epoch },
      readyTerm,
    } = this.#state;
    const { archive: deps, clock } = this.#deps;
    const table = this.#deps.findTable(tableId);
    const restore = table?.tableId === tableId ? table.restored : undefined;
    if (deps === undefined || readyTerm === 0 || this.#isBusy || archive.restored === "all") return;
    if (restore?.isReady !== true || restore.isDone || clock.now() < this.#backoffUntil) return;
    this.#isBusy = true;
    const isOver = (): boolean =>
      this.#state.readyTerm !== readyTerm ||
      this.#state.descriptor.epoch !== epoch ||
      this.#deps.findTable(tableId) === undefined;
    const job = this.#deps.background.start({ kind: "restore", group: partition, isOver });
    this.#restore(deps, restore, job)
      .catch((problem: unknown) => {
        this.#backoffUntil = clock.now() + pauseAfterFailure(this.#deps, problem, this.#backoff);
        this.#noteFailure(problem, readyTerm);
      })
      .finally(() => {
        job.end();
        this.#isBusy = false;
      });
  }

  #noteFailure(problem: unknown, term: number): void {
    const now = this.#deps.clock.now();
    if (this.#stall?.term !== term) this.#stall = { term, since: now, damaged: 0 };
    if (problem instanceof ArchiveDamage) this.#stall.damaged++;
    if (this.#stall.damaged < damagedRestoreAttemptsMax && now - this.#stall.since < restoreStalledMsMax) return;
    this.#stall.reason = problem instanceof Error ? problem.message : String(problem);
    this.#deps.changed();
  }

  async #restore(deps: ArchiveDeps, restore: TableRestore, job: Job): Promise<void> {
    const { descriptor } = this.#state;
    while (!job.isOver && !(await this.#loadInTurn(deps, restore, job)));
    job.shrink(0);
    const applied = this.#deps.host.status(descriptor.partition)?.applied ?? 0;
    while (!job.isOver && !this.#indexQueue.isThrough(applied)) await waitingFor(job, "index", this.#pause());
    if (job.isOver) return;
    const done = { ...nothingToDo({}), archiveWork: { kind: "restored", upTo: "all" } } as const;
    // A leadership transfer rejects the entry at once. Without the pause, the load would restart in a tight loop.
    while (!job.isOver && !(await this.#submit(ownTask(descriptor, [], () => done)))) await this.#pause();
    this.#deps.changed();
  }

  /** Waits for memory, and loads items until the turn ends. Returns whether all are loaded. */
  async #loadInTurn({ store }: ArchiveDeps, { source, time, undatedAfter }: TableRestore, job: Job): Promise<boolean> {
    const { clock } = this.#deps;
    await this.#reserve(job);
    if (job.isOver) return false;
    const startedAt = clock.now();
    const { archive, descriptor } = this.#state;
    const after = archive.restored instanceof Uint8Array ? archive.restored : undefined;
    const table = await waitingFor(job, "archive", openTableAt(store, source, time, { undatedAfter }));
    job.shrink(table.readerBytes);
    const target = this.#deps.findTable(descriptor.tableId);
    const pages = table.items({ first: descriptor.firstToken, last: descriptor.lastToken }, after);
    let turnEndsAt: number | undefined;
    for (;;) {
      const page = await waitingFor(job, "archive", pages.next());
      if (page.done === true) return true;
      turnEndsAt ??= clock.now() + Math.max(restoreTurn.msMin, restoreTurn.startFactor * (clock.now() - startedAt));
      for (const items of bulkBatches(page.value, ({ value }) => value.length, target)) {
        do {
          if (job.isOver || (job.delaysOthers && clock.now() >= turnEndsAt)) return false;
        } while (!(await this.#tryToLoad(items, job)));
        this.#stall = undefined;
      }
    }
  }

  /** Waits for memory. The wait is no part of a stall if other restores have loaded items meanwhile. */
  async #reserve(job: Job): Promise<void> {
    const { background, clock } = this.#deps;
    const [queuedAt, steps] = [clock.now(), background.stepsOf("restore")];
    await reserved(job, readerBytesMax);
    if (this.#stall !== undefined && background.stepsOf("restore") > steps) this.#stall.since += clock.now() - queuedAt;
  }

  /** Returns false, after a pause, if the items are not loaded. */
  async #tryToLoad(items: readonly ArchivedItem[], job: Job): Promise<boolean> {
    if (this.#state.statistics.queued >= queuedChangesForSweepMax) await waitingFor(job, "index", this.#pause());
    else if ((await inStep(job, () => this.#submit(this.#put(items)))) === true) return true;
    else await this.#pause();
    return false;
  }

  /** Returns a task that puts several items with one log entry. */
  #put(items: readonly ArchivedItem[]): WriteTask {
    const { descriptor } = this.#state;
    const known = this.#deps.findTable(descriptor.tableId) as TableDefinition;
    const puts = mergeTasks(items.map(({ key, value }) => bulkPut(descriptor, known, key, value)));
    const archiveWork = { kind: "restored", upTo: (items.at(-1) as ArchivedItem).key } as const;
    return { ...puts, decide: (lookup, table) => ({ ...puts.decide(lookup, table), archiveWork }) };
  }

  #submit(task: WriteTask): Promise<boolean> {
    return new Promise((resolve) => this.#writes.submitTask(task, ({ status }) => resolve(status === "ok")));
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => void this.#deps.clock.after(queueRetryPauseMs, resolve));
  }
}
