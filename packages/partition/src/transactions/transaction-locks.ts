// The locks of transactions in this partition: one per item, made by a prepare and removed by a commit or abort
// (transaction-writes.ts). Locks are replicated and stored like items, in a separate keyspace. They are few and
// often looked up, so every replica also keeps them in memory, as of the entries it has applied. Locks that the leader
// has proposed but not applied are in its overlay (writes/overlay.ts), as items are.
import { assert } from "@azimuth/foundation/assert.ts";
import { bytesName, toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { Decision } from "@azimuth/operations/operation.ts";
import { conflictError, type PartOutcome } from "@azimuth/operations/transact-plan.ts";
import { isPast } from "@azimuth/placement/boundary.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Plain } from "@azimuth/rpc/messages.ts";
import { isLockKey, lockKey } from "@azimuth/storage/keys/lock-key.ts";
import type { EntryEffect } from "../entry-codec.ts";
import type { Lookup } from "../writes/write-task.ts";
import { tablePrefixBytes } from "@azimuth/storage/keys/item-key.ts";

export interface Lock {
  /**
   * The transaction's id, 16 bytes. With `ledger`, the id of the ledger's table, it locates the ledger record, which
   * says whether the transaction committed.
   */
  readonly id: Uint8Array;
  /** The id of this attempt to execute the transaction. */
  readonly run: string;
  readonly ledger: number;
  /** The transaction's priority in conflicts: the smaller string is the older transaction. */
  readonly age: string;
  /** The coordinator's timeout, if longer than coordinatorMs. The name is part of the stored format. */
  readonly patienceMs?: number | undefined;
  /** What a commit does to the item (`committedItem`): one effect at most. */
  readonly effects: readonly LockedEffect[];
  /** The result of the transaction's action on this item. */
  readonly answer: PartOutcome;
  /** A lower bound on the change's archive timestamp. Absent if archiving was off when the lock was made. */
  readonly since?: number;
}

/** An effect kept in a lock. Keys do not include the table's prefix. */
type LockedEffect =
  | { readonly kind: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly kind: "delete"; readonly key: Uint8Array };

export interface HeldLock {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** When this replica first saw the lock, by this process's clock. */
  readonly seenAt: number;
}

export class LockTable {
  readonly #clock: Clock;
  readonly #held = new Map<string, HeldLock>();
  #used = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#held.size;
  }

  /** False until a transaction reaches this replica; until then, reads need not check for locks. */
  get inUse(): boolean {
    return this.#used;
  }

  /** Records that a prepare is about to be decided here. */
  noteUse(): void {
    this.#used = true;
  }

  /** Returns the lock stored under a lock key, as of the entries that this replica has applied. */
  get(key: Uint8Array): Uint8Array | undefined {
    return this.#held.size === 0 ? undefined : this.#held.get(bytesName(key))?.value;
  }

  /** Must be called with every applied effect. */
  applied(effect: EntryEffect): void {
    if (!isLockKey(effect.key)) return;
    if (effect.kind === "delete") this.#held.delete(bytesName(effect.key));
    else this.#hold(effect.key, effect.value);
  }

  /** Adds the locks stored in the engine, when the state is loaded. */
  load(pairs: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[]): void {
    for (const { key, value } of pairs) this.#hold(key, value);
  }

  clear(): void {
    this.#held.clear();
  }

  /** Drops the locks beyond the range's new last token (key hash), which belong to another partition. */
  keepThrough(lastToken: string): void {
    for (const [name, { key }] of this.#held) {
      if (isPast(toHex(key.subarray(tablePrefixBytes)), lastToken)) this.#held.delete(name);
    }
  }

  all(): Iterable<HeldLock> {
    return this.#held.values();
  }

  #hold(key: Uint8Array, value: Uint8Array): void {
    this.#used = true;
    const held = { key: Uint8Array.from(key), value: Uint8Array.from(value), seenAt: this.#clock.now() };
    this.#held.set(bytesName(key), held);
  }
}

/** Throws a conflict if a transaction holds the item. `itemKey` is a full engine key. */
export function rejectLocked(lookup: Lookup, itemKey: Uint8Array): void {
  if (lookup(lockKey(itemKey)) === undefined) return;
  throw new DynamoDbException(conflictError.type, conflictError.message);
}

/** Returns a decision's effects on an item, in the form that a lock keeps. */
export function lockedEffects(key: Uint8Array, after: Decision["after"]): readonly LockedEffect[] {
  if (after === undefined) return [];
  return [after === null ? { kind: "delete", key } : { kind: "put", key, value: after }];
}

/** Returns the item after a commit, as in a decision: null if it is deleted, undefined if it is unchanged. */
export function committedItem({ effects }: Lock): Decision["after"] {
  assert(effects.length <= 1, "a part changes at most its own item");
  const [effect] = effects;
  return effect?.kind === "delete" ? null : effect?.value;
}

export function encodeLock(lock: Lock): Uint8Array {
  return encodeBody(lock as unknown as Plain);
}

export function decodeLock(value: Uint8Array): Lock {
  return decodeBody<Lock>(value);
}
