// A snapshot of the recording at one point in time: what the page draws. picture-at.ts builds it in the worker.
import { isNetworkFault } from "@azimuth/faults/fault-names.ts";
import type { FaultState, Message, Note, PartitionState, Power, ReplicaState, Stop } from "../recording/recording.ts";
import type { LabProcess } from "../run/processes.ts";
import type { CallResult } from "../run/send-call.ts";
import type { Cell } from "./log-cells.ts";
import type { PartitionLoad } from "./partition-loads.ts";
import type { RegionValue } from "./regions.ts";
import type { Values } from "./values.ts";

export interface Picture {
  readonly at: number;
  readonly fingerprint: string;
  readonly power: Readonly<Record<string, Power>>;
  /** The processes that are off because an assertion failed. */
  readonly crashed: readonly string[];
  /** The replicas. Those on a node without power have their last state. */
  readonly replicas: readonly Replica[];
  readonly partitions: readonly PartitionState[];
  /** The load of each partition in the last `loadWindowMs`, by group. */
  readonly loads: Readonly<Record<number, PartitionLoad>>;
  /** The items of the global tables in each region. */
  readonly regionValues: readonly RegionValue[];
  readonly faults: readonly FaultState[];
  readonly messages: readonly Message[];
  /** The latest calls of the user or a lesson, as opposed to those of the load generator. */
  readonly ownCalls: readonly (Bar & { readonly label: string; readonly response: string })[];
  /** The load's calls of the last `loadWindowMs`. */
  readonly loadCalls: readonly Bar[];
  readonly notes: readonly Note[];
  /** The points at which the lesson has paused to show a text. */
  readonly stops: readonly Stop[];
}

export interface Replica extends ReplicaState {
  readonly cells: readonly Cell[];
  readonly values: Values;
  /** The last entry that the log had when the run began. */
  readonly setUpTo: number;
}

/** A call as a bar on the timeline. */
export interface Bar {
  readonly id: number;
  readonly client: string;
  readonly zone: string;
  readonly from: number;
  readonly to: number;
  readonly outcome: CallResult["outcome"] | "waiting";
}

export const loadWindowMs = 2000;

/** Returns the network faults between two processes. */
export function faultsOnLink({ faults }: Picture, ends: readonly LabProcess[]): Picture["faults"] {
  return faults.filter(({ fault, names }) => {
    if (!isNetworkFault(fault.kind)) return false;
    const outside = ends.filter(({ name }) => !names.includes(name));
    return (
      outside.length === 1 &&
      [undefined, outside[0]?.name, outside[0]?.zone].includes("from" in fault ? fault.from : undefined)
    );
  });
}

/** Returns the group's leader. If two replicas believe that they lead, it is the one with the later term. */
export function leaderOf({ replicas, power }: Picture, group: number): ReplicaState | undefined {
  return replicas
    .filter((one) => one.group === group && one.role === "leader" && power[one.node] !== "off")
    .toSorted((one, other) => other.term - one.term)[0];
}

/** Returns why a process is off. A run of one group has no connections to reset, so its kills are power losses. */
export function offStateOf(picture: Picture & { readonly scenario?: unknown }, name: string): string {
  if (picture.crashed.includes(name)) return "assertion failed";
  if (picture.scenario !== undefined) return "no power";
  const kills = picture.faults.flatMap(({ fault, names }) =>
    fault.kind === "kill" && names.includes(name) ? [fault] : [],
  );
  if (kills.length === 0) return "down";
  return kills.some(({ silent }) => silent) ? "no power" : "crashed";
}
