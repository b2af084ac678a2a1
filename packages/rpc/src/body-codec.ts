// Encodes the bodies of requests, responses and notices as MessagePack of plain values. Records (msgpackr's
// own extension) are off, so that any MessagePack reader understands a body and no state is shared between
// messages. Integers up to 2^53 come back as numbers, byte strings as Uint8Array (Buffer).
//
// A process that receives a body checks that it has the expected members, and refuses bytes that do not. What
// is inside those members is trusted, because it comes from the same version of the same program.
import { Packr } from "msgpackr";
import { AlikeCommands } from "./bodies/alike-commands.ts";
import { decodeFrequent, encodeFrequent } from "./bodies/frequent-bodies.ts";
import type { Plain } from "./messages.ts";

const packr = new Packr({ useRecords: false, mapsAsObjects: true, int64AsType: "number", moreTypes: false });
const alike = new AlikeCommands(packr);

/** `object` admits interfaces, which have no index signature and so are not assignable to Plain. */
export function encodeBody(plain: Plain | object): Uint8Array {
  return (isPlainObject(plain) ? encodeFrequent(plain) ?? alike.encode(plain) : undefined) ?? packr.pack(plain);
}

/** The caller names the shape it expects: bodies come from the same version of the same program. */
export function decodeBody<T = Plain>(bytes: Uint8Array): T {
  return (decodeFrequent(bytes) ?? alike.decode(bytes) ?? packr.unpack(bytes)) as T;
}

/** A body that cannot be read, or lacks what every such body has. */
export class MalformedBody extends Error {
  override readonly name = "MalformedBody";
}

/** Members that must be there, by their types. A quantity is any finite number. */
export type BodyShape = Readonly<Record<string,
  "string" | "number" | "quantity" | "boolean" | "object" | "list" | "bytes">>;

/** Throws MalformedBody for anything else; numbers must be safe integers, not below 0. */
export function decodeShaped<T>(bytes: Uint8Array, shape: BodyShape): T {
  let body: unknown;
  try {
    body = decodeBody(bytes);
  } catch (error) {
    throw new MalformedBody((error as Error).message);
  }
  expectShape(body, shape);
  return body as T;
}

/** Throws MalformedBody unless `value` is an object with these members. */
export function expectShape(value: unknown, shape: BodyShape): void {
  if (!isPlainObject(value)) throw new MalformedBody("a body, or a part of it, is not an object");
  for (const name in shape) {
    if (!hasType(value[name], shape[name] as BodyShape[string])) throw new MalformedBody(`a body has no ${name}`);
  }
}

function hasType(value: unknown, type: BodyShape[string]): boolean {
  switch (type) {
    case "number":
      return Number.isSafeInteger(value) && (value as number) >= 0;
    case "quantity":
      return Number.isFinite(value);
    case "object":
      return isPlainObject(value);
    case "list":
      return Array.isArray(value);
    case "bytes":
      return value instanceof Uint8Array;
    default:
      return typeof value === type;
  }
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}
