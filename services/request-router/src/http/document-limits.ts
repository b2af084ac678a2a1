// Checks the depth and the number of values of a JSON or CBOR document before it is parsed. The parsers and the code
// that walks their result recurse, and a few megabytes can hold millions of values. These scans use no stack.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export interface DocumentLimits {
  readonly depthMax: number;
  readonly valuesMax: number;
}

/** Of the services beside DynamoDB. The largest GetMetricData has about 50,000 values. */
export const serviceDocumentLimits: DocumentLimits = { depthMax: 32, valuesMax: 200_000 };

const [quote, backslash, comma] = [0x22, 0x5c, 0x2c];
/** With the bit 0x20 set, square brackets are braces. */
const [opening, closing] = [0x7b, 0x7d];

/** The limit that the document exceeds; undefined if none. Whether it is JSON is left to the parser. */
export function excessOfJson(body: Buffer, limits: DocumentLimits): keyof DocumentLimits | undefined {
  for (let at = 0, depth = 0, values = 1; at < body.length; at++) {
    const byte = body[at] as number;
    if (byte === quote) {
      for (at++; at < body.length && body[at] !== quote; at++) if (body[at] === backslash) at++;
    } else if ((byte | 0x20) === closing) depth--;
    else if (byte === comma || (byte | 0x20) === opening) {
      if (byte !== comma && ++depth > limits.depthMax) return "depthMax";
      if (++values > limits.valuesMax) return "valuesMax";
    }
  }
  return undefined;
}

const major = { bytes: 2, text: 3, list: 4, map: 5, tag: 6 } as const;
const [indefinite, breakByte, timeTag] = [31, 0xff, 1];

/**
 * The same for CBOR (RFC 8949, section 3). "malformed" includes every tag but that of a time: no operation takes
 * another, and a few bytes of a big number or decimal fraction can stand for millions of digits.
 */
export function excessOfCbor(body: Buffer, limits: DocumentLimits): keyof DocumentLimits | "malformed" | undefined {
  /** How many items each open container still has; Infinity until its break. The first is the document. */
  const left = [1];
  let at = 0;
  for (let values = 0; left.length > 0;) {
    const first = body[at++];
    if (first === undefined) return "malformed";
    if (first === breakByte) {
      if (left.pop() !== Infinity) return "malformed";
    } else {
      const [type, minor] = [first >> 5, first & 31];
      let argument = minor === indefinite ? Infinity : minor < 24 ? minor : 0;
      const width = minor >= 24 && minor < 28 ? 2 ** (minor - 24) : 0;
      for (const byte of body.subarray(at, at += width)) argument = argument * 256 + byte;
      if (type === major.tag && argument !== timeTag) return "malformed";
      left[left.length - 1]!--;
      if (++values > limits.valuesMax) return "valuesMax";
      if (type === major.tag) left.push(1);
      else if (type === major.list || type === major.map) left.push(type === major.map ? 2 * argument : argument);
      else if (type === major.bytes || type === major.text) {
        if (minor === indefinite) left.push(Infinity);
        else at += argument;
      }
      if (left.length > limits.depthMax + 1) return "depthMax";
    }
    while (left.at(-1) === 0) left.pop();
  }
  return at === body.length ? undefined : "malformed";
}

export function limitExceeded(limit: keyof DocumentLimits, limits: DocumentLimits): DynamoDbException {
  return new DynamoDbException("SerializationException", limit === "depthMax"
    ? `The request is nested deeper than the limit of ${limits.depthMax} levels`
    : `The request has more than the limit of ${limits.valuesMax} values`);
}
