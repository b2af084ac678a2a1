// The commands with which a router reads and writes an item of a global table together with its version. No client can
// send them. Partitions execute them (packages/partition, global/).
import type { ItemVersion } from "@azimuth/model/item-version.ts";
import type { ItemPosition, Outcome, PointReadCommand, WriteCommand } from "../operation.ts";

/**
 * Stores an item or a deletion that was decided elsewhere, unless the stored version is as new or newer. It is
 * idempotent, so it needs no request token.
 */
export interface ApplyItemCommand extends WriteCommand {
  readonly operation: "ApplyItem";
  /** GlobalTable.id. */
  readonly globalId: string;
  /** The encoded item; null deletes the item and leaves a tombstone. */
  readonly item: Uint8Array | null;
  readonly version: ItemVersion;
  /** With eventual consistency, the GlobalMember.id of the replica that sends the change. */
  readonly sender?: string | undefined;
}

/** An applied command also has the `units` and `indexUnits` of an ordinary write. */
export interface ApplyItemOutcome extends Outcome {
  /**
   * "rejected": the version is not newer than the stored one, or than the purged tombstones. The command must be
   * repeated after "locked" (a transaction holds the item) and after "not-ready" (the partition does not know this
   * global table or this sender yet).
   */
  readonly state: "applied" | "rejected" | "locked" | "not-ready";
  /** For "applied" and "rejected": the version that was stored before. */
  readonly found?: ItemVersion | null;
}

/**
 * Reads an item or its tombstone. It ignores the locks of transactions, and consumes no capacity. Like the reads of
 * partition-commands.ts, it is retried until the partition knows the global table.
 */
export interface ReadVersionedCommand extends PointReadCommand {
  readonly operation: "ReadVersioned";
  /** GlobalTable.id. */
  readonly globalId: string;
}

export interface VersionedItemOutcome extends Outcome {
  readonly item: Uint8Array | null;
  /** Null if there is neither an item nor a tombstone. */
  readonly version: ItemVersion | null;
  /** The time up to which the partition's tombstones may have been purged. */
  readonly purged: number;
}

export interface GlobalItem {
  readonly tableId: number;
  readonly globalId: string;
  readonly position: ItemPosition;
}

export function applyItem(
  { tableId, globalId, position }: GlobalItem,
  { item, version, sender }: Pick<ApplyItemCommand, "item" | "version" | "sender">,
): ApplyItemCommand {
  return { kind: "write", operation: "ApplyItem", tableId, globalId, position, item, version, sender };
}

/** Returns a strongly consistent read. */
export function readVersioned({ tableId, globalId, position }: GlobalItem): ReadVersionedCommand {
  return { kind: "point-read", operation: "ReadVersioned", tableId, globalId, position, consistent: true };
}

export function isApplyItem(command: { readonly operation: string }): command is ApplyItemCommand {
  return command.operation === "ApplyItem";
}
