// Deletes expired items, on the partition's leader. The storage node runs a sweep once per interval. A leader's first
// sweep reads every item, and later ones only the segments in which something is due (expiry-segments.ts). Each
// deletion is evaluated against the current state of the item, so that an item whose TTL was extended meanwhile stays.
// The replicas of a global table take turns (global/expiry-turns.ts).
//
// An item has expired when the table's TTL attribute is a number of seconds since 1970 that is past, but not by more
// than five years (then it is treated as malformed, as DynamoDB does).
import { probe } from "@azimuth/foundation/probe.ts";
import { decodeAttribute } from "@azimuth/model/item-codec.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { KeyValue } from "@azimuth/storage/engine.ts";
import { lockKey } from "@azimuth/storage/keys/lock-key.ts";
import { versionKey } from "@azimuth/storage/keys/version-key.ts";
import type { PartitionDeps } from "./deps.ts";
import { ExpirySegments } from "./expiry-segments.ts";
import { ExpiryTurns } from "./global/expiry-turns.ts";
import { storedVersion } from "./global/item-versions.ts";
import { sweepChunkBytes, sweepItemsMax } from "./limits.ts";
import type { ReplicaState } from "./replica-state.ts";
import { sweepItems } from "./sweep.ts";
import { collectionKeyOf, followDecision } from "./writes/item-changes.ts";
import type { WritePath } from "./writes/write-path.ts";
import { nothingToDo, ownTask, type WriteTask } from "./writes/write-task.ts";
import { isKeyOfTable, partitionRange, tablePrefixBytes } from "@azimuth/storage/keys/item-key.ts";

const fiveYearsMs = 5 * 365 * 24 * 60 * 60_000;
const segmentsPerChunkMax = 8;

/** What one leader has learnt about the expiry times in one range. */
interface Knowledge {
  /** The term, the epoch and the attribute for which it holds. */
  readonly basis: string;
  readonly attribute: string;
  readonly segments: ExpirySegments;
  /** If the clock is set back to before this time, an item that was too old to expire may be due. */
  dueAgainBefore: number;
}

export class TimeToLive {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  readonly #turns: ExpiryTurns;
  #sweeping = false;
  #known: Knowledge | undefined;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
    this.#turns = new ExpiryTurns(deps.clock);
  }

  /** Sweeps the items that may be due. Does nothing on followers, without TTL, and while a sweep is running. */
  sweep(): void {
    const { descriptor, readyTerm } = this.#state;
    const table = this.#deps.findTable(descriptor.tableId);
    if (table !== undefined) this.#turns.advance(table);
    if (this.#sweeping) return;
    if (readyTerm === 0 || typeof table?.timeToLive !== "string" || table.tableId !== descriptor.tableId) {
      this.#known = undefined;
      this.#state.onWritten = undefined;
      return;
    }
    this.#sweeping = true;
    this.#sweepFrom(table, this.#currentKnowledge(table.timeToLive), new Uint8Array(0));
  }

  /** Starts anew if the segments may be wrong, or if deletions have left too many of them. */
  #currentKnowledge(attribute: string): Knowledge {
    const { descriptor, readyTerm, statistics } = this.#state;
    const { tableId, firstToken, lastToken, epoch } = descriptor;
    const now = this.#deps.clock.wallNow();
    const basis = `${readyTerm} ${epoch} ${attribute}`;
    const chunks = 1 + statistics.items / sweepItemsMax + statistics.bytes / sweepChunkBytes;
    const old = this.#known;
    if (old?.basis === basis && now >= old.dueAgainBefore && old.segments.count <= segmentsPerChunkMax * chunks)
      return old;
    const segments = new ExpirySegments(partitionRange(tableId, firstToken, lastToken));
    const known = { basis, attribute, segments, dueAgainBefore: -Infinity };
    this.#state.onWritten = (effects) => {
      for (const effect of effects) {
        if (effect.kind !== "put" || !isKeyOfTable(effect.key, tableId)) continue;
        segments.note(effect.key, this.#dueTime(known, effect.value));
      }
    };
    return (this.#known = known);
  }

  #sweepFrom(table: TableDefinition, known: Knowledge, from: Uint8Array): void {
    const { segments } = known;
    const range = segments.takeDue(from, this.#deps.clock.wallNow());
    if (range === undefined) return void (this.#sweeping = false);
    // A chunk is noted only when its segment has been divided from the next, which would inherit its bound.
    let previous = { key: range.start, earliest: Infinity };
    let due = new Set<Uint8Array>();
    sweepItems(this.#deps, this.#state, this.#writes, {
      kind: "expiry",
      range,
      changesItems: true,
      read: (chunk) => {
        const { key } = chunk[0] as KeyValue;
        if (previous.key !== range.start) segments.divide(key);
        segments.note(previous.key, previous.earliest);
        const times = chunk.map(({ value }) => this.#dueTime(known, value));
        const now = this.#deps.clock.wallNow();
        due = new Set(chunk.filter((_, at) => (times[at] as number) <= now).map((pair) => pair.key));
        previous = { key, earliest: Math.min(...times) };
      },
      taskOf: (key) => (due.has(key) ? this.#deletion(table, key) : undefined),
      succeeded: ({ isDeleted }) => {
        if (isDeleted === true) this.#deps.expired?.(table);
      },
      done: (complete) => {
        segments.note(previous.key, previous.earliest);
        if (complete) return this.#sweepFrom(table, known, range.end);
        this.#known = undefined;
        this.#sweeping = false;
      },
    });
  }

  /** Returns when an item is due, or Infinity if it will never be. */
  #dueTime(known: Knowledge, item: Uint8Array): number {
    const time = expiryTimeOf(known.attribute, item);
    if (time >= this.#deps.clock.wallNow() - fiveYearsMs) return time;
    known.dueAgainBefore = Math.max(known.dueAgainBefore, time + fiveYearsMs + 1);
    return Infinity;
  }

  #deletion(table: TableDefinition, key: Uint8Array): WriteTask {
    const collection = collectionKeyOf(table, key.subarray(tablePrefixBytes));
    const keys = collection === undefined ? [key] : [key, collection];
    if (table.global !== undefined) keys.push(versionKey(key));
    const task = ownTask(this.#state.descriptor, keys, (lookup, current) => {
      const item = lookup(key);
      if (item === undefined) return nothingToDo({});
      if (!hasExpired(current, item, this.#deps.clock.wallNow())) {
        probe("an item that was to expire had been prolonged");
        return nothingToDo({});
      }
      if (table.global !== undefined) {
        const { version } = storedVersion(this.#state.global, item, lookup(versionKey(key)))!;
        const isOwnTurn = this.#turns.isDue(table.global, version, (time) => hasExpired(current, item, time));
        if (!isOwnTurn) return nothingToDo({});
      }
      // An item that a transaction holds is left to the next sweep.
      if (lookup(lockKey(key)) !== undefined) return nothingToDo({});
      probe("an expired item was deleted");
      const decision = { after: null, outcome: { isDeleted: true } };
      return followDecision(current, { key, collection, before: item }, decision, lookup);
    });
    return { ...task, isExpiry: true };
  }
}

export function hasExpired(table: TableDefinition, item: Uint8Array, nowMs: number): boolean {
  if (typeof table.timeToLive !== "string") return false;
  const time = expiryTimeOf(table.timeToLive, item);
  return time <= nowMs && time >= nowMs - fiveYearsMs;
}

/** Returns milliseconds since 1970, or Infinity if the attribute is not a number. */
function expiryTimeOf(attribute: string, item: Uint8Array): number {
  const value = decodeAttribute(item, attribute);
  return value?.type === "N" ? 1000 * Number(value.value) : Infinity;
}
