// Turns the members of requests and answers into what a protocol has for them and back. Operations answer with dates,
// bytes and maps; JSON has numbers and base64 for them, CBOR tags and byte strings. The library for CBOR is loaded with
// the first request in it.
import type { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { parseDocument } from "./http-response.ts";
import { excessOfCbor, excessOfJson, limitExceeded, serviceDocumentLimits } from "./document-limits.ts";

export interface WireForm {
  date(date: Date): unknown;
  bytes(bytes: Uint8Array): unknown;
}

export const jsonForm: WireForm = {
  date: (date) => date.getTime() / 1000,
  bytes: (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("base64"),
};

/** Dates and bytes in the form of the protocol, maps as objects, and nothing that is undefined. */
export function converted(value: unknown, form: WireForm): unknown {
  if (value instanceof Date) return form.date(value);
  if (value instanceof Uint8Array) return form.bytes(value);
  if (Array.isArray(value)) return value.map((each) => converted(each, form));
  if (typeof value !== "object" || value === null) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.flatMap(([name, each]) =>
    each === undefined ? [] : [[name, converted(each, form)]]));
}

/** How many units of a protocol's times make a second: it has seconds, or milliseconds. */
export type TimeUnit = 1 | 1000;

export async function encodeCbor(output: object, unit: TimeUnit = 1): Promise<Buffer> {
  const { cbor, tag } = await import("@smithy/core/cbor");
  const date = (time: Date): unknown => tag({ tag: 1, value: (time.getTime() / 1000) * unit });
  return Buffer.from(cbor.serialize(converted(output, { date, bytes: (bytes) => bytes })));
}

/** The members of a request; undefined when it is malformed or no object; or the error for a limit that it exceeds. */
export type DecodedInput = object | DynamoDbException | undefined;

export function decodeJson(body: Buffer): DecodedInput {
  if (body.length === 0) return {};
  const excess = excessOfJson(body, serviceDocumentLimits);
  return excess === undefined ? objectIn(parseDocument(body)?.document) : limitExceeded(excess, serviceDocumentLimits);
}

/** Times become seconds. */
export async function decodeCbor(body: Buffer, unit: TimeUnit = 1): Promise<DecodedInput> {
  if (body.length === 0) return {};
  const excess = excessOfCbor(body, serviceDocumentLimits);
  if (excess !== undefined) return excess === "malformed" ? undefined : limitExceeded(excess, serviceDocumentLimits);
  const { cbor, tagSymbol } = await import("@smithy/core/cbor");
  try {
    return objectIn(untagged(cbor.deserialize(body), unit, tagSymbol));
  } catch {
    return undefined;
  }
}

function objectIn(value: unknown): object | undefined {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject && !(value instanceof Uint8Array) ? value : undefined;
}

/** Times come as numbers under a tag, which the library marks with `mark`. Integers are rounded as JSON's are. */
function untagged(value: unknown, unit: TimeUnit, mark: symbol): unknown {
  // JSON has no NaN, and it would pass every check of a range.
  if (Number.isNaN(value)) throw new RangeError("NaN");
  if (typeof value === "bigint") return Number(value);
  if (Array.isArray(value)) return value.map((each) => untagged(each, unit, mark));
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (mark in value && "value" in value) return untagged(Number(value.value) / unit, unit, mark);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, untagged(each, unit, mark)]));
}
