// Computes the measures of a run from its record. ../measures.ts defines them.
import { kvTable, type KvRequest } from "@azimuth/drills/run/load/kv.ts";
import { percentileOf } from "@azimuth/drills/measure/percentile.ts";
import type { MeasureValues } from "../measures.ts";
import type { Point } from "../plan/experiment.ts";
import type { Sample } from "./cluster-watch.ts";
import type { RunRecord } from "./run-record.ts";

interface Period {
  readonly began: number;
  readonly ended: number;
}

/** Requests count as recovered only if none failed in this last part of the load. */
export const recoveredForMs = 1_000;

export function measureRun(point: Point, record: RunRecord): MeasureValues {
  const values: MeasureValues = {
    ...measureRequests(point, record), ...measurePartitions(point, record), ...measureNodes(record),
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, rounded(value)])) as MeasureValues;
}

function measureRequests(point: Point, record: RunRecord) {
  const { measuredFrom, loadEnded } = record.times;
  const all = record.requests.filter(({ ended }) => ended >= measuredFrom);
  const reads = all.filter(({ kind }) => kind === "read");
  const writes = all.filter(({ kind }) => kind === "write");
  const servedReads = reads.filter(hasSucceeded);
  const served = all.filter((request) => request.hasSucceeded && request.ended <= loadEnded);
  const inFaults = begunIn(all, record.steps.filter(({ isFault }) => isFault));
  const copying = periodsOf(record.samples, (sample, next) => next.movedBytes > sample.movedBytes);
  return {
    availabilityPercent: percentOf(all, hasSucceeded),
    readAvailabilityPercent: percentOf(reads, hasSucceeded),
    writeAvailabilityPercent: percentOf(writes, hasSucceeded),
    faultAvailabilityPercent: percentOf(inFaults, hasSucceeded),
    servedPerSecond: all.length === 0 ? null : ratioOf(1_000 * served.length, loadEnded - measuredFrom),
    attemptsPerRequest: meanOf(all.map(({ attempts }) => attempts)),
    throttledPercent: percentOf(all, ({ wasThrottled }) => wasThrottled),
    p50Ms: latencyOf(all, 50),
    p90Ms: latencyOf(all, 90),
    p99Ms: latencyOf(all, 99),
    slowestMs: latencyOf(all, 100),
    readP50Ms: latencyOf(reads, 50),
    readP99Ms: latencyOf(reads, 99),
    writeP50Ms: latencyOf(writes, 50),
    writeP99Ms: latencyOf(writes, 99),
    steadyP99Ms: latencyOf(record.requests.filter(({ ended }) => ended < measuredFrom), 99),
    faultP99Ms: latencyOf(inFaults, 99),
    copyP99Ms: latencyOf(begunIn(all, copying), 99),
    recoveryMs: recoveryOf(point, record),
    writeOutageMs: maxOf([...Map.groupBy(writes, ({ key }) => record.partitionByKey.get(key)).values()].map(outageOf)),
    stalePercent: percentOf(servedReads, ({ stalenessMs }) => stalenessMs > 0),
    stalenessMs: maxOf(servedReads.map(({ stalenessMs }) => stalenessMs)),
  };
}

/**
 * Returns the longest time in which requests waited or failed, and none succeeded. The idle time between the last
 * failure and the next request does not count. The requests are in the order of their ends.
 */
export function outageOf(requests: readonly KvRequest[]): number {
  const successes = requests.filter(hasSucceeded).map(({ ended }) => ended);
  let [longest, next] = [0, 0];
  let outage: Period | undefined;
  for (const request of requests.toSorted((one, other) => one.began - other.began)) {
    for (; (successes[next] ?? Infinity) < request.began; next++) outage = undefined;
    if (request.hasSucceeded && request.began > (outage?.ended ?? 0)) outage = undefined;
    const ended = Math.min(request.ended, successes[next] ?? Infinity);
    outage = { began: outage?.began ?? request.began, ended: Math.max(outage?.ended ?? 0, ended) };
    longest = Math.max(longest, durationOf(outage));
  }
  return longest;
}

function recoveryOf({ load }: Point, { requests, steps, times }: RunRecord): number | null {
  const rate = load?.kv.rate ?? [];
  const endsOfPeaks = rate.filter(({ perSecond }, position) => perSecond < (rate[position - 1]?.perSecond ?? 0))
    .map(({ atMs }) => times.began + atMs);
  const healedAt = maxOf([...steps.filter(({ isFault }) => isFault).map(({ ended }) => ended), ...endsOfPeaks]);
  if (healedAt === null || requests.every(({ began }) => began < healedAt)) return null;
  const failedAt = maxOf(requests.filter((request) => !request.hasSucceeded).map(({ ended }) => ended)) ?? 0;
  return failedAt > times.loadEnded - recoveredForMs ? null : Math.max(0, failedAt - healedAt);
}

function measurePartitions({ cluster }: Point, record: RunRecord) {
  const { samples, events, times, steps, failoversMs, awaitsLeader, destroyedItems } = record;
  const last = samples.at(-1) as Sample;
  const own = events.filter((event) => event.at >= times.measuredFrom && "table" in event && event.table === kvTable);
  const moves = own.filter((event) => event.kind === "move" && event.to !== null);
  const lastMove = moves.at(-1);
  const withoutQuorum = periodsOf(samples, (sample) => sample.withoutQuorum > 0).map(durationOf);
  const underReplicated = periodsOf(samples, (sample) => sample.underReplicated > 0).map(durationOf);
  return {
    failoverMs: awaitsLeader ? null : meanOf(failoversMs),
    elections: own.filter(({ kind, cause }) => kind === "election" && cause !== "new-group").length,
    noQuorumMs: last.withoutQuorum > 0 ? null : sumOf(withoutQuorum),
    noQuorumPercent: maxOf(samples.map((sample) => (100 * sample.withoutQuorum) / sample.partitions)),
    quorumLossPercent: withoutQuorum.length > 0 ? 100 : 0,
    destroyedItems,
    fullReplicationMs: last.underReplicated > 0 ? null : maxOf(underReplicated) ?? 0,
    rebalanceMs: lastMove === undefined ? null : lastMove.at - (steps[0]?.began ?? times.began),
    movedBytes: last.movedBytes,
    movedReplicas: moves.length,
    movedPercent: ratioOf(100 * moves.length, last.partitions * cluster.replicas),
    partitions: last.partitions,
  };
}

function measureNodes({ usage, replicaCounts, requests, times }: RunRecord) {
  const workMs = [...usage.workMsByNode.values()];
  const busiestMs = maxOf(workMs) ?? 0;
  const nodes = Math.max(replicaCounts.length, workMs.length);
  return {
    replicaBalance: ratioOf(maxOf(replicaCounts) ?? 0, meanOf(replicaCounts) ?? 0),
    loadBalance: requests.length === 0 ? null : ratioOf(busiestMs * nodes, sumOf(workMs)),
    busiestNodePercent: ratioOf(100 * busiestMs, times.loadEnded - times.measuredFrom),
    crossZoneBytes: usage.crossZoneBytes,
  };
}

/** Returns the longest possible periods in which every sample meets the condition. */
function periodsOf(samples: readonly Sample[], holds: (sample: Sample, next: Sample) => boolean): readonly Period[] {
  const periods: { began: number; ended: number }[] = [];
  for (const [position, sample] of samples.entries()) {
    const next = samples[position + 1];
    if (next === undefined || next.at === sample.at || !holds(sample, next)) continue;
    const open = periods.at(-1);
    if (open?.ended === sample.at) open.ended = next.at;
    else periods.push({ began: sample.at, ended: next.at });
  }
  return periods;
}

function begunIn(requests: readonly KvRequest[], periods: readonly Period[]): readonly KvRequest[] {
  return requests.filter(({ began: at }) => periods.some(({ began, ended }) => began <= at && at < ended));
}

export function latencyOf(requests: readonly KvRequest[], percentile: number): number | null {
  return rounded(percentileOf(requests.map(durationOf), percentile) ?? null);
}

function percentOf(requests: readonly KvRequest[], holds: (request: KvRequest) => boolean): number | null {
  return ratioOf(100 * requests.filter(holds).length, requests.length);
}

function hasSucceeded(request: KvRequest): boolean {
  return request.hasSucceeded;
}

function durationOf({ began, ended }: Period): number {
  return ended - began;
}

export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

function meanOf(values: readonly number[]): number | null {
  return ratioOf(sumOf(values), values.length);
}

export function maxOf(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((most, value) => Math.max(most, value));
}

function ratioOf(part: number, whole: number): number | null {
  return whole === 0 ? null : part / whole;
}

function rounded(value: number | null): number | null {
  return value === null ? null : Math.round(value * 10_000) / 10_000;
}
