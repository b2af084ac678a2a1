// The types of a decision on a control command: what it is made from, and its result. A decision is made once, on the
// leader of the control plane (Raft group 0), from the state to which every earlier effect has been applied. The log
// then carries the decision's effects (puts and deletes of records), not the command.
import type { Random } from "@azimuth/foundation/random.ts";
import { regionalArn } from "@azimuth/model/arn.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { TableSizes } from "@azimuth/model/table-commands.ts";
import type { ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import type { ClusterView } from "../autoadmin/observations.ts";
import type { ControlState } from "../state/control-state.ts";
import type { Space } from "../reported-space.ts";
import type { ControlEffect } from "../state/control-records.ts";
import type { PlacementRules } from "./placer.ts";

export interface DecisionContext {
  /** Milliseconds since 1970 at the leader. */
  readonly now: number;
  readonly random: Random;
  readonly options: DecisionOptions;
  /** The region of the router that sent the command, for messages. */
  readonly region?: string | undefined;
  /** Returns a state together with the nodes' latest reports, for `checkStep`. Absent if nothing is known. */
  viewOf?(state: ControlState): ClusterView;
  readonly spaceOf?: (node: number) => Space;
  /** Returns a table's sizes as last reported. Absent if nothing is known. */
  sizesOf?(table: TableDefinition): TableSizes;
  /** Returns a table's latest restorable time, in milliseconds since 1970. */
  restorableTo?(table: TableDefinition): number;
  /** Returns the time up to which a table's archive is complete, in milliseconds since 1970. */
  archivedThrough?(table: TableDefinition): number;
  /** Returns the timestamp at which a table's archive ends while archiving fails, and otherwise Infinity. */
  archiveStuckAt?(table: TableDefinition): number;
  /** Returns the latest timestamp of a table's partitions, once all have logged this TableArchiving.mark. */
  markedTime?(table: TableDefinition, mark: number): number | undefined;
}

export interface DecisionOptions extends PlacementRules {
  /** The number of partitions of a new table; undefined uses DynamoDB's rule. */
  readonly partitionsPerTable: number | undefined;
  readonly accountId: string;
  /** Whether the nodes have an object store for archives. */
  readonly hasArchive?: boolean | undefined;
  /** The minimum time between two changes of a table's TTL; none if absent (DynamoDB waits about half an hour). */
  readonly timeToLiveIntervalMs?: number | undefined;
}

export interface ControlDecision {
  readonly effects: readonly ControlEffect[];
  readonly outcome: ControlOutcome;
}

/** The decision on a command that is stale or a duplicate. */
export const ignored: ControlDecision = { effects: [], outcome: { ignored: true } };

export function refused(type: string, message: string): ControlDecision {
  return { effects: [], outcome: { refused: { type, message } } };
}

export function tableNotFound(name: string, detail = ""): ControlDecision {
  return refused("ResourceNotFoundException", `Requested resource not found: Table: ${name} not found${detail}`);
}

export function backupArnOf(table: string, id: string, { region = "", options }: DecisionContext): string {
  return regionalArn("dynamodb", { region, accountId: options.accountId }, `table/${table}/backup/${id}`);
}

/** Formats a time in milliseconds as DynamoDB's messages do. */
export function timeText(time: number): string {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? String(time) : date.toISOString().replace(/\.\d+Z$/, "Z");
}
