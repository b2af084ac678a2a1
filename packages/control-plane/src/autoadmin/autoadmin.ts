// The autoadmin maintains the cluster without an operator. It runs on the leader of the control plane (Raft group 0)
// and collects the nodes' periodic status reports. control-plane.ts calls `run` every half second and soon after a
// change: the autoadmin then makes a plan (plan.ts) and executes it, by commands through group 0's log and by
// instructions to nodes. `runTables` plans the tables' part immediately when a client waits for one. The autoadmin
// makes no new plan while its commands are in flight, because they change what the plan should see.
//
// The reports also give the sizes of tables that DescribeTable shows. Nothing here is replicated: a new leader collects
// reports of its own.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { AgreedClock } from "@azimuth/replication/agreed-clock.ts";
import { timeOfDayAt } from "@azimuth/model/archives/archive-time.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ControlResponse, ControlCommand, ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { ControlState } from "../state/control-state.ts";
import type { Instruction } from "@azimuth/cluster/control/instructions.ts";
import type { GroupReport, NodeReport } from "@azimuth/cluster/control/node-report.ts";
import {
  noteMissing,
  observedTime,
  viewCluster,
  type AutoadminOptions,
  type ClusterView,
  type Observations,
  type ReceivedReport,
} from "./observations.ts";
import { ArchiveClockWatch, hasFutureTimestamps, hasOldReadings } from "./archive-clocks.ts";
import { latestTime, type ClusterTime } from "./cluster-time.ts";
import { isBusy } from "./colocate-leaders.ts";
import { GroupViews } from "./group-views.ts";
import { LeaderLoads } from "./leader-loads.ts";
import type { Action } from "./action.ts";
import { archiveStuckAt, leadersOf } from "./plan-archives.ts";
import { planDisputes } from "./plan-disputes.ts";
import { planTables } from "./plan-tables.ts";
import { plan, planPartitions } from "./plan.ts";
import { SettledPartitions } from "./settled-partitions.ts";
import { TransferAttempts } from "./transfer-attempts.ts";

/** The deleted groups that may be remembered, however few partitions exist. */
const deletedGroupsMax = 100;

export type { AutoadminOptions } from "./observations.ts";

export interface AutoadminDeps extends Pick<Observations, "previousPeak" | "awakeMsSince"> {
  readonly clock: Clock;
  /** If absent, the time of day is that of `clock`. */
  readonly agreedClock?: AgreedClock | undefined;
  readonly log: Logger;
  run(command: ControlCommand, done: (response: ControlResponse) => void): void;
  instruct(node: number, instruction: Instruction): void;
}

export interface Autoadmin {
  /** Called when leadership begins; nothing is known about the nodes yet. */
  start(): void;
  stop(): void;
  /** Records a report; returns true if it shows a change that may need a plan before the next period. */
  report(report: NodeReport): boolean;
  run(state: ControlState): void;
  /** Plans only the changes of tables and indexes. Returns false if it must wait for its commands in flight. */
  runTables(state: ControlState): boolean;
  time(state: ControlState): ClusterTime;
  /** Returns a state together with the latest reports, from which the safety of a step is decided. */
  view(state: ControlState): ClusterView;
  /** Sums the sizes reported by one replica of each of the table's partitions, the leader if there is one. */
  tableSizes(state: ControlState, table: TableDefinition): NonNullable<ControlOutcome["sizes"]>;
  /** Returns the table's latest restorable time, in milliseconds since 1970: now, or earlier while archiving fails. */
  restorableTo(state: ControlState, table: TableDefinition): number;
  /** Returns the timestamp up to which the table's archive is complete; 0 if that is not known. */
  archivedThrough(state: ControlState, table: TableDefinition): number;
}

interface Memory extends Observations {
  leadingSince: number;
  lastBalanceAt: number;
  lastBusyAt: number;
  missingSince: Map<number, Map<number, number>>;
  readonly reports: Map<number, ReceivedReport>;
  joinedAtByNode?: ReadonlyMap<number, number>;
  readonly lastTransferByGroup: Map<number, number>;
  readonly transfers: TransferAttempts;
  readonly lastFullAtByNode: Map<number, number>;
  readonly loads: LeaderLoads;
  readonly archiveClocks: ArchiveClockWatch;
  readonly settled: SettledPartitions;
}

export function createAutoadmin(deps: AutoadminDeps, options: AutoadminOptions): Autoadmin {
  const emptyMemoryAt = (now: number): Memory => ({
    ...emptyMemory(now, options),
    previousPeak: deps.previousPeak,
    awakeMsSince: deps.awakeMsSince,
  });
  let memory = emptyMemoryAt(0);
  let commandsInFlight = 0;
  const wallNow = (): number => (deps.agreedClock ?? deps.clock).wallNow();

  const execute = (action: Action): void => {
    if (action.kind === "command") {
      commandsInFlight++;
      logCommand(deps.log, action.command);
      deps.run(action.command, () => commandsInFlight--);
      return;
    }
    const { node, instruction } = action;
    deps.log.info("autoadmin instructs a leader", { node, kind: instruction.kind, group: instruction.group });
    if (instruction.kind === "transfer-leader") {
      memory.lastTransferByGroup.set(instruction.group, deps.clock.now());
      memory.transfers.note(instruction.group, instruction.to, deps.clock.now());
      memory.lastBalanceAt = deps.clock.now();
    }
    deps.instruct(node, instruction);
  };

  return {
    start() {
      memory = emptyMemoryAt(deps.clock.now());
    },
    stop() {
      memory = emptyMemoryAt(deps.clock.now());
    },
    report(report) {
      const before = memory.reports.get(report.node)?.report;
      const isOld = before?.session === report.session && report.sequence <= before.sequence;
      if (isOld) return false;
      memory.reports.set(report.node, { report, receivedAt: deps.clock.now() });
      if (report.lacksSpace === true) memory.lastFullAtByNode.set(report.node, deps.clock.now());
      memory.loads.note(report.groups, deps.clock.now());
      const hasChanged = before === undefined || hasRelevantChange(before.groups, report.groups);
      if (hasChanged) memory.settled.noteChangedReport();
      return hasChanged;
    },
    run(state) {
      // Its own commands change what the next plan should see: wait for them.
      if (commandsInFlight > 0) return;
      const now = deps.clock.now();
      memory.joinedAtByNode = noteJoined(state, memory, now);
      maybeForgetDeleted(state, memory);
      const view = viewCluster(state, memory, options, now, wallNow());
      memory.transfers.review(view.group, now);
      if (isBusy(view)) memory.lastBusyAt = now;
      const ofPartitions = planUnsettled(view, memory);
      const shifts = hasOldReadings(deps.agreedClock, view) ? [] : memory.archiveClocks.plan(view);
      for (const action of [...planDisputes(view), ...plan(view, ofPartitions), ...shifts]) execute(action);
    },
    runTables(state) {
      if (commandsInFlight > 0) return false;
      const view = viewCluster(state, memory, options, deps.clock.now(), wallNow());
      for (const action of planTables(view)) execute(action);
      return true;
    },
    time: (state) => observedTime(state, memory, options, { now: deps.clock.now(), wallNow: wallNow() }),
    view: (state) => viewCluster(state, memory, options, deps.clock.now(), wallNow()),
    restorableTo(state, table) {
      const { clock } = deps;
      const view = viewCluster(state, memory, options, clock.now(), wallNow());
      return Math.min(latestTime(view.time), timeOfDayAt(table.recovery, archiveStuckAt(view, table)));
    },
    archivedThrough(state, table) {
      const view = viewCluster(state, memory, options, deps.clock.now(), wallNow());
      if (hasFutureTimestamps(view, table)) return 0;
      const leaders = leadersOf(view, table) ?? [];
      return leaders.length === 0 ? 0 : Math.min(...leaders.map(({ archived }) => archived?.settled ?? 0));
    },
    tableSizes(state, table) {
      const view = viewCluster(state, memory, options, deps.clock.now());
      const reportsOf = (tableOrIndexId: number): readonly GroupReport[] =>
        state.partitionsOf(tableOrIndexId).flatMap(({ partition }) => {
          const { leader, freshest } = view.group(partition);
          return leader ?? freshest ?? [];
        });
      const tableReports = reportsOf(table.tableId);
      const local = tableReports.flatMap(({ localIndexes = [] }) => localIndexes);
      const indexes = Object.fromEntries(
        (table.indexes ?? []).map(({ kind, name, indexId }) => [
          name,
          total(kind === "local" ? local.filter((size) => size.indexId === indexId) : reportsOf(indexId)),
        ]),
      );
      return { ...total(tableReports), ...(Object.keys(indexes).length === 0 ? {} : { indexes }) };
    },
  };
}

/** Waits until most entries are those of deleted partitions, so that few plans visit all of them. */
function maybeForgetDeleted({ partitions }: ControlState, { loads, lastTransferByGroup }: Memory): void {
  if (loads.size <= 2 * partitions.size + deletedGroupsMax) return;
  const exists = (group: number): boolean => group === controlGroup || partitions.has(group);
  loads.retain(exists);
  for (const group of lastTransferByGroup.keys()) if (!exists(group)) lastTransferByGroup.delete(group);
}

/** `memory` is the view's observations. */
function planUnsettled(view: ClusterView, memory: Memory): readonly Action[] {
  if (memory.settled.holds(view)) return [];
  memory.missingSince = noteMissing(view);
  const actions = planPartitions(view);
  memory.settled.notePlan(view, actions);
  return actions;
}

/** The nodes of a leadership's first plan count from its start. */
function noteJoined({ nodes }: ControlState, memory: Memory, now: number): ReadonlyMap<number, number> {
  const { joinedAtByNode: known, leadingSince } = memory;
  return new Map(
    [...nodes.keys()].map((node) => [node, known === undefined ? leadingSince : (known.get(node) ?? now)]),
  );
}

function total(sizes: readonly { readonly items: number; readonly bytes: number }[]): {
  readonly itemCount: number;
  readonly bytes: number;
} {
  return {
    itemCount: sizes.reduce((sum, { items }) => sum + items, 0),
    bytes: sizes.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

function emptyMemory(now: number, { partitionUnits }: AutoadminOptions): Memory {
  // Leaders are not balanced until a first period of reports has arrived.
  return {
    leadingSince: now,
    lastBalanceAt: now,
    lastBusyAt: -Infinity,
    reports: new Map(),
    missingSince: new Map(),
    lastTransferByGroup: new Map(),
    transfers: new TransferAttempts(),
    lastFullAtByNode: new Map(),
    loads: new LeaderLoads(partitionUnits),
    archiveClocks: new ArchiveClockWatch(),
    groupViews: new GroupViews(),
    settled: new SettledPartitions(),
  };
}

function hasRelevantChange(before: readonly GroupReport[], after: readonly GroupReport[]): boolean {
  return (
    before.length !== after.length ||
    after.some((group, position) => {
      const known = before[position];
      // The reports of an idle group are the same object (cluster's report-changes.ts).
      return known !== group && (known === undefined || relevantFieldsOf(known) !== relevantFieldsOf(group));
    })
  );
}

/** Returns the fields of a report that matter to plans, without the counters that always grow. */
function relevantFieldsOf(group: GroupReport): string {
  return [
    group.group,
    group.replica,
    group.role,
    group.initialised,
    group.joint,
    group.corrupted,
    group.lastSplit?.child,
    group.splitAt,
    group.voters.join("+"),
    group.learners.join("+"),
    // CreateBackup waits for these.
    group.archived?.marked?.mark,
    group.archived?.passed,
  ].join(",");
}

function logCommand(log: Logger, command: ControlCommand): void {
  const fields: Record<string, string | number> = { operation: command.operation };
  if ("partition" in command) fields.partition = command.partition;
  if ("tableId" in command) fields.tableId = command.tableId;
  if ("node" in command) fields.node = command.node;
  log.info("autoadmin decides", fields);
}
