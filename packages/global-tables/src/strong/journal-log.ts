// The durable part of a journal's log, in memory. The voter adds entries once journal-store.ts has stored them.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Entry, LogView } from "@azimuth/raft/types.ts";
import { decodeEntry, type JournalEntry } from "./journal-entry.ts";
import { entryOverheadBytes } from "./limits.ts";

/** The index and term of the last entry that was removed from the front of a log. */
export interface LogStart {
  readonly index: number;
  readonly term: number;
}

interface Held {
  readonly entry: Entry;
  readonly content: JournalEntry | undefined;
  /** The size of all entries up to and including this one. */
  readonly totalBytes: number;
}

export class JournalLog implements LogView {
  #start: LogStart;
  #startBytes = 0;
  #held: Held[] = [];

  constructor(start: LogStart) {
    this.#start = start;
  }

  start(): LogStart {
    return this.#start;
  }

  firstIndex(): number {
    return this.#start.index + 1;
  }

  lastIndex(): number {
    return this.#start.index + this.#held.length;
  }

  term(index: number): number | undefined {
    return index === this.#start.index ? this.#start.term : this.#at(index)?.entry.term;
  }

  entries(low: number, high: number, maxBytes: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let index = low, bytes = 0; index < high; index++) {
      const entry = this.#at(index)?.entry;
      assert(entry !== undefined, "an entry outside the log was read");
      bytes += entry.data.length;
      if (bytes > maxBytes && entries.length > 0) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Returns undefined for an empty entry, and for an index outside the log. */
  contentAt(index: number): JournalEntry | undefined {
    return this.#at(index)?.content;
  }

  /** Returns the size of the entries in (after, through]. */
  bytesBetween(after: number, through: number): number {
    return this.#bytesThrough(through) - this.#bytesThrough(after);
  }

  /** Appends entries. Each replaces the entry at its index, and all later ones. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assert(entry.index <= this.lastIndex() + 1, "the log would have a gap");
      this.#held.length = Math.max(0, entry.index - this.firstIndex());
      if (entry.index < this.firstIndex()) continue;
      const totalBytes = this.#bytesThrough(this.lastIndex()) + entry.data.length + entryOverheadBytes;
      this.#held.push({ entry, content: decodeEntry(entry.data), totalBytes });
    }
  }

  /** Removes the entries up to and including `index`. */
  compact(index: number): void {
    const last = this.#at(index);
    assert(last !== undefined, "the log was compacted beyond its end");
    this.#held = this.#held.slice(index - this.#start.index);
    this.#start = { index, term: last.entry.term };
    this.#startBytes = last.totalBytes;
  }

  /** Removes all entries. */
  reset(start: LogStart): void {
    this.#held = [];
    this.#start = start;
  }

  #at(index: number): Held | undefined {
    return this.#held[index - this.firstIndex()];
  }

  #bytesThrough(index: number): number {
    return this.#at(Math.min(index, this.lastIndex()))?.totalBytes ?? this.#startBytes;
  }
}
