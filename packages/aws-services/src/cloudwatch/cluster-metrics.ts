// Assembles CloudWatch's state: this router's metrics, those that all routers have stored, and the alarms.
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { ArchivedMinutes } from "./archived-minutes.ts";
import { StoredSeries, type StoredSeriesDeps } from "./stored-series.ts";
import type { SystemTableDeps } from "@azimuth/cluster/client/system-table.ts";
import { MetricsTable } from "./metrics-table.ts";
import { StoredKeyUses } from "./stored-key-uses.ts";
import type { InsightDeps, Insights } from "./insight-rules.ts";
import type { MinuteSeries } from "../metrics/minute-series.ts";
import { Alarms } from "./alarms.ts";
import type { MetricsSource } from "./points.ts";

export interface ClusterMetricsDeps
  extends Omit<SystemTableDeps, "parseContext">, InsightDeps, Pick<StoredSeriesDeps, "keepsMetrics"> {
  readonly follower: Pick<MapFollower, "map" | "onChange">;
  /** The archive, if the cluster has one. */
  readonly archive?: ObjectStore | undefined;
  readonly log: Logger;
  readonly series: MinuteSeries;
  readonly router: string;
  readonly region: string;
  readonly accountId: string;
}

export interface ClusterMetrics {
  readonly clock: Clock;
  readonly metrics: MetricsSource;
  readonly alarms: Alarms;
  readonly insights: Insights;
}

export function openClusterMetrics(
  deps: ClusterMetricsDeps,
): ClusterMetrics & { readonly metrics: StoredSeries; readonly keyUses: StoredKeyUses } {
  const { clock, region, accountId, series, log } = deps;
  const store = deps.keepsMetrics === true ? deps.archive : undefined;
  const table = new MetricsTable({ ...deps, parseContext: { region, accountId } });
  const archived = store && new ArchivedMinutes({ store, log, clusterId: () => deps.follower.map().clusterId });
  const metrics = new StoredSeries({ ...deps, table, archived });
  const alarms = new Alarms({ ...deps, metrics, table });
  series.onClose(() => alarms.minuteClosed());
  const keyUses = new StoredKeyUses({ ...deps, table });
  return { clock, metrics, alarms, keyUses, insights: { ...deps, counts: (...range) => keyUses.counts(...range) } };
}
