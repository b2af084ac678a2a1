// Counts for each second of the last minutes how the application's requests went, from the records that the routers
// keep of them. The page's time line shows this. The requests of the console and of a drill's judge are left out.
//
// An SDK sends a call again when an attempt failed. So a failed attempt counts as a failed call only when no other has
// followed it for some seconds; if one arrives, even later, it counts as tried again.
import { aheadOf } from "@azimuth/drills/traffic/router-clock.ts";
import { isFailure } from "@azimuth/drills/verdict/calls.ts";
import type { TimeBucket } from "@azimuth/drills/verdict/time-buckets.ts";
import { checkerName } from "@azimuth/drills/verdict/read-back.ts";
import { percentileOf } from "@azimuth/drills/verdict/percentile.ts";
import type { RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";

/** One second; the console shows the longest latency too, which is what one who waits remembers. */
export interface TrafficMoment extends TimeBucket {
  readonly longestMs: number | null;
}

export interface TrafficSum {
  readonly answered: number;
  readonly failed: number;
  readonly retries: number;
  readonly longestMs: number | null;
}

/** How the console's own requests call themselves in their user agent. */
export const consoleAgent = "azimuth-console";
const notApplications = [consoleAgent, `azimuth-drill ${checkerName}`];

const momentMs = 1_000;
export const momentsShown = 180;
/** A call may be tried again for so long. */
const callMsMax = 60_000;
/** SDKs wait less before nearly every next attempt. */
const nextAttemptMs = 5_000;
/** Of one second, to compute percentiles from. */
const durationsMax = 5_000;

interface Second {
  answered: number;
  failed: number;
  retries: number;
  readonly durations: number[];
  /** Forgotten when something is added. */
  told: TrafficMoment | undefined;
}

interface OpenCall {
  readonly began: number;
  readonly ended: number;
  readonly second: Second;
  /** Whether its second counts it as failed, as no other attempt came in time. */
  isFailed: boolean;
}

export class TrafficLine {
  readonly #seconds = new Map<number, Second>();
  /** Calls whose last attempt failed. */
  readonly #open = new Map<string, OpenCall>();
  readonly #runs = new Map<string, string>();
  /** By router, the last request that is known. */
  readonly after: Record<string, number> = {};

  /** `asked` and `heard`: when the answer was asked for and came, in milliseconds since 1970 by this clock. */
  take({ router, run, now, requests }: RecordedRequests, heard: number, asked: number = heard): void {
    const known = this.#runs.get(router);
    this.#runs.set(router, run);
    if (known !== undefined && known !== run) {
      // A router that was started again counts from 1, so this answer may lack its first requests.
      this.after[router] = 0;
      return;
    }
    const ahead = aheadOf(now, { asked, heard });
    for (const request of requests) this.#count(request, ahead);
    const last = requests.at(-1);
    if (last !== undefined) this.after[router] = last.number;
    this.#giveUp(heard);
  }

  /** The last minutes, second by second, up to the last full one. */
  moments(now: number): readonly TrafficMoment[] {
    this.#giveUp(now);
    this.#forget(now);
    const last = Math.floor(now / momentMs) - 1;
    return Array.from({ length: momentsShown }, (_, place) => this.#describe(last - momentsShown + 1 + place));
  }

  /** Of what ended between two moments, to the second. */
  sum(from: number, to: number): TrafficSum {
    const sum = { answered: 0, failed: 0, retries: 0, longestMs: null as number | null };
    for (let number = Math.floor(from / momentMs); number * momentMs <= to; number++) {
      const { answered, failed, retries, longestMs } = this.#describe(number);
      sum.answered += answered;
      sum.failed += failed;
      sum.retries += retries;
      if (longestMs !== null) sum.longestMs = Math.max(sum.longestMs ?? 0, longestMs);
    }
    return sum;
  }

  #count(request: RequestRecord, ahead: number): void {
    if (notApplications.some((agent) => request.client.includes(agent))) return;
    const [began, ended] = [request.began - ahead, request.ended - ahead];
    const second = this.#secondAt(Math.floor(ended / momentMs));
    second.told = undefined;
    const name = request.invocation === null ? undefined : `${request.client}\n${request.invocation}`;
    const before = name === undefined ? undefined : this.#open.get(name);
    if (before !== undefined && name !== undefined) {
      this.#open.delete(name);
      if (before.isFailed) before.second.failed--;
      before.second.retries++;
      before.second.told = undefined;
    }
    const first = before?.began ?? began;
    if (second.durations.length < durationsMax) second.durations.push(ended - first);
    if (!isFailure(request)) return void second.answered++;
    // Without a name, nothing tells a next attempt from another call.
    if (name === undefined) second.failed++;
    else this.#open.set(name, { began: first, ended, second, isFailed: false });
  }

  #giveUp(now: number): void {
    for (const call of this.#open.values()) {
      if (call.isFailed || call.ended > now - nextAttemptMs) continue;
      call.isFailed = true;
      call.second.failed++;
      call.second.told = undefined;
    }
  }

  #secondAt(number: number): Second {
    const known = this.#seconds.get(number);
    if (known !== undefined) return known;
    const second: Second = { answered: 0, failed: 0, retries: 0, durations: [], told: undefined };
    this.#seconds.set(number, second);
    return second;
  }

  #describe(number: number): TrafficMoment {
    const from = number * momentMs;
    const second = this.#seconds.get(number);
    if (second === undefined) {
      return { from, answered: 0, failed: 0, retries: 0, medianMs: null, p99Ms: null, longestMs: null };
    }
    const { answered, failed, retries, durations } = second;
    const rank = (percentile: number): number | null => {
      const value = percentileOf(durations, percentile);
      return value === undefined ? null : Math.round(value * 10) / 10;
    };
    second.told ??= { from, answered, failed, retries, medianMs: rank(50), p99Ms: rank(99), longestMs: rank(100) };
    return second.told;
  }

  #forget(now: number): void {
    const oldest = Math.floor(now / momentMs) - momentsShown;
    for (const number of this.#seconds.keys()) if (number < oldest) this.#seconds.delete(number);
    for (const [name, { ended }] of this.#open) if (ended < now - callMsMax) this.#open.delete(name);
  }
}
