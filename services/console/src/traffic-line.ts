// Computes per-second statistics of the application's requests for the page's timeline, from the routers' request
// records. Requests from the console and from a drill's checker are excluded.
//
// An SDK retries a failed attempt. So a failed attempt counts as a failed call only if no retry has followed within a
// few seconds. If a retry arrives, even later, the attempt counts as retried.
import { estimateClockOffset } from "@azimuth/drills/traffic/router-clock.ts";
import { isFailure } from "@azimuth/drills/verdict/calls.ts";
import type { TimeBucket } from "@azimuth/drills/verdict/time-buckets.ts";
import { checkerName } from "@azimuth/drills/verdict/read-back.ts";
import { percentileOf } from "@azimuth/drills/verdict/percentile.ts";
import type { RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";

/** The statistics of one second, including the maximum latency. */
export interface TrafficSecond extends TimeBucket {
  readonly longestMs: number | null;
}

export interface TrafficSum {
  /** The number of calls that succeeded. */
  readonly answered: number;
  readonly failed: number;
  readonly retries: number;
  readonly longestMs: number | null;
}

/** The user agent of the console's own requests. */
export const consoleAgent = "azimuth-console";
const notApplications = [consoleAgent, `azimuth-drill ${checkerName}`];

const secondMs = 1_000;
export const secondsShown = 180;
/** How long a call can still be retried. */
const callMsMax = 60_000;
/** The wait for a retry before a call counts as failed. Nearly all SDK backoffs are shorter. */
const nextAttemptMs = 5_000;
/** The number of latency samples kept per second for percentiles. */
const durationsMax = 5_000;

interface Second {
  answered: number;
  failed: number;
  retries: number;
  readonly durations: number[];
  /** The cached statistics, cleared at every change. */
  cached: TrafficSecond | undefined;
}

interface OpenCall {
  readonly began: number;
  readonly ended: number;
  readonly second: Second;
  /** Whether the call is counted as failed because no retry arrived in time. */
  isFailed: boolean;
}

export class TrafficLine {
  readonly #seconds = new Map<number, Second>();
  /** Calls whose last attempt failed. */
  readonly #open = new Map<string, OpenCall>();
  /** The id of each router's current process, which changes when the router restarts. */
  readonly #runs = new Map<string, string>();
  /** The number of the last known request of each router. */
  readonly after: Record<string, number> = {};

  /** Adds a router's records. `sentAt` and `receivedAt` are the local times of the poll and of its response. */
  take({ router, run, now, requests }: RecordedRequests, receivedAt: number, sentAt: number = receivedAt): void {
    const known = this.#runs.get(router);
    this.#runs.set(router, run);
    if (known !== undefined && known !== run) {
      // A restarted router counts from 1, so this response may lack its first requests.
      this.after[router] = 0;
      return;
    }
    const clockOffset = estimateClockOffset(now, { sentAt, receivedAt });
    for (const request of requests) this.#count(request, clockOffset);
    const last = requests.at(-1);
    if (last !== undefined) this.after[router] = last.number;
    this.#giveUp(receivedAt);
  }

  /** Returns the statistics for each second of the last minutes, up to the last complete one. */
  seconds(now: number): readonly TrafficSecond[] {
    this.#giveUp(now);
    this.#forget(now);
    const last = Math.floor(now / secondMs) - 1;
    return Array.from({ length: secondsShown }, (_, place) => this.#describe(last - secondsShown + 1 + place));
  }

  /** Sums the requests that ended between two timestamps, rounded to seconds. */
  sum(from: number, to: number): TrafficSum {
    const sum = { answered: 0, failed: 0, retries: 0, longestMs: null as number | null };
    for (let number = Math.floor(from / secondMs); number * secondMs <= to; number++) {
      const { answered, failed, retries, longestMs } = this.#describe(number);
      sum.answered += answered;
      sum.failed += failed;
      sum.retries += retries;
      if (longestMs !== null) sum.longestMs = Math.max(sum.longestMs ?? 0, longestMs);
    }
    return sum;
  }

  #count(request: RequestRecord, clockOffset: number): void {
    if (notApplications.some((agent) => request.client.includes(agent))) return;
    const [began, ended] = [request.began - clockOffset, request.ended - clockOffset];
    const second = this.#secondAt(Math.floor(ended / secondMs));
    second.cached = undefined;
    const callId = request.invocation === null ? undefined : `${request.client}\n${request.invocation}`;
    const before = callId === undefined ? undefined : this.#open.get(callId);
    if (before !== undefined && callId !== undefined) {
      this.#open.delete(callId);
      if (before.isFailed) before.second.failed--;
      before.second.retries++;
      before.second.cached = undefined;
    }
    const first = before?.began ?? began;
    if (second.durations.length < durationsMax) second.durations.push(ended - first);
    if (!isFailure(request)) return void second.answered++;
    // Without an invocation id, a retry cannot be distinguished from a new call.
    if (callId === undefined) second.failed++;
    else this.#open.set(callId, { began: first, ended, second, isFailed: false });
  }

  #giveUp(now: number): void {
    for (const call of this.#open.values()) {
      if (call.isFailed || call.ended > now - nextAttemptMs) continue;
      call.isFailed = true;
      call.second.failed++;
      call.second.cached = undefined;
    }
  }

  #secondAt(number: number): Second {
    const known = this.#seconds.get(number);
    if (known !== undefined) return known;
    const second: Second = { answered: 0, failed: 0, retries: 0, durations: [], cached: undefined };
    this.#seconds.set(number, second);
    return second;
  }

  #describe(number: number): TrafficSecond {
    const from = number * secondMs;
    const second = this.#seconds.get(number);
    if (second === undefined) {
      return { from, answered: 0, failed: 0, retries: 0, medianMs: null, p99Ms: null, longestMs: null };
    }
    const { answered, failed, retries, durations } = second;
    const rank = (percentile: number): number | null => {
      const value = percentileOf(durations, percentile);
      return value === undefined ? null : Math.round(value * 10) / 10;
    };
    second.cached ??= { from, answered, failed, retries, medianMs: rank(50), p99Ms: rank(99), longestMs: rank(100) };
    return second.cached;
  }

  #forget(now: number): void {
    const oldest = Math.floor(now / secondMs) - secondsShown;
    for (const number of this.#seconds.keys()) if (number < oldest) this.#seconds.delete(number);
    for (const [callId, { ended }] of this.#open) if (ended < now - callMsMax) this.#open.delete(callId);
  }
}
