// Plans the events that follow from the leaders' reports on archives (tables' snapshots and changes in an object
// store): point-in-time recovery can begin, a backup is complete, a restored table may load its items, or has loaded
// them. Expired backups are deleted.
import type { BackupRecord } from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ArchiveEventCommand } from "@azimuth/cluster/control/commands.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { archivedTable, isArchiveNeeded } from "../decide/recovery.ts";
import { command, type Action } from "./action.ts";
import type { ClusterView } from "./observations.ts";

type Event<Command = ArchiveEventCommand> = Command extends unknown ? Omit<Command, "operation"> : never;

export function planArchives(view: ClusterView): readonly Action[] {
  const { state: { backups, tables } } = view;
  const events: Event[] = [];
  for (const table of tables.values()) {
    const { tableId, archiving, recovery, restored, status } = table;
    const from = recovery !== undefined && recovery.from === undefined ? restorableSince(view, table) : undefined;
    if (from !== undefined && archiving !== undefined) {
      events.push({ event: "based", tableId, number: archiving.number, from });
    }
    if (archiving?.isOn === true && status !== "DELETING" && !isArchiveNeeded(view.state, table)) {
      events.push({ event: "unneeded", tableId });
    }
    if (restored === undefined || restored.isDone || status !== "CREATING") continue;
    if (!restored.isReady) {
      const source = archivedTable(view.state, restored.source);
      // If the source table has been deleted since, its archive is as complete as it will ever be.
      const isReady = source === undefined || isArchivedThrough(view, source, restored.time);
      if (isReady) events.push({ event: "restore-ready", tableId });
    } else if (leadersOf(view, table)?.every(({ archived }) => archived?.isRestored === true) === true) {
      events.push({ event: "restore-done", tableId });
    }
  }
  for (const backup of backups.values()) events.push(...planBackup(view, backup));
  return events.map((event) => command({ operation: "ArchiveEvent", ...event } as ArchiveEventCommand));
}

function planBackup(
  view: ClusterView, { id, status, time, table, expiresAt = Infinity }: BackupRecord,
): readonly Event[] {
  if (status === "AVAILABLE") return expiresAt <= view.wallNow ? [{ event: "backup-expired", backup: id }] : [];
  const source = archivedTable(view.state, table.uuid);
  if (source === undefined) return [];
  if (time === undefined) {
    const from = restorableSince(view, source);
    return from === undefined ? [] : [{ event: "backup-dated", backup: id, time: Math.max(from, view.wallNow) }];
  }
  const leaders = leadersOf(view, source);
  if (leaders === undefined || !isArchivedThrough(view, source, time)) return [];
  const sum = (field: "items" | "bytes"): number => leaders.reduce((total, report) => total + report[field], 0);
  return [{ event: "backup-made", backup: id, itemCount: sum("items"), bytes: sum("bytes") }];
}

/**
 * Returns the earliest time that all partitions can restore since archiving was last turned on; undefined if there is
 * none.
 */
function restorableSince(view: ClusterView, table: TableDefinition): number | undefined {
  const starts = leadersOf(view, table)?.map(({ archived }) =>
    (archived?.isOpen === true && archived.number === table.archiving?.number ? archived.from : undefined));
  if (starts === undefined || starts.length === 0) return undefined;
  return starts.every((start) => start !== undefined) ? Math.max(...starts) : undefined;
}

function isArchivedThrough(view: ClusterView, table: TableDefinition, time: number): boolean {
  return leadersOf(view, table)?.every(({ archived }) => (archived?.settled ?? 0) >= time) === true;
}

/** Returns the reports of all partitions' leaders; undefined if one is missing, or a split is not recorded yet. */
export function leadersOf(view: ClusterView, { tableId }: TableDefinition): readonly GroupReport[] | undefined {
  const leaders: GroupReport[] = [];
  for (const { partition, splitting } of view.state.partitionsOf(tableId)) {
    const { leader } = view.group(partition);
    const isSplit = splitting !== undefined && leader?.lastSplit?.child === splitting.child;
    if (leader === undefined || isSplit) return undefined;
    leaders.push(leader);
  }
  return leaders;
}
