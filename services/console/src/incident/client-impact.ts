// Finds when an incident's clients were affected by failed or slow attempts.
import { sumOf } from "@azimuth/runs/measures/arithmetic.ts";
import type { Tally } from "@azimuth/runs/measures/phases.ts";
import { causes } from "./causes.ts";
import type { ClientSecond, HiddenFault, IncidentRecord } from "./incident-record.ts";

/** A period in which attempts failed or were slow. */
export interface Episode {
  readonly from: number;
  to: number;
  failed: number;
}

/** Clients have recovered after this long without a failed or slow second. */
export const calmMs = 8_000;
/** A second is slow if its mean latency exceeds that of the steady state by this factor, and by this time. */
const slowness = { factor: 3, marginMs: 100 } as const;
/** A mean latency of this length counts like a failure, however slow the steady state was. */
export const severeMs = 1_000;
/** The time that the cluster may need to mask a fault of a process, a disk or the network. */
export const maskingMs = 15_000;

/** Returns the seconds that ended in a period, so the second in which a step began belongs to the period after it. */
export function talliesIn(seconds: readonly ClientSecond[], from: number, to: number): readonly Tally[] {
  return secondsIn(seconds, from, to).map(({ from: start, attempts, failed, totalMs, failedMs }) => ({
    began: start + 999,
    ended: start + 999,
    requests: attempts,
    failed,
    // An older record does not say how long its failures took, which leaves the mean unknown.
    successMs: totalMs - (failed === 0 ? 0 : (failedMs ?? NaN)),
  }));
}

function secondsIn(seconds: readonly ClientSecond[], from: number, to: number): readonly ClientSecond[] {
  return seconds.filter((second) => second.from + 1_000 > from && second.from + 1_000 <= to);
}

/** Returns the mean latency of all attempts that began in a period, or undefined if there are none. */
export function meanLatencyMs(seconds: readonly ClientSecond[], from: number, to: number): number | undefined {
  const within = secondsIn(seconds, from, to);
  const attempts = sumOf(within.map((second) => second.attempts));
  return attempts === 0 ? undefined : sumOf(within.map(({ totalMs }) => totalMs)) / attempts;
}

/** Returns the latency of the median second of the steady state, which the clients' slow start does not raise. */
export function usualLatencyMs(seconds: readonly ClientSecond[], steadyTo: number): number | undefined {
  const steady = seconds
    .filter(({ from }) => from + 1_000 <= steadyTo)
    .map(meanOf)
    .toSorted((a, b) => a - b);
  return steady[Math.floor(steady.length / 2)];
}

/** Returns the seconds after the steady state in which attempts failed or were slow, oldest first. */
export function affectedSeconds(seconds: readonly ClientSecond[], steadyTo: number): readonly ClientSecond[] {
  const slowMs = slowLimitMs(seconds, steadyTo);
  return seconds
    .filter((second) => second.from + 1_000 > steadyTo && (isSevere(second) || meanOf(second) > slowMs))
    .toSorted((one, other) => one.from - other.from);
}

/** Returns the mean latency above which a second is slow. */
export function slowLimitMs(seconds: readonly ClientSecond[], steadyTo: number): number {
  const usualMs = usualLatencyMs(seconds, steadyTo) ?? 0;
  return Math.min(severeMs, Math.max(usualMs * slowness.factor, usualMs + slowness.marginMs));
}

export function meanOf({ totalMs, attempts }: ClientSecond): number {
  return totalMs / attempts;
}

function isSevere(second: ClientSecond): boolean {
  return second.failed > 0 || meanOf(second) >= severeMs;
}

export function findEpisodes(record: IncidentRecord): readonly Episode[] {
  const { seconds, faults, ended } = record;
  const onset = Math.min(...faults.map(({ began }) => began));
  const episodes: Episode[] = [];
  for (const second of affectedSeconds(seconds, onset)) {
    const { from, failed } = second;
    const to = from + 1_000;
    if (to > (ended ?? Infinity)) continue;
    const last = episodes.at(-1);
    // A busy machine has slow seconds of its own, so those prolong an episode only if they follow closely, or if the
    // faults are not masked. That includes the fault of a drained node, whose replicas need time to move.
    const gapMsMax = isSevere(second) || cannotMask(record, from) ? calmMs : 2_000;
    if (last !== undefined && from - last.to <= gapMsMax) Object.assign(last, { to, failed: last.failed + failed });
    else episodes.push({ from: Math.max(from, onset), to, failed });
  }
  return episodes;
}

/** Returns the end of the last second whose attempts count. */
export function observedUntil({ ended, seconds }: IncidentRecord): number {
  return Math.min(ended ?? Infinity, Math.max(...seconds.map(({ from }) => from + 1_000)));
}

/** The cluster can mask the faults of one zone, but a majority of three replicas includes one of any two zones. */
export function cannotMask({ faults, places, isMaskingOff }: IncidentRecord, at: number): boolean {
  const active = faults.filter(
    (fault) =>
      !isOfRequests(fault) && fault.cause !== "broken-link" && fault.began <= at && at <= (fault.ended ?? Infinity),
  );
  const zones = active.flatMap(
    ({ where }) => places.find(({ name, kind }) => name === where[0] && kind !== "router")?.zone ?? [],
  );
  return new Set(zones).size > (isMaskingOff ? 0 : 1);
}

export function isOfRequests({ cause }: HiddenFault): boolean {
  return causes[cause].scope === "routers" || causes[cause].scope === "table";
}
