// The plan that an operation's `parse` returns to the router: which commands (validated internal requests) to send
// where, and how to build the response from their outcomes (results). `reply` returns the JSON text of the response
// body, or throws the DynamoDbException for an outcome. Plans live for one request and hold no state: `next` and
// `reply` receive all outcomes so far.
import type { TableCommand, TableCommandOutcome } from "@azimuth/model/table-commands.ts";
import type {
  Outcome,
  ParseContext,
  PointReadCommand,
  RangeReadCommand,
  StreamReadCommand,
  Token,
  WriteCommand,
} from "./operation.ts";
import type { TransferPlan } from "./transfers/transfer-plan.ts";
import type { TransactGetPlan, TransactWritePlan } from "./transact-plan.ts";

export interface RouterOperation {
  readonly name: string;
  /**
   * Returns the table names or ARNs in the unvalidated request, so that the router can look up those that its cached
   * cluster map lacks.
   */
  tableNames(input: unknown): readonly string[];
  /** Throws the exact DynamoDbException for an invalid request. */
  parse(input: unknown, context: ParseContext): Plan;
}

export type Plan =
  | WritePlan
  | PointReadPlan
  | RangeReadPlan
  | SearchPlan
  | StreamReadPlan
  | BatchPlan
  | ControlPlan
  | TransactWritePlan
  | TransactGetPlan
  | TransferPlan;

export interface WritePlan {
  readonly kind: "write";
  readonly command: WriteCommand;
  reply(outcome: Outcome): string;
}

export interface PointReadPlan {
  readonly kind: "point-read";
  readonly command: PointReadCommand;
  reply(outcome: Outcome): string;
}

/**
 * A page of a Query or Scan. The router sends `command`, and then each command that `next` returns, to the partition
 * that holds the command's token (a partition key hash). Then it calls `reply` with the outcomes in order.
 */
export interface RangeReadPlan {
  readonly kind: "range-read";
  readonly command: RangeReadCommand;
  /**
   * Returns the next command, or undefined if the page is complete. `lastToken` is the last token of the partition that
   * returned the last outcome, as the router knew it when it sent the command. The request's epoch (the version of the
   * partition's token range) guarantees that the node had the same view.
   */
  next(outcomes: readonly Outcome[], lastToken: Token): RangeReadCommand | undefined;
  reply(outcomes: readonly Outcome[]): string;
}

/** Like a RangeReadPlan, but the commands that go from partition to partition read a table's stream. */
export interface StreamReadPlan {
  readonly kind: "stream-read";
  readonly command: StreamReadCommand;
  /** The stream whose records are read, as metrics name it. Absent: the command reads no records. */
  readonly recordsOf?: { readonly TableName: string; readonly StreamLabel: string };
  next(outcomes: readonly Outcome[], lastToken: Token): StreamReadCommand | undefined;
  reply(outcomes: readonly Outcome[]): string;
}

/**
 * A search for the nearest vectors of an index. The router sends `command` to the partition of its token, or to all
 * partitions of the index at once, each for its own range. Then it calls `reply` with the outcomes in any order.
 */
export interface SearchPlan {
  readonly kind: "search";
  readonly command: RangeReadCommand;
  /** Whether the command goes to all partitions of the index. */
  readonly isEverywhere: boolean;
  reply(outcomes: readonly Outcome[]): string;
}

/** One item operation of a batch. */
export interface BatchPart {
  readonly kind: "write" | "point-read";
  readonly command: WriteCommand | PointReadCommand;
  /** The part's index in the request, if that may differ from its index among the parts. */
  readonly place?: number;
}

export type PartResult =
  | { readonly outcome: Outcome }
  | { readonly failed: "unavailable" }
  /** `refused` is the throttling error. */
  | { readonly failed: "throttled"; readonly refused?: Outcome["refused"] };

/** Parts are independent and in any order; results are in the order of the parts. */
export interface BatchPlan {
  readonly kind: "batch";
  readonly parts: readonly BatchPart[];
  /** Failed parts become unprocessed keys or items. Throws if none succeeded. */
  reply(results: readonly PartResult[]): string;
}

/** A table operation, executed by the control plane (the Raft group that stores the cluster's metadata). */
export interface ControlPlan {
  readonly kind: "control";
  readonly authorizeReplicas?: ParseContext["authorizeReplicas"];
  readonly authorizeSource?: ParseContext["authorizeSource"];
  readonly authorizeSourceKey?: ParseContext["authorizeSourceKey"];
  readonly command: TableCommand;
  /** Returns a read that the router sends before it responds, for an outcome that will shortly be more complete. */
  followUp?(outcome: TableCommandOutcome): FollowUp | undefined;
  reply(outcome: TableCommandOutcome): string;
}

export interface FollowUp {
  readonly command: TableCommand;
  readonly afterMs: number;
}
