// The measures of an experiment, each declared once. Their names are the columns of the CSV file and the values of
// `measures` in a drill file. run/measure-run.ts computes them, and a test compares the manual with this table.

export type Unit = "percent" | "ms" | "bytes" | "number" | "dollars";

export interface Measure {
  readonly label: string;
  readonly unit: Unit;
  /** The definition, as a noun phrase. */
  readonly meaning: string;
  /** Whether the runs are summarized by their mean instead of their median. */
  readonly usesMean?: true;
  readonly isLatency?: true;
}

const measure = (label: string, unit: Unit, meaning: string): Measure => ({ label, unit, meaning });
const latency = (label: string, meaning: string): Measure => ({ label, unit: "ms", meaning, isLatency: true });

const clusterMeasures = {
  availabilityPercent: measure("availability", "percent", "the share of requests that succeeded, after their retries"),
  readAvailabilityPercent: measure("read availability", "percent", "the share of reads that succeeded"),
  writeAvailabilityPercent: measure("write availability", "percent", "the share of writes that succeeded"),
  faultAvailabilityPercent:
    measure("availability in faults", "percent", "the availability of the requests that began during a fault"),
  servedPerSecond: measure("served per second", "number", "the rate of successful responses while the load ran"),
  attemptsPerRequest: measure("attempts per request", "number", "the mean number of a client's attempts"),
  throttledPercent: measure("throttled", "percent", "the share of requests with a throttled attempt"),

  p50Ms: latency("p50 latency", "the median time until a request succeeded or its client gave up"),
  p90Ms: latency("p90 latency", "the 90th percentile of the latency"),
  p99Ms: latency("p99 latency", "the 99th percentile of the latency"),
  slowestMs: latency("slowest request", "the highest latency"),
  readP50Ms: latency("read p50", "the median latency of reads"),
  readP99Ms: latency("read p99", "the 99th percentile of the latency of reads"),
  writeP50Ms: latency("write p50", "the median latency of writes"),
  writeP99Ms: latency("write p99", "the 99th percentile of the latency of writes"),
  steadyP99Ms: latency("p99 before the steps", "the p99 latency of the steady state"),
  faultP99Ms: latency("p99 in faults", "the p99 latency of the requests that began during a fault"),
  copyP99Ms: latency("p99 while copying", "the p99 latency of the requests that began while snapshots were sent"),
  recoveryMs:
    measure("time to recover", "ms", "the time from the end of the last fault or peak until the last failure"),
  writeOutageMs: measure("longest write outage", "ms",
    "the longest time for which a partition had writes and acknowledged none. It omits a failover between two writes"),

  stalePercent: measure("stale reads", "percent", "the share of successful reads that missed an acknowledged write"),
  stalenessMs: measure("oldest stale read", "ms", "the longest time for which a returned item had been outdated"),

  failoverMs: measure("time to a new leader", "ms",
    "the mean time from the latest step on a partition's leader until the partition had another"),
  elections: measure("elections", "number", "the number of elections and leadership transfers"),
  noQuorumMs: measure("time without a quorum", "ms",
    "the time for which some partition had no majority of running, connected replicas"),
  noQuorumPercent:
    measure("partitions without a quorum", "percent", "the largest share of partitions without a quorum at one time"),
  quorumLossPercent: {
    ...measure("runs that lost a quorum", "percent", "the share of runs in which some partition had no quorum"),
    usesMean: true,
  },
  destroyedItems: measure("items destroyed", "number",
    "the number of written items in partitions that lost a majority of their replicas permanently"),

  fullReplicationMs: measure("time to full replication", "ms",
    "the longest time from the loss of a replica until all partitions had all their replicas, up to date"),
  rebalanceMs: measure("time until replicas had moved", "ms", "the time from the first step until the last move"),
  movedBytes: measure("data moved", "bytes", "the size of all snapshots, with the declared data"),
  movedReplicas: measure("replicas moved", "number", "the number of replicas that were created on another node"),
  movedPercent: measure("share of replicas moved", "percent", "the moved replicas as a share of all replicas"),
  replicaBalance: measure("imbalance of replicas", "number", "the final replicas of the fullest node, over the mean"),
  loadBalance: measure("imbalance of load", "number", "the work of the busiest node, over the mean"),
  busiestNodePercent:
    measure("load of the busiest node", "percent", "the admitted work of the busiest node, over its capacity"),
  crossZoneBytes:
    measure("traffic between zones", "bytes", "the size of the messages between zones while the load ran"),
  partitions: measure("partitions", "number", "the number of partitions at the end, after all splits"),
} as const satisfies Record<string, Measure>;

/** The measures of `model: capacity`, which capacity-report/measure-model.ts computes. */
const capacityMeasures = {
  throttledPercent: clusterMeasures.throttledPercent,
  readThrottledPercent: measure("reads throttled", "percent", "the share of reads that were throttled"),
  writeThrottledPercent: measure("writes throttled", "percent", "the share of writes that were throttled"),
  worstThrottledPercent: measure("throttled at worst", "percent", "the throttled share in the worst interval"),
  finalThrottledPercent:
    measure("throttled at the end", "percent", "the throttled share in the last interval with requests"),
  throttledMs: measure("time with throttling", "ms", "the length of all intervals with at least 0.1% throttled"),
  servedPerSecond: clusterMeasures.servedPerSecond,
  completionMs: measure("time to complete", "ms", "the time until every load with a total had ended"),
  partitions: clusterMeasures.partitions,
  indexPartitions: measure("index partitions", "number", "the number of partitions of all global indexes at the end"),
  costDollars: measure("cost", "dollars", "the price of the run's served requests or provisioned capacity"),
  storageDollars: measure("storage per month", "dollars", "the monthly price of the table and its indexes at the end"),
  possibleThrottledPercent:
    measure("throttled if unfavourable", "percent", "the throttled share in the most unfavourable reading"),
} as const satisfies Record<string, Measure>;

export const measures = { ...clusterMeasures, ...capacityMeasures };

export type MeasureName = keyof typeof measures;
export type ClusterMeasureName = keyof typeof clusterMeasures;
export type CapacityMeasureName = keyof typeof capacityMeasures;
/** A value is null if the measure does not apply to the run, or if its event never happened. */
export type MeasureValues<Name extends MeasureName = ClusterMeasureName> = Readonly<Record<Name, number | null>>;

export const measureNames = Object.keys(clusterMeasures) as readonly ClusterMeasureName[];
export const capacityMeasureNames = Object.keys(capacityMeasures) as readonly CapacityMeasureName[];

/** The multiples of each unit, largest first, with the value from which each is used. */
const multiples: Readonly<Record<Unit, readonly (readonly [from: number, size: number, suffix: string])[]>> = {
  percent: [[0, 1, "%"]],
  number: [[0, 1, ""]],
  dollars: [[0, 1, " USD"]],
  ms: [[7_200_000, 3_600_000, " h"], [180_000, 60_000, " min"], [1_000, 1_000, " s"], [0, 1, " ms"]],
  bytes: [
    [2 ** 40, 2 ** 40, " TB"], [2 ** 30, 2 ** 30, " GB"], [2 ** 20, 2 ** 20, " MB"],
    [1_024, 1_024, " KB"], [0, 1, " B"],
  ],
};

export function multipleOf(unit: Unit, value: number): { readonly size: number; readonly suffix: string } {
  const [, size = 1, suffix = ""] = multiples[unit].find(([from]) => value >= from) ?? [];
  return { size, suffix };
}

/** Rounds to three digits, but never up to 100%. */
export function valueText(unit: Unit, value: number): string {
  if (unit === "percent" && value > 99 && value < 100) return `${Math.floor(value * 100) / 100}%`;
  if (unit === "dollars" && value < 100) return `${value.toFixed(2)} USD`;
  const { size, suffix } = multipleOf(unit, value);
  const scaled = value / size;
  return `${scaled >= 100 ? Math.round(scaled) : Number(scaled.toPrecision(3))}${suffix}`;
}
