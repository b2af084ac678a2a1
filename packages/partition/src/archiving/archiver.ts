// Copies a partition's items and changes to the archive (an object store), on the leader, outside the write path.
// Point-in-time recovery and backups read the archive (packages/archive):
//
//  the cluster map says that the table is archived → log that changes are recorded → archive all items as of one entry
//   → from then on archive the recorded changes periodically, and log the progress
//
// When a point in time must be restorable immediately, the cluster map says so (TableArchiving.through). The leader
// then logs that all future changes are later, and archives up to that time. A transaction that was prepared before
// that time may still commit with an earlier timestamp, so the archiver waits for its lock.
//
// For a new backup, the leader first reports its clock (TableArchiving.mark), so that the backup's time is not before
// any change so far. It then reports that its clock has passed that time. Neither step needs the object store.
//
// The archived content is determined by the log. So a new leader that repeats the last step changes nothing, and a
// deposed leader that is still running does no harm.
import { ChangesWriter, type ArchivedChange } from "@azimuth/archive/archive-format.ts";
import { changesKey, type ArchivedRange, type ItemsObject } from "@azimuth/archive/archive-names.ts";
import type { ArchiveReported } from "@azimuth/cluster/control/node-report.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import { inStep, reserved, waitingFor } from "@azimuth/foundation/background/async-job.ts";
import type { JobKind } from "@azimuth/foundation/background/job-kinds.ts";
import type { Job } from "@azimuth/foundation/background/scheduler.ts";
import { buggify } from "@azimuth/foundation/buggify.ts";
import { Backoff } from "@azimuth/foundation/errors/backoff.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { endOfTime } from "@azimuth/model/backup.ts";
import type { TableArchiving } from "@azimuth/model/table.ts";
import { archiveRecordKey, indexOfArchiveRecord } from "@azimuth/storage/keys/archive-key.ts";
import { tablePrefixBytes } from "@azimuth/storage/keys/item-key.ts";
import { walkRange } from "@azimuth/storage/walk-range.ts";
import type { ArchiveDeps, PartitionDeps } from "../deps.ts";
import { decodeEntry } from "../entry-codec.ts";
import {
  archivedPieceBytes,
  changesBetweenItemsMin,
  itemsLastMs,
  pieceMemoryBytes,
  rangeChunkBytes,
  recordedBytesMax,
  recordedForMs,
  unchangedItemsLastMs,
} from "../limits.ts";
import type { ReplicaState } from "../replica-state.ts";
import { changedItem } from "../streams/item-change.ts";
import { decodeLock } from "../transactions/transaction-locks.ts";
import type { WritePath } from "../writes/write-path.ts";
import { nothingToDo, ownTask } from "../writes/write-task.ts";
import { pauseAfterFailure } from "./archive-failure.ts";
import { hasRestorePoint } from "./archive-state.ts";
import type { ArchiveWork } from "./archive-work.ts";
import { uploadItems } from "./items-upload.ts";
import { notePassed, timestampNow } from "./timestamp-now.ts";

export class Archiver {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  readonly #busy = new Set<"table" | "changes" | "items">();
  /** The functions that end the waits of `#visible` early. */
  readonly #waits = new Set<() => void>();
  /** The end of the backoff after a failure, in Clock.now time. */
  #backoffUntil = 0;
  readonly #backoff = new Backoff();
  #archivedAt = 0;
  /** The last mark that this replica has logged, in the archiving period `number`. */
  #marked: { readonly number: number; readonly mark: number; readonly time: number } | undefined;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
  }

  get isUploadingItems(): boolean {
    return this.#busy.has("items");
  }

  /** Whether the last attempt to reach the object store failed. */
  get isFailing(): boolean {
    return this.#backoffUntil > 0;
  }

  /** Whether the table has point-in-time recovery, and this partition may have changed since the last checkpoint. */
  get needsCheckpoint(): boolean {
    const table = this.#deps.findTable(this.#state.descriptor.tableId);
    return table?.recovery !== undefined && this.#state.changeClock.latestChange > (table.archiving?.through ?? 0);
  }

  /** What the control plane needs to fix the time of a new backup. */
  get backupProgress(): Pick<ArchiveReported, "marked" | "passed"> {
    const {
      archive,
      changeClock,
      descriptor: { tableId },
    } = this.#state;
    const { mark, through } = this.#deps.findTable(tableId)?.archiving ?? {};
    if (mark === undefined) return {};
    const marked = this.#marked;
    return {
      ...(marked?.number === archive.number ? { marked: { mark: marked.mark, time: marked.time } } : {}),
      ...(through !== undefined && changeClock.now > through ? { passed: through } : {}),
    };
  }

  /** Starts the work that is due. Call it periodically and when the map changes. */
  poll(): void {
    const {
      archive,
      descriptor: { tableId },
      readyTerm,
    } = this.#state;
    const { archive: deps, findTable, clock } = this.#deps;
    const table = findTable(tableId);
    const passed = table?.recovery && (table.archiving?.through ?? table.recovery.enabledAt);
    if (passed !== undefined && passed !== endOfTime) notePassed(this.#deps, this.#state, passed);
    if (deps === undefined || readyTerm === 0 || table?.tableId !== tableId) return;
    // The archive is keyed by the table's UUID, which is never reused.
    const { archiving, uuid } = table;
    if (archiving === undefined) return;
    const work = this.#requiredWork(archiving);
    if (work !== undefined) this.#run("table", () => this.#propose(() => work()));
    else if (this.#isFirstSnapshotUndated()) this.#run("table", () => this.#dateFirstSnapshot());
    else if (this.#isMarkDue(archiving)) this.#run("table", () => this.#mark(archiving));
    if (!archive.isOpen || clock.now() < this.#backoffUntil) return;
    if (this.#areChangesDue(archiving)) {
      this.#run("changes", () => this.#asJob("change-archiving", (job) => this.#archiveChanges(deps, uuid, job)));
    }
    if (this.#areItemsDue()) {
      this.#run("items", () => this.#asJob("backup", (job) => this.#archiveItems(deps, uuid, job)));
    }
  }

  /** Ends the waits for applied entries, which never become visible if the replica is removed or emptied. */
  leadershipLost(): void {
    for (const end of this.#waits) end();
    this.#waits.clear();
  }

  /** Runs work as a job that lasts for this term and archiving period. */
  async #asJob(kind: JobKind, work: (job: Job) => Promise<void>): Promise<void> {
    const { archive, descriptor, readyTerm } = this.#state;
    const isOver = (): boolean => this.#isOver(readyTerm) || this.#state.archive.number !== archive.number;
    const job = this.#deps.background.start({ kind, group: descriptor.partition, isOver });
    try {
      await work(job);
    } finally {
      job.end();
    }
  }

  #run(what: "table" | "changes" | "items", work: () => Promise<unknown>): void {
    if (this.#busy.has(what)) return;
    this.#busy.add(what);
    let hasLogged = false;
    work()
      .then(
        (result) => {
          hasLogged = result === true;
          if (what === "table") return;
          this.#backoffUntil = 0;
          this.#backoff.reset();
        },
        (problem: unknown) => {
          this.#backoffUntil = this.#deps.clock.now() + pauseAfterFailure(this.#deps, problem, this.#backoff);
        },
      )
      .finally(() => {
        this.#busy.delete(what);
        // CreateBackup waits for the next step, so it must not wait for the next period.
        if (hasLogged) this.#deps.changed();
      });
  }

  /** Returns the work to log so that this partition matches the cluster map. */
  #requiredWork({ number, isOn, through = 0 }: TableArchiving): (() => ArchiveWork) | undefined {
    const { archive, changeClock, streams } = this.#state;
    if (streams.isRetired === true) return undefined;
    if (isOn && number > archive.number) {
      return () => ({ kind: "open", number, time: changeClock.next(this.#now()), keepsImages: true });
    }
    if (!isOn && archive.isOpen && number === archive.number) return () => ({ kind: "close", number });
    if (!archive.isOpen || through < changeClock.now || through === endOfTime) return undefined;
    return () => ({ kind: "advance", time: changeClock.next(through + 1) });
  }

  #isFirstSnapshotUndated(): boolean {
    const { firstSnapshot } = this.#state.archive;
    return firstSnapshot !== undefined && firstSnapshot.time === undefined;
  }

  async #dateFirstSnapshot(): Promise<boolean> {
    const {
      archive: { number },
      changeClock,
    } = this.#state;
    if (!(await this.#haveEarlierWritesEnded())) return false;
    return this.#propose(() => ({ kind: "dated", number, time: changeClock.next(this.#now()) }));
  }

  /** Returns whether all writes and transactions that were decided before recording began are applied. */
  async #haveEarlierWritesEnded(): Promise<boolean> {
    const { readyTerm } = this.#state;
    if (!(await this.#logBarrier()) || this.#isOver(readyTerm)) return false;
    for (const { value } of this.#state.locks.all()) {
      if (decodeLock(value).since !== undefined) continue;
      probe("an archive waited for a transaction from before it");
      return false;
    }
    return true;
  }

  /** Logs an entry without an effect. Once it is applied, so is everything that any leader has decided before. */
  #logBarrier(): Promise<boolean> {
    return this.#propose(() => ({ kind: "advance", time: this.#state.changeClock.next(0) }));
  }

  #isMarkDue({ number, mark }: TableArchiving): boolean {
    const { archive, streams } = this.#state;
    if (mark === undefined || streams.isRetired === true || !hasRestorePoint(archive, number)) return false;
    return this.#marked?.number !== number || this.#marked.mark < mark;
  }

  async #mark({ number, mark = 0 }: TableArchiving): Promise<boolean> {
    if (!(await this.#logBarrier())) return false;
    this.#marked = { number, mark, time: this.#state.changeClock.now };
    return true;
  }

  #areChangesDue({ through = 0 }: TableArchiving): boolean {
    const { archive, recordedBytes } = this.#state;
    if (through > archive.settled || archive.former.length > 0 || recordedBytes >= recordedBytesMax) return true;
    if (recordedBytes === 0) return false;
    if (buggify("changes are archived before their time")) return true;
    return this.#deps.clock.now() - this.#archivedAt >= recordedForMs;
  }

  async #archiveChanges(deps: ArchiveDeps, table: string, job: Job): Promise<void> {
    const { archive, descriptor, recordedBytes } = this.#state;
    // Changes recorded before a split are archived first, under their original range.
    const [former] = archive.former;
    const range = { ...descriptor, ...(former && { epoch: former.epoch, lastToken: former.lastToken }) };
    const through = former?.through ?? this.#applied();
    const settled = former === undefined ? this.#settled() : archive.settled;
    await this.#visible(() => undefined);
    let after = archive.through;
    let bytes = 0;
    for (let isLast = false; !isLast;) {
      await reserved(job, pieceMemoryBytes);
      const chunk = await inStep(job, () => this.#recordedIn(range, after, through));
      // Closing the period deletes the records.
      if (chunk === undefined || job.isOver || !this.#state.archive.isOpen) return;
      isLast = chunk.isLast;
      const span = { ...rangeOf(range), after, through: chunk.through, settled: isLast ? settled : archive.settled };
      after = chunk.through;
      if (chunk.changes.count === 0 && settled === archive.settled && former === undefined) continue;
      const object = chunk.changes.finish();
      job.shrink(2 * object.length);
      await waitingFor(job, "archive", deps.store.put(changesKey(table, span), object));
      deps.archived(object.length);
      if (chunk.changes.count > 0) bytes += object.length;
    }
    job.shrink(0);
    this.#archivedAt = this.#deps.clock.now();
    if (job.isOver || buggify("what was archived is archived again")) return;
    const isNothing = bytes === 0 && settled === archive.settled && former === undefined;
    const isDone = isNothing || (await this.#propose(() => ({ kind: "archived", through, settled, bytes })));
    if (isDone) this.#state.recordedBytes -= Math.min(recordedBytes, this.#state.recordedBytes);
  }

  /** Returns a time that precedes every change not yet applied. */
  #settled(): number {
    const { archive, changeClock, locks, streams } = this.#state;
    if (streams.isRetired === true) return endOfTime;
    let earliest = changeClock.now;
    for (const { value } of locks.all()) earliest = Math.min(earliest, decodeLock(value).since ?? 0);
    return Math.max(archive.settled, earliest - 1);
  }

  /** Reads the changes recorded by the entries (after, through], or as many of the first as fit in one object. */
  #recordedIn(
    range: ArchivedRange,
    after: number,
    through: number,
  ): Promise<{ readonly changes: ChangesWriter; readonly through: number; readonly isLast: boolean }> {
    const {
      descriptor: { partition, tableId },
    } = this.#state;
    const changes = new ChangesWriter(Math.min(this.#state.recordedBytes, archivedPieceBytes), range);
    let last = after;
    let isLast = true;
    const [start, end] = [archiveRecordKey(partition, after + 1), archiveRecordKey(partition, through + 1)];
    return new Promise((resolve) =>
      walkRange(
        this.#deps.engine,
        { start, end, chunkBytes: rangeChunkBytes },
        (pairs) => {
          for (const { key, value } of pairs) {
            isLast = changes.bytes < archivedPieceBytes;
            if (!isLast) return "stop";
            last = indexOfArchiveRecord(key);
            changes.add(changeIn(value, last, tableId));
          }
          return undefined;
        },
        () => resolve({ changes, through: isLast ? through : last, isLast }),
      ),
    );
  }

  #areItemsDue(): boolean {
    const {
      archive: { items, bytesSince, settled, firstSnapshot },
      streams,
    } = this.#state;
    if (firstSnapshot?.time !== undefined) return !buggify("a first snapshot is archived late");
    if (firstSnapshot !== undefined || streams.isRetired === true) return false;
    if (items === undefined || bytesSince >= Math.max(items.bytes, changesBetweenItemsMin)) return true;
    if (bytesSince === 0) return settled - items.time >= unchangedItemsLastMs;
    return buggify("items are archived anew") || this.#now() - items.time >= itemsLastMs;
  }

  async #archiveItems(deps: ArchiveDeps, table: string, job: Job): Promise<void> {
    const { firstSnapshot } = this.#state.archive;
    if (firstSnapshot === undefined && !(await this.#haveEarlierWritesEnded())) return;
    await reserved(job, pieceMemoryBytes);
    if (job.isOver) return;
    // This runs synchronously, because the next entry may be applied right after and would be missing from the
    // snapshot.
    const captured = await this.#visible(() => ({
      descriptor: this.#state.descriptor,
      time: this.#state.changeClock.now,
      index: this.#applied(),
      snapshot: this.#deps.engine.snapshot(),
      isFirst: this.#state.archive.firstSnapshot !== undefined,
      isRecorded: this.#state.archive.isOpen && this.#state.streams.isRetired !== true,
    }));
    if (captured === undefined) return;
    const { descriptor, time, index, snapshot, isFirst, isRecorded } = captured;
    const asOfOpening = firstSnapshot && { ...firstSnapshot, writer: descriptor };
    const object: ItemsObject = { ...rangeOf(descriptor), index, time, ...asOfOpening };
    let bytes: number | undefined;
    try {
      // The period may have been closed meanwhile, which deletes the before images.
      if (job.isOver || isFirst !== (firstSnapshot !== undefined)) return;
      // A deleted table keeps its items only for a first snapshot, and changes in a closed period have no timestamps.
      if (!isFirst && !isRecorded) return;
      const expectedBytes = this.#state.statistics.bytes;
      bytes = await uploadItems({ deps, job, table, object, descriptor, snapshot, isFirst, expectedBytes });
    } finally {
      snapshot.close();
    }
    if (bytes !== undefined && !job.isOver) await this.#propose(() => ({ kind: "items", time: object.time, bytes }));
  }

  #now(): number {
    return timestampNow(this.#deps, this.#state);
  }

  /** Returns the last applied index. The replica state counts only non-empty entries applied since it was loaded. */
  #applied(): number {
    const {
      appliedIndex,
      descriptor: { partition },
    } = this.#state;
    return Math.max(appliedIndex, this.#deps.host.status(partition)?.applied ?? 0);
  }

  /** Returns true if this replica no longer leads in `term`, or the table is deleted. */
  #isOver(term: number): boolean {
    return this.#state.readyTerm !== term || this.#deps.findTable(this.#state.descriptor.tableId) === undefined;
  }

  /** Calls `read` once every applied entry is visible in the engine. Returns undefined if the term ends first. */
  #visible<Result>(read: () => Result): Promise<Result | undefined> {
    return new Promise((resolve) => {
      const end = (): void => resolve(undefined);
      this.#waits.add(end);
      this.#state.whenVisible(() => {
        if (this.#waits.delete(end)) resolve(read());
      });
    });
  }

  #propose(work: () => ArchiveWork): Promise<boolean> {
    const task = ownTask(this.#state.descriptor, [], () => ({ ...nothingToDo({}), archiveWork: work() }));
    return new Promise((resolve) =>
      this.#writes.submitTask(task, ({ status }) => {
        if (status === "ok") this.#deps.changed();
        resolve(status === "ok");
      }),
    );
  }
}

function rangeOf({ partition, epoch, firstToken, lastToken }: ArchivedRange): ArchivedRange {
  return { partition, epoch, firstToken, lastToken };
}

function changeIn(entry: Uint8Array, index: number, tableId: number): ArchivedChange {
  const { archiveWork, effects } = decodeEntry(entry);
  const effect = changedItem(effects, tableId);
  assert(effect !== undefined && archiveWork?.kind === "change", "the record of a change without a change");
  const key = effect.key.subarray(tablePrefixBytes);
  return { index, time: archiveWork.time, key, value: effect.kind === "put" ? effect.value : undefined };
}
