// Watches the timestamps of the tables with point-in-time recovery, and plans a shift when a partition has issued one
// in the future (packages/model, archive-time.ts). All these tables get the same offset, because a transaction carries
// timestamps from one table to another.
import type { ClocksCheckedEvent } from "@azimuth/cluster/control/commands.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { clockToleranceMs, offsetOf, type FastClock } from "@azimuth/model/archives/archive-time.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { AgreedClock } from "@azimuth/replication/agreed-clock.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { tablesWithRecovery } from "../decide/archives/clock-shifts.ts";
import { command, type Action } from "./action.ts";
import { latestTime } from "./cluster-time.ts";
import { clockOf, type ClusterView } from "./observations.ts";

/** A node subtracts its error before that is large enough to cause a shift. */
const fastClockMsMin = clockToleranceMs / 2;

/** The state of one leadership of the control plane. */
export class ArchiveClockWatch {
  /** When each partition last reported no timestamp in the future, in Clock.now time. */
  #correctAtByPartition = new Map<number, number>();
  /** The distance from Clock.now to the cluster's time, when that was first known. */
  #origin: number | undefined;
  /** While most clocks are set back, the offset from before that. */
  #offsetBeforeSetBack: number | undefined;

  plan(view: ClusterView): readonly Action[] {
    if (view.time.bounds === undefined) return [];
    const at = latestTime(view.time);
    const tables = tablesWithRecovery(view.state);
    const currentOffset = Math.max(0, ...tables.map(({ recovery }) => offsetOf(recovery)));
    const replacesAbove = this.#endOfSetBack(at - view.now, currentOffset);
    this.#noteCorrectPartitions(view, tables);
    const ahead = tables.filter((table) => hasFutureTimestamps(view, table));
    const offsetMs = Math.max(currentOffset, ...ahead.map((table) => tableLeadMs(view, table) + 1));
    const fastClocks = fastClocksOf(view, tables[0]?.recovery?.fastClocks ?? []);
    const isUpToDate = ({ recovery }: TableDefinition): boolean =>
      offsetOf(recovery) === offsetMs && JSON.stringify(recovery?.fastClocks ?? []) === JSON.stringify(fastClocks);
    if (replacesAbove === undefined && tables.every(isUpToDate)) return [];
    return [
      command({
        operation: "ArchiveEvent",
        event: "clocks-checked",
        at,
        offsetMs,
        fastClocks,
        replacesAbove,
        ahead: ahead.map((table) => this.#lastCorrect(view, table)),
      }),
    ];
  }

  /**
   * Clocks that are all set back look like clocks that were ahead and are corrected. Only their return shows that the
   * shifts in between have wrong times. Returns the offset from before those shifts, once.
   */
  #endOfSetBack(origin: number, offsetMs: number): number | undefined {
    this.#origin ??= origin;
    if (origin < this.#origin - clockToleranceMs) {
      this.#offsetBeforeSetBack ??= offsetMs;
      return undefined;
    }
    const before = this.#offsetBeforeSetBack;
    this.#offsetBeforeSetBack = undefined;
    // The suspension of a machine also moves its clock forward, by any amount.
    const hasReturned = origin <= this.#origin + clockToleranceMs;
    return hasReturned && before !== offsetMs ? before : undefined;
  }

  #noteCorrectPartitions(view: ClusterView, tables: readonly TableDefinition[]): void {
    const known = this.#correctAtByPartition;
    this.#correctAtByPartition = new Map();
    for (const table of tables) {
      for (const { partition } of view.state.partitionsOf(table.tableId)) {
        const { leader } = view.group(partition);
        const isCorrect = leader !== undefined && !isInFuture(leadMs(view, leader), table);
        const correctAt = isCorrect ? receivedAt(view, leader) : known.get(partition);
        if (correctAt !== undefined) this.#correctAtByPartition.set(partition, correctAt);
      }
    }
  }

  #lastCorrect(view: ClusterView, { tableId }: TableDefinition): ClocksCheckedEvent["ahead"][number] {
    const times = view.state.partitionsOf(tableId).map(({ partition }) => this.#correctAtByPartition.get(partition));
    if (!times.every((time) => time !== undefined)) return { tableId };
    return { tableId, since: timeOfDay(view, Math.min(...times)) };
  }
}

/** Returns whether the cluster's time may be that before a suspension, which makes right timestamps look ahead. */
export function hasOldReadings(agreedClock: AgreedClock | undefined, view: ClusterView): boolean {
  if (agreedClock === undefined) return false;
  if (agreedClock.isUndecided() || agreedClock.isStale()) return true;
  // Heartbeats show a jump sooner than reports do.
  const { verdict, time } = agreedClock.read();
  return verdict === "confirmed" && time - latestTime(view.time) > clockToleranceMs;
}

/** Returns whether the table needs a shift. Until then its archive cannot be complete for any time of day. */
export function hasFutureTimestamps(view: ClusterView, table: TableDefinition): boolean {
  return table.recovery !== undefined && isInFuture(tableLeadMs(view, table), table);
}

function isInFuture(aheadMs: number, { recovery }: TableDefinition): boolean {
  return aheadMs > offsetOf(recovery) + clockToleranceMs;
}

/** Returns by how much the table's latest timestamp is ahead of the time of day. */
function tableLeadMs(view: ClusterView, { tableId, recovery }: TableDefinition): number {
  const leaders = view.state.partitionsOf(tableId).flatMap(({ partition }) => view.group(partition).leader ?? []);
  return Math.max((recovery?.from ?? 0) - latestTime(view.time), ...leaders.map((leader) => leadMs(view, leader)));
}

function leadMs(view: ClusterView, leader: GroupReport): number {
  const { clock, settled = 0 } = leader.archived ?? {};
  return (clock ?? settled) - timeOfDay(view, receivedAt(view, leader));
}

function receivedAt({ observations, now }: ClusterView, { replica }: GroupReport): number {
  return observations.reports.get(nodeOfReplica(replica))?.receivedAt ?? now;
}

/** Converts a Clock.now time. */
function timeOfDay(view: ClusterView, time: number): number {
  return Math.floor(latestTime(view.time) - (view.now - time));
}

/** Slow clocks are not listed, because a delayed report looks the same. */
function fastClocksOf(view: ClusterView, known: readonly FastClock[]): readonly FastClock[] {
  const at = latestTime(view.time);
  return [...view.state.nodes.values()]
    .filter(({ retired }) => !retired)
    .flatMap(({ number: node }) => {
      const before = known.find((each) => each.node === node);
      const received = view.isSilent(node) ? undefined : view.observations.reports.get(node);
      const clock = received && clockOf(received, view.now);
      if (clock === undefined) return before ?? [];
      const aheadMs = clock - at;
      if (before !== undefined && Math.abs(aheadMs - before.aheadMs) < fastClockMsMin) return before;
      return aheadMs > fastClockMsMin ? { node, aheadMs, at } : [];
    });
}
