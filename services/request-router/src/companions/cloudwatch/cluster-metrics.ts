// Connects this router's metrics with what all routers keep, and with the alarms on them.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { KeptSeries } from "../../metrics/kept-series.ts";
import type { HiddenItemsDoors } from "../hidden-items.ts";
import { MetricsTable } from "../../metrics/metrics-table.ts";
import type { InsightDoors } from "./insight-rules.ts";
import type { MinuteSeries } from "../../metrics/minute-series.ts";
import { Alarms } from "./alarms.ts";
import type { CloudWatchDoors } from "./cloudwatch.ts";

export interface ClusterMetricsDoors extends Omit<HiddenItemsDoors, "parseContext">, InsightDoors {
  readonly log: Logger;
  readonly series: MinuteSeries;
  readonly router: string;
  readonly region: string;
  readonly accountId: string;
}

export function openClusterMetrics(doors: ClusterMetricsDoors): CloudWatchDoors {
  const { clock, region, accountId, series } = doors;
  const table = new MetricsTable({ ...doors, parseContext: { region, accountId } });
  const metrics = new KeptSeries({ ...doors, table });
  const alarms = new Alarms({ ...doors, metrics, table });
  series.onClose(() => alarms.minuteClosed());
  return { clock, metrics, alarms, insights: doors };
}
