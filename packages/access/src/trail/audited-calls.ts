// Finds what the trail says of a call besides its members: whether it is about items, whether it only reads, which
// resources it names, and how it ended.
import type { Account } from "@azimuth/iam/account/account.ts";
import { titles } from "@azimuth/iam/api/entities.ts";
import { findKey, keyArn } from "@azimuth/iam/kms/find-key.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { nameIn, objectIn, type Need } from "@azimuth/operations/permissions/need.ts";
import { needsOf } from "@azimuth/operations/permissions/needs.ts";
import { servicePermissions } from "../authorization/service-permissions.ts";
import type { NamedCall } from "@azimuth/aws-protocol/aws-service.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { parseBounded } from "@azimuth/cluster/client/outcomes.ts";
import type { AnsweredCall, Category } from "./trail-record.ts";

const dataOperations: ReadonlySet<string> = new Set([
  "GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan", "SearchVectors", "BatchGetItem", "BatchWriteItem",
  "TransactGetItems", "TransactWriteItems", "ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction",
  "GetRecords", "GetShardIterator", "PutRecord", "PutRecords", "SubscribeToShard", "GetMetricData",
]);
const reading =
  /(^|:)(Get|BatchGet|Describe|List|Query|Scan|Search|PartiQLSelect|Lookup|Simulate|Assume|Filter|(En|De)crypt|GenerateDataKey)/;
const resourcesMax = 100;

export function categoryOf(operation: string): Category {
  return dataOperations.has(operation) ? "Data" : "Management";
}

export function tableCall(call: NamedCall, { status, body }: HttpResponse, tables: ParseContext): AnsweredCall {
  let needs: readonly Need[] = [];
  try {
    needs = parseBounded(() => needsOf(call.operation, call.input, tables));
  } catch (error) {
    if (!(error instanceof DynamoDbException)) throw error;
  }
  const category = categoryOf(call.operation);
  const readOnly = needs.length > 0 && needs.every(({ action }) => reading.test(action));
  const isRead = body.length > 0 && (status !== 200 || (category === "Management" && !readOnly));
  const answer = objectIn(isRead && JSON.parse(String(body)));
  const { __type, Message, message = Message } = answer;
  const error = { type: nameIn(__type).replace(/^.*#/, ""), message: nameIn(message) };
  const resources = resourcesOf(needs.map(({ resource }) => resource));
  return { ...call, category, readOnly, resources, ...(status === 200 ? { output: answer } : { error }) };
}

/** `result`: the output, or the DynamoDbException that refused the call. */
export function serviceCall(call: NamedCall, result: object, tables: ParseContext, account: Account): AnsweredCall {
  const input = objectIn(call.input);
  const holders = (["user", "group", "role"] as const).flatMap((kind) => {
    const name = nameIn(input[`${titles[kind]}Name`]);
    return name === "" ? [] : account.arnOf(account.find(kind, name) ?? { kind, name, path: "/" });
  });
  const named = [...holders, nameIn(input["RoleArn"]), nameIn(input["PolicyArn"])];
  if (call.service === "kms") named.push(keyOf({ ...input, ...result }, tables, account));
  return {
    ...call, category: categoryOf(call.operation), readOnly: reading.test(call.operation),
    resources: resourcesOf([...named, ...servicePermissions(call, tables).map(({ resource }) => resource)]),
    ...(result instanceof DynamoDbException ? { error: result } : { output: result }),
  };
}

/** The ARN of the key that a call of KMS or its answer names; empty when there is none. */
function keyOf(members: object, { region }: ParseContext, account: Account): string {
  const { KeyMetadata, TargetKeyId, KeyId = TargetKeyId } = objectIn(members);
  const scope = { account, region, now: 0 };
  const key = findKey(scope, nameIn(objectIn(KeyMetadata)["Arn"] ?? KeyId));
  return key === undefined ? "" : keyArn(scope, key);
}

/** An index counts as its table. */
function resourcesOf(arns: readonly string[]): readonly string[] {
  const single = arns.filter((arn) => arn.startsWith("arn:") && !arn.endsWith("*"));
  return [...new Set(single.map((arn) => arn.replace(/(:table\/[^/]*)\/index\/.*/, "$1")))].slice(0, resourcesMax);
}
