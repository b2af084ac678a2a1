// A permission that a request requires. Permissions are derived before the request is validated, so that an
// unauthorized caller learns nothing about a table. A member of the wrong type counts as absent here; validation
// rejects it later.
import type { ContextKeys } from "@azimuth/iam/policy/access-request.ts";
import { isJsonObject, type JsonObject } from "@azimuth/model/attribute-json.ts";
import type { ResourcePolicy, TableDefinition } from "@azimuth/model/table.ts";
import type { ParseContext } from "../operation.ts";
import { tableArn } from "../request/table-name.ts";

/** The resource that a request accesses: its ARN and its resource-based policy. */
export interface Target {
  readonly resource: string;
  /** The table that the resource is or belongs to, if it exists. */
  readonly table?: TableDefinition | undefined;
  readonly policy?: ResourcePolicy | undefined;
  /** The tags of a stream, which inherits none from its table. */
  readonly tags?: TableDefinition["tags"] | undefined;
}

/** A required permission: an IAM action on a resource. */
export interface Need extends Target {
  readonly action: string;
  /**
   * The IAM condition context keys. Reading one throws a DynamoDbException if the request is too malformed to determine
   * it.
   */
  readonly keys?: ContextKeys | undefined;
  /** The index of a statement in a batch. Each statement is denied separately. */
  readonly place?: number;
  /** The region of an existing replica, which must be asked for its policy and tags before the decision. */
  readonly replicaRegion?: string | undefined;
}

/** Derives the required permissions from an unvalidated request. */
export type ReadNeeds = (request: JsonObject, context: ParseContext) => readonly Need[];

/** A length above that of any valid name or ARN. Longer text is truncated in messages and audit records. */
const nameLengthMax = 2048;
const targetByTable = new WeakMap<TableDefinition, Target>();

export function need(action: string, { resource, table, policy, tags }: Target, keys?: ContextKeys): Need {
  return { action, resource, table, policy, tags, keys };
}

/** Returns the table's ARN in canonical form, so that a different spelling cannot bypass a Deny statement. */
export function tableTarget(nameOrArn: unknown, context: ParseContext, index?: unknown): Target {
  const given = nameIn(nameOrArn);
  const name = given.startsWith("arn:") ? (given.split("/")[1] ?? "") : given;
  const table = context.findTable(name);
  let target = table && targetByTable.get(table);
  if (target === undefined) {
    target = { resource: tableArn(name, context.region, context.accountId), table, policy: table?.policy };
    if (table !== undefined) targetByTable.set(table, target);
  }
  return typeof index === "string" ? { ...target, resource: `${target.resource}/index/${nameIn(index)}` } : target;
}

/** Returns the value if it is a string, truncated to `nameLengthMax`, and otherwise "". */
export function nameIn(value: unknown): string {
  return typeof value === "string" ? value.slice(0, nameLengthMax) : "";
}

export function objectIn(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

export function listIn(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
