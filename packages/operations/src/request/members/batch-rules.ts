// The validation rules for the request members of BatchGetItem and BatchWriteItem. member-order.ts has their order.
import { validationException } from "@azimuth/model/exceptions.ts";
import {
  attributesToGetMax,
  batchGetKeysMax,
  batchWriteRequestsMax,
  tableNameLengthMax,
  tableNameLengthMin,
  writeRequestsMax,
} from "../limits.ts";
import { arnRule, isOfRegion, isTableArn, isTableName, namePattern } from "../table-name.ts";
import type { AnyRequest, Rule } from "./common-rules.ts";

type Write = { readonly PutRequest?: AnyRequest; readonly DeleteRequest?: AnyRequest } | null;

const tablesOf = <Part>({ RequestItems = {} }: AnyRequest) => Object.entries(RequestItems as Record<string, Part>);
const readsOf = (request: AnyRequest) => tablesOf<AnyRequest>(request).filter(([, read]) => read !== null);
const writesOf = (request: AnyRequest) => tablesOf<readonly Write[]>(request).filter(([, writes]) => writes !== null);

/** Returns whether a BatchGetItem lacks a required member. `lacksWrites` does the same for BatchWriteItem. */
export function lacksKeys(request: AnyRequest): boolean {
  return request.RequestItems === undefined || readsOf(request).some(([, { Keys }]) => Keys === undefined);
}

export function lacksWrites(request: AnyRequest): boolean {
  const isEmpty = (write: Write): boolean => (write?.DeleteRequest?.Key ?? write?.PutRequest?.Item) === undefined;
  return (
    request.RequestItems === undefined ||
    writesOf(request).some(([, writes]) => writes.length === 0 || writes.some(isEmpty))
  );
}

export const tablesGiven =
  (operation: string): Rule =>
  (_violations, { RequestItems }) => {
    if (RequestItems === undefined)
      throw validationException(`The requestItems parameter is required for ${operation}`);
  };

export const tableCount: Rule = (violations, { RequestItems }) =>
  violations.memberLength(RequestItems, "RequestItems", 1);

export const tableNames: Rule = (violations, { RequestItems }, context) => {
  const isValid = (name: string): boolean => isTableName(name) || (isTableArn(name) && isOfRegion(name, context));
  const invalid = Object.keys(RequestItems as object).filter((name) => !isValid(name));
  if (invalid.length === 0) return;
  const rules = invalid.every((name) => name.startsWith("arn:"))
    ? arnRule.replace("Valid ARN", "Valid resource name or resource arn must be given. Valid resource arn")
    : `Member must have length less than or equal to ${tableNameLengthMax}, ` +
      `Member must have length greater than or equal to ${tableNameLengthMin}, ` +
      `Member must satisfy regular expression pattern: ${namePattern}`;
  violations.fail(RequestItems, "requestItems", `Map keys must satisfy constraint: [${rules}]`);
};

export const keysGiven: Rule = (violations, request) => {
  for (const [name, { Keys }] of readsOf(request)) violations.required(Keys, `requestItems.${name}.member.keys`);
};

export const keyCounts: Rule = (violations, request) => {
  for (const [name, { AttributesToGet, Keys }] of readsOf(request)) {
    violations.memberLength(AttributesToGet, `RequestItems.${name}.member.AttributesToGet`, 1, attributesToGetMax);
    violations.memberLength(Keys, `RequestItems.${name}.member.Keys`, 1, batchGetKeysMax);
  }
};

export const writeCounts: Rule = (violations, request, context) => {
  for (const [name, writes] of writesOf(request)) {
    violations.memberLength(writes, `RequestItems.${name}.member`, 1, writeRequestsMax(context));
  }
};

/** Checks the write counts as the older of DynamoDB's two validators does, whose message repeats the request. */
export const listedWriteCounts: Rule = (violations, request) => {
  const lists = writesOf(request);
  if (lists.every(([, writes]) => writes.length > 0 && writes.length <= batchWriteRequestsMax)) return;
  const shown = lists.map(([name, writes]) => `${name}=[${writes.map((write) => JSON.stringify(write)).join(", ")}]`);
  violations.failShown(
    `'{${shown.join(", ")}}'`,
    "requestItems",
    `Map value must satisfy constraint: [Member must have length less than or equal to ${batchWriteRequestsMax}, ` +
      "Member must have length greater than or equal to 1]",
  );
};

export const writesGiven: Rule = (violations, request) => {
  for (const [name, writes] of writesOf(request)) {
    writes.forEach((write, position) => {
      const path = `requestItems.${name}.member.${position + 1}.member`;
      const { DeleteRequest, PutRequest } = write ?? {};
      if (DeleteRequest !== undefined) violations.required(DeleteRequest.Key, `${path}.deleteRequest.key`);
      if (PutRequest !== undefined) violations.required(PutRequest.Item, `${path}.putRequest.item`);
    });
  }
};

export const nullKeys: Rule = (_violations, request) => {
  const list = "The list of keys in RequestItems for BatchGetItem";
  for (const [name, read] of tablesOf<{ readonly Keys: readonly unknown[] } | null>(request)) {
    if (read === null) throw validationException(`${list} is required: ${name} has empty list`);
    if (!read.Keys.includes(null)) continue;
    throw validationException(`${list} may not contain null or empty values: ${name} has one or more empty keys`);
  }
};

export const nullWrites: Rule = (_violations, request) => {
  const message = "The batch write request list for a table cannot be null or empty";
  for (const [name, writes] of tablesOf<readonly Write[] | null>(request)) {
    if (writes === null) throw validationException(`${message}: ${name}`);
    if (writes.includes(null)) throw validationException(message);
  }
};
