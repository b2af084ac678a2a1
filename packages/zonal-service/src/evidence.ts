// What is recorded about a service during a drill: its users' requests, its instances' DynamoDB calls, and the states
// of its instances. All of it is recorded outside the zones, so no fault loses any. Times are in fractional
// milliseconds since 1970.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { userRequestsMax } from "./spec.ts";

export type UserFailure =
  /** The instance responded with a status that the request does not expect. */
  | "status"
  /** The response lacks a value that the request saves. */
  | "missing value"
  /** The user stopped waiting before a response began, or before it ended. */
  | "timeout" | "unfinished"
  /** The connection broke during the response. */
  | "broken"
  /** The load balancer responded with 502, 504 or 503. */
  | "bad gateway" | "gateway timeout" | "no instance"
  /** This machine could not open a connection, as when it has run out of ports or file descriptors. */
  | "not sent";

export interface UserRequest {
  /** For example "PUT /orders/{id}". */
  readonly name: string;
  readonly began: number;
  readonly ended: number;
  /** The instance to which the load balancer sent it; null if there was none. */
  readonly instance: string | null;
  /** The HTTP status; 0 if no response began. */
  readonly status: number;
  readonly failure: UserFailure | null;
  /** The start of the response of a failed request, without credentials. */
  readonly body?: string | undefined;
}

/** One attempt of a DynamoDB call, as the instance's SDK saw it. */
export interface RelayedCall {
  readonly instance: string;
  readonly began: number;
  readonly ended: number;
  /** The HTTP status; 0 if no complete response arrived. */
  readonly status: number;
  /** DynamoDB's name of the error, or null. */
  readonly error: string | null;
}

export type InstanceState =
  | "losing power" | "killed" | "stopped" | "paused" | "cut off" | "crashed" | "slow network" | "shifted" | "unhealthy"
  /** An instance that stopped responding together with its zone, without an injected fault. */
  | "unreachable"
  /** The only state of a dependency in a zone, such as a cache. Its detail is the zone. */
  | "down";

/** An instance that was killed or stopped, or has crashed, stays in that state until it is ready again. */
export interface InstancePeriod {
  readonly instance: string;
  readonly state: InstanceState;
  readonly began: number;
  /** Infinity while the state lasts. */
  ended: number;
  /** How the instance exited, or why its health check failed. */
  readonly detail?: string | undefined;
}

export const bodyCharactersMax = 200;
const callsMax = 1_000_000;

export class ServiceEvidence {
  readonly #clock: Clock;
  /** The wall-clock time at which the monotonic clock was zero. */
  readonly #zero: number;
  /** The requests and the calls are in the order in which they ended. */
  readonly requests: UserRequest[] = [];
  readonly calls: RelayedCall[] = [];
  readonly periods: InstancePeriod[] = [];
  readonly #openByKey = new Map<string, InstancePeriod>();
  /** The number of requests and calls that exceeded the limits. */
  missed = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#zero = clock.wallNow() - clock.now();
  }

  now(): number {
    return this.#zero + this.#clock.now();
  }

  addRequest(request: UserRequest): void {
    if (this.requests.length < userRequestsMax) this.requests.push(request);
    else this.missed++;
  }

  addCall(call: RelayedCall): void {
    if (this.calls.length < callsMax) this.calls.push(call);
    else this.missed++;
  }

  /** Discards what ended before this time, for a service that runs without end. */
  forget(before: number): void {
    for (const list of [this.requests, this.calls, this.periods] as { readonly ended: number }[][]) {
      list.splice(0, list.length, ...list.filter(({ ended }) => ended >= before));
    }
  }

  /** Begins or ends a period. It does nothing if the instance is already in that state, or already not. */
  setState(instance: string, state: InstanceState, isActive: boolean, detail?: string): void {
    const key = `${instance} ${state}`;
    const open = this.#openByKey.get(key);
    if (isActive && open === undefined) {
      const period = { instance, state, began: this.now(), ended: Infinity, detail };
      this.periods.push(period);
      this.#openByKey.set(key, period);
    } else if (!isActive && open !== undefined) {
      open.ended = this.now();
      this.#openByKey.delete(key);
    }
  }
}
