// The words and the colour of each outcome of a drill or an incident.
import type { DrillView } from "../../src/drill-view.ts";
import { incidentOutcomes } from "../../src/incident/incident-outcome.ts";

export const outcomes = {
  passed: { tone: "good", words: "Passed" },
  failed: { tone: "bad", words: "Failed" },
  none: { tone: "warn", words: "No verdict" },
} as const;

/** Returns the outcome of a finished drill. That of an incident is its clients' recovery, unless its check failed. */
export function outcomeOf({ outcome, recovery }: Pick<DrillView, "outcome" | "recovery">) {
  return recovery === undefined || outcome === "failed" ? outcomes[outcome ?? "none"] : incidentOutcomes[recovery];
}

/** Returns the address of a drill's HTML report. */
export function reportLink(id: string): string {
  return `api/drills/report/${encodeURIComponent(id)}`;
}
