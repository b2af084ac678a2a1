// The hidden table in which the cluster keeps metrics and alarms. It is made when somebody first uses CloudWatch's API.
import { SystemTable, type SystemTableDeps } from "@azimuth/cluster/client/system-table.ts";

export class MetricsTable extends SystemTable {
  constructor(deps: SystemTableDeps) {
    super(deps, { name: "$metrics", timeToLive: "expires" });
  }
}
