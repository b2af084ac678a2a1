// A snapshot of the recording at one point in time: what the page draws. It contains nothing from later, so it is the
// same whether the run has just reached that time or the user has gone back to it.
import {
  between, countUntil, endOf, latest,
  type Call, type FaultState, type Recording, type Message, type Note, type PartitionState, type Power,
  type ReplicaState,
  type Stop,
} from "../recording/recording.ts";
import type { LabProcess } from "../run/processes.ts";
import type { CallResult } from "../run/send-call.ts";
import { responseLabel, requestLabel } from "./words.ts";

export interface Picture {
  readonly at: number;
  readonly fingerprint: string;
  readonly power: Readonly<Record<string, Power>>;
  /** The replicas. Those on a node without power have their last state. */
  readonly replicas: readonly ReplicaState[];
  readonly partitions: readonly PartitionState[];
  readonly faults: readonly FaultState[];
  readonly messages: readonly Message[];
  readonly ownCalls: readonly (Bar & { readonly label: string; readonly response: string })[];
  /** The load's calls of the last `loadWindowMs`. */
  readonly loadCalls: readonly Bar[];
  readonly notes: readonly Note[];
  readonly stop: Stop | undefined;
}

export interface Bar {
  readonly id: number;
  readonly client: string;
  readonly zone: string;
  readonly from: number;
  readonly to: number;
  readonly outcome: CallResult["outcome"] | "waiting";
}

export const loadWindowMs = 2000;
/** An upper bound on the duration of a call. */
const callMsMax = 10_000;
const messagesMax = 120;
const ownCallsMax = 6;
const notesMax = 30;

/** Builds the snapshot. Messages sent within the last `trailMs` are included even if they have arrived. */
export function pictureAt(recording: Recording, at: number, trailMs = 0): Picture {
  const lastOf = <Item extends { readonly at: number }>(list: readonly Item[], most: number): Item[] => {
    const count = countUntil(list, at);
    return list.slice(Math.max(0, count - most), count);
  };
  const barOf = (call: Call): Bar => {
    const { at: to = at, outcome = "waiting" } = endOf(call, at) ?? {};
    return { id: call.id, client: call.client, zone: call.zone, from: call.at, to, outcome };
  };
  const own = new Set(between(recording.ownCalls, at - callMsMax, at));
  return {
    at,
    fingerprint: recording.fingerprintAt(at),
    power: Object.fromEntries([...recording.powerByProcess]
      .map(([name, track]) => [name, latest(track, at)?.power ?? "off"])),
    replicas: recording.replicaTracks().flatMap((track) => latest(track, at) ?? [])
      .filter(({ role }) => role !== "removed")
      .toSorted((one, other) => one.group - other.group),
    partitions: latest(recording.maps, at)?.partitions ?? [],
    faults: latest(recording.faults, at)?.faults ?? [],
    messages: messagesAt(recording, at, trailMs),
    ownCalls: lastOf(recording.ownCalls, ownCallsMax).map((call) =>
      ({ ...barOf(call), label: requestLabel(call.request), response: responseLabel(call.request, endOf(call, at)) })),
    loadCalls: between(recording.calls, at - callMsMax, at)
      .filter((call) => (call.end?.at ?? at) > at - loadWindowMs && !own.has(call)).map(barOf),
    notes: lastOf(recording.notes, notesMax),
    stop: latest(recording.stops, at),
  };
}

/** Returns the network faults between two processes. */
export function faultsOnLink({ faults }: Picture, ends: readonly LabProcess[]): Picture["faults"] {
  return faults.filter(({ fault, names }) => {
    if (fault.kind !== "cut" && fault.kind !== "delay" && fault.kind !== "loss") return false;
    const outside = ends.filter(({ name }) => !names.includes(name));
    return outside.length === 1 && [undefined, outside[0]?.name, outside[0]?.zone].includes(fault.from);
  });
}

/** Returns the group's leader. If two replicas believe that they lead, it is the one with the later term. */
export function leaderOf({ replicas, power }: Picture, group: number): ReplicaState | undefined {
  return replicas.filter((one) => one.group === group && one.role === "leader" && power[one.node] !== "off")
    .toSorted((one, other) => other.term - one.term)[0];
}

/**
 * Returns the messages in flight. If there are too many, it samples by id, so that the next snapshot has the same ones.
 */
function messagesAt(recording: Recording, at: number, trailMs: number): readonly Message[] {
  const all = between(recording.messages, at - Math.max(recording.flightMsMax, trailMs), at)
    .filter((message) => message.arrivesAt > at || message.at > at - trailMs);
  let every = 1;
  while (all.length / every > messagesMax) every *= 3;
  return all.filter(({ id }) => id % every === 0)
    .map((message) => ((message.lostAt ?? 0) > at ? { ...message, lostAt: undefined } : message));
}
