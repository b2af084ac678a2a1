// Plans the events that follow from the leaders' reports on archives (tables' snapshots and changes in an object
// store): point-in-time recovery can begin, a backup is complete, a restored table may load its items, or has loaded
// them or cannot. Expired backups are deleted, and checkpoints bound what the loss of the cluster would lose.
import { offsetOf } from "@azimuth/model/archives/archive-time.ts";
import { restoreStalledMsMax, type BackupRecord } from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ArchiveEventCommand } from "@azimuth/cluster/control/commands.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { archivedTable, isArchiveNeeded, recoverableTables } from "../decide/recovery.ts";
import { command, type Action } from "./action.ts";
import { hasFutureTimestamps } from "./archive-clocks.ts";
import { earliestTime } from "./cluster-time.ts";
import type { ClusterView } from "./observations.ts";

type Event<Command = ArchiveEventCommand> = Command extends unknown ? Omit<Command, "operation"> : never;

/**
 * The time between checkpoints. Each adds an object for every partition, so the interval grows with the age of the
 * oldest history, and reaches its maximum after an hour.
 */
const checkpointInterval = { msMin: 5000, msMax: 60_000, shareOfAge: 1 / 60 };

export function planArchives(view: ClusterView): readonly Action[] {
  const {
    state: { backups, tables },
  } = view;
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
    // The router that copies from another region reports the result.
    if (restored.remote !== undefined && !restored.isReady) continue;
    const reason = restoreFailure(view, table);
    if (reason !== undefined) {
      events.push({ event: "restore-failed", tableId, reason });
    } else if (!restored.isReady) {
      const source = archivedTable(view.state, restored.source);
      // If the source table has been deleted since, its archive is as complete as it will ever be.
      const isReady =
        source === undefined || (isArchivedThrough(view, source, restored.time) && !hasFutureTimestamps(view, source));
      if (isReady) events.push({ event: "restore-ready", tableId });
    } else if (leadersOf(view, table)?.every(({ archived }) => archived?.isRestored === true) === true) {
      events.push({ event: "restore-done", tableId });
    }
  }
  for (const backup of backups.values()) events.push(...planBackup(view, backup));
  if (isCheckpointDue(view)) events.push({ event: "checkpoint", time: checkpointTime(view) });
  return events.map((event) => command({ operation: "ArchiveEvent", ...event } as ArchiveEventCommand));
}

/** Returns why the restore of a table cannot proceed; undefined while it can. */
function restoreFailure(view: ClusterView, { tableId, restored, createdAt }: TableDefinition): string | undefined {
  const partitions = view.state.partitionsOf(tableId);
  const [reported] = partitions.flatMap(
    ({ partition }) => view.group(partition).leader?.archived?.restoreFailure ?? [],
  );
  if (reported !== undefined) return reported;
  // The time for which the cluster was stopped or paused does not count.
  const waitedMs = view.awakeMsSince(Math.max(view.now - (view.time.now - createdAt), view.observations.leadingSince));
  if (waitedMs < restoreStalledMsMax) return undefined;
  if (restored?.isReady === false) {
    return `the changes of ${restored.sourceName} up to the restore time could not be archived`;
  }
  const lost = partitions.find(
    ({ voters }) => voters.filter((voter) => view.isDead(nodeOfReplica(voter))).length * 2 > voters.length,
  );
  return lost && `partition ${lost.partition} has lost a majority of its replicas`;
}

/**
 * A checkpoint completes the archives of all tables with point-in-time recovery up to one time. Without it, a partition
 * that gets no writes would keep that time in the past. A cluster without changes makes none.
 */
function isCheckpointDue(view: ClusterView): boolean {
  const tables = recoverableTables(view.state);
  if (tables.length === 0 || view.time.bounds === undefined) return false;
  const times = tables.map(({ archiving }) => archiving?.through ?? 0);
  const ageMs = view.time.now - Math.min(...tables.map(({ recovery }) => recovery!.enabledAt));
  const { msMin, msMax, shareOfAge } = checkpointInterval;
  if (checkpointTime(view) - Math.min(...times) < Math.min(msMax, Math.max(msMin, ageMs * shareOfAge))) return false;
  return (
    new Set(times).size > 1 ||
    tables.some(({ tableId }) =>
      view.state
        .partitionsOf(tableId)
        .some(({ partition }) => view.group(partition).leader?.archived?.needsCheckpoint === true),
    )
  );
}

function checkpointTime({ state, time }: ClusterView): number {
  return earliestTime(time) + Math.max(...recoverableTables(state).map(({ recovery }) => offsetOf(recovery)));
}

function planBackup(view: ClusterView, backup: BackupRecord): readonly Event[] {
  const { id, status, time, table, expiresAt = Infinity, awaitedMark, itemCount, bytes } = backup;
  const hasExpired = expiresAt <= earliestTime(view.time);
  if (status === "AVAILABLE") return hasExpired ? [{ event: "backup-expired", backup: id }] : [];
  const source = archivedTable(view.state, table.uuid);
  const leaders = source && leadersOf(view, source);
  if (source === undefined || leaders === undefined) return [];
  if (time === undefined) {
    // A backup that an earlier version began has no mark.
    const from = awaitedMark === undefined ? restorableSince(view, source) : markedTime(view, source, awaitedMark);
    return from === undefined ? [] : [{ event: "backup-dated", backup: id, time: Math.max(from, view.time.now) }];
  }
  if (awaitedMark !== undefined) {
    if (!leaders.every(({ archived }) => (archived?.passed ?? 0) >= time)) return [];
    const sum = (field: "items" | "bytes"): number => leaders.reduce((total, report) => total + report[field], 0);
    return [{ event: "backup-fixed", backup: id, itemCount: sum("items"), bytes: sum("bytes") }];
  }
  if (restorableSince(view, source) === undefined || !isArchivedThrough(view, source, time)) return [];
  return [{ event: "backup-made", backup: id, itemCount, bytes }];
}

/** Returns the latest of the clocks that the partitions have reported since `mark`; undefined if one has not. */
export function markedTime(view: ClusterView, table: TableDefinition, mark: number): number | undefined {
  const times = leadersOf(view, table)?.map(({ archived }) => {
    const marked = archived?.number === table.archiving?.number ? archived?.marked : undefined;
    return marked !== undefined && marked.mark >= mark ? marked.time : undefined;
  });
  return times?.every((time) => time !== undefined) ? Math.max(...times) : undefined;
}

/** Returns the earliest timestamp at which a partition fails to archive its changes; Infinity if none does. */
export function archiveStuckAt(view: ClusterView, { tableId }: TableDefinition): number {
  const reports = view.state.partitionsOf(tableId).map(({ partition }) => view.group(partition).leader?.archived);
  return Math.min(...reports.flatMap((archived) => (archived?.isFailing === true ? archived.settled : [])));
}

/**
 * Returns the earliest time that all partitions can restore since archiving was last turned on; undefined if there is
 * none.
 */
function restorableSince(view: ClusterView, table: TableDefinition): number | undefined {
  const starts = leadersOf(view, table)?.map(({ archived }) =>
    archived?.isOpen === true && archived.number === table.archiving?.number ? archived.from : undefined,
  );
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
