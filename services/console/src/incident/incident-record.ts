// What happened during a mystery incident, as plain data. The debrief is a function of this record, and the console
// saves it, so that its successor can clean up and show the debrief. All times are in milliseconds since 1970.
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { CauseName } from "./causes.ts";
import type { MitigationName } from "./mitigations.ts";
import type { Place } from "./places.ts";

export interface IncidentRecord {
  /** The id of its drill's report. */
  readonly id: string;
  readonly name: string;
  readonly description: string;
  readonly seed: number;
  readonly places: readonly Place[];
  /** Present if it has switched off the masking of gray failures. */
  isMaskingOff?: true;
  readonly began: number;
  ended: number | null;
  /** The reason for an end that no participant asked for, and anything that could not be done. */
  readonly notes: string[];
  /** The steps that have begun. */
  readonly faults: HiddenFault[];
  /** The times at which a participant declared that something was wrong. */
  readonly declarations: number[];
  answers: readonly Answer[];
  readonly hints: { readonly at: number; readonly text: string }[];
  readonly actions: Action[];
  alerts: readonly FiredAlert[];
  readonly seconds: ClientSecond[];
  /** The verdict of its drill, once there is one, and the reasons why it did not pass. */
  check?: { readonly outcome: DrillVerdict["outcome"]; readonly reasons: readonly string[] };
  /** The longest outage of each table, once its drill has a verdict. `text` is a clause with its length. */
  outages?: readonly { readonly since: number; readonly ms: number; readonly text: string }[];
  /** Whether the faults, the drains and the table are gone. */
  isCleanedUp: boolean;
}

export interface Diagnosis {
  readonly cause: CauseName;
  /** The place, the two ends of a link, or nothing for the table. */
  readonly where: readonly string[];
}

export interface HiddenFault extends Diagnosis {
  /** The description, without a full stop. */
  readonly sentence: string;
  began: number;
  /** Null if it lasted until the end of the incident. */
  ended: number | null;
}

export interface Answer extends Diagnosis {
  readonly at: number;
}

export interface Action {
  readonly name: MitigationName;
  readonly place: string | null;
  readonly at: number;
  /** Null while it is in progress. */
  ended: number | null;
  error: string | null;
  /** Present if the error is the cluster's refusal, so that nothing was done. */
  isRefused?: true;
  /** The reason why a drain is waiting now. */
  waitsFor?: string | undefined;
  /** When a drain that had waited went on, and when a drain was last seen to move replicas. */
  resumed?: number;
  movedUntil?: number;
}

export interface FiredAlert {
  readonly name: string;
  readonly place: string;
  readonly start: number;
  readonly end: number | null;
}

/** The attempts that the incident's clients began in one second. Only the records of version 0.8 include retries. */
export interface ClientSecond {
  readonly from: number;
  attempts: number;
  /** The number of those that got no response, a server error or throttling. */
  failed: number;
  totalMs: number;
  /** The part of `totalMs` that the failed attempts took. Older records lack it. */
  failedMs?: number;
}
