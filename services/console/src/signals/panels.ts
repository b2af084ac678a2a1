// The charts of the console's Signals page. `npm run docs` generates the Grafana dashboard from the same list.
import { singleItemOperations, slowRequestMs } from "@azimuth/operator/availability/slow-requests.ts";
import { above, aggregate, calculate, metric, or, quantile, rate, rateUpTo, type Query } from "./query.ts";
import type { Labels } from "./samples.ts";

export interface Panel {
  readonly id: string;
  readonly group: "Clients" | "Processes and partitions" | "Network" | "Disks" | "Load";
  readonly title: string;
  readonly description: string;
  readonly unit: "count" | "per-second" | "seconds" | "bytes" | "ratio";
  /** The name of a series, with labels as `{{label}}`. */
  readonly legend: string;
  readonly query: Query;
  /** The meanings of the values 0, 1 and so on, if they are states. The first is the healthy one. */
  readonly states?: readonly string[];
  /** Set if there is a series for each process and peer. The console shows their current values as a table. */
  readonly isMatrix?: true;
}

export const byProcess = ["zone", "process"];
const byLink = [...byProcess, "peer"];
const legend = "{{process}} {{zone}}";
const linkLegend = "{{process}} to {{peer}}";

export function processGauge(name: string): Query {
  return aggregate("max", byProcess, metric(name));
}

export function processRate(name: string, labels?: Labels): Query {
  return aggregate("sum", byProcess, rate(name, labels));
}

export const requests = processRate("azimuth_requests_total");
export const serverErrors = processRate("azimuth_requests_total", { result: "server-error" });
export const lostResponses = processRate("azimuth_unanswered_requests_total");
export const queued = aggregate("sum", byProcess, metric("WaitingRequests"));
export const processState = processGauge("azimuth_process_state");
export const linksDown = aggregate("max", byLink, metric("azimuth_link_down"));
export const impairedPartitions = aggregate("max", ["lacking"], metric("azimuth_impaired_partitions"));

function itemRequestsWithin(ms: number): Query {
  const wanted = { Operation: singleItemOperations };
  return aggregate("sum", byProcess, rateUpTo(ms / 1_000, "SuccessfulRequestLatency", wanted));
}

export const itemRequests = itemRequestsWithin(Infinity);
export const slowRequests = calculate(itemRequests, "-", itemRequestsWithin(slowRequestMs));

function mean(by: readonly string[], { total, count }: { readonly total: string; readonly count: string }): Query {
  return calculate(aggregate("sum", by, rate(total)), "/", above(aggregate("sum", by, rate(count)), 0));
}

const roundTrips = mean(byLink, { total: "azimuth_round_trip_seconds_total", count: "azimuth_round_trips_total" });
export const bestRoundTrips = aggregate("min", byProcess, roundTrips);
export const syncs = mean(byProcess, { total: "azimuth_sync_seconds_total", count: "azimuth_syncs_total" });

export const panels = [
  {
    id: "requests",
    group: "Clients",
    title: "Requests",
    unit: "per-second",
    legend,
    query: requests,
    description: "Each attempt counts, whatever its result.",
  },
  {
    id: "server-errors",
    group: "Clients",
    title: "Server errors",
    unit: "per-second",
    legend,
    query: serverErrors,
    description: "These requests got HTTP 500 or 503.",
  },
  {
    id: "lost",
    group: "Clients",
    title: "Lost responses",
    unit: "per-second",
    legend,
    query: lostResponses,
    description: "The connection ended before the response.",
  },
  {
    id: "throttled",
    group: "Clients",
    title: "Throttled requests",
    unit: "per-second",
    legend: "{{limit}} limit",
    description: "The error names the exceeded limit.",
    query: aggregate("sum", ["limit"], rate("azimuth_throttled_requests_total")),
  },
  {
    id: "latency",
    group: "Clients",
    title: "Latency of successful requests, p99",
    unit: "seconds",
    legend,
    description: "A request that fails or times out does not count.",
    query: quantile(0.99, byProcess, "SuccessfulRequestLatency"),
  },
  {
    id: "down",
    group: "Processes and partitions",
    title: "Processes",
    unit: "count",
    legend,
    query: processState,
    description: "The console polls each process.",
    states: ["responds", "refuses", "silent"],
  },
  {
    id: "partitions",
    group: "Processes and partitions",
    title: "Impaired partitions",
    unit: "count",
    description: "System partitions count too.",
    legend: "short of a {{lacking}}",
    query: impairedPartitions,
  },
  {
    id: "leaders",
    group: "Processes and partitions",
    title: "Leaders",
    unit: "count",
    legend,
    description: "A node leads this many partitions.",
    query: processGauge("azimuth_leaders"),
  },
  {
    id: "elections",
    group: "Processes and partitions",
    title: "Elections",
    unit: "per-second",
    legend,
    description: "The winner counts an election or a transfer.",
    query: processRate("azimuth_events_total", { kind: "election" }),
  },
  {
    id: "links",
    group: "Network",
    title: "Links",
    unit: "count",
    legend: linkLegend,
    query: linksDown,
    description: "Each process reports its direct links.",
    states: ["up", "down"],
    isMatrix: true,
  },
  {
    id: "peer-round-trip",
    group: "Network",
    title: "Round trip by peer",
    unit: "seconds",
    legend: linkLegend,
    description: "Nodes that share a partition time their heartbeats.",
    query: roundTrips,
    isMatrix: true,
  },
  {
    id: "round-trip",
    group: "Network",
    title: "Mean round trip",
    unit: "seconds",
    legend,
    description: "This is the mean on the node's best link.",
    query: bestRoundTrips,
  },
  {
    id: "fastest-round-trip",
    group: "Network",
    title: "Fastest round trip",
    unit: "seconds",
    legend,
    description: "Latency raises it, but packet loss does not.",
    query: aggregate("min", byProcess, metric("azimuth_fastest_round_trip_seconds")),
  },
  {
    id: "relays",
    group: "Network",
    title: "Relayed links",
    unit: "count",
    legend,
    description: "Another node forwards their messages.",
    query: processGauge("azimuth_relayed_links"),
  },
  {
    id: "sync",
    group: "Disks",
    title: "Sync time",
    unit: "seconds",
    legend,
    description: "This is the mean, or a stall's length.",
    query: or(above(processGauge("azimuth_pending_sync_seconds"), 2), syncs),
  },
  {
    id: "disk-free",
    group: "Disks",
    title: "Free space",
    unit: "bytes",
    legend,
    description: "A node keeps a reserve that grows with its data.",
    query: processGauge("azimuth_disk_free_bytes"),
  },
  {
    id: "damage",
    group: "Disks",
    title: "Damaged replicas",
    unit: "count",
    legend,
    description: "They failed a checksum or a scrub.",
    query: processGauge("azimuth_closed_groups"),
  },
  {
    id: "hot-key",
    group: "Load",
    title: "Hottest key",
    unit: "ratio",
    legend,
    description: "One key has this share of the requests.",
    query: processGauge("azimuth_hottest_key_ratio"),
  },
  {
    id: "partition-load",
    group: "Load",
    title: "Busiest partitions",
    unit: "per-second",
    description: "They serve this many capacity units.",
    legend: "{{table}} {{partition}}",
    query: aggregate("sum", ["table", "partition"], rate("azimuth_partition_units_total")),
  },
  {
    id: "queues",
    group: "Load",
    title: "Queued requests",
    unit: "count",
    legend,
    query: queued,
    description: "They wait in a router for busy nodes.",
  },
  {
    id: "shed",
    group: "Load",
    title: "Shed requests",
    unit: "per-second",
    legend,
    query: processRate("ShedRequests"),
    description: "A router dropped them from its queues.",
  },
] as const satisfies readonly Panel[];

export type PanelId = (typeof panels)[number]["id"];

/** The greatest number of partitions in a chart. */
export const partitionsShownMax = 6;
