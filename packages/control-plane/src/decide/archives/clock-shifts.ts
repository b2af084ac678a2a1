// Records a shift of the archives' timestamps (packages/model, archive-time.ts) in all tables with point-in-time
// recovery, and moves the restores that are still waiting for those archives.
import type { ClocksCheckedEvent } from "@azimuth/cluster/control/commands.ts";
import {
  clockToleranceMs,
  offsetOf,
  pointAt,
  pointFrom,
  type ClockShift,
} from "@azimuth/model/archives/archive-time.ts";
import { dayMs, recoveryDaysMax } from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { putTable } from "../../state/control-records.ts";
import type { ControlState } from "../../state/control-state.ts";
import type { ControlDecision } from "../decision.ts";

export const shiftsMax = 100;

export function decideClocksChecked(state: ControlState, event: ClocksCheckedEvent): ControlDecision {
  const sources = tablesWithRecovery(state).map((table) => withShift(table, event));
  const targets = [...state.tables.values()].flatMap((table) => {
    const source = sources.find(({ uuid }) => uuid === table.restored?.source);
    return source !== undefined && table.restored?.isReady === false ? withRestorePoint(table, source, event.at) : [];
  });
  return { effects: [...sources, ...targets].map((table) => putTable(table)), outcome: {} };
}

export function tablesWithRecovery({ tables }: ControlState): readonly TableDefinition[] {
  return [...tables.values()].filter(hasLiveRecovery);
}

/** Returns whether a table has point-in-time recovery and has not been deleted. */
export function hasLiveRecovery({ recovery, status, formerName }: TableDefinition): boolean {
  return recovery !== undefined && status !== "DELETING" && formerName === undefined;
}

export function withShift(table: TableDefinition, event: ClocksCheckedEvent): TableDefinition {
  const { at, offsetMs, fastClocks, replacesAbove = Infinity } = event;
  const [recovery, archiving] = [table.recovery!, table.archiving!];
  const shifts = (recovery.shifts ?? []).filter((shift) => shift.offsetMs <= replacesAbove);
  if (offsetMs > offsetOf({ shifts })) {
    const { since } = event.ahead.find(({ tableId }) => tableId === table.tableId) ?? { since: at };
    shifts.push({ at, offsetMs, ...(since === undefined ? {} : { since }) });
  }
  return {
    ...table,
    recovery: { ...recovery, shifts: withinLimit(shifts, at), fastClocks },
    archiving: { ...archiving, through: Math.max(archiving.through ?? 0, at + offsetMs) },
  };
}

/** Merges two expired shifts, or else the two closest. The times between them can no longer be restored. */
function withinLimit(shifts: readonly ClockShift[], now: number): readonly ClockShift[] {
  if (shifts.length <= shiftsMax) return shifts;
  const expiredBefore = now - recoveryDaysMax * dayMs;
  const lostMs = shifts.slice(1).map(({ at }, position) => (at < expiredBefore ? 0 : at - shifts[position]!.at));
  const position = lostMs.indexOf(Math.min(...lostMs));
  const [first, second] = [shifts[position]!, shifts[position + 1]!];
  return shifts.toSpliced(position, 2, { ...second, since: first.since ?? first.at });
}

function withRestorePoint(table: TableDefinition, { recovery }: TableDefinition, now: number): TableDefinition {
  const { undatedAfter: _undatedAfter, ...restored } = table.restored!;
  const wantsLatest = restored.shownTime >= table.createdAt - clockToleranceMs;
  const isUndated = pointAt(recovery, restored.shownTime).undatedAfter !== undefined;
  const shownTime = wantsLatest && isUndated ? now : Math.min(restored.shownTime, now);
  return { ...table, restored: { ...restored, shownTime, ...pointFrom(recovery, shownTime, restored.timestampMin) } };
}
