// Load shedding: queues requests when more arrive than the cluster can serve. Requests sent to overloaded nodes would
// wait there until they time out and are retried, and soon the nodes would do nothing else. So the router limits the
// number of requests in flight. The others wait here, where waiting is cheap, and are rejected early when the queue is
// too long.
//
// Large requests have a separate queue and limit, counted in bytes. One request of several megabytes occupies every
// replica for as long as hundreds of small ones, which must not wait behind it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import { RequestQueue, type RequestQueueLimits, type Permit } from "./request-queue.ts";

export interface LoadShedder {
  /** Resolves when the request may proceed. Throws a ThrottlingException if the wait would be too long. */
  enter(bodyBytes: number): Promise<Permit>;
}

export interface LoadShedderDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
}

const largeBytesMin = 256 << 10;
const megabyte = 1 << 20;

const small: RequestQueueLimits = {
  name: "small requests", weigh: () => 1, initialConcurrency: 128, concurrencyMin: 16, concurrencyMax: 2048, growBy: 4,
  slowMs: () => 1000, queuedBytesMax: 128 * megabyte,
};
const large: RequestQueueLimits = {
  name: "large requests", weigh: (bytes) => bytes, initialConcurrency: 8 * megabyte, concurrencyMin: 2 * megabyte,
  concurrencyMax: 64 * megabyte, growBy: megabyte, slowMs: (bytes) => 1000 * (1 + bytes / megabyte),
  queuedBytesMax: 256 * megabyte,
};

/**
 * How long a request may be queued, as a multiple of its own timeout, which starts afterwards. SDKs retry a rejected
 * request only two or three times, within seconds, but wait half a minute or more for a response.
 */
const waitFactor = { small: 3, large: 5 };

export function createLoadShedder({ clock, log, metrics }: LoadShedderDeps, timeLimitMs: number): LoadShedder {
  const waiting = metrics.gauge("WaitingRequests", "Requests queued by the load shedder", ["Size"]);
  const queue = (size: keyof typeof waitFactor, limits: RequestQueueLimits): RequestQueue =>
    new RequestQueue({ clock, log, waiting: waiting.labels({ Size: size }) }, limits, timeLimitMs * waitFactor[size]);
  const forSmall = queue("small", small);
  const forLarge = queue("large", large);
  return { enter: (bodyBytes) => (bodyBytes < largeBytesMin ? forSmall : forLarge).enter(bodyBytes) };
}
