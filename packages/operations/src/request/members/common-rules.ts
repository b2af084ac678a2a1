// The rules for members that many item operations share, each with the message of the validator that applies it.
// member-order.ts lists each operation's rules and their order.
import type { ConstraintList } from "@azimuth/model/request-validation.ts";
import type { ParseContext } from "../../operation.ts";
import { capacityModes } from "../capacity.ts";
import { attributesToGetMax, tableArnLengthMax, tableNameLengthMax, tableNameLengthMin } from "../limits.ts";
import { arnRule, isTableArn, isTableName, namePattern } from "../table-name.ts";

/** Any item request, or a part of one. Its members have their declared types, but all may be absent. */
export type AnyRequest = { readonly TableName?: string } & {
  readonly [member in "Item" | "Key" | "Keys" | "AttributesToGet" | "ReturnValues" | "ReturnConsumedCapacity"
    | "ReturnItemCollectionMetrics" | "ReturnValuesOnConditionCheckFailure" | "ConditionalOperator" | "Limit" | "Select"
    | "IndexName" | "Segment" | "TotalSegments" | "QueryFilter" | "ScanFilter" | "KeyConditions" | "SearchVector"
    | "TopK" | "RequestItems" | "TransactItems" | "ClientRequestToken" | "ConditionExpression" | "UpdateExpression"
    | "Statement" | "Statements" | "TransactStatements" | "Parameters" | "NextToken"]?: unknown;
};

/** Adds the constraint violations of a request to `violations`. */
export type Rule<Request = AnyRequest> = (faults: ConstraintList, request: Request, context: ParseContext) => void;

export const returnValues = ["ALL_NEW", "UPDATED_OLD", "ALL_OLD", "NONE", "UPDATED_NEW"] as const;
export const failureImages = ["ALL_OLD", "NONE"] as const;
const metricsModes = ["SIZE", "NONE"];

export const lacks = {
  nameOrItem: ({ TableName, Item }: AnyRequest): boolean => TableName === undefined || Item === undefined,
  nameOrKey: ({ TableName, Key }: AnyRequest): boolean => TableName === undefined || Key === undefined,
};

/** The enumeration rules, which are the same in both validators. */
export const choice = {
  capacity: (faults, request) => faults.oneOf(request.ReturnConsumedCapacity, "returnConsumedCapacity", capacityModes),
  metrics: (faults, request) =>
    faults.oneOf(request.ReturnItemCollectionMetrics, "returnItemCollectionMetrics", metricsModes),
  failureImage: (faults, request) =>
    faults.oneOf(request.ReturnValuesOnConditionCheckFailure, "returnValuesOnConditionCheckFailure", failureImages),
  operator: (faults, request) => faults.oneOf(request.ConditionalOperator, "conditionalOperator", ["OR", "AND"]),
} satisfies Record<string, Rule>;

export const newer = {
  emptyName: (faults, { TableName }) => faults.memberLength(TableName, "TableName", 1),
  /** Reports the first rule that the table name breaks. */
  name: (faults, { TableName = "" }) => constrainName(faults, TableName, "first"),
  wholeName: (faults, { TableName = "" }) => constrainName(faults, TableName, "all"),
  attributesToGet: (faults, { AttributesToGet }) =>
    faults.memberLength(AttributesToGet, "AttributesToGet", 1, attributesToGetMax),
  /** The message names neither the member nor the value. */
  returnValues(faults, { ReturnValues }) {
    if (ReturnValues === undefined || returnValues.includes(ReturnValues as "NONE")) return;
    faults.failWhole("Failed to satisfy constraint: Member must satisfy enum value set: " +
      "[ALL_OLD, UPDATED_OLD, ALL_NEW, UPDATED_NEW, NONE]");
  },
} satisfies Record<string, Rule>;

export const older = {
  /** Checks only that the table name is present and not empty. */
  name(faults, { TableName }) {
    if (faults.required(TableName, "tableName")) faults.length(TableName, "tableName", 1);
  },
  item: (faults, { Item }) => void faults.required(Item, "item"),
  key: (faults, { Key }) => void faults.required(Key, "key"),
  limit: (faults, { Limit }) => faults.range(Limit, "limit", 1),
  attributesToGet: (faults, { AttributesToGet }) =>
    faults.length(AttributesToGet, "attributesToGet", 1, attributesToGetMax),
  returnValues: (faults, { ReturnValues }) => faults.oneOf(ReturnValues, "returnValues", returnValues),
} satisfies Record<string, Rule>;

/** Wraps a rule so that its violation is reported without the error count. */
export function alone(rule: Rule): Rule {
  return (faults, request, context) => {
    rule(faults, request, context);
    faults.throwUncounted();
  };
}

/** The newer validator counts characters, not UTF-16 units. */
function constrainName(faults: ConstraintList, name: string, told: "first" | "all"): void {
  if (isTableName(name)) return;
  if (isTableArn(name)) return faults.length(name, "tableName", 1, tableArnLengthMax);
  if (name.startsWith("arn:")) return faults.fail(name, "tableName", arnRule);
  const { length } = [...name];
  const fits = length >= tableNameLengthMin && length <= tableNameLengthMax;
  if (told === "all" || fits) faults.pattern(name, "tableName", namePattern);
  faults.characters(name, "tableName", tableNameLengthMin, tableNameLengthMax);
}
