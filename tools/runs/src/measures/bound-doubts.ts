// Finds the runs in which a value stays below its maximum for the wrong reason: nothing happened that could raise it,
// or worse damage kept it low. The value is still reported, but a bound on it is untested.
import type { RunRecord } from "../record/run-record.ts";
import { measureOf } from "./all-measures.ts";
import type { Bound } from "./bounds.ts";
import { divideRequests } from "./measure-record.ts";
import { never } from "./measure.ts";

export const quickFailuresText =
  'only failures kept the latency that low, and no assertion such as "errors" limits them';

/** Returns a clause. `limitsFailures` says whether another assertion judges the requests that failed. */
export function findDoubt(
  { measure: name, max }: Bound,
  record: RunRecord,
  { limitsFailures }: { readonly limitsFailures?: boolean },
): string | undefined {
  const measure = measureOf(name);
  if (max === undefined || measure.needs.some((evidence) => record[evidence] === undefined)) return undefined;
  const whole = record as Parameters<NonNullable<typeof measure.of>>[0];
  if (!measure.isLatency || limitsFailures) return measure.doubtOf?.(whole, max);
  const requests = divideRequests(record)[measure.period].map((request) =>
    request.hasSucceeded ? request : { ...request, ended: never },
  );
  return (measure.of?.({ ...whole, requests }) ?? 0) > max ? quickFailuresText : undefined;
}
