// Indexes what one instance of a service did during a drill, so that the evidence for any period is found in
// logarithmic time. find-causes.ts asks it about each failed request.
import { Times } from "@azimuth/runs/measures/times.ts";
import type { InstancePeriod, InstanceState, RelayedCall, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { isThrottled } from "../../evidence/traffic/calls.ts";
import { durationOf } from "../raised-latency.ts";

/** The states in which an instance's process exists, but its DynamoDB calls cannot end. */
export const unreachableStates: readonly InstanceState[] = ["losing power", "cut off", "paused", "unreachable"];

/** The states in which an instance's process has ended. */
export const exitedStates: readonly InstanceState[] = ["killed", "stopped", "crashed"];
/** The states in which a TCP dependency serves none of the other zones. */
export const unavailableStates: readonly InstanceState[] = [
  "failing over",
  "killed",
  "stopped",
  "crashed",
  "paused",
  "cut off",
  "resetting connections",
];

export { Times };

/** Periods that may overlap each other. */
export class Spans {
  readonly starts: Times;
  readonly ends: Times;

  constructor(spans: readonly Timed[]) {
    this.starts = new Times(spans.map(({ began }) => began));
    this.ends = new Times(spans.map(({ ended }) => ended));
  }

  countOverlapping({ began, ended }: Timed): number {
    return this.starts.countUntil(ended) - this.ends.countUntil(began);
  }
}

export interface ActivityInput {
  readonly requests: readonly UserRequest[];
  readonly calls: readonly RelayedCall[];
  readonly periods: readonly InstancePeriod[];
  /** The latency above which a request is slow, and that above which a call is. */
  readonly slowRequestMs: number;
  readonly slowCallMs: number;
}

export class InstanceActivity {
  readonly requests: Spans;
  readonly successes: Spans;
  readonly slowSuccesses: Spans;
  readonly calls: Spans;
  readonly failedCalls: Spans;
  /** The failed calls that got an error, and not just no response. */
  readonly errorCalls: Spans;
  readonly rejectedCalls: Spans;
  readonly slowCalls: Spans;
  readonly #periodsByState: ReadonlyMap<InstanceState, { readonly list: readonly InstancePeriod[]; starts: Times }>;

  constructor({ requests, calls, periods, slowRequestMs, slowCallMs }: ActivityInput) {
    const successes = requests.filter(({ failure }) => failure === null);
    this.requests = new Spans(requests);
    this.successes = new Spans(successes);
    this.slowSuccesses = new Spans(successes.filter((request) => durationOf(request) > slowRequestMs));
    this.calls = new Spans(calls);
    this.failedCalls = new Spans(calls.filter(isFailedCall));
    this.errorCalls = new Spans(calls.filter((call) => call.status > 0 && isFailedCall(call)));
    this.rejectedCalls = new Spans(calls.filter(isRejectedCall));
    this.#periodsByState = new Map(
      [...Map.groupBy(periods, ({ state }) => state)].map(([state, list]) => [
        state,
        { list, starts: new Times(list.map(({ began }) => began)) },
      ]),
    );
    this.slowCalls = new Spans(
      calls.filter((call) => durationOf(call) > slowCallMs && this.periodIn(unreachableStates, call) === undefined),
    );
  }

  /** Returns the last period in one of these states that overlaps the span. */
  periodIn(states: readonly InstanceState[], { began, ended }: Timed): InstancePeriod | undefined {
    return states
      .map((state) => {
        const { list, starts } = this.#periodsByState.get(state) ?? {};
        return starts && list?.[starts.countUntil(ended) - 1];
      })
      .find((period) => period !== undefined && period.ended >= began);
  }
}

/** Whether DynamoDB has refused the call for a reason that a retry does not change, such as a failed condition. */
export function isRejectedCall(call: RelayedCall): boolean {
  return call.status >= 400 && !isFailedCall(call);
}

/** Whether an SDK would retry after this result. */
export function isFailedCall({ status, error }: RelayedCall): boolean {
  return status === 0 || status >= 500 || isThrottled(error);
}
