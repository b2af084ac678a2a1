// Tells which DynamoDB calls belong to a user's request, in any language. A call in the time of a request is its own if
// it carries one of the request's values. A call without anybody's values is its own if the route usually makes such a
// call. Calls that also occur while their instance serves no request are background work.
//
// The result chooses a problem's evidence and its advice. It fails a drill only together with a wrong result.
import type { Place } from "@azimuth/problems/problem.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { UserRequest, VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import { placeAmong } from "../failures/call-place.ts";
import { ValueIndex } from "../routes/value-index.ts";
import { Spans, Times } from "./instance-activity.ts";
import type { ProgramCall } from "./program-calls.ts";

/** One attempt of a request, or one verification of it. */
export type Served = UserRequest | VerifyingRead;

export interface ServedRequests {
  readonly requests: readonly UserRequest[];
  readonly reads: readonly VerifyingRead[];
  readonly serviceCalls?: readonly UserRequest[] | undefined;
}

/** A route usually makes a call if all but this percentage of its first successful requests do. */
const unusualPercentMax = 20;
/** The end of a call that an instance has cancelled may be seen this much after its response. */
const abortMs = 5;
const samplesMax = 30;
const backgroundShareMin = 0.3;

export class RequestCalls {
  /** In the order in which they began. */
  readonly all: readonly ProgramCall[];
  readonly #starts: Times;
  readonly #attemptsByArrival: ReadonlyMap<number, readonly UserRequest[]>;
  readonly #valuesByCall: ReadonlyMap<ProgramCall, readonly string[]>;
  /** For each value of a request that writes, its arrival; null if there are several. */
  readonly #writerByValue = new Map<string, number | null>();
  /** The instances of the services that others call. */
  readonly #backends: ReadonlySet<string | null>;
  readonly #backgroundOrigins: ReadonlySet<string>;
  /** The origins that are usual for some route, or have occurred outside all requests. */
  readonly #knownOrigins: ReadonlySet<string>;
  readonly #usualByRoute: ReadonlyMap<string, readonly ProgramCall[]>;
  /** One call of each origin in the time before the faults. */
  readonly #steady: readonly ProgramCall[];
  #callByRequestId: ReadonlyMap<string, ProgramCall> | undefined;

  constructor(
    all: readonly ProgramCall[],
    { requests, reads, serviceCalls = [] }: ServedRequests,
    faultsBegan: number,
  ) {
    const index = new ValueIndex(new Map(requests.flatMap(valuesOf).map((value) => [value, value])));
    const served = [...requests, ...reads];
    const isIdle = idleTestOf([...served, ...serviceCalls]);
    // The calls before the first request are those of the start and of the logins.
    const inTraffic = all.filter(({ began }) => began >= (requests[0]?.began ?? 0));
    const steadyByOrigin = Map.groupBy(
      inTraffic.filter(({ ended }) => ended < faultsBegan),
      ({ origin }) => origin,
    );
    this.all = all;
    this.#starts = new Times(all.map(({ began }) => began));
    this.#attemptsByArrival = Map.groupBy(requests, ({ arrival }) => arrival);
    this.#valuesByCall = new Map(all.map((call) => [call, index.ownersIn(call.parts.map(({ members }) => members))]));
    for (const request of requests.filter(({ isRead }) => isRead !== true)) {
      for (const value of valuesOf(request)) {
        const isShared = this.#writerByValue.has(value) && this.#writerByValue.get(value) !== request.arrival;
        this.#writerByValue.set(value, isShared ? null : request.arrival);
      }
    }
    this.#backends = new Set(serviceCalls.map(({ instance }) => instance));
    this.#steady = [...steadyByOrigin.values()].flatMap((own) => own.slice(0, 1));
    this.#backgroundOrigins = new Set(
      [...steadyByOrigin]
        .filter(([, own]) => own.filter(isIdle).length > backgroundShareMin * own.length)
        .map(([origin]) => origin),
    );
    this.#usualByRoute = new Map(
      [...Map.groupBy(served.filter(hasSucceeded), routeOf)].map(([route, own]) => [
        route,
        this.#findUsual(own.slice(0, samplesMax)),
      ]),
    );
    this.#knownOrigins = new Set(
      [...this.#usualByRoute.values(), inTraffic.filter(isIdle)].flat().map(({ origin }) => origin),
    );
  }

  /** Returns all attempts of the request, or of the one that a read verifies. */
  attemptsOf({ arrival }: Served): readonly UserRequest[] {
    return this.#attemptsByArrival.get(arrival) ?? [];
  }

  /** Returns the calls that were made for it until its response. */
  callsOf(served: Served): readonly ProgramCall[] {
    const expected = this.usualCallsOf(served).map(({ origin }) => origin);
    return this.#candidatesOf(served).filter((call) => {
      const position = expected.indexOf(call.origin);
      if (position >= 0) expected.splice(position, 1);
      return position >= 0 || this.#valuesIn(call).length > 0 || !this.#knownOrigins.has(call.origin);
    });
  }

  /** Returns its last call that failed after all retries, those of the program included. */
  failedCallOf(served: Served): ProgramCall | undefined {
    return this.callsOf(served).findLast(
      (call, position, own) =>
        call.hasFailed &&
        !own.slice(position + 1).some(({ origin, hasFailed }) => origin === call.origin && !hasFailed),
    );
  }

  /** Returns the call to which a router's record belongs. */
  callWith(requestId: string): ProgramCall | undefined {
    this.#callByRequestId ??= new Map(this.all.flatMap((call) => call.attempts.map((each) => [each.requestId, call])));
    return this.#callByRequestId.get(requestId);
  }

  /** Whether the call has a value that no other writing request has. */
  carriesValueOf(call: ProgramCall, { arrival }: UserRequest): boolean {
    return this.#valuesIn(call).some((value) => this.#writerByValue.get(value) === arrival);
  }

  /** Returns the writes with values of this request alone that had not ended when its response did. */
  laterWritesOf(request: UserRequest): readonly ProgramCall[] {
    const values = valuesOf(request).filter((value) => this.#writerByValue.get(value) === request.arrival);
    return this.all
      .slice(this.#starts.countUntil(request.began))
      .filter(
        (call) =>
          call.isWrite && call.ended > request.ended && this.#valuesIn(call).some((value) => values.includes(value)),
      );
  }

  /** Returns the calls for the writes that users have repeated. Such a write may rightly need more than its first. */
  callsOfRepetitions(): ReadonlySet<ProgramCall> {
    const repetitions = [...this.#attemptsByArrival.values()].flat().filter(isRepeatedWrite);
    const sinceByArrival = new Map(repetitions.toReversed().map(({ arrival, began }) => [arrival, began]));
    // A service may go on with a request that its user has given up.
    const isForRepetition = (call: ProgramCall): boolean =>
      this.#valuesIn(call).some(
        (value) => call.began >= (sinceByArrival.get(this.#writerByValue.get(value) ?? -1) ?? Infinity),
      );
    return new Set([...repetitions.flatMap((each) => this.callsOf(each)), ...this.all.filter(isForRepetition)]);
  }

  /** Returns an example of each call that a successful request of the same route makes. */
  usualCallsOf(served: Served): readonly ProgramCall[] {
    return this.#usualByRoute.get(routeOf(served)) ?? [];
  }

  isBackground({ origin }: ProgramCall): boolean {
    return this.#backgroundOrigins.has(origin);
  }

  placeOf(call: ProgramCall): Place {
    const others = this.#steady.filter(
      (other) => other.shape !== call.shape || this.isBackground(other) !== this.isBackground(call),
    );
    return placeAmong(
      call,
      others.map(({ stack }) => stack),
    );
  }

  #candidatesOf(served: Served): readonly ProgramCall[] {
    const values = this.attemptsOf(served).flatMap(valuesOf);
    return this.all
      .slice(this.#starts.countUntil(served.began - 1), this.#starts.countUntil(served.ended))
      .filter(({ instance }) => instance === null || instance === served.instance || this.#backends.has(instance))
      .filter((call) =>
        this.#valuesIn(call).length > 0
          ? this.#valuesIn(call).some((each) => values.includes(each))
          : served.status === 0 || call.ended <= served.ended + abortMs,
      );
  }

  #findUsual(samples: readonly Served[]): readonly ProgramCall[] {
    const lists = samples.map((served) => this.#candidatesOf(served));
    return [...Map.groupBy(new Set(lists.flat()), ({ origin }) => origin)].flatMap(([origin, own]) => {
      const counts = lists.map((list) => list.filter((call) => call.origin === origin).length);
      // Concurrent requests see each other's calls, which the average counts only once.
      const average = Math.max(1, Math.round(own.length / samples.length));
      return own.slice(0, Math.min(average, percentileOf(counts, unusualPercentMax) ?? 0));
    });
  }

  #valuesIn(call: ProgramCall): readonly string[] {
    return this.#valuesByCall.get(call) ?? [];
  }
}

/** A service cannot tell a repeated read from a new one. */
export function isRepeatedWrite({ attempt, isRead }: UserRequest): boolean {
  return attempt > 1 && isRead !== true;
}

/** Returns a test for whether a call began while its instance served no request. */
function idleTestOf(served: readonly Served[]): (call: ProgramCall) => boolean {
  const busyByInstance = new Map(
    [...Map.groupBy(served, ({ instance }) => instance)].map(([instance, own]) => [instance, new Spans(own)]),
  ).set(null, new Spans(served));
  return ({ instance, began }) => !busyByInstance.get(instance)?.countOverlapping({ began, ended: began });
}

function valuesOf({ sent = [], returned = [] }: UserRequest): readonly string[] {
  return [...sent, ...returned];
}

function routeOf(served: Served): string {
  if (!("purpose" in served) || served.purpose === "rewrite") return served.name;
  return `verify ${served.latest?.route ?? served.name}`;
}

function hasSucceeded(served: Served): boolean {
  return "purpose" in served ? served.answer === "kept" : served.failure === null && served.attempt === 1;
}
