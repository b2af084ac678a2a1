// The picture of one moment of the film: what the page draws. It tells nothing of what came later, so it is the same
// whether the run has just come to that moment or the reader has gone back to it.
import {
  between, countUntil, endOf, latest,
  type Call, type FaultState, type Recording, type Message, type Note, type PartitionState, type Power,
  type ReplicaState,
  type Stop,
} from "../recording/recording.ts";
import type { LabProcess } from "../run/processes.ts";
import type { Answer } from "../run/send-call.ts";
import { answerLabel, requestLabel } from "./words.ts";

export interface Picture {
  readonly at: number;
  readonly fingerprint: string;
  readonly power: Readonly<Record<string, Power>>;
  /** Of a node without power: as they last were. */
  readonly replicas: readonly ReplicaState[];
  readonly partitions: readonly PartitionState[];
  readonly faults: readonly FaultState[];
  readonly messages: readonly Message[];
  readonly ownCalls: readonly (Bar & { readonly label: string; readonly answer: string })[];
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
  readonly outcome: Answer["outcome"] | "waiting";
}

export const loadWindowMs = 2000;
/** Longer than any client waits. */
const callMsMax = 10_000;
const messagesMax = 120;
const ownCallsMax = 6;
const notesMax = 30;

/** `trailMs`: messages that set out so shortly before are in the picture though they have arrived. */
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
      ({ ...barOf(call), label: requestLabel(call.request), answer: answerLabel(call.request, endOf(call, at)) })),
    loadCalls: between(recording.calls, at - callMsMax, at)
      .filter((call) => (call.end?.at ?? at) > at - loadWindowMs && !own.has(call)).map(barOf),
    notes: lastOf(recording.notes, notesMax),
    stop: latest(recording.stops, at),
  };
}

/** The faults of the network between two processes. */
export function faultsOnLink({ faults }: Picture, ends: readonly LabProcess[]): Picture["faults"] {
  return faults.filter(({ fault, names }) => {
    if (fault.kind !== "cut" && fault.kind !== "delay" && fault.kind !== "loss") return false;
    const outside = ends.filter(({ name }) => !names.includes(name));
    return outside.length === 1 && [undefined, outside[0]?.name, outside[0]?.zone].includes(fault.from);
  });
}

/** Of two that take themselves for the leader, the one of the later term. */
export function leaderOf({ replicas, power }: Picture, group: number): ReplicaState | undefined {
  return replicas.filter((one) => one.group === group && one.role === "leader" && power[one.node] !== "off")
    .toSorted((one, other) => other.term - one.term)[0];
}

/** Of too many, a sample by their ids, so that the same ones are in the next picture. */
function messagesAt(recording: Recording, at: number, trailMs: number): readonly Message[] {
  const all = between(recording.messages, at - Math.max(recording.flightMsMax, trailMs), at)
    .filter((message) => message.arrivesAt > at || message.at > at - trailMs);
  let every = 1;
  while (all.length / every > messagesMax) every *= 3;
  return all.filter(({ id }) => id % every === 0)
    .map((message) => ((message.lostAt ?? 0) > at ? { ...message, lostAt: undefined } : message));
}
