// The outcome of an incident in a list. The check of its drill cannot serve as that, because the check passes whenever
// the database has kept its guarantees, even if the clients suffered until the end. The page imports this file too.
import type { Recovery } from "./effects/recovery.ts";

export interface IncidentOutcome {
  readonly tone: "good" | "warn" | "bad" | "";
  readonly words: string;
}

/** Only a recovery for which a mitigation gets the credit is good. */
export const incidentOutcomes: Readonly<Record<Recovery["kind"], IncidentOutcome>> = {
  mitigated: { tone: "good", words: "Mitigated" },
  "not recovered": { tone: "bad", words: "Not mitigated" },
  unknown: { tone: "warn", words: "Ended too soon" },
  unaffected: { tone: "", words: "Needed no mitigation" },
  masked: { tone: "", words: "Needed no mitigation" },
  "fault ended": { tone: "warn", words: "Recovered when a fault ended" },
  unexplained: { tone: "warn", words: "Recovered for an unknown reason" },
};
