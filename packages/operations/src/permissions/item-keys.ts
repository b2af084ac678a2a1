// DynamoDB's condition context keys, with which policies grant access to single items and attributes. Source: the
// Developer Guide's "Using IAM policy conditions for fine-grained access control". Expensive keys are computed once,
// and only if a policy uses them.
import type { ContextKeys } from "@azimuth/iam/policy/access-request.ts";
import { base64, type JsonObject } from "@azimuth/model/attribute-json.ts";
import type { AttributeValue } from "@azimuth/model/attribute-value.ts";
import { nameIn } from "./need.ts";

export interface ItemAccess {
  /** The whole request. */
  readonly request: JsonObject;
  /** Returns the accessed values of each partition key attribute. A scan has none. */
  partitions(): readonly (readonly AttributeValue[])[];
  /** Returns the top-level attributes that the request names anywhere. */
  attributes(): readonly string[];
  readonly select?: string | undefined;
  readonly returnValues?: string | undefined;
  /** The transactional operation that this access is part of, if any. */
  readonly enclosing?: string | undefined;
  /** Whether this is a PartiQL SELECT, which is a scan if it names no partition. */
  readonly mayScan?: boolean;
}

const positionByKey: ReadonlyMap<string, number> = new Map([
  ["dynamodb:leadingkeys", 0],
  ...["first", "second", "third", "fourth"].map((word, at) => [`dynamodb:${word}partitionkeyvalues`, at] as const),
]);

export function itemKeys(access: ItemAccess): ContextKeys {
  let partitions: readonly (readonly string[])[] | undefined;
  let attributes: readonly string[] | undefined;
  return (name) => {
    const position = positionByKey.get(name);
    if (position !== undefined) return (partitions ??= access.partitions().map((all) => all.map(keyText)))[position];
    switch (name) {
      case "dynamodb:attributes":
        return (attributes ??= [...new Set(access.attributes())]);
      case "dynamodb:select":
        return access.select;
      case "dynamodb:returnvalues":
        return access.returnValues;
      case "dynamodb:returnconsumedcapacity":
        return nameIn(access.request["ReturnConsumedCapacity"]) || "NONE";
      case "dynamodb:enclosingoperation":
        return access.enclosing;
      case "dynamodb:fulltablescan":
        return access.mayScan === true ? String(access.partitions().length === 0) : undefined;
      default:
        return undefined;
    }
  };
}

/** Returns the effective Select of a read that specifies none. */
export function impliedSelect({ isProjected, isOfIndex }: Record<"isProjected" | "isOfIndex", boolean>): string {
  return isProjected ? "SPECIFIC_ATTRIBUTES" : isOfIndex ? "ALL_PROJECTED_ATTRIBUTES" : "ALL_ATTRIBUTES";
}

/**
 * Returns a write's effective ReturnValues. A write that asks for the item when its condition fails can read all of it,
 * like one with ALL_OLD.
 */
export function returnedBy(write: JsonObject, returnValues: unknown): string {
  return write["ReturnValuesOnConditionCheckFailure"] === "ALL_OLD" ? "ALL_OLD" : nameIn(returnValues) || "NONE";
}

/** Numbers are in their shortest form, bytes in base64. */
function keyText({ value }: AttributeValue): string {
  return value instanceof Uint8Array ? base64(value) : String(value);
}
