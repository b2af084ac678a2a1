// The leader's part in reads that must take account of transactions.
//
// A strong read of an item that a transaction holds asks the ledger (the system table of transaction states) for its
// outcome. Once a transaction is committed, no strong read may return the value before it, even if the commit has not
// reached this partition yet.
//
// A transactional read (TransactGetItems) reads every item (step "look"), then verifies that none has changed since, so
// all values were current at one point in time between the two steps. For that the leader watches the item from before
// it reads it: any entry that touches item or lock invalidates the watch, and so does a change of leader. Each of the
// two steps is confirmed by ReadIndex like every strong read.
import type { Outcome, PointReadCommand } from "@azimuth/operations/operation.ts";
import { wholeKey } from "@azimuth/storage/keys/item-key.ts";
import { lockKey } from "@azimuth/storage/keys/lock-key.ts";
import type { PartitionDeps } from "../deps.ts";
import type { ReplicaState } from "../replica-state.ts";
import { watchesMax } from "./read-watches.ts";
import { committedItem, decodeLock, type Lock } from "./transaction-locks.ts";

export interface TransactionReadCommand extends PointReadCommand {
  readonly operation: "TransactionRead";
  readonly step: "look" | "verify";
  /** A unique name for this read of this item. */
  readonly watch: string;
  /** The read to execute. */
  readonly part: PointReadCommand;
}

export function isTransactionRead(command: { readonly operation: string }): command is TransactionReadCommand {
  return command.operation === "TransactionRead";
}

/** Outcome of a verification. */
export interface VerifiedOutcome extends Outcome {
  readonly unchanged: boolean;
}

type Found = (stored: Uint8Array | undefined) => void;

export interface LockedReads {
  /** Reads an item once leadership is confirmed; calls `undecided` if a transaction's outcome cannot be learned. */
  read(command: PointReadCommand, found: Found, again: () => void, undecided: () => void): void;
  /** Reads an item for a transactional read; calls `locked` if another transaction holds it. */
  look(command: TransactionReadCommand, found: Found, locked: () => void): void;
}

export function createLockedReads(deps: PartitionDeps, state: ReplicaState): LockedReads {
  /** Runs (transaction attempts) that the ledger no longer knows but whose locks were still here when last checked. */
  const ended = new Set<string>();

  function itemKeyOf({ tableId, position }: PointReadCommand): Uint8Array {
    return wholeKey(tableId, position.key);
  }

  /** Reads the lock before the item: if the lock is gone, the item shows what the commit wrote. */
  function withLock(itemKey: Uint8Array, done: (lock: Lock | undefined) => void): void {
    if (!state.locks.inUse) return done(undefined);
    deps.engine.get([lockKey(itemKey)], ([stored]) => done(stored && decodeLock(stored)));
  }

  function fetch(itemKey: Uint8Array, found: Found): void {
    deps.engine.get([itemKey], ([stored]) => found(stored));
  }

  return {
    read(command, found, again, undecided) {
      const itemKey = itemKeyOf(command);
      withLock(itemKey, (lock) => {
        if (lock === undefined || ended.has(lock.run)) return fetch(itemKey, found);
        deps.transactions.stateOf(lock, (runState) => {
          if (runState === "unknown") return undecided();
          if (runState === "pending") return fetch(itemKey, found);
          if (runState === "committed") return afterCommit(lock, itemKey, found);
          // The run was aborted, or committed and applied here by now, so read again. A lock that is still there then
          // belongs to a run that ended without it.
          if (ended.size >= watchesMax) ended.clear();
          ended.add(lock.run);
          again();
        });
      });
    },
    look(command, found, locked) {
      const itemKey = itemKeyOf(command);
      withLock(itemKey, (lock) => (lock === undefined ? fetch(itemKey, found) : locked()));
    },
  };

  function afterCommit(lock: Lock, itemKey: Uint8Array, found: Found): void {
    const after = committedItem(lock);
    if (after === undefined) return fetch(itemKey, found);
    found(after ?? undefined);
  }
}
