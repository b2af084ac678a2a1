// The rules for the members of Query, Scan and SearchVectors. member-order.ts has their order.
import type { ConstraintList } from "@azimuth/model/request-validation.ts";
import { dimensionsMax } from "@azimuth/model/table-commands.ts";
import { comparisonOperators, type LegacyCondition } from "../legacy-parameters.ts";
import { scanSegmentsMax, tableNameLengthMax, tableNameLengthMin } from "../limits.ts";
import { namePattern } from "../table-name.ts";
import type { AnyRequest, Rule } from "./common-rules.ts";

export const selections = ["SPECIFIC_ATTRIBUTES", "COUNT", "ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES"] as const;
const integers = ["Limit", "Segment", "TotalSegments"] as const;

/** The older validator handles requests that lack a required member or whose numbers are not 32-bit integers. */
export function isOlder(request: AnyRequest, input: unknown): boolean {
  const { TableName, QueryFilter, ScanFilter, KeyConditions } = request;
  return TableName === undefined
    || [QueryFilter, ScanFilter, KeyConditions].some(lacksOperator)
    || integers.some((name) => ((input as AnyRequest)[name] ?? undefined) !== request[name]);
}

export const indexLength: Rule = (faults, { IndexName }) =>
  faults.memberLength(IndexName, "IndexName", tableNameLengthMin, tableNameLengthMax);
export const indexPattern: Rule = (faults, { IndexName }) => faults.pattern(IndexName, "indexName", namePattern);
export const limit: Rule = (faults, { Limit }) => faults.memberRange(Limit, "Limit", 1);
export const segment: Rule = (faults, { Segment }) => faults.memberRange(Segment, "Segment", 0, scanSegmentsMax - 1);
export const totalSegments: Rule = (faults, { TotalSegments }) =>
  faults.memberRange(TotalSegments, "TotalSegments", 1, scanSegmentsMax);
export const vectorLength: Rule = (faults, { SearchVector }) =>
  faults.memberLength(SearchVector, "SearchVector", 1, dimensionsMax);
export const topK: Rule = (faults, { TopK }) => faults.memberRange(TopK, "TopK", 1);

export const older = {
  select: (faults, { Select }) => faults.oneOf(Select, "select", selections),
  indexName: (faults, { IndexName }) => faults.length(IndexName, "indexName", tableNameLengthMin, tableNameLengthMax),
  segment: (faults, { Segment }) => faults.range(Segment, "segment", 0, scanSegmentsMax - 1),
  totalSegments: (faults, { TotalSegments }) => faults.range(TotalSegments, "totalSegments", 1, scanSegmentsMax),
  queryFilter: (faults, { QueryFilter }) => constrainOperators(faults, QueryFilter, "queryFilter"),
  scanFilter: (faults, { ScanFilter }) => constrainOperators(faults, ScanFilter, "scanFilter"),
  keyConditions: (faults, { KeyConditions }) => constrainOperators(faults, KeyConditions, "keyConditions"),
} satisfies Record<string, Rule>;

function lacksOperator(conditions: unknown): boolean {
  return conditions !== undefined && given(conditions).some(([, each]) => each.ComparisonOperator === undefined);
}

function constrainOperators(faults: ConstraintList, conditions: unknown, member: string): void {
  for (const [name, { ComparisonOperator: operator }] of given(conditions)) {
    const path = `${member}.${name}.member.comparisonOperator`;
    if (faults.required(operator, path)) faults.oneOf(operator, path, comparisonOperators);
  }
}

/** A null condition is rejected later, with its own message. */
function given(conditions: unknown): readonly (readonly [name: string, condition: LegacyCondition])[] {
  return Object.entries((conditions ?? {}) as Record<string, LegacyCondition>).filter(([, each]) => each !== null);
}
