// Decides the latest restorable time of a table. The control plane's time of day is too early if the clocks that it
// reaches are behind, so a router first has the partitions report their timestamps (packages/cluster, mark-archive.ts).
import { clockToleranceMs, timeOfDayAt } from "@azimuth/model/archives/archive-time.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { putTable } from "../../state/control-records.ts";
import type { ControlDecision, DecisionContext } from "../decision.ts";

interface LatestTime {
  /** The time of day that clients see. */
  readonly latest: number;
  /** As in TableRestore. */
  readonly timestampMin: number | undefined;
}

/** `marked` is the timestamp that the partitions have reported. It is limited to what can be archived. */
export function latestTimeOf(
  table: TableDefinition,
  marked: number | undefined,
  { now, restorableTo, archiveStuckAt }: DecisionContext,
): LatestTime {
  const present = restorableTo?.(table) ?? now;
  if (marked === undefined) return { latest: present, timestampMin: undefined };
  const timestampMin = Math.min(marked, archiveStuckAt?.(table) ?? Infinity);
  const written = timeOfDayAt(table.recovery, timestampMin);
  // A larger difference comes from a wrong clock, which may be either one.
  return { latest: written > present + clockToleranceMs ? present : Math.max(present, written), timestampMin };
}

/** Begins a new mark for 0, or reports on an earlier one. A new archiving period counts its marks from 1 again. */
export function decideMark(table: TableDefinition, mark: number, { markedTime }: DecisionContext): ControlDecision {
  const archiving = table.archiving!;
  const last = archiving.mark ?? 0;
  if (mark > 0 && mark <= last) return { effects: [], outcome: { marked: { mark, time: markedTime?.(table, mark) } } };
  const marked = { ...table, archiving: { ...archiving, mark: last + 1 } };
  return { effects: [putTable(marked)], outcome: { marked: { mark: last + 1 } } };
}
