// The alerts. The console evaluates them itself, and `npm run docs` generates Prometheus' rules from the same list.
// A summary states a symptom; runbook.ts says how to find its cause.
import { slowPercent } from "@azimuth/operator/availability/slow-requests.ts";
import {
  bestRoundTrips,
  byProcess,
  impairedPartitions,
  itemRequests,
  linksDown,
  lostResponses,
  processGauge,
  processRate,
  processState,
  queued,
  requests,
  serverErrors,
  slowRequests,
  syncs,
} from "./panels.ts";
import { above, aggregate, andOn, calculate, copyLabel, equalTo, or, outliers, type Query } from "./query.ts";

export interface AlertRule {
  readonly name: string;
  /** "critical" means that clients are affected. */
  readonly severity: "critical" | "warning";
  /** A sentence, with labels as `{{label}}`. */
  readonly summary: string;
  /** The alert fires for each series that this query has returned for `pendingMs`. */
  readonly query: Query;
}

/** An election, a restart or one burst of errors passes within this time. */
export const pendingMs = 20_000;
export const failingPercent = 2;
/** Under a light load, a single failure would exceed that share. No count gives this exact rate. */
export const failuresPerSecondMin = 0.17;

function isFrequent(failures: Query, all = requests, percent = failingPercent): Query {
  return above(calculate(above(failures, failuresPerSecondMin), "/", all), percent / 100);
}

const respondingPeers = copyLabel(equalTo(processState, 0), { from: "process", to: "peer" });
/** On a busy machine a node excuses its own delays, so the alert compares them too. Margins are seconds. */
const slowNodes = or(
  outliers(bestRoundTrips, { factor: 1.5, margin: 0.02 }),
  outliers(syncs, { factor: 2, margin: 0.1 }),
);

export const alertRules = [
  {
    name: "RequestsFailing",
    severity: "critical",
    summary: "Requests fail at {{process}}.",
    query: isFrequent(calculate(serverErrors, "+", lostResponses)),
  },
  {
    name: "RequestsThrottled",
    severity: "critical",
    summary: "Requests are throttled or queued at {{process}}.",
    query: or(isFrequent(processRate("azimuth_requests_total", { result: "throttled" })), above(queued, 0)),
  },
  {
    name: "RequestsSlow",
    severity: "critical",
    summary: "Requests are slow at {{process}}.",
    // At exactly one request in twenty, rounding would otherwise decide.
    query: isFrequent(slowRequests, itemRequests, slowPercent + 0.001),
  },
  {
    name: "ProcessDown",
    severity: "warning",
    summary: "{{process}} does not respond.",
    query: above(processState, 0),
  },
  {
    name: "LinkDown",
    severity: "warning",
    summary: "{{process}} has lost the link to a running peer.",
    query: above(aggregate("sum", byProcess, andOn(linksDown, "peer", respondingPeers)), 0),
  },
  {
    name: "NodeSlow",
    severity: "warning",
    summary: "{{process}} is much slower than its peers.",
    query: or(above(processGauge("azimuth_degraded"), 0), slowNodes),
  },
  {
    name: "DiskFailing",
    severity: "warning",
    summary: "{{process}} cannot store all of its data.",
    query: or(above(processGauge("azimuth_disk_full"), 0), above(processGauge("azimuth_closed_groups"), 0)),
  },
  {
    name: "PartitionsImpaired",
    severity: "warning",
    summary: "Some partitions lack a {{lacking}}.",
    query: above(impairedPartitions, 0),
  },
] as const satisfies readonly AlertRule[];

export type AlertName = (typeof alertRules)[number]["name"];
