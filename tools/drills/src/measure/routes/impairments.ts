// Indexes what could explain a difference: the faults, the states of the instances, and their DynamoDB calls that
// failed, were slow or were processed in part. A difference without any of these is not held against a service.
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { InstancePeriod, InstanceState, RelayedCall, ServiceCall } from "@azimuth/zonal-service/evidence.ts";
import { isInstanceName, serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { hasFailed } from "../../evidence/traffic/calls.ts";
import { wasResponseLost } from "../../evidence/traffic/injected-effects.ts";
import { writing } from "../../evidence/traffic/traffic.ts";
import { aftermathMs, slowMs } from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { isFailedCall, Spans, Times, unavailableStates } from "../users/instance-activity.ts";

export interface ImpairmentInput {
  readonly faults: readonly LoggedFault[];
  readonly periods: readonly InstancePeriod[];
  readonly calls: readonly RelayedCall[];
  readonly serviceCalls?: readonly ServiceCall[] | undefined;
  readonly records: readonly RequestRecord[];
}

/** A call that did not simply succeed. */
interface BadCall extends Timed {
  /** Empty if the instance is not known. */
  readonly instance: string;
  readonly isRead: boolean;
  /** For example "a failed GetItem". */
  readonly text: string;
}

/** A client can stay in these states for as long as it has no use for the connection. */
const harmlessStates: readonly InstanceState[] = ["connected", "dead connection", "disconnected", "fewer connections"];

export class Impairments {
  readonly #faults: readonly LoggedFault[];
  readonly #periods: readonly InstancePeriod[];
  readonly #serviceCalls: readonly ServiceCall[];
  readonly #impaired: Spans;
  /** The periods in which a dependency was down, or an instance that uses it could not reach it. */
  readonly #outages: readonly InstancePeriod[];
  /** The most specific descriptions come first. Each map has an index for an instance, and one for its reads. */
  readonly #indexes: readonly ReadonlyMap<string, CallIndex>[];
  readonly #failed: ReadonlyMap<string, CallIndex>;

  constructor({ faults, periods, calls, serviceCalls = [], records }: ImpairmentInput) {
    this.#faults = faults;
    this.#periods = periods;
    this.#serviceCalls = serviceCalls;
    const used = new Set(periods.filter(({ state }) => state === "connected").map(({ peer }) => peer));
    this.#outages = periods.filter(
      ({ instance, state }) =>
        state === "unacknowledged data" || (used.has(instance) && unavailableStates.includes(state)),
    );
    this.#impaired = new Spans(
      [
        ...faults.map(({ began, until }) => ({ began, ended: until })),
        ...periods.filter(({ state }) => !harmlessStates.includes(state)),
      ].map(({ began, ended }) => ({ began, ended: ended + aftermathMs })),
    );
    const relayed = (some: readonly RelayedCall[], adjective: string): readonly BadCall[] =>
      some.map(({ instance, began, ended, operation = "call" }) => ({
        instance,
        began,
        ended,
        isRead: !writing.test(operation),
        text: `a ${adjective} ${operation}`,
      }));
    const badOf = (record: RequestRecord): readonly BadCall[] => {
      const { began, ended, operation } = record;
      const text = describeBadCall(record);
      return text === undefined
        ? []
        : [{ instance: instanceOf(record) ?? "", began, ended, isRead: !writing.test(operation), text }];
    };
    const recorded = records.flatMap(badOf);
    this.#failed = indexOf(records.filter(hasFailed).flatMap(badOf));
    const slow = calls.filter((call) => durationOf(call) > slowMs);
    const failed = serviceCalls
      .filter(({ failure }) => failure !== null)
      .map(({ caller, name, began, ended }) => ({
        instance: caller,
        began,
        ended,
        isRead: true,
        text: `a failed call to ${name}`,
      }));
    // The call of a service that others call may serve a request of any instance.
    const called = new Set(serviceCalls.map(({ instance }) => instance));
    this.#indexes = [recorded, relayed(calls.filter(isFailedCall), "failed"), failed, relayed(slow, "slow")].map(
      (own) =>
        indexOf([
          ...own,
          ...own.filter(({ instance }) => called.has(instance)).map((call) => ({ ...call, instance: "" })),
        ]),
    );
  }

  /** Whether no fault was active in this time or just before it, and every instance was running. */
  isCalm(span: Timed): boolean {
    return this.#impaired.countOverlapping(span) === 0;
  }

  faultsIn({ began, ended }: Timed): readonly LoggedFault[] {
    return this.#faults.filter((fault) => fault.began <= ended && fault.until + aftermathMs >= began);
  }

  /** Returns a noun phrase such as "a failed GetItem", if the instance had such a call in this time. */
  badCallIn(instance: string | null, span: Timed, onlyReads = false): string | undefined {
    const keys = [instance ?? "", ""].map((name) => (onlyReads ? `${name} reads` : name));
    return this.#indexes.flatMap((index) => keys.flatMap((key) => index.get(key)?.find(span) ?? []))[0]?.text;
  }

  /** Like `badCallIn`, for a read that got no data at all. */
  failedReadIn(instance: string | null, span: Timed): string | undefined {
    return [instance ?? "", ""].flatMap((name) => this.#failed.get(`${name} reads`)?.find(span) ?? [])[0]?.text;
  }

  /** Returns a noun phrase if reads were stale, or a dependency was down, in this time. */
  badSourceIn(span: Timed): string | undefined {
    const name = this.lostDependencyIn(span);
    return this.mayBeStale(span) ? "a read that could be stale" : name && `the loss of ${name}`;
  }

  mayBeStale(span: Timed): boolean {
    return staleSpansOf(this.#faults).some((stale) => overlaps(stale, span));
  }

  /** Returns the name of a TCP dependency that was down in this time. */
  lostDependencyIn(span: Timed): string | undefined {
    const down = this.#outages.find((period) => overlaps(period, span));
    const name = down?.peer ?? down?.instance;
    return name && (serviceNameOf(name) ?? name);
  }

  /** Like `lostDependencyIn`, but also finds an HTTP service that failed a call. */
  failedDependencyIn(span: Timed): string | undefined {
    return (
      this.lostDependencyIn(span) ??
      this.#serviceCalls.find((call) => call.failure !== null && overlaps(call, span))?.name
    );
  }

  periodIn(instance: string | null, states: readonly InstanceState[], span: Timed): InstancePeriod | undefined {
    return this.#periods.find(
      (period) => period.instance === instance && states.includes(period.state) && overlaps(period, span),
    );
  }
}

/** Returns the periods in which a fault made reads stale. */
export function staleSpansOf(faults: readonly LoggedFault[]): readonly Timed[] {
  return faults
    .filter(({ spec }) => propertiesOf(spec).delays === "visibility")
    .map(({ began, until }) => ({ began, ended: until }));
}

/** Returns a noun phrase if the call failed, or a fault changed it. */
export function describeBadCall(record: RequestRecord): string | undefined {
  const { operation } = record;
  const article = /^[AEIOU]/.test(operation) ? "an" : "a";
  if (wasResponseLost(record) && writing.test(operation)) return `${article} ${operation} whose response was lost`;
  if (injectedEffect(record) === "partial") return `${article} ${operation} that was processed only in part`;
  if (hasFailed(record)) return `a failed ${operation}`;
  return injectedEffect(record) === null ? undefined : `a late ${operation}`;
}

/** A relay names its instance, which the router adds to the description of the client. */
export function instanceOf({ client }: RequestRecord): string | undefined {
  return client.split(" ", 3).find(isInstanceName);
}

export function overlaps(one: Timed, other: Timed): boolean {
  return one.began <= other.ended && one.ended >= other.began;
}

function indexOf(calls: readonly BadCall[]): ReadonlyMap<string, CallIndex> {
  const reads = Map.groupBy(
    calls.filter(({ isRead }) => isRead),
    ({ instance }) => `${instance} reads`,
  );
  return new Map(
    [...Map.groupBy(calls, ({ instance }) => instance), ...reads].map(([key, own]) => [key, new CallIndex(own)]),
  );
}

/** Finds a call that overlaps a span in logarithmic time. */
export class CallIndex<Call extends Timed = BadCall> {
  readonly #starts: Times;
  /** For each call in the order of their starts, the one that ends last among it and the earlier ones. */
  readonly #latest: Call[] = [];

  constructor(calls: readonly Call[]) {
    this.#starts = new Times(calls.map(({ began }) => began));
    for (const call of calls.toSorted((one, other) => one.began - other.began)) {
      const before = this.#latest.at(-1);
      this.#latest.push(before !== undefined && before.ended > call.ended ? before : call);
    }
  }

  find({ began, ended }: Timed): Call | undefined {
    const call = this.#latest[this.#starts.countUntil(ended) - 1];
    return call !== undefined && call.ended >= began ? call : undefined;
  }
}
