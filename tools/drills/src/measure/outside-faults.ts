// Fits outside faults, which Azimuth did not inject, into a verdict. They come at any time, so they move the period of
// the faults. They can take a router's request log with them, so they also limit what the verdict may claim.
import type { OutsideCause } from "@azimuth/faults/outside-fault.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { DrillTimes, Timed } from "../evidence/drill-times.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import { wasRetried, type Call } from "../evidence/traffic/calls.ts";
import type { Silence } from "../evidence/traffic/segments.ts";
import { nextAttemptMs } from "../spec/thresholds.ts";
import { computeCallStats, findAwaitingRetry } from "./calls/call-stats.ts";
import { findOutages } from "./calls/outages.ts";

/**
 * Returns the faults that belong to the drill, with the outside ones cut to its period, and the times that follow from
 * them.
 */
export function placeFaults(
  all: readonly LoggedFault[],
  planned: DrillTimes,
): { readonly faults: readonly LoggedFault[]; readonly times: DrillTimes } {
  const { began, ended } = planned;
  const faults = all
    .filter((fault) => !fault.outside || (fault.until > began && fault.began < ended))
    .map((fault) =>
      !fault.outside ? fault : { ...fault, began: Math.max(began, fault.began), ended: Math.min(ended, fault.until) },
    );
  const changes = faults.filter((fault) => !isEnvironment(fault, planned));
  const ends = changes.map((fault) => (fault.outside ? fault.ended : planned.faultsEnded));
  // A person may inject the first fault long after the steady state.
  const faultsBegan = changes[0]?.began ?? planned.faultsBegan;
  const faultsEnded = ends.length === 0 ? planned.faultsEnded : Math.max(...ends);
  return { faults, times: { began, faultsBegan, faultsEnded, ended } };
}

/** Whether this is an outside fault that lasts for the whole drill. It moves no time, and needs no recovery. */
export function isEnvironment({ outside, began, ended }: LoggedFault, times: DrillTimes): boolean {
  return outside !== undefined && began <= times.began && ended >= times.ended;
}

/** Returns the gaps in the request log that an outside fault of a router explains. */
export function gapsOfVanishedRouters(faults: readonly LoggedFault[], gaps: readonly Silence[]): readonly Silence[] {
  return gaps.filter(({ router = "", began, ended }) =>
    faults.some(
      (fault) => fault.outside && fault.processes.includes(router) && fault.began <= ended && fault.until >= began,
    ),
  );
}

/** Whether a call looks failed although a vanished router may have served its next attempt. */
export function isUndecided({ outcome, ended }: Call, lost: readonly Silence[], faults: readonly LoggedFault[]) {
  // A router serves nothing once it is down, so only the start of its gap can hide a success.
  const isServing = ({ router = "", began }: Silence): boolean =>
    ended >= began - nextAttemptMs &&
    faults.some(
      (fault) =>
        fault.outside &&
        fault.processes.includes(router) &&
        fault.until >= began &&
        ended <= Math.max(began, fault.began) + nextAttemptMs,
    );
  return outcome === "failed" && lost.some(isServing);
}

/**
 * Returns the longest time in these gaps without a recorded success. The calls of that time may all have waited for the
 * vanished router, so it may hide an outage.
 */
export function longestSilenceIn(lost: readonly Silence[], calls: readonly Call[], times: DrillTimes): number {
  if (lost.length === 0) return 0;
  const ends = calls
    .filter(({ outcome, ended }) => outcome === "completed" && ended < times.ended)
    .map(({ ended }) => ended)
    .sort((one, other) => one - other);
  return [...ends, times.ended].reduce((longest, until, at) => {
    const from = ends[at - 1] ?? times.began;
    return lost.some(({ began, ended }) => from < ended && until > began) ? Math.max(longest, until - from) : longest;
  }, 0);
}

export const endpointDownNote =
  "Calls that were sent while the endpoint was down reached no router, and are not counted.";

/** Returns, for each outside fault of the endpoint, its longest period in which no router completed a call. */
export function findEndpointOutages(faults: readonly LoggedFault[], calls: readonly Call[]): readonly Silence[] {
  return faults
    .filter(({ outside }) => outside?.cause === "endpoint")
    .flatMap(({ began, ended }) => {
      const served = calls
        .filter((call) => call.outcome === "completed" && call.ended > began && call.ended < ended)
        .map((call) => call.ended)
        .sort((one, other) => one - other);
      const periods = [began, ...served].map((from, at) => ({ began: from, ended: served[at] ?? ended }));
      // Calls throughout the fault show that only the console had lost the endpoint.
      return periods.filter((period) => period.ended - period.began > (ended - began) / 2);
    });
}

export interface EffectsEvidence {
  readonly faults: readonly LoggedFault[];
  readonly calls: readonly Call[];
  readonly times: DrillTimes;
  readonly unserved: readonly Silence[];
}

/** Attributes to an outside fault the calls of its period. Returns undefined for an injected fault. */
export function effectsOf(
  fault: LoggedFault,
  { faults, calls, times, unserved }: EffectsEvidence,
): OutsideEffects | undefined {
  const { outside, began, ended } = fault;
  if (outside === undefined) return undefined;
  // No other fault can affect a call that does not get past the endpoint.
  const blocked = outside.cause === "endpoint" ? [] : findEndpointOutages(faults, calls);
  const isOwn = (period: Silence): boolean =>
    !blocked.some((other) => period.ended >= other.began && period.began <= other.ended);
  const during = calls.filter((call) => call.ended >= began && call.began <= ended && isOwn(call));
  const next = faults.find((other) => other.began > began && other.until > ended)?.began ?? times.ended;
  const own = { ...times, faultsEnded: ended, ended: next };
  const { recoveryMs } = computeCallStats(
    calls.filter((call) => call.ended <= next),
    own,
    [],
    false,
  );
  const ownCalls = calls.filter((call) => call.began <= times.ended && (call.outcome === "completed" || isOwn(call)));
  const { outages } = findOutages(ownCalls, unserved.filter(isOwn), { within: { began, ended } });
  const downMs = findEndpointOutages([fault], calls).map((period) => period.ended - period.began);
  const awaiting = findAwaitingRetry(calls, times.ended);
  return {
    ...outside,
    failed: during.filter((call) => call.outcome === "failed" && !awaiting.has(call)).length,
    retried: during.filter(wasRetried).length,
    outageMs: Math.max(outages[0]?.ms ?? 0, ...downMs),
    recoveryMs: outside.hasEnded ? recoveryMs : null,
  };
}

/** Returns the notes on what outside faults have taken from the drill. `narrowed` has the parts of each gap. */
export function describeOutsideLimits(
  faults: readonly LoggedFault[],
  narrowed: readonly (readonly Silence[])[],
  { began, ended }: DrillTimes,
  silenceMs: number,
): readonly string[] {
  const at = (time: number): string => durationText(Math.max(0, time - began));
  const period = (gap: Timed): string =>
    `from ${at(gap.began)} ${gap.ended < ended ? `to ${at(gap.ended)} after the start` : "after the start to the end"}`;
  const unread = narrowed.flatMap(([gap, restart]) => {
    if (gap === undefined) return [];
    const since =
      `${gap.router} vanished with its unread request log. Calls that were sent to it ${period(gap)} are not ` +
      "counted, even if they failed, and ";
    if (restart === undefined) return `${since}no request of that period was checked for findings or guarantees.`;
    return (
      `${since}the requests of that period were not checked for findings. It is taken to have served nothing from ` +
      `then until its restart, ${at(restart.began)} after the start.`
    );
  });
  const silence = `For ${durationText(silenceMs)} no successful call was recorded, which may have been an outage.`;
  return [...unread, ...(silenceMs > nextAttemptMs ? [silence] : []), ...describeForgottenFaults(faults)];
}

/** Returns a sentence for each process that lost an injected fault when its host agent restarted. */
export function describeForgottenFaults(faults: readonly LoggedFault[]): readonly string[] {
  return faults
    .filter(({ outside }) => outside?.hasRestarted)
    .flatMap((restart) =>
      faults
        .filter((fault) => !fault.outside && fault.began < restart.began && fault.ended > restart.began)
        .flatMap(({ fault, processes }) =>
          processes
            .filter((name) => restart.processes.includes(name))
            .map((name) => `The fault "${fault}" ended early on ${name}, whose host agent restarted.`),
        ),
    );
}

/** An outside fault, and the recorded calls that were in progress while it lasted. */
export interface OutsideEffects {
  readonly cause: OutsideCause;
  /** If false, the fault's `ended` is the time at which it was last seen. */
  readonly hasEnded: boolean;
  readonly hasRestarted: boolean;
  /** The zone, if it lost all its processes. */
  readonly zone?: string;
  /** The calls that failed after retries. */
  readonly failed: number;
  readonly retried: number;
  /** The longest outage of a table. */
  readonly outageMs: number;
  /** The time from its end until calls succeeded as before; null if that was not seen before the next fault. */
  readonly recoveryMs: number | null;
}
