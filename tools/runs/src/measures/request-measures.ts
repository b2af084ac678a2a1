// The measures of what clients see: availability, latency, outages and stale reads.
import { requestsOf, throttledPercentOf } from "../record/model-record.ts";
import { hasSucceeded, wasThrottled, type RecordedRequest } from "../record/recorded-request.ts";
import type { Evidence, Schedule } from "../record/run-record.ts";
import { begunIn, latencyOf, maxOf, meanOf, percentOf, periodsOf, ratioOf } from "./arithmetic.ts";
import { defineMeasure, never, type Measure, type PeriodName } from "./measure.ts";
import { doubtOfWriteOutage, writeOutageOf } from "./write-outage.ts";

/** Requests count as recovered only if none failed in this last part of the load. */
export const recoveredForMs = 1_000;

export const requestMeasures = {
  availabilityPercent: defineMeasure({
    label: "availability",
    unit: "percent",
    period: "measured",
    needs: ["requests"],
    isHigherBetter: true,
    meaning: "the share of requests that succeeded, after their retries",
    of: ({ requests }) => percentOf(requests, hasSucceeded),
    samplesOf: ({ requests }) => requests.length,
  }),
  readAvailabilityPercent: defineMeasure({
    label: "read availability",
    unit: "percent",
    period: "measured",
    needs: ["requests"],
    isHigherBetter: true,
    meaning: "the share of reads that succeeded",
    of: ({ requests }) => percentOf(ofKind(requests, "read"), hasSucceeded),
    samplesOf: ({ requests }) => ofKind(requests, "read").length,
  }),
  writeAvailabilityPercent: defineMeasure({
    label: "write availability",
    unit: "percent",
    period: "measured",
    needs: ["requests"],
    isHigherBetter: true,
    meaning: "the share of writes that succeeded",
    of: ({ requests }) => percentOf(ofKind(requests, "write"), hasSucceeded),
    samplesOf: ({ requests }) => ofKind(requests, "write").length,
  }),
  faultAvailabilityPercent: defineMeasure({
    label: "availability in faults",
    unit: "percent",
    period: "faults",
    needs: ["requests"],
    isHigherBetter: true,
    meaning: "the availability of the requests that began during a fault",
    of: ({ requests }) => percentOf(requests, hasSucceeded),
    samplesOf: ({ requests }) => requests.length,
  }),
  servedPerSecond: defineMeasure({
    label: "served per second",
    unit: "number",
    period: "measured",
    needs: ["requests"],
    isHigherBetter: true,
    meaning: "the rate of successful responses while the load ran",
    of({ requests, times: { measuredFrom, loadEnded } }) {
      const served = requests.filter((request) => request.hasSucceeded && request.ended <= loadEnded);
      return requests.length === 0 ? null : ratioOf(1_000 * served.length, loadEnded - measuredFrom);
    },
    ofModel: ({ periods, seconds }) => requestsOf(periods, "served") / seconds,
  }),
  attemptsPerRequest: defineMeasure({
    label: "attempts per request",
    unit: "number",
    period: "measured",
    needs: ["requests"],
    meaning: "the mean number of a client's attempts",
    of: ({ requests }) => meanOf(requests.map(({ attempts }) => attempts.length)),
  }),
  throttledPercent: defineMeasure({
    label: "throttled",
    unit: "percent",
    period: "measured",
    needs: ["requests"],
    meaning: "the share of requests with a throttled attempt",
    of: ({ requests }) => percentOf(requests, wasThrottled),
    samplesOf: ({ requests }) => requests.length,
    ofModel: ({ periods }) => throttledPercentOf(periods),
  }),
  p50Ms: latency("p50 latency", "the median time until a request succeeded or its client gave up", { percentile: 50 }),
  p90Ms: latency("p90 latency", "the 90th percentile of the latency", { percentile: 90 }),
  p99Ms: latency("p99 latency", "the 99th percentile of the latency", { percentile: 99 }),
  slowestMs: latency("slowest request", "the highest latency", { percentile: 100 }),
  readP50Ms: latency("read p50", "the median latency of reads", { percentile: 50, kind: "read" }),
  readP99Ms: latency("read p99", "the 99th percentile of the latency of reads", { percentile: 99, kind: "read" }),
  writeP50Ms: latency("write p50", "the median latency of writes", { percentile: 50, kind: "write" }),
  writeP99Ms: latency("write p99", "the 99th percentile of the latency of writes", { percentile: 99, kind: "write" }),
  steadyP99Ms: latency("p99 before the steps", "the p99 latency of the steady state", {
    percentile: 99,
    period: "steady",
  }),
  faultP99Ms: latency("p99 in faults", "the p99 latency of the requests that began during a fault", {
    percentile: 99,
    period: "faults",
  }),
  copyP99Ms: defineMeasure({
    label: "p99 while copying",
    unit: "ms",
    period: "measured",
    needs: ["requests", "partitions", "machines"],
    isLatency: true,
    percentile: 99,
    meaning: "the p99 latency of the requests that began while snapshots were sent",
    of: (record) => latencyOf(whileCopying(record), 99),
    samplesOf: (record) => whileCopying(record).length,
  }),
  recoveryMs: defineMeasure({
    label: "time to recover",
    unit: "ms",
    period: "run",
    needs: ["requests"],
    meaning: "the time from the end of the last fault or peak until the last failure",
    of: recoveryOf,
  }),
  writeOutageMs: defineMeasure({
    label: "longest write outage",
    unit: "ms",
    period: "measured",
    needs: ["requests", "events", "partitionOf"],
    meaning:
      "the longest time for which a partition had no leader, or a partition or a key acknowledged none of its writes",
    of: writeOutageOf,
    doubtOf: doubtOfWriteOutage,
  }),
  stalePercent: defineMeasure({
    label: "stale reads",
    unit: "percent",
    period: "measured",
    needs: ["requests", "staleness"],
    meaning: "the share of successful reads that missed an acknowledged write",
    of: ({ requests }) => percentOf(servedReads(requests), ({ stalenessMs }) => stalenessMs > 0),
    samplesOf: ({ requests }) => servedReads(requests).length,
    doubtOf: lackOfWrittenReads,
  }),
  stalenessMs: defineMeasure({
    label: "oldest stale read",
    unit: "ms",
    period: "measured",
    needs: ["requests", "staleness"],
    meaning: "the longest time for which a returned item had been outdated",
    of: ({ requests }) => maxOf(servedReads(requests).map(({ stalenessMs }) => stalenessMs)),
    doubtOf: lackOfWrittenReads,
  }),
};

interface LatencyScope {
  readonly percentile: number;
  readonly period?: PeriodName;
  readonly kind?: RecordedRequest["kind"];
}

function latency(label: string, meaning: string, { percentile, period = "measured", kind }: LatencyScope): Measure {
  return defineMeasure({
    label,
    meaning,
    period,
    percentile,
    unit: "ms",
    needs: ["requests"],
    isLatency: true,
    of: ({ requests }) => latencyOf(kind === undefined ? requests : ofKind(requests, kind), percentile),
    samplesOf: ({ requests }) => (kind === undefined ? requests : ofKind(requests, kind)).length,
  });
}

/** An action that made no call, as at an open circuit breaker, could be of either kind. No kind then has a value. */
function ofKind(requests: readonly RecordedRequest[], kind: RecordedRequest["kind"]): readonly RecordedRequest[] {
  if (requests.some(({ attempts, client }) => client !== undefined && attempts.length === 0)) return [];
  return requests.filter((request) => request.kind === kind);
}

function servedReads(requests: readonly RecordedRequest[]): readonly RecordedRequest[] {
  return ofKind(requests, "read").filter(hasSucceeded);
}

/** Only a read that follows an acknowledged write of its key can be stale. */
function lackOfWrittenReads({ requests, times }: Schedule & Pick<Evidence, "requests">): string | undefined {
  const writtenAtByKey = new Map<string | undefined, number>();
  for (const { items, ended } of ofKind(requests, "write").filter(hasSucceeded).toReversed()) {
    writtenAtByKey.set(items[0]?.key, ended);
  }
  const couldBeStale = ({ items, began, ended }: RecordedRequest): boolean =>
    ended >= times.measuredFrom && began > (writtenAtByKey.get(items[0]?.key) ?? never);
  return servedReads(requests).some(couldBeStale) ? undefined : 'no read followed a write of its key; lower "keys"';
}

function whileCopying({ requests, partitions }: Pick<Evidence, "requests" | "partitions">): readonly RecordedRequest[] {
  return begunIn(
    requests,
    periodsOf(partitions.samples, (sample, next) => next.movedBytes > sample.movedBytes),
  );
}

function recoveryOf({ requests, steps, times, rate }: Schedule & Pick<Evidence, "requests">): number | null {
  const endsOfPeaks = rate
    .filter(({ perSecond }, position) => perSecond < (rate[position - 1]?.perSecond ?? 0))
    .map(({ atMs }) => times.began + atMs);
  const healedAt = maxOf([...steps.filter(({ isFault }) => isFault).map(({ ended }) => ended), ...endsOfPeaks]);
  if (healedAt === null || requests.every(({ began }) => began < healedAt)) return null;
  const failedAt = maxOf(requests.filter((request) => !request.hasSucceeded).map(({ ended }) => ended)) ?? 0;
  return failedAt > times.loadEnded - recoveredForMs ? never : Math.max(0, failedAt - healedAt);
}
