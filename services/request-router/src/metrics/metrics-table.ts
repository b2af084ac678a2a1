// The hidden table in which the cluster keeps metrics and alarms. It is made when somebody first uses CloudWatch's API.
import { HiddenItems, type HiddenItemsDeps } from "../companions/hidden-items.ts";

export class MetricsTable extends HiddenItems {
  constructor(deps: HiddenItemsDeps) {
    super(deps, { name: "$metrics", timeToLive: "expires" });
  }
}
