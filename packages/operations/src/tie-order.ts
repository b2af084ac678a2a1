// The order of items that have the same index key. DynamoDB returns them in a fixed order that is neither sort key
// order nor write order. It sorts by the MD5 of a salt and the attributes that distinguish the items: the sort key in a
// local index, and both key attributes in a global one. Numbers are hashed in Oracle's NUMBER format.
import { hash } from "node:crypto";
import type { Item } from "@azimuth/model/attribute-value.ts";
import type { KeyValue } from "@azimuth/model/key.ts";
import { decimalParts } from "@azimuth/model/number.ts";
import type { IndexDefinition, TableDefinition } from "@azimuth/model/table.ts";

const salt = Buffer.from("Outliers");
const hashedBytes = 8;

/** The bytes by which entries with the same index key are ordered. */
export function tieBytes({ key }: TableDefinition, { kind }: IndexDefinition, item: Item): Uint8Array {
  const partition = kind === "global" ? [bytesOf(item.get(key.partition.name) as KeyValue)] : [];
  const sort = key.sort === undefined ? [] : [bytesOf(item.get(key.sort.name) as KeyValue)];
  return hash("md5", Buffer.concat([salt, ...partition, ...sort]), "buffer").subarray(0, hashedBytes);
}

function bytesOf(key: KeyValue): Uint8Array {
  if (typeof key.value !== "string") return key.value;
  return key.type === "S" ? Buffer.from(key.value) : numberBytes(key.value);
}

/** Encodes a number as a base-100 exponent and base-100 digits, each plus one. Negative numbers are complemented. */
export function numberBytes(canonical: string): Uint8Array {
  const { negative, digits, point } = decimalParts(canonical);
  if (digits === "") return Uint8Array.of(0x80);
  const even = (point % 2 === 0 ? "" : "0") + digits;
  const pairs = (even.length % 2 === 0 ? even : `${even}0`).match(/../g)!.map(Number);
  const exponent = Math.ceil(point / 2);
  if (!negative) return Uint8Array.from([0xc0 + exponent, ...pairs.map((pair) => pair + 1)]);
  return Uint8Array.from([0x3f - exponent, ...pairs.map((pair) => 101 - pair), ...(pairs.length < 20 ? [102] : [])]);
}
