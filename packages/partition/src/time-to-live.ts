// Deletes expired items, on the partition's leader. The storage node runs a sweep once per interval. Each deletion is
// an ordinary write, evaluated against the current state of the item, so that an item whose TTL was extended meanwhile
// stays. The replicas of a global table take turns (global/expiry-turns.ts).
//
// An item has expired when the table's TTL attribute is a number of seconds since 1970 that is past, but not by more
// than five years (then it is treated as malformed, as DynamoDB does).
import { probe } from "@azimuth/foundation/probe.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { lockKey } from "@azimuth/storage/keys/lock-key.ts";
import { versionKey } from "@azimuth/storage/keys/version-key.ts";
import type { PartitionDeps } from "./deps.ts";
import { ExpiryTurns } from "./global/expiry-turns.ts";
import { storedVersion } from "./global/item-versions.ts";
import type { ReplicaState } from "./replica-state.ts";
import { sweepItems } from "./sweep.ts";
import { collectionKeyOf, followDecision } from "./writes/item-changes.ts";
import type { WritePath } from "./writes/write-path.ts";
import { nothingToDo, ownTask, type WriteTask } from "./writes/write-task.ts";
import { tablePrefixBytes } from "@azimuth/storage/keys/item-key.ts";

const fiveYearsSeconds = 5 * 365 * 24 * 60 * 60;

export class TimeToLive {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  readonly #turns: ExpiryTurns;
  #sweeping = false;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
    this.#turns = new ExpiryTurns(deps.clock);
  }

  /** Sweeps the items once. Does nothing on followers, for tables without TTL, and while a sweep is running. */
  sweep(): void {
    const { descriptor, readyTerm } = this.#state;
    const table = this.#deps.findTable(descriptor.tableId);
    if (table !== undefined) this.#turns.advance(table);
    if (readyTerm === 0 || this.#sweeping) return;
    if (table?.timeToLive === undefined || table.timeToLive === null || table.tableId !== descriptor.tableId) return;
    this.#sweeping = true;
    sweepItems(this.#deps, this.#state, this.#writes, {
      taskOf: (key, value) => {
        const isDue = hasExpired(table, value, this.#deps.clock.wallNow());
        return isDue ? this.#deletion(table, key) : undefined;
      },
      succeeded: ({ isDeleted }) => {
        if (isDeleted === true) this.#deps.expired?.(table);
      },
      done: () => {
        this.#sweeping = false;
      },
    });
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
  const value = decodeItem(item).get(table.timeToLive);
  if (value?.type !== "N") return false;
  const seconds = Number(value.value);
  const now = nowMs / 1000;
  return seconds <= now && seconds >= now - fiveYearsSeconds;
}
