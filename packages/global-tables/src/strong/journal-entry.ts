// The entries of a journal, the Raft log that orders all writes to a strongly consistent table. The leader decides
// conflicts before it appends (conflict-index.ts), so every committed write takes effect, in every region. The first
// committed entry with a proposal's id is that proposal's result.
import type { Outcome } from "@azimuth/operations/operation.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";

export type JournalEntry = WriteEntry | RejectionEntry | BarrierEntry | CloseEntry;

/** A write. Its index in the journal is the `time` of the item's new version. */
export interface WriteEntry {
  readonly kind: "write";
  readonly id: string;
  /** The region of the writer. */
  readonly region: string;
  /** ItemPosition.key. */
  readonly key: Uint8Array;
  /** The encoded item, or null for a deletion. */
  readonly item: Uint8Array | null;
  /** The request's idempotency token and its outcome, which a retry of the request receives. */
  readonly requestToken: Uint8Array;
  readonly outcome: Outcome;
}

/** The result of a proposed write that was evaluated on an outdated item. That proposal never takes effect. */
export interface RejectionEntry {
  readonly kind: "rejection";
  readonly id: string;
  /** The region of the newer write. Absent if the proposal is older than the leader's log. */
  readonly by?: string;
  /** Whether the newer write was still uncommitted, and so concurrent with the rejected one. */
  readonly isConcurrent: boolean;
}

/** An entry without effect. A region that has applied it has every write that was acknowledged before its proposal. */
export interface BarrierEntry {
  readonly kind: "barrier";
  readonly id: string;
}

/** The last entry with content in the journal of a global table that is being dissolved. */
export interface CloseEntry {
  readonly kind: "close";
  readonly id: string;
  /** The region that keeps its table. */
  readonly region: string;
}

export interface Proposal {
  readonly entry: WriteEntry | BarrierEntry | CloseEntry;
  /** For a write: it was evaluated on the item as of this index. */
  readonly seen: number;
}

export function encodeEntry(entry: JournalEntry): Uint8Array {
  // The encoder returns a slice of a larger buffer, which the log would keep alive.
  return new Uint8Array(encodeBody(entry));
}

/** Returns undefined for the empty entry with which a leader begins its term. */
export function decodeEntry(data: Uint8Array): JournalEntry | undefined {
  return data.length === 0 ? undefined : decodeBody<JournalEntry>(data);
}
