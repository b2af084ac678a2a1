// Makes requests take turns when more come than the cluster can answer. Requests sent to busy nodes would wait there
// until their time runs out and be sent again, and soon the nodes would be busy with nothing else. So the router
// sends only as many as are answered soon. The others wait here, where that costs nothing, and are refused early when
// the queue is too long.
//
// Large requests have a separate queue and limit, counted in bytes, because one of several megabytes keeps every
// replica busy for as long as hundreds of small ones, which must not wait for it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import { RequestQueue, type RequestQueueLimits, type Turn } from "./request-queue.ts";

export interface LoadShedder {
  /** Resolves when it is the request's turn. Throws a ThrottlingException when that would take too long. */
  enter(bodyBytes: number): Promise<Turn>;
}

export interface LoadShedderDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
}

const largeBytesMin = 256 << 10;
const megabyte = 1 << 20;

const small: RequestQueueLimits = {
  name: "small requests", weigh: () =>
    1, concurrencyAtFirst: 128, concurrencyMin: 16, concurrencyMax: 2048, growBy: 4, slowMs: () => 1000,
  lineBytesMax: 128 * megabyte,
};
const large: RequestQueueLimits = {
  name: "large requests", weigh: (bytes) => bytes, concurrencyAtFirst: 8 * megabyte, concurrencyMin: 2 * megabyte,
  concurrencyMax: 64 * megabyte, growBy: megabyte, slowMs: (bytes) => 1000 * (1 + bytes / megabyte),
  lineBytesMax: 256 * megabyte,
};

/**
 * Time limits that a request may stand in line, before its own begins: SDKs try a refused one only two or three times
 * more, within seconds, but wait for an answer for half a minute and longer.
 */
const waitFactor = { small: 3, large: 5 };

export function createLoadShedder({ clock, log, metrics }: LoadShedderDeps, timeLimitMs: number): LoadShedder {
  const waiting = metrics.gauge("WaitingRequests", "Requests that wait for their turn, because of overload", ["Size"]);
  const queue = (size: keyof typeof waitFactor, limits: RequestQueueLimits): RequestQueue =>
    new RequestQueue({ clock, log, waiting: waiting.labels({ Size: size }) }, limits, timeLimitMs * waitFactor[size]);
  const forSmall = queue("small", small);
  const forLarge = queue("large", large);
  return { enter: (bodyBytes) => (bodyBytes < largeBytesMin ? forSmall : forLarge).enter(bodyBytes) };
}
