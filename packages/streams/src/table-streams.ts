// Selects among a table's streams. A table that sends its changes to Kinesis needs both images recorded. If it has no
// stream of its own, it has a hidden one for that; if it has one, its records hold more than clients are shown.
import type { StreamDefinition, StreamView, TableDefinition } from "@azimuth/model/table.ts";
import { isWritten } from "./limits.ts";

type Streams = Pick<TableDefinition, "streams" | "kinesis">;

/** The last stream that clients know of; it may be disabled. */
export function latestStream({ streams }: Pick<TableDefinition, "streams">): StreamDefinition | undefined {
  return streams?.findLast(({ isHidden }) => isHidden !== true);
}

/** Returns the stream that is being enabled or disabled. */
export function changingStream({ streams }: Pick<TableDefinition, "streams">): StreamDefinition | undefined {
  return streams?.find(({ status }) => status === "ENABLING" || status === "DISABLING");
}

/** Whether all changes have to be recorded, with the item before and after. */
export function needsWholeChanges({ kinesis = [] }: Pick<TableDefinition, "kinesis">): boolean {
  return kinesis.some(({ status }) => status !== "DISABLED" && status !== "ENABLE_FAILED");
}

/** Returns the stream to which partitions write now, and the view that they record; undefined if there is none. */
export function writtenStream(table: Streams): { readonly number: number; readonly view: StreamView } | undefined {
  const latest = table.streams?.at(-1);
  if (latest === undefined || !isWritten(latest)) return undefined;
  return { number: latest.number, view: needsWholeChanges(table) ? "NEW_AND_OLD_IMAGES" : latest.view };
}
