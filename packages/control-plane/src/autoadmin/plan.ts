// The planning function of the autoadmin, which repairs, splits and balances partitions. It computes from the
// replicated state, the nodes' status reports and the time what should be done now. It is pure and does not remember
// earlier plans. As long as the reports do not show an effect, the same step is planned again, by this leader of the
// control plane or by the next one.
import type { Action } from "./action.ts";
import type { ClusterView } from "./observations.ts";
import { planArchives } from "./plan-archives.ts";
import { planLeaders } from "./plan-leaders.ts";
import { planNodes } from "./plan-nodes.ts";
import { planReplicas } from "./plan-replicas.ts";
import { planShift } from "./plan-shift.ts";
import { planSplits } from "./plan-splits.ts";
import { planTables } from "./plan-tables.ts";

export function plan(view: ClusterView, ofPartitions = planPartitions(view)): readonly Action[] {
  return [...planNodes(view), ...planTables(view), ...planArchives(view), ...ofPartitions];
}

export function planPartitions(view: ClusterView): readonly Action[] {
  const shifted = planShift(view);
  // Balancing could choose another successor for the same group.
  return [...planSplits(view), ...planReplicas(view), ...(shifted.length > 0 ? shifted : planLeaders(view))];
}
