// Decides what a journal's leader appends for a proposal. A write is appended only if the log has no write to its item
// after the one that it was evaluated on; otherwise a rejection is appended.
//
// A proposal may arrive any number of times, at any leader, and at most one copy takes effect. A leader that has the
// result of an earlier copy in its log ignores the proposal. A leader that has compacted that result rejects it,
// because the proposal is then older than its log.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { JournalEntry, Proposal } from "./journal-entry.ts";
import type { JournalLog } from "./journal-log.ts";

interface LastWrite {
  readonly index: number;
  readonly region: string;
}

export class ConflictIndex {
  /** The term in which this leader leads. */
  readonly term: number;
  /** Both maps are in the order of the log. */
  readonly #lastWriteByKey = new Map<string, LastWrite>();
  readonly #indexById = new Map<string, number>();
  /** The last index before this leader's own writes. */
  readonly #inherited: number;
  #start: number;
  #isClosed = false;

  /** `log` must hold every entry of earlier terms, as it does at a leader. */
  constructor(log: JournalLog, term: number) {
    this.term = term;
    this.#start = log.start().index;
    this.#inherited = log.lastIndex();
    for (let index = log.firstIndex(); index <= log.lastIndex(); index++) {
      const entry = log.contentAt(index);
      if (entry !== undefined) this.appended(entry, index);
    }
  }

  /** Returns the entry to append, if any. `committed` is the leader's commit index. */
  decide({ entry, seen }: Proposal, committed: number): JournalEntry | undefined {
    const { id } = entry;
    if (this.#isClosed || this.#indexById.has(id)) return undefined;
    if (entry.kind !== "write") return entry;
    if (seen < this.#start) return { kind: "rejection", id, isConcurrent: false };
    const last = this.#lastWriteByKey.get(toHex(entry.key));
    if (last === undefined || last.index <= seen) return entry;
    // An earlier leader may have committed an inherited entry without this one knowing.
    const isConcurrent = last.index > Math.max(committed, this.#inherited);
    return { kind: "rejection", id, by: last.region, isConcurrent };
  }

  appended(entry: JournalEntry, index: number): void {
    if (!this.#indexById.has(entry.id)) this.#indexById.set(entry.id, index);
    if (entry.kind === "close") this.#isClosed = true;
    if (entry.kind !== "write") return;
    const key = toHex(entry.key);
    this.#lastWriteByKey.delete(key);
    this.#lastWriteByKey.set(key, { index, region: entry.region });
  }

  /** Forgets the entries up to and including `start`. */
  compacted(start: number): void {
    this.#start = start;
    for (const [id, index] of this.#indexById) {
      if (index > start) break;
      this.#indexById.delete(id);
    }
    for (const [key, { index }] of this.#lastWriteByKey) {
      if (index > start) break;
      this.#lastWriteByKey.delete(key);
    }
  }
}
