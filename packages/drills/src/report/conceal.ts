// Removes credentials from every text of a verdict, whichever check or program it came from.
import { mapStrings } from "@azimuth/zonal-service/traffic/json.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import type { DrillVerdict } from "../drill-verdict.ts";

/** The members whose values are Azimuth's own terms, which programs compare. */
const terms =
  /^(outcome|result|kind|type|level|severity|cause|state|phase|scope|subject|limitedBy|instances?|zone|method)$/;

export function withoutSecrets(verdict: DrillVerdict, secrets: Secrets | undefined): DrillVerdict {
  if (secrets === undefined) return verdict;
  const masked = concealed(verdict, secrets);
  return { ...masked, drill: { ...masked.drill, name: verdict.drill.name } };
}

export function concealed<Result>(result: Result, secrets: Secrets): Result {
  return mapStrings(result, (text, name) => (terms.test(name) ? text : secrets.removeFrom(text))) as Result;
}
