// Prepares a Query or Scan with an IndexName, in the router: finds the index, checks that it can return the requested
// attributes, and computes the range of entries for a key condition. On the storage node, it locates an entry's item.
import { prefixEnd } from "@azimuth/foundation/bytes.ts";
import type { AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { invalidParameter, validationException } from "@azimuth/model/exceptions.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import { valueSize } from "@azimuth/model/item-size.ts";
import {
  checkPartitionKeySize,
  checkSortKeySize,
  keysTooLarge,
  partitionKeyBytesMax,
  sortKeyBytesMax,
  keyNames,
  keyOfItem,
  rejectEmptyKeyValue,
  type KeyValue,
} from "@azimuth/model/key.ts";
import type { IndexDefinition, TableDefinition } from "@azimuth/model/table.ts";
import { tokenOf } from "@azimuth/placement/token.ts";
import { encodeKeyAttribute } from "@azimuth/storage/keys/item-key.ts";
import type { Bindings } from "@azimuth/expression/bindings.ts";
import {
  compileKeyCondition,
  resolveCompositeKeyCondition,
  type ResolvedCompositeCondition,
  type SortCondition,
} from "@azimuth/expression/key-condition.ts";
import { compileProjection, projectionAttributeNames } from "@azimuth/expression/projection.ts";
import { entryKeyNames, projectedNames } from "../index-entries.ts";
import { resolveLegacyCompositeConditions, resolveLegacyKeyConditions, type KeyRange } from "./key-range.ts";
import type { LegacyCondition } from "../request/legacy-parameters.ts";
import { positionOf } from "../request/position.ts";
import type { RangeReadRequest } from "./range-request.ts";

/** Returns the index of a request, or undefined if it reads the table itself. */
export function findIndex(
  { IndexName, ConsistentRead }: RangeReadRequest,
  table: TableDefinition,
  operation: "Query" | "Scan" = "Query",
): IndexDefinition | undefined {
  if (IndexName === undefined) return undefined;
  const index = table.indexes?.find(({ name }) => name === IndexName);
  if (index === undefined || index.status === "DELETING") {
    throw validationException(`The table does not have the specified index: ${IndexName}`);
  }
  if (index.vector !== undefined && (operation === "Scan" || ConsistentRead !== true)) {
    const end = operation === "Query" ? "." : "";
    throw validationException(`${operation} operation not supported on this index type${end}`);
  }
  if (index.kind === "global" && ConsistentRead === true) {
    throw validationException("Consistent reads are not supported on global secondary indexes");
  }
  if (index.status === "CREATING") {
    throw validationException(`Cannot read from backfilling global secondary index: ${IndexName}`);
  }
  return index;
}

/** Returns the members of a storage node command that select the table or index to read. */
export function readsFrom(table: TableDefinition, index: IndexDefinition | undefined, fetch: boolean) {
  if (index === undefined) return { tableId: table.tableId };
  const { indexId } = index;
  return { tableId: index.kind === "global" ? indexId : table.tableId, indexId, fetch };
}

/**
 * Returns whether the items must be fetched because the request wants attributes that a local index does not project. A
 * global index returns only what it projects.
 */
export function mustFetch(
  request: RangeReadRequest,
  bindings: Bindings,
  table: TableDefinition,
  index: IndexDefinition | undefined,
): boolean {
  const projected = index && projectedNames(table, index);
  if (index === undefined || projected === undefined) return false;
  if (request.Select === "ALL_ATTRIBUTES") {
    if (index.kind === "local") return true;
    throw invalidParameter(
      `Select type ALL_ATTRIBUTES is not supported for global secondary index ${index.name} ` +
        "because its projection type is not ALL",
    );
  }
  if (request.ProjectionExpression === undefined) return false;
  const wanted = projectionAttributeNames(compileProjection(request.ProjectionExpression), bindings);
  const missing = wanted.filter((name) => !projected.includes(name));
  if (missing.length === 0 || index.kind === "local") return missing.length > 0;
  throw invalidParameter(`Global secondary index ${index.name} does not project [${missing.join(", ")}]`);
}

/** A read by key may filter only on attributes that the index projects. A scan of the index may filter on any. */
export function rejectUnprojectedFilter(
  table: TableDefinition,
  index: IndexDefinition | undefined,
  filterNames: readonly string[],
): void {
  const projected = index && projectedNames(table, index);
  if (index === undefined || projected === undefined) return;
  const missing = [...new Set(filterNames)].filter((name) => !projected.includes(name));
  if (missing.length === 0) return;
  throw invalidParameter(
    `Secondary index ${index.name} does not project one or more filter attributes: [${missing.join(", ")}]`,
  );
}

/** The key attributes that a filter may not use. */
export function readKeyNames(table: TableDefinition, index: IndexDefinition | undefined): readonly string[] {
  if (index === undefined) return keyNames(table.key);
  return [...index.key.partition, ...index.key.sort].map(({ name }) => name);
}

/** Resolves a Query's key condition, given as an expression or as KeyConditions, against the index's key. */
export function resolveIndexCondition(
  request: RangeReadRequest & { readonly KeyConditions?: Readonly<Record<string, LegacyCondition>> },
  bindings: Bindings,
  index: IndexDefinition,
): ResolvedCompositeCondition {
  const { KeyConditionExpression, KeyConditions } = request;
  const condition =
    KeyConditionExpression === undefined
      ? resolveLegacy(KeyConditions ?? {}, index)
      : resolveCompositeKeyCondition(compileKeyCondition(KeyConditionExpression), bindings, index.key);
  checkValues(condition, index);
  return condition;
}

/** The key of an entry, as LastEvaluatedKey shows it. */
export function entryKeyItem(table: TableDefinition, index: IndexDefinition, entry: Uint8Array): Item {
  const item = decodeItem(entry);
  return new Map(entryKeyNames(table, index).map((name) => [name, item.get(name)!] as const));
}

/** Returns the storage key of an entry's item, after the table's prefix. */
export function itemKeyOfEntry(table: TableDefinition, entry: Uint8Array): Uint8Array {
  return positionOf(keyOfItem(table.key, decodeItem(entry))).key;
}

function resolveLegacy(
  conditions: Readonly<Record<string, LegacyCondition>>,
  { key }: IndexDefinition,
): ResolvedCompositeCondition {
  if (key.partition.length > 1 || key.sort.length > 1) return resolveLegacyCompositeConditions(conditions, key);
  const schema = { partition: key.partition[0]!, sort: key.sort[0] };
  const { partitionValue, sort } = resolveLegacyKeyConditions(conditions, schema);
  return { partitionValues: [partitionValue], sorts: sort === undefined ? [] : [sort] };
}

function checkValues({ partitionValues, sorts }: ResolvedCompositeCondition, { key }: IndexDefinition): void {
  partitionValues.forEach((value, position) => {
    rejectEmptyKeyValue(key.partition[position]!.name, value as KeyValue);
    checkPartitionKeySize(value as KeyValue);
  });
  checkTotal(
    "hash",
    partitionValues.map((value) => [value]),
    partitionKeyBytesMax,
  );
  sorts.forEach(({ operator, values }, position) => {
    for (const value of values) {
      if (operator !== "begins_with") rejectEmptyKeyValue(key.sort[position]!.name, value as KeyValue);
      checkSortKeySize(value as KeyValue);
    }
  });
  checkTotal(
    "range",
    sorts.map(({ values }) => values),
    sortKeyBytesMax,
  );
}

/** Limits the attributes of a multi-attribute key together. BETWEEN counts with its larger bound. */
function checkTotal(
  role: "hash" | "range",
  attributes: readonly (readonly AttributeValue[])[],
  bytesMax: number,
): void {
  if (attributes.length < 2) return;
  const total = attributes.reduce((sum, values) => sum + Math.max(...values.map(valueSize)), 0);
  if (total > bytesMax) throw keysTooLarge(role, bytesMax);
}

/**
 * Returns the range of entries that match a condition. In an entry's key, a sort key has a terminator and more bytes
 * follow it, so the interval ends after all keys that begin with its bound.
 */
export function indexRangeOf({ partitionValues, sorts }: ResolvedCompositeCondition): KeyRange {
  const partition = Buffer.concat(partitionValues.map((value) => delimited(value as KeyValue)));
  const token = tokenOf(partition);
  const last = sorts.at(-1);
  const fixed = last === undefined || last.operator === "=" ? sorts : sorts.slice(0, -1);
  const prefix = Buffer.concat([
    Buffer.from(token, "hex"),
    partition,
    ...fixed.map(({ values }) => delimited(values[0] as KeyValue)),
  ]);
  const all = { token, start: prefix, end: endOf(prefix) };
  return last === undefined || last.operator === "=" ? all : { ...all, ...interval(prefix, last) };
}

function interval(prefix: Uint8Array, { operator, values }: SortCondition): Partial<KeyRange> {
  const at = (value: KeyValue): Uint8Array => Buffer.concat([prefix, delimited(value)]);
  const bound = at(values[0] as KeyValue);
  switch (operator) {
    case "=":
      return { start: bound, end: endOf(bound) };
    case "<":
      return { end: bound };
    case "<=":
      return { end: endOf(bound) };
    case ">":
      return { start: endOf(bound) };
    case ">=":
      return { start: bound };
    case "between":
      return { start: bound, end: endOf(at(values[1] as KeyValue)) };
    case "begins_with": {
      // Without its two terminator bytes, a delimited value is also a prefix of longer values.
      const open = bound.subarray(0, bound.length - 2);
      return { start: open, end: endOf(open) };
    }
  }
}

function delimited(value: KeyValue): Uint8Array {
  return encodeKeyAttribute(value.type, value.value, "delimited");
}

function endOf(prefix: Uint8Array): Uint8Array {
  return prefixEnd(Uint8Array.from(prefix)) ?? new Uint8Array(0);
}
