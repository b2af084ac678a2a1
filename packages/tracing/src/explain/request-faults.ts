// Selects the injected faults that can have affected a request: those of its router and of the replicas of its
// partitions, at its time. A fault is named as a cause only if it is of a kind that explains the wait in question, and
// was on the process or the link where the request waited.
import type { FaultProperties } from "@azimuth/faults/fault-definition.ts";
import type { Fault, FaultKind } from "@azimuth/faults/fault.ts";
import { describeFault, isResponseFault, standardNameOf } from "@azimuth/faults/fault-names.ts";
import { isOutage, propertiesOf } from "@azimuth/faults/fault-properties.ts";
import type { FaultPeriod } from "../fault-periods.ts";
import type { Trace, TraceFault } from "../trace-types.ts";

/** How long the effect of a fault that takes a process away can outlast it: a reconnection and an election. */
const aftermathMs = 2000;

const pastByKind: { readonly [Kind in FaultKind]?: string } = {
  kill: "was killed",
  pause: "was paused",
  stop: "was stopped",
  restart: "was restarted",
  wipe: "was wiped",
};

/** Returns a test for the faults that have this value of a property, such as `having("delays", "disk")`. */
export function having<Name extends keyof FaultProperties>(name: Name, value: FaultProperties[Name]): FaultTest {
  return (fault) => propertiesOf(fault)[name] === value;
}

export type FaultTest = (fault: Fault) => boolean;

export class RequestFaults {
  readonly #periods: readonly FaultPeriod[];
  readonly #began: number;

  constructor(periods: readonly FaultPeriod[], trace: Pick<Trace, "request" | "spans" | "staleRead">) {
    const { request, spans, staleRead } = trace;
    this.#began = request.began;
    const named = spans.flatMap(({ process, attributes: { node, follower, previousLeader, replicas } }) => [
      process,
      node,
      follower,
      previousLeader,
      ...String(replicas).split(","),
    ]);
    const involved = new Set([request.router, staleRead?.write.leader, ...named, ...request.replicas.split(/[;,] /)]);
    const wasRetried = request.retries > 0 || spans.some(({ name, isError }) => name === "attempt" && isError);
    this.#periods = periods.filter(({ fault, process, peers, since, until }) => {
      const lastsMs = wasRetried && isOutage(fault) ? aftermathMs : 0;
      if (since > request.ended || (until ?? Infinity) + lastsMs < request.began) return false;
      // A response fault affects only some requests, and the router records which.
      if (isResponseFault(fault) && fault.effect !== request.fault) return false;
      return involved.has(process) && (peers === undefined || peers.some((peer) => involved.has(peer)));
    });
  }

  list(): readonly TraceFault[] {
    const periodsBySentence = Map.groupBy(this.#preferConcurrent(this.#periods), ({ fault }) => describeFault(fault));
    return [...periodsBySentence].map(([sentence, periods]) => {
      const { fault } = periods[0] as FaultPeriod;
      const ends = periods.map(({ until }) => until ?? Infinity);
      return {
        id: standardNameOf(fault),
        kind: fault.kind,
        sentence,
        processes: [...new Set(periods.map(({ process }) => process))].sort(),
        since: Math.min(...periods.map(({ since }) => since)),
        until: ends.includes(Infinity) ? null : Math.max(...ends),
      };
    });
  }

  /** Returns the faults in any of the processes that pass one of the tests. */
  at(tests: readonly FaultTest[], processes: readonly unknown[]): readonly FaultPeriod[] {
    return this.#periods.filter(
      ({ fault, process, peers }) =>
        tests.some((test) => test(fault)) && peers === undefined && processes.includes(process),
    );
  }

  /** Returns the network faults between one of `these` processes and one of `those`. */
  between(these: readonly unknown[], those: readonly unknown[]): readonly FaultPeriod[] {
    const joins = ({ process, peers = [] }: FaultPeriod, near: readonly unknown[], far: readonly unknown[]): boolean =>
      near.includes(process) && peers.some((peer) => far.includes(peer));
    return this.#periods.filter((period) => joins(period, these, those) || joins(period, those, these));
  }

  /** Returns the end of a sentence that names these faults, such as " after az-2 was killed"; "" for none. */
  clause(periods: readonly FaultPeriod[]): string {
    return faultClause(this.#preferConcurrent(periods));
  }

  /** A fault that ended before the request is mentioned only if there is no other. */
  #preferConcurrent(periods: readonly FaultPeriod[]): readonly FaultPeriod[] {
    const concurrent = periods.filter(({ until }) => (until ?? Infinity) >= this.#began);
    return concurrent.length > 0 ? concurrent : periods;
  }
}

function faultClause(periods: readonly FaultPeriod[]): string {
  const events = new Set<string>();
  const conditions = new Set<string>();
  for (const { fault } of periods) {
    const past = pastByKind[fault.kind];
    if (past !== undefined) events.add(`${fault.target} ${past}`);
    else if (fault.kind === "cut" && !fault.oneWay) events.add(describeFault(fault).replace(" is cut ", " was cut "));
    else conditions.add(describeFault(fault));
  }
  return (
    (events.size === 0 ? "" : ` after ${[...events].join(" and ")}`) +
    (conditions.size === 0 ? "" : ` (injected fault: ${[...conditions].join("; ")})`)
  );
}
