// Primary keys of items and of requests: finds the key attributes, and rejects keys that are missing, of the wrong
// type, empty or too long, with DynamoDB's messages. Keys are checked on the request's JSON (after
// checkAttributeMapType and value validation) before the item is encoded, because the router needs them to find the
// item's partition.
import type { AttributeValue, Item, KeyType } from "./attribute-value.ts";
import { isJsonObject, parseValue, type Json, type JsonObject } from "./attribute-json.ts";
import { invalidParameter, validationException } from "./exceptions.ts";
import type { KeyAttribute, KeySchema } from "./table.ts";

export const partitionKeyBytesMax = 2048;
export const sortKeyBytesMax = 1024;

export type KeyValue = AttributeValue & { readonly type: KeyType };

export interface Key {
  readonly partition: KeyValue;
  readonly sort: KeyValue | undefined;
}

/** The key of an item to be put. */
export function keyOfJsonItem(schema: KeySchema, item: JsonObject): Key {
  const partition = keyAttributeOfItem(schema.partition, item[schema.partition.name]);
  const sort = schema.sort && keyAttributeOfItem(schema.sort, item[schema.sort.name]);
  return checkedSizes({ partition, sort });
}

/** The Key parameter of a request: exactly the key attributes. */
export function keyOfJsonKey(schema: KeySchema, key: JsonObject): Key {
  const expected = schema.sort === undefined ? 1 : 2;
  if (Object.keys(key).length !== expected) throw keyMismatch();
  const partition = keyAttributeOfKey(schema.partition, key[schema.partition.name]);
  const sort = schema.sort && keyAttributeOfKey(schema.sort, key[schema.sort.name]);
  return checkedSizes({ partition, sort });
}

/** The key of a stored item. */
export function keyOfItem(schema: KeySchema, item: Item): Key {
  return {
    partition: item.get(schema.partition.name) as KeyValue,
    sort: schema.sort && (item.get(schema.sort.name) as KeyValue),
  };
}

/** The key as an item of its own: Key, LastEvaluatedKey. */
export function keyAsItem(schema: KeySchema, key: Key): Item {
  const item = new Map<string, AttributeValue>([[schema.partition.name, key.partition]]);
  if (schema.sort !== undefined && key.sort !== undefined) item.set(schema.sort.name, key.sort);
  return item;
}

export function keyNames(schema: KeySchema): readonly string[] {
  return schema.sort === undefined ? [schema.partition.name] : [schema.partition.name, schema.sort.name];
}

export function keyMismatch() {
  return validationException("The provided key element does not match the schema");
}

function keyAttributeOfItem(attribute: KeyAttribute, json: Json): KeyValue {
  if (!isJsonObject(json)) throw invalidParameter(`Missing the key ${attribute.name} in the item`);
  const value = parseValue(json);
  if (value.type !== attribute.type) {
    throw invalidParameter(`Type mismatch for key ${attribute.name} expected: ${attribute.type} actual: ${value.type}`);
  }
  return nonEmpty(attribute, value as KeyValue);
}

function keyAttributeOfKey(attribute: KeyAttribute, json: Json): KeyValue {
  const value = isJsonObject(json) ? parseValue(json) : undefined;
  if (value?.type !== attribute.type) throw keyMismatch();
  return nonEmpty(attribute, value as KeyValue);
}

function nonEmpty(attribute: KeyAttribute, value: KeyValue): KeyValue {
  rejectEmptyKeyValue(attribute.name, value);
  return value;
}

export function rejectEmptyKeyValue(name: string, value: KeyValue): void {
  if (value.value.length === 0) rejectEmptyValue(value, "", ` Key: ${name}`);
}

/** Rejects an empty key value. `about` precedes the common part of the message, and `where` follows it. */
export function rejectEmptyValue(value: KeyValue, about: string, where = ""): void {
  if (value.value.length > 0) return;
  throw validationException(
    `One or more parameter values are not valid. ${about}The AttributeValue for a key attribute cannot contain an ` +
      `empty ${value.type === "B" ? "binary" : "string"} value.${where}`,
  );
}

/** Rejects an empty index key value in the item of a put. */
export function rejectEmptyIndexKey(value: KeyValue, index: string, name: string): void {
  rejectEmptyValue(
    value,
    "A value specified for a secondary index key is not supported. ",
    ` IndexName: ${index}, IndexKey: ${name}`,
  );
}

function checkedSizes(key: Key): Key {
  checkPartitionKeySize(key.partition);
  if (key.sort !== undefined) checkSortKeySize(key.sort);
  return key;
}

export function checkPartitionKeySize(value: KeyValue): void {
  if (keyValueFits(value, partitionKeyBytesMax)) return;
  throw invalidParameter(`Size of hashkey has exceeded the maximum size limit of${partitionKeyBytesMax} bytes`);
}

export function checkSortKeySize(value: KeyValue): void {
  if (!keyValueFits(value, sortKeyBytesMax)) throw keysTooLarge("range", sortKeyBytesMax);
}

export function keysTooLarge(role: "hash" | "range", bytesMax: number) {
  return invalidParameter(`Aggregated size of all ${role} keys has exceeded the size limit of ${bytesMax} bytes`);
}

/** A number cannot exceed a limit, and no code unit of a text takes more than three bytes. */
export function keyValueFits({ type, value }: KeyValue, bytesMax: number): boolean {
  return type === "N" || 3 * value.length <= bytesMax || Buffer.byteLength(value) <= bytesMax;
}
