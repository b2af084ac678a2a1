// TagResource, UntagResource and ListTagsOfResource. The tags of a table and of its streams are stored in the table's
// definition. The control plane changes them one request at a time, so that concurrent requests never lose tags, and
// enforces the limit of 50.
import { capacityTagProblem } from "@azimuth/capacity/table-limits.ts";
import { validationException } from "@azimuth/model/exceptions.ts";
import { policyOwner } from "@azimuth/model/resource-policy.ts";
import { tagKeyLengthMax, tagsPerTableMax, tagValueLengthMax } from "../request/limits.ts";
import type { ParseContext } from "../operation.ts";
import type { ControlPlan, RouterOperation } from "../plan.ts";
import { readRequest, type Members, type Shape } from "../request/request-shape.ts";
import { resourceNotFound, streamArnPattern, tableOfArn, throwIfNotThere } from "../request/resource-arn.ts";
import { settledTable } from "./table-lookup.ts";
import { checkMembers } from "../request/members/member-order.ts";

export interface Tag {
  readonly Key: string;
  readonly Value: string;
}

interface TagsRequest {
  readonly ResourceArn: string;
  readonly Tags?: readonly Tag[];
  readonly TagKeys?: readonly string[];
  readonly NextToken?: string;
}

export const tagsShape: Shape = { list: { members: { Key: "String", Value: "String" }, element: true } };

const members: Members = {
  ResourceArn: "String",
  Tags: tagsShape,
  TagKeys: { list: "String" },
  NextToken: "String",
};

const allowedText = /^[\p{L}\p{Z}\p{N}_.:/=+\-@]*$/u;

export const tagResourceOnRouter: RouterOperation = {
  name: "TagResource",
  tableNames: () => [],
  parse: parseTagResource,
};

export const untagResourceOnRouter: RouterOperation = {
  name: "UntagResource",
  tableNames: () => [],
  parse: parseUntagResource,
};

export const listTagsOnRouter: RouterOperation = {
  name: "ListTagsOfResource",
  tableNames: () => [],
  parse: parseListTags,
};

/** Validates tags, and returns them as a table's definition holds them. */
export function tagsOf(tags: readonly Tag[]): Readonly<Record<string, string>> {
  const keys = new Set<string>();
  for (const tag of tags) {
    const { Key = null, Value = null } = (tag ?? {}) as Partial<Tag>;
    checkTagKey(Key);
    if (Value === null || Value.length > tagValueLengthMax || !allowedText.test(Value)) {
      throw validationException(`The Tag Value provided is invalid, Value: ${Value}`);
    }
    checkPrefix(Key);
    const problem = capacityTagProblem(Key, Value);
    if (problem !== undefined) throw validationException(problem);
    if (keys.has(Key)) {
      throw validationException(`Duplicate Tag Keys provided as input: Duplicate Tag Key found ${Key}`);
    }
    keys.add(Key);
  }
  checkTagCount(tags.length);
  return Object.fromEntries(tags.map(({ Key, Value }) => [Key, Value]));
}

function checkTagKey(key: string | null): asserts key is string {
  if (key !== null && key.length > 0 && key.length <= tagKeyLengthMax && allowedText.test(key)) return;
  throw validationException(`The Tag Key provided is invalid, Key: ${key}`);
}

function checkPrefix(key: string): void {
  if (/^aws:/i.test(key)) throw validationException(`Tag Key cannot be prefixed with aws:, Key: ${key}`);
}

function checkTagCount(count: number): void {
  if (count <= tagsPerTableMax) return;
  throw validationException("Number of Tags exceed the current limit for the provided ResourceArn");
}

function parseTagResource(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<TagsRequest>(input, members);
  checkMembers("TagResource", request, context);
  const resource = request.ResourceArn;
  const name = taggedName(resource, context);
  if (request.Tags!.length === 0) throw validationException("Atleast one Tag needs to be provided as Input.");
  return changePlan(resource, { operation: "TagResource", name, tags: tagsOf(request.Tags!) });
}

function parseUntagResource(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<TagsRequest>(input, members);
  checkMembers("UntagResource", request, context);
  const resource = request.ResourceArn;
  const name = taggedName(resource, context);
  if (request.TagKeys!.length === 0) throw validationException("Atleast one Tag Key needs to be provided as Input.");
  for (const key of request.TagKeys!) {
    checkTagKey(key);
    checkPrefix(key);
  }
  checkTagCount(request.TagKeys!.length);
  return changePlan(resource, { operation: "UntagResource", name, keys: request.TagKeys! });
}

function parseListTags(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<TagsRequest>(input, members);
  checkMembers("ListTagsOfResource", request, context);
  const resource = request.ResourceArn;
  return {
    kind: "control",
    command: { operation: "DescribeTable", name: tableOfArn(resource, context, "tags") },
    reply(outcome) {
      throwIfNotThere(outcome, resource);
      const owner = policyOwner(settledTable(outcome), streamArnPattern.exec(resource)?.[2]);
      if (owner === undefined) throw resourceNotFound(resource);
      return JSON.stringify({ Tags: Object.entries(owner.tags ?? {}).map(([Key, Value]) => ({ Key, Value })) });
    },
  };
}

/** Returns the name by which the control plane's commands refer to a table or a stream. */
function taggedName(arn: string, context: ParseContext): string {
  const table = tableOfArn(arn, context, "tags");
  const label = streamArnPattern.exec(arn)?.[2];
  return label === undefined ? table : `${table}/stream/${label}`;
}

/** A response without members has no body at all. */
function changePlan(resource: string, command: ControlPlan["command"]): ControlPlan {
  return {
    kind: "control",
    command,
    reply(outcome) {
      // The error for a table that is being restored names the table, not the ARN.
      if (outcome.table !== undefined) settledTable(outcome);
      throwIfNotThere(outcome, resource);
      return "";
    },
  };
}
