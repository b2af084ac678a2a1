// Implements the node's Raft log (contract: log-store.ts) on top of Files. Each append is one synced write, however
// many groups it holds.
//
// An append becomes one frame (log-format.ts) at the end of the last segment; when it is durable, the groups in memory
// adopt it and the caller is notified. A full segment is followed by a new one, whose header is written in the same
// synced write as its first frame: the log never has a hole.
//
// The oldest segment is deleted when nothing in it is live. If idle groups still need it while most of the log is dead,
// their live entries are copied to the end of the log, a little with each append, so that the disk in use stays within
// a few segments of twice what is live.
//
// Invariants: one append at a time; sequence numbers have no gap; segments are deleted oldest first.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Files } from "./files.ts";
import { encodeFrame, encodeSegmentHeader, type EncodedFrame } from "./log-format.ts";
import { EntryCache, StoredGroup, type Segment, type Slot } from "./log-group.ts";
import { emptySection, planWrites, type PlannedSection } from "./log-plan.ts";
import { recoverLog, segmentName, writeCleanClose, type RecoveredLog } from "./log-recovery.ts";
import type { GroupId, GroupLog, GroupWrite, LogStore } from "./log-store.ts";
import type { DeletedGroups } from "./log-tombstones.ts";

const defaultSegmentBytes = 16 * 1024 * 1024;
/** Entries are needed until they are applied and sent. If kept longer, they survive minor garbage collections. */
const defaultCacheBytes = 2 * 1024 * 1024;
/** The size of the buffer that appends reuse; larger appends allocate their own. */
const scratchBytes = 2 * 1024 * 1024;
/** Bytes of live entries that one append copies out of the oldest segment. */
const rewriteBytesPerAppend = 256 * 1024;
/** Live entries are copied out of the oldest segment only when the log has more segments than this. */
const segmentsKeptMin = 3;

export interface LogStoreOptions {
  readonly files: Files;
  readonly log: Logger;
  readonly onFatal: (error: Error) => void;
  readonly segmentBytes?: number;
  /** The limit on entry data kept in memory, over all groups. */
  readonly cacheBytes?: number;
}

/** Opens the log and recovers it; throws if the files cannot be read. */
export function createLogStore(options: LogStoreOptions): LogStore {
  return new Store(options);
}

class Store implements LogStore {
  readonly #options: LogStoreOptions;
  readonly #segmentBytes: number;
  readonly #cache: EntryCache;
  readonly #log: RecoveredLog;
  #nextSequence: number;
  #nextSegmentNumber: number;
  #mustRoll: boolean;
  /** Live entries of the oldest segment that are to be moved: group, then indexes in descending order. */
  #toRewrite: { readonly group: number; readonly indexes: number[] }[] = [];
  /** The dead segments that remain to be deleted, oldest first. The deletion of the first is in progress. */
  readonly #dead: Segment[] = [];
  readonly #scratch = Buffer.allocUnsafeSlow(scratchBytes);
  #inFlight = false;
  #closed = false;
  #appends = 0;

  constructor(options: LogStoreOptions) {
    this.#options = options;
    this.#segmentBytes = options.segmentBytes ?? defaultSegmentBytes;
    this.#cache = new EntryCache(options.cacheBytes ?? defaultCacheBytes, options.onFatal);
    this.#log = recoverLog(options.files, this.#cache);
    this.#nextSequence = this.#log.nextSequence;
    this.#nextSegmentNumber = this.#log.nextSegmentNumber;
    // After damage, a new segment must list the damaged groups before an older segment may be deleted.
    const damaged = this.#log.corrupted.size > 0;
    this.#mustRoll = damaged || this.#log.lastIsClosed || this.#log.segments.length === 0;
    for (const [group, reason] of this.#log.corrupted) {
      options.log.error("synced log records are damaged", { group, reason });
    }
    if (this.lostRecords !== undefined) options.log.error("log records are lost", { reason: this.lostRecords });
    if (!damaged) this.#deleteDeadSegments();
  }

  groups(): readonly GroupLog[] {
    return [...this.#log.groups.values()];
  }

  group(id: GroupId): GroupLog | undefined {
    return this.#log.groups.get(id);
  }

  wasRemoved(group: GroupId, replica: number): boolean {
    return this.#log.tombstones.has(group, replica);
  }

  get tombstoneCount(): number {
    return this.#log.tombstones.size;
  }

  compactTombstones(deleted: DeletedGroups): void {
    for (const group of this.#log.groups.keys()) {
      assert(group >= deleted.below || deleted.except.has(group), `the deleted group ${group} is still in the log`);
    }
    this.#log.tombstones.addDeleted(deleted);
  }

  get corrupted(): readonly { readonly group: GroupId; readonly reason: string }[] {
    return [...this.#log.corrupted].map(([group, reason]) => ({ group, reason }));
  }

  get lostRecords(): string | undefined {
    return this.#log.lostRecords;
  }

  append(writes: readonly GroupWrite[], done: () => void): void {
    assert(!this.#closed, "the log store is closed");
    assert(!this.#inFlight, "an append is in flight");
    this.#inFlight = true;
    const planned = planWrites(writes, {
      group: (id) => this.#log.groups.get(id),
      tombstonesOf: (group) => this.#log.tombstones.of(group),
      isCorrupted: (group) => this.#log.corrupted.has(group),
    });
    const rolls = this.#mustRoll || this.#current().size >= this.#segmentBytes;
    // Rewritten entries come first: they belong to the state before these writes.
    const sections = [...(rolls ? this.#damageNotes() : []), ...this.#takeRewrites(), ...planned];
    const frame = encodeFrame(this.#nextSequence, sections, this.#scratch);
    const header = rolls ? this.#roll() : undefined;
    const segment = this.#current();
    const frameOffset = segment.size + (header?.length ?? 0);
    const parts = header === undefined ? frame.parts : [header, ...frame.parts];
    segment.file.appendSynced(parts, (error) => {
      if (error !== undefined) return this.#options.onFatal(error);
      segment.size = frameOffset + frame.bytes;
      this.#nextSequence++;
      this.#appends++;
      this.#cache.appended();
      this.#apply(sections, frame, segment, frameOffset);
      this.#inFlight = false;
      this.#deleteDeadSegments();
      if (this.#closed) this.#finishClose();
      else done();
    });
  }

  #current(): Segment {
    return this.#log.segments.at(-1) as Segment;
  }

  /** Begins a new segment; returns the header to write before its first frame. */
  #roll(): Uint8Array {
    this.#mustRoll = false;
    const number = this.#nextSegmentNumber++;
    const file = this.#options.files.create(segmentName(number), this.#segmentBytes);
    this.#log.segments.push({ number, file, size: 0, live: 0 });
    return encodeSegmentHeader({ number, firstSequence: this.#nextSequence, tombstones: this.#log.tombstones });
  }

  /**
   * Returns the sections that list the damaged groups. Every segment repeats them, because the damaged bytes are
   * deleted with their own segment.
   */
  #damageNotes(): readonly PlannedSection[] {
    return [...this.#log.corrupted].map(([group, reason]) => {
      const known = this.#log.groups.get(group)?.section(reason);
      return { section: known ?? { ...emptySection, group, corrupted: reason }, entries: [], rewrite: true };
    });
  }

  #apply(sections: readonly PlannedSection[], frame: EncodedFrame, segment: Segment, frameOffset: number): void {
    sections.forEach(({ section, entries, rewrite }, at) => {
      const offsets = frame.dataOffsets[at] as readonly number[];
      const slots = entries.map((entry, i): Slot => {
        const { term, kind, data } = entry;
        const offset = frameOffset + (offsets[i] as number);
        return { term, kind, length: data.length, segment, offset, checksum: undefined, data };
      });
      const { group: id, replica } = section;
      const before = this.#log.groups.get(id);
      if (section.removed) return this.#forget(id, replica);
      // A note on a damaged group of which nothing else is known.
      if (rewrite && before === undefined) return undefined;
      if (section.created) this.#log.corrupted.delete(id);
      const group = section.created || before === undefined ? new StoredGroup(id, replica, this.#cache) : before;
      this.#log.groups.set(id, group);
      return group.apply(section, segment, entries[0]?.index ?? 0, slots);
    });
  }

  #forget(group: number, replica: number): void {
    this.#log.groups.get(group)?.release();
    this.#log.groups.delete(group);
    this.#log.corrupted.delete(group);
    this.#log.tombstones.add(group, replica);
  }

  #deleteDeadSegments(): void {
    const { segments } = this.#log;
    while (segments.length > 1 && (segments[0] as Segment).live === 0) {
      this.#dead.push(segments.shift() as Segment);
      if (this.#dead.length === 1) this.#discardOldest();
      this.#toRewrite = [];
    }
    if (this.#toRewrite.length === 0) this.#planRewrite();
  }

  /** Each deletion is durable before the next begins, so that a power cut leaves no hole in the log. */
  #discardOldest(): void {
    this.#dead[0]?.file.discard((failure) => {
      if (this.#closed) return;
      if (failure !== undefined) return this.#options.onFatal(failure);
      this.#dead.shift();
      this.#discardOldest();
    });
  }

  /** Plans the rewrite of the oldest segment's live entries, when too much of the log is dead. */
  #planRewrite(): void {
    const { segments, groups } = this.#log;
    if (segments.length <= segmentsKeptMin) return;
    let live = 0;
    for (const group of groups.values()) live += group.bytes;
    // An encrypted log begins a segment at every start. Those count as full, or their number would have no limit.
    const bytes = Math.max(this.#bytes(), segments.filter(({ file }) => file.isReadOnly).length * this.#segmentBytes);
    if (bytes <= 2 * live + segmentsKeptMin * this.#segmentBytes) return;
    const oldest = segments[0] as Segment;
    this.#toRewrite = [...groups.values()]
      .map((group) => ({ group: group.group, indexes: group.indexesIn(oldest).toReversed() }))
      .filter(({ group, indexes }) => indexes.length > 0 || groups.get(group)?.hasSectionIn(oldest));
  }

  /** Returns sections that move live entries of the oldest segment to the end of the log. */
  #takeRewrites(): readonly PlannedSection[] {
    const taken: PlannedSection[] = [];
    const oldest = this.#log.segments[0];
    let budget = rewriteBytesPerAppend;
    while (budget > 0 && this.#toRewrite.length > 0) {
      const work = this.#toRewrite.at(-1) as { group: number; indexes: number[] };
      const group = this.#log.groups.get(work.group);
      const moved: number[] = [];
      while (group !== undefined && budget > 0 && work.indexes.length > 0) {
        const index = work.indexes.at(-1) as number;
        const previous = moved.at(-1);
        if (previous !== undefined && index !== previous + 1) break;
        work.indexes.pop();
        const slot = group.slot(index);
        if (slot === undefined || slot.segment !== oldest) continue;
        moved.push(index);
        budget -= slot.length + 16;
      }
      if (group === undefined || work.indexes.length === 0) this.#toRewrite.pop();
      if (group === undefined) continue;
      probe("live records were moved out of an old segment of the log");
      const [low] = moved;
      const entries = low === undefined ? [] : group.entries(low, low + moved.length, Infinity);
      taken.push({ section: group.section(this.#log.corrupted.get(work.group)), entries, rewrite: true });
      budget -= 128;
    }
    return taken;
  }

  #bytes(): number {
    let bytes = 0;
    for (const segment of this.#log.segments) bytes += segment.size;
    return bytes;
  }

  stats(): ReturnType<LogStore["stats"]> {
    const segments = this.#log.segments.length;
    return { bytes: this.#bytes(), segments, syncs: this.#appends, appends: this.#appends };
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (!this.#inFlight) this.#finishClose();
  }

  #finishClose(): void {
    writeCleanClose(this.#options.files, this.#nextSequence - 1);
    for (const { file } of [...this.#dead, ...this.#log.segments]) file.close();
  }
}
