// The plan that a transaction's `parse` returns to the router: its parts, each a command on one item, and how to build
// the response from their outcomes. The parts of a write are executed atomically
// (packages/partition/src/transactions/transaction-coordinator.ts); those of a read see one point in time
// (transaction-reader.ts).
import type { Outcome, PointReadCommand, WriteCommand } from "./operation.ts";

export interface TransactWritePlan {
  readonly kind: "transact-write";
  /** The commands in request order. No two are on the same item. */
  readonly parts: readonly WriteCommand[];
  /** ClientRequestToken: requests that carry the same one are one transaction. */
  readonly clientToken: string | undefined;
  /** A hash of the transaction's content, to detect a different request with the same token. */
  readonly payloadHash: string;
  reply(result: TransactWriteResult): string;
}

/** The outcome of one part, such as its consumed units. It is stored for retries of the request. */
export interface PartOutcome extends Outcome {
  readonly units: number;
  /** The larger of the item's sizes before and after the write. A retry is charged for reading this size. */
  readonly itemBytes: number;
}

export type TransactWriteResult =
  /**
   * `answers` has each part's outcome. `replayed` is set if an earlier request with this token executed the
   * transaction.
   */
  | { readonly kind: "done"; readonly answers: readonly PartOutcome[]; readonly replayed: boolean }
  /** Nothing was written. `refusals` has each part's error in order, or undefined for a part without one. */
  | { readonly kind: "cancelled"; readonly refusals: readonly Outcome["refused"][] }
  /** An earlier request with this token is still running. */
  | { readonly kind: "in-progress" }
  /** The token was already used for a request with other content. */
  | { readonly kind: "mismatch" };

export interface TransactGetPlan {
  readonly kind: "transact-get";
  readonly parts: readonly PointReadCommand[];
  reply(result: TransactGetResult): string;
}

export type TransactGetResult =
  | { readonly kind: "done"; readonly outcomes: readonly Outcome[] }
  | { readonly kind: "cancelled"; readonly refusals: readonly Outcome["refused"][] };

/** The error for a write to an item, or a transactional read of it, while a transaction has locked it. */
export const conflictError = {
  type: "TransactionConflictException",
  message: "Transaction is ongoing for the item",
} as const;
