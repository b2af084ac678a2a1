// What the checks of a service's responses and items share. Each check is a pure function of a drill's history.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { UserRequest, VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import type { DrillTimes } from "../../evidence/drill-times.ts";
import type { StoredItem } from "../../evidence/service-record.ts";
import type { TableDescription } from "../../evidence/traffic/table-definitions.ts";
import type { IgnoreRule } from "../../spec/ignore-rules.ts";
import type { Tolerate } from "../tolerances.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import type { RequestCalls } from "../users/request-calls.ts";
import type { Impairments } from "./impairments.ts";
import type { ItemWrite } from "./item-writes.ts";
import type { RouteCheck, RouteFinding } from "./route-finding.ts";

export interface CheckResult {
  readonly checks: readonly RouteCheck[];
  readonly findings: readonly Symptom[];
}

/** A finding before the rules have looked for its cause. */
export interface Symptom extends Omit<RouteFinding, "fix" | "normal" | "faulty"> {
  readonly normal: OperationParts | undefined;
  /** The requests that differ, the most typical first. */
  readonly examples: readonly OperationParts[];
}

/** What a check knows about one user's request. */
export interface OperationParts {
  readonly attempts: readonly UserRequest[];
  /** What to show of the last response. */
  readonly content?: string;
  readonly reads?: readonly VerifyingRead[];
  readonly values?: readonly string[];
  readonly writes?: readonly ItemWrite[];
  readonly items?: readonly StoredItem[];
  /** The calls to show besides its own. */
  readonly calls?: readonly ProgramCall[];
}

/** What all checks use. */
export interface CheckContext {
  /** All attempts, also those of the warm-up, in the order in which they began. */
  readonly requests: readonly UserRequest[];
  /** The application's requests in the routers' logs. */
  readonly records: readonly RequestRecord[];
  readonly times: DrillTimes;
  readonly impairments: Impairments;
  readonly calls: RequestCalls;
  readonly descriptions: readonly TableDescription[];
  readonly ignore: readonly IgnoreRule[];
  readonly tolerate: Tolerate;
}

/** Whether a rule of the drill accepts this difference. A rule's attribute also matches the paths below it. */
export function isAccepted(
  { ignore, tolerate }: Pick<CheckContext, "ignore" | "tolerate">,
  {
    type,
    route,
    table,
    path = "",
  }: Pick<RouteFinding, "route" | "table"> & Pick<IgnoreRule, "type"> & { readonly path?: string },
): boolean {
  const isMatch = ignore.some(
    (rule) =>
      (rule.type ?? type) === type &&
      (rule.route ?? route) === route &&
      (rule.table ?? table) === table &&
      (rule.attribute === undefined ||
        path === rule.attribute ||
        path.startsWith(`${rule.attribute}.`) ||
        path.startsWith(`${rule.attribute}[`)),
  );
  if (isMatch) tolerate("ignore-rule", `${type} for ${route}`);
  return isMatch;
}

export function commonest<Value>(values: readonly Value[]): Value | undefined {
  return [...Map.groupBy(values, (value) => value)].sort((one, other) => other[1].length - one[1].length)[0]?.[0];
}

/** Names the commonest cause, with its count unless all have it: "3 of them after a failed GetItem". */
export function afterText(causes: readonly (string | undefined)[]): string | undefined {
  const cause = commonest(causes.filter(Boolean));
  const { length } = causes.filter((each) => each === cause);
  return cause && `${length < causes.length ? `${length} of them ` : ""}after ${cause}`;
}

/** Returns the commonest value, such as "404" if all are the same, or else "most often 404". */
export function commonestText(values: readonly (string | number | undefined)[]): string {
  return `${new Set(values).size > 1 ? "most often " : ""}${commonest(values)}`;
}
