// Reads the node's Raft log back after a restart, and distinguishes a torn tail, which a crash may leave, from damage
// to synced data.
//
// Only one append is ever in flight, so a frame (one append, log-format.ts) with sequence number n proves that all
// before n were synced, as does a segment that begins at n, or the marker that a clean shutdown leaves. Unreadable
// bytes are a torn tail only if they belong to the very last append in the last segment and nothing proves that it was
// synced. A torn tail is truncated. Everything else is damage: of one group, when only that group's section is wrong,
// of all groups when a frame is gone. The damaged groups are reported and quarantined until they are removed; no repair
// is attempted.
import { crc32 } from "node:zlib";
import { ByteReader, ByteWriter } from "@azimuth/foundation/bytes.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { AppendFile, Files } from "./files.ts";
import * as format from "./log-format.ts";
import { StoredGroup, type EntryCache, type Segment, type Slot } from "./log-group.ts";
import { readEntries } from "./log-read.ts";
import { Tombstones } from "./log-tombstones.ts";

export const segmentNamePattern = /^log-[0-9]{12}$/;
export const cleanCloseName = "log-clean-close";

export function segmentName(number: number): string {
  return `log-${String(number).padStart(12, "0")}`;
}

export interface RecoveredLog {
  readonly segments: Segment[];
  readonly groups: Map<number, StoredGroup>;
  readonly tombstones: Tombstones;
  /** Groups whose synced records are damaged, with the reason. */
  readonly corrupted: Map<number, string>;
  /** Why whole records are lost, if they are; entire groups may be lost with them. */
  readonly lostRecords: string | undefined;
  readonly nextSequence: number;
  readonly nextSegmentNumber: number;
  /** Whether a new segment is needed, because the last one ends in damage that must stay visible or is read-only. */
  readonly lastIsClosed: boolean;
}

interface ScannedSegment {
  readonly name: string;
  readonly number: number;
  readonly header: format.SegmentHeader | undefined;
  readonly items: format.Scanned[];
  /** The offset at which the meaningful bytes end. */
  end: number;
  readonly size: number;
}

export function recoverLog(files: Files, cache: EntryCache): RecoveredLog {
  const names = files.list().filter((name) => segmentNamePattern.test(name));
  const replay = new Replay(cache);
  // Only the last two segments can end the log. The others are replayed one at a time, which bounds the memory.
  let earlierSequence = 0;
  for (const name of names.slice(0, -2)) {
    const segment = scanSegment(files, name);
    earlierSequence = Math.max(earlierSequence, latestSequence([segment]));
    replay.segment(segment, files.open(name));
  }
  const scanned = names.slice(-2).map((name) => scanSegment(files, name));
  const syncedByClose = readCleanClose(files);
  cutTornTail(scanned, { syncedByClose, earlierSequence });
  const last = scanned.at(-1);
  if (last !== undefined && last.header === undefined && last.items.length === 0) {
    // The file was created, and the process died before its first append was durable.
    files.remove(last.name);
    scanned.pop();
  } else if (last !== undefined && last.end < last.size) {
    files.truncate(last.name, last.end);
  }
  rewriteLastAppend(files, scanned.at(-1));
  for (const segment of scanned) replay.segment(segment, files.open(segment.name));
  replay.finish(syncedByClose);
  const lastItem = scanned.at(-1)?.items.at(-1);
  return {
    segments: replay.segments,
    groups: replay.buildGroups(),
    tombstones: replay.tombstones,
    corrupted: replay.corrupted,
    lostRecords: replay.lostRecords,
    nextSequence: Math.max(replay.nextSequence, syncedByClose + 1),
    nextSegmentNumber: (scanned.at(-1)?.number ?? 0) + 1,
    lastIsClosed: (lastItem !== undefined && !isWhole(lastItem)) || replay.segments.at(-1)?.file.isReadOnly === true,
  };
}

/** Writes the clean-close marker, which proves that every frame up to `sequence` was synced. */
export function writeCleanClose(files: Files, sequence: number): void {
  const body = new ByteWriter(8).uint64(sequence).finish();
  files.writeAtomically(cleanCloseName, new ByteWriter(12).raw(body).uint32(crc32(body)).finish());
}

function readCleanClose(files: Files): number {
  const content = files.readWhole(cleanCloseName);
  if (content?.length !== 12) return 0;
  const isValid = new ByteReader(content, 8).uint32() === crc32(content.subarray(0, 8));
  return isValid ? new ByteReader(content).uint64() : 0;
}

function scanSegment(files: Files, name: string): ScannedSegment {
  const number = Number(name.slice(4));
  const file = files.open(name);
  const { size } = file;
  const bytes = file.read(0, size);
  const blankFrom = file.blankFrom?.();
  file.close();
  const decoded = format.decodeSegmentHeader(bytes);
  const header = decoded?.header.number === number ? decoded : undefined;
  const { items, end } = format.scanFrames(bytes, header?.end ?? 0, blankFrom);
  return { name, number, header: header?.header, items: [...items], end, size };
}

function isWhole(item: format.Scanned): boolean {
  return item.kind === "frame" && item.whole;
}

/** Removes the torn tail, if there is one, from the last segment. */
function cutTornTail(
  scanned: readonly ScannedSegment[],
  { syncedByClose, earlierSequence }: { readonly syncedByClose: number; readonly earlierSequence: number },
): void {
  const last = scanned.at(-1);
  const tail = last?.items.at(-1);
  if (last === undefined || tail === undefined) return;
  // A file's header is part of its first append: without it that append is torn, even if its frame is intact.
  const isFirst = last.header === undefined && last.items.every((item) => item === tail || item.kind === "damage");
  if (isWhole(tail) && !isFirst) return;
  const seen = Math.max(earlierSequence, latestSequence(scanned, tail));
  // A partly readable frame is torn if its number is above all that are known to be synced. Unreadable bytes came after
  // the latest frame, so they are torn unless the clean-close marker covers a frame that is missing.
  const torn = tail.kind === "frame" ? tail.sequence > Math.max(seen, syncedByClose) : syncedByClose <= seen;
  if (!torn) return;
  probe("a torn write was cut off the log");
  last.items.splice(isFirst ? 0 : -1);
  last.end = tail.offset;
}

/**
 * Makes the last append durable before it is relied on. It may exist only in the page cache, if the previous process
 * exited after a failed sync. A file's header was written with its first frame, and may be all that is left of it.
 */
function rewriteLastAppend(files: Files, last: ScannedSegment | undefined): void {
  if (last === undefined) return;
  const { name, items } = last;
  files.rewrite(name, items.length <= 1 ? 0 : (items.at(-1) as format.Scanned).offset);
}

/** Returns the highest sequence number known from anything but `tail`. */
function latestSequence(scanned: readonly ScannedSegment[], tail?: format.Scanned): number {
  let sequence = 0;
  for (const { header, items } of scanned) {
    if (header !== undefined) sequence = Math.max(sequence, header.firstSequence - 1);
    for (const item of items) {
      if (item.kind === "frame" && item !== tail) sequence = Math.max(sequence, item.sequence);
    }
  }
  return sequence;
}

interface ReplayedGroup {
  readonly replica: number;
  section: format.Section;
  segment: Segment;
  readonly slots: Map<number, Slot>;
  last: number;
}

/** Replays the sections in order. Entries whose predecessors were in deleted segments are dead, or reappear later. */
class Replay {
  readonly segments: Segment[] = [];
  readonly tombstones = new Tombstones();
  readonly corrupted = new Map<number, string>();
  nextSequence = 1;
  readonly #cache: EntryCache;
  readonly #groups = new Map<number, ReplayedGroup>();
  /** Whether a sequence number was seen yet, so that the next one can be checked. */
  #begun = false;
  /** Set once a whole frame is known to be lost: groups seen later without their beginning are damaged too. */
  lostRecords: string | undefined;

  constructor(cache: EntryCache) {
    this.#cache = cache;
  }

  segment(scanned: ScannedSegment, file: AppendFile): void {
    const segment: Segment = { number: scanned.number, file, size: scanned.end, live: 0 };
    this.segments.push(segment);
    if (scanned.header === undefined) this.#damageAll(`the header of ${scanned.name} is damaged`);
    else {
      this.tombstones.addAll(scanned.header.tombstones);
      this.#expect(scanned.header.firstSequence, scanned.name);
    }
    for (const item of scanned.items) {
      if (item.kind === "damage") this.#damageAll(`bytes ${item.offset}…${item.end} of ${scanned.name} are damaged`);
      else this.#frame(item, segment, scanned.name);
    }
  }

  #expect(sequence: number, name: string): void {
    if (this.#begun && sequence !== this.nextSequence) {
      this.#damageAll(`record ${sequence} in ${name} follows ${this.nextSequence - 1}: some are missing`);
    }
    this.#begun = true;
    this.nextSequence = sequence;
  }

  #frame(frame: format.Scanned & { kind: "frame" }, segment: Segment, name: string): void {
    this.#expect(frame.sequence, name);
    this.nextSequence = frame.sequence + 1;
    for (const { group, content } of frame.sections) {
      if (content === undefined) {
        probe("a damaged record was found in the log");
        this.corrupted.set(group, `its part of record ${frame.sequence} in ${name} is damaged`);
      } else this.#section(content.section, content.entries, segment);
    }
  }

  #section(section: format.Section, entries: readonly format.PlacedEntry[], segment: Segment): void {
    const { group, replica } = section;
    if (section.removed) {
      this.tombstones.add(group, replica);
      this.#groups.delete(group);
      this.corrupted.delete(group);
      return;
    }
    let state = section.created ? undefined : this.#groups.get(group);
    if (section.tombstones !== undefined) this.tombstones.addAll(section.tombstones);
    if (section.created) this.corrupted.delete(group);
    else if (state === undefined && this.lostRecords !== undefined) this.#mark(group, this.lostRecords);
    if (section.corrupted !== undefined) this.#mark(group, section.corrupted);
    if (section.corrupted !== undefined && replica === 0) return;
    state ??= { replica, section, segment, slots: new Map(), last: 0 };
    this.#groups.set(group, state);
    deleteBetween(state.slots, section.keptLast + 1, state.last);
    state.last = section.keptLast;
    for (const { index, term, kind, length, offset } of entries) {
      state.slots.set(index, { term, kind, length, segment, offset, checksum: undefined, data: undefined });
      state.last = Math.max(state.last, index);
    }
    deleteBetween(state.slots, state.section.start.index, section.start.index);
    state.section = section;
    state.segment = segment;
  }

  /** Checks that no frame covered by the clean-close marker is missing. */
  finish(syncedByClose: number): void {
    if (syncedByClose >= this.nextSequence) {
      this.#damageAll(`records ${this.nextSequence}…${syncedByClose} are missing at the end of the log`);
    }
  }

  buildGroups(): Map<number, StoredGroup> {
    const built = new Map<number, StoredGroup>();
    for (const [id, state] of this.#groups) {
      const group = new StoredGroup(id, state.replica, this.#cache);
      const { start } = state.section;
      const slots: Slot[] = [];
      for (let index = start.index + 1; index <= state.last; index++) {
        const slot = state.slots.get(index);
        if (slot === undefined) {
          this.#mark(id, `entry ${index} is missing`);
          break;
        }
        slots.push(slot);
      }
      readEntries(slots, (slot, data) => (slot.checksum = crc32(data)));
      group.apply({ ...state.section, keptLast: start.index }, state.segment, start.index + 1, slots);
      built.set(id, group);
    }
    return built;
  }

  #damageAll(reason: string): void {
    this.lostRecords ??= reason;
    for (const group of this.#groups.keys()) this.#mark(group, reason);
  }

  #mark(group: number, reason: string): void {
    if (!this.corrupted.has(group)) this.corrupted.set(group, reason);
  }
}

/** Deletes the keys [from, to], which may span far more than the map holds. */
function deleteBetween(slots: Map<number, Slot>, from: number, to: number): void {
  if (to - from > slots.size) {
    for (const index of slots.keys()) if (index >= from && index <= to) slots.delete(index);
    return;
  }
  for (let index = from; index <= to; index++) slots.delete(index);
}
