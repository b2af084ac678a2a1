// Connects this router's metrics with what all routers keep, and with the alarms on them.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { KeptSeries } from "../../metrics/kept-series.ts";
import type { HiddenItemsDeps } from "../hidden-items.ts";
import { MetricsTable } from "../../metrics/metrics-table.ts";
import type { InsightDeps } from "./insight-rules.ts";
import type { MinuteSeries } from "../../metrics/minute-series.ts";
import { Alarms } from "./alarms.ts";
import type { CloudWatchDeps } from "./cloudwatch.ts";

export interface ClusterMetricsDeps extends Omit<HiddenItemsDeps, "parseContext">, InsightDeps {
  readonly log: Logger;
  readonly series: MinuteSeries;
  readonly router: string;
  readonly region: string;
  readonly accountId: string;
}

export function openClusterMetrics(deps: ClusterMetricsDeps): CloudWatchDeps {
  const { clock, region, accountId, series } = deps;
  const table = new MetricsTable({ ...deps, parseContext: { region, accountId } });
  const metrics = new KeptSeries({ ...deps, table });
  const alarms = new Alarms({ ...deps, metrics, table });
  series.onClose(() => alarms.minuteClosed());
  return { clock, metrics, alarms, insights: deps };
}
