// Combines the two sources of the Drills page. The list of drills and the cluster's state are separate polls, so either
// may be older than the other.
import type { DrillView } from "../../src/drill-view.ts";

/**
 * Returns the listed drills with the polled state of a running one. The list lacks a drill that the console runs
 * itself, until that has ended.
 */
export function withPolledDrill<Drill extends DrillView>(
  listed: readonly Drill[],
  polled: Drill | null,
): readonly Drill[] {
  if (polled === null) return listed;
  if (!listed.some(({ id }) => id === polled.id)) return [polled, ...listed];
  if (polled.outcome !== null) return listed;
  return listed.map((each) => (each.id === polled.id && each.outcome === null ? { ...each, ...polled } : each));
}
