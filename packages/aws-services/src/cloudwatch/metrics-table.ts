// The system table that stores metrics and alarms. It is created on the first use of CloudWatch's API, for the
// counts of Contributor Insights, or for minutes that the archive cannot take (stored-series.ts).
import { SystemTable, type SystemTableDeps } from "@azimuth/cluster/client/system-table.ts";

export class MetricsTable extends SystemTable {
  constructor(deps: SystemTableDeps) {
    super(deps, { name: "$metrics", timeToLive: "expires" });
  }
}
