// Resolves the targets of a step from an AWS Fault Injection Service template on the cluster under test. The
// template names the resources of a team's AWS account, which the cluster may or may not have.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { listAt, stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import type { RegionPlan } from "@azimuth/runs/loads/load-spec.ts";
import type { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import type { Drill, DrillStep, StepFault } from "../../spec/drill.ts";
import { actionFaultsMax } from "../../spec/fis/translation.ts";

export interface ResolvedStep {
  readonly faults: readonly StepFault[];
  /** A sentence on what differs from the template. */
  readonly note?: string;
  /** Why the drill cannot go on. */
  readonly error?: string;
}

const namesShown = 5;

/** A built-in load stands for the team's application, so its tables and its caller match every target. */
export async function resolveTargets(
  client: ServiceClient,
  drill: Drill,
  plan: RegionPlan,
  step: DrillStep,
): Promise<ResolvedStep> {
  const { fault, preferredRegion } = step;
  if (drill.template === undefined) return { faults: [fault] };
  if (preferredRegion !== undefined && fault.kind !== "command") {
    const { target = plan.regions[0] } = fault;
    if (target === preferredRegion) return { faults: [fault] };
    if (plan.regions.indexOf(preferredRegion) > 0) return { faults: [{ ...fault, target: preferredRegion }] };
    const which = target === plan.regions[0] ? "region" : "other region";
    return { faults: [fault], note: `${target} stands for the template's ${which}, ${preferredRegion}.` };
  }
  const isBuiltIn = drill.load !== undefined;
  if (fault.kind === "pause-replication") {
    const { table: _table, ...ofAllTables } = fault;
    if (!isBuiltIn) return resolveTables(client, drill, step, ofAllTables);
    return { faults: [ofAllTables], note: "The template's tables are replaced by all global tables of the cluster." };
  }
  if (isResponseFault(fault) && fault.caller !== undefined) {
    const { caller, ...ofAllCallers } = fault;
    if (isBuiltIn) return { faults: [ofAllCallers], note: "The template's roles are replaced by all callers." };
    const response = await client.call("DescribeAccess", {});
    if (response.kind !== "ok") return { faults: [], error: "The cluster's roles could not be read." };
    if (response.body["IdentifiesCallers"] === false) {
      return { faults: [ofAllCallers], note: `With --no-auth, the errors of the role ${caller} apply to all callers.` };
    }
    const principals = textsAt(response.body, "Principals", "");
    const hasRole = (each: StepFault): boolean => "caller" in each && principals.includes(`role/${each.caller}`);
    if (hasRole(fault)) return { faults: [fault] };
    // A cluster with one of the template's roles tells its callers apart, so the errors must not reach the others.
    if (drill.steps.some((each) => hasRole(each.fault))) {
      return { faults: [], note: `The cluster has no role ${caller}, so its errors are skipped.` };
    }
    return { faults: [ofAllCallers], note: `The cluster has no role ${caller}, so its errors apply to all callers.` };
  }
  return { faults: [fault] };
}

/** A template is written for a whole system, of which the cluster may have only some tables. */
async function resolveTables(
  client: ServiceClient,
  drill: Drill,
  { action, tableNames, tableTags = {}, tableShare }: DrillStep,
  fault: Extract<FaultSpec, { readonly kind: "pause-replication" }>,
): Promise<ResolvedStep> {
  const global = await findGlobalTables(client, tableTags);
  if (global === undefined) return { faults: [], error: "The tables or their tags could not be read." };
  const matching = global.tagged.filter((name) => tableNames?.includes(name) ?? true);
  // FIS rounds a percentage down.
  const count =
    tableShare === undefined
      ? matching.length
      : "count" in tableShare
        ? tableShare.count
        : Math.floor((matching.length * tableShare.percent) / 100);
  const tables = createSeededRandom(`${drill.seed} ${action}`).shuffle(matching).slice(0, count).sort();
  const missing = describeMissing(tableNames?.filter((name) => !matching.includes(name)) ?? []);
  if (tables.length === 0) {
    const tags = Object.entries(tableTags)
      .map(([key, value]) => `${key}=${value}`)
      .join(" and ");
    const message =
      matching.length > 0
        ? `The sample of the action ${action} is less than one table.`
        : (missing ?? `No global table has the tags ${tags}, so replication was not paused.`);
    return { faults: [], [drill.template?.skipsEmptyTargets === true || tableNames ? "note" : "error"]: message };
  }
  const noted = missing === undefined ? {} : { note: missing };
  if (tables.length <= actionFaultsMax) return { faults: tables.map((table) => ({ ...fault, table })), ...noted };
  return tables.length === global.count
    ? { faults: [fault], ...noted }
    : {
        faults: [],
        error: `The action ${action} selects ${tables.length} tables; the limit is ${actionFaultsMax}, or all.`,
      };
}

function describeMissing(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  const more = names.length > namesShown ? ` and ${names.length - namesShown} more` : "";
  return (
    `The cluster has no global table ${names.slice(0, namesShown).join(", ")}${more}, so ` +
    `${names.length === 1 ? "its" : "their"} replication was not paused.`
  );
}

/** Returns the number of global tables and the names of those with all the tags, or undefined if a request fails. */
async function findGlobalTables(
  client: ServiceClient,
  tags: Readonly<Record<string, string>>,
): Promise<{ readonly count: number; readonly tagged: readonly string[] } | undefined> {
  const found: string[] = [];
  let count = 0;
  let ExclusiveStartTableName: string | undefined;
  do {
    const page = await client.call("ListTables", { ExclusiveStartTableName });
    if (page.kind !== "ok") return undefined;
    for (const TableName of textsAt(page.body, "TableNames", "")) {
      const described = await client.call("DescribeTable", { TableName });
      if (described.kind === "failed") return undefined;
      const table = described.kind === "ok" ? described.body["Table"] : undefined;
      if (listAt(table, "Replicas").length === 0) continue;
      count++;
      const tagged = await client.call("ListTagsOfResource", { ResourceArn: stringAt(table, "TableArn") });
      if (tagged.kind !== "ok") return undefined;
      const own = new Map(listAt(tagged.body, "Tags").map((tag) => [stringAt(tag, "Key"), stringAt(tag, "Value")]));
      if (Object.entries(tags).every(([key, value]) => own.get(key) === value)) found.push(TableName);
    }
    ExclusiveStartTableName = stringAt(page.body, "LastEvaluatedTableName") ?? undefined;
  } while (ExclusiveStartTableName !== undefined);
  return { count, tagged: found };
}
