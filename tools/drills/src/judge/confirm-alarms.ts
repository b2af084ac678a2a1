// Withdraws the pass of a CloudWatch alarm that may have missed the effects of a fault. A router stores its metrics at
// the end of each minute, so a kill loses what it has counted since then.
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { History } from "../evidence/history.ts";

const unstoredMsMax = 60_000;
/** Faults that begin within this time of each other begin together. */
const togetherMs = 1_000;

export function confirmAlarms({ alarms = [], faults }: Pick<History, "alarms" | "faults">): readonly AssertionResult[] {
  const followsFault = (at: number): boolean =>
    faults.some(({ began, until }) => began < at - togetherMs && until > at - unstoredMsMax);
  const router = faults
    .filter(({ spec, began }) => spec.kind === "kill" && followsFault(began))
    .flatMap(({ processes }) => processes)
    .find((name) => /(^|\/)router-\d+$/.test(name));
  if (router === undefined) return alarms;
  const reason = `${router} was killed before it could store its metrics of an earlier fault`;
  return alarms.map((alarm) => (alarm.result === "passed" ? untested(alarm.name, reason) : alarm));
}
