// Compression of request and response bodies. DynamoDB compresses a long response with gzip or deflate if the client
// accepts it, and also accepts compressed requests. Checksums and signatures cover the bytes as sent. The parsing of
// Accept-Encoding, quirks included, follows observations of DynamoDB.
import { deflate, gunzipSync, gzip, constants, inflateSync } from "node:zlib";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export type Encoding = "gzip" | "deflate";

/** Shorter responses are not compressed. */
export const compressedBytesMin = 4096;

const encodings: readonly Encoding[] = ["gzip", "deflate"];
/** The network is local, so compression time matters more than size. */
const compressOptions = { level: constants.Z_BEST_SPEED };

/** Returns the client's preferred encoding; undefined if it accepts none that is supported. */
export function chooseEncoding(acceptEncoding: string): Encoding | undefined {
  const weights = new Map<string, number>();
  for (const part of acceptEncoding.toLowerCase().split(",")) {
    const name = part.split(";", 1)[0] as string;
    weights.set(name.trim(), Math.max(weights.get(name.trim()) ?? 0, weightIn(part.slice(name.length))));
  }
  const others = weights.get("*") ?? 0;
  const named = [...weights.keys()].filter((name): name is Encoding => encodings.includes(name as Encoding));
  let best: Encoding | undefined;
  let most = 0;
  for (const name of new Set([...named, ...encodings])) {
    const weight = weights.get(name) ?? others;
    if (weight <= most) continue;
    best = name;
    most = weight;
  }
  return best;
}

/** Returns the first q parameter; 1 if it is absent or not a number. */
function weightIn(parameters: string): number {
  const weight = Number(/q=([^;]*)/.exec(parameters)?.[1] ?? 1);
  return Number.isNaN(weight) ? 1 : Math.min(1, weight);
}

/** Compresses asynchronously, so a long response does not block others. `done` gets undefined if zlib fails. */
export function compress(encoding: Encoding, body: string | Buffer, done: (bytes: Buffer | undefined) => void): void {
  const finish = (error: Error | null, bytes: Buffer): void => done(error === null ? bytes : undefined);
  if (encoding === "gzip") gzip(body, compressOptions, finish);
  else deflate(body, compressOptions, finish);
}

/** Returns the decompressed body of a request. */
export function decodeBody(contentEncoding: string | undefined, body: Buffer, bytesMax: number): Buffer {
  if (contentEncoding === undefined) return body;
  const encoding = contentEncoding.trim().toLowerCase();
  if (encoding === "" || encoding === "identity") return body;
  try {
    if (encoding === "gzip") return gunzipSync(body, { maxOutputLength: bytesMax });
    if (encoding === "deflate") return inflateSync(body, { maxOutputLength: bytesMax });
  } catch (error) {
    throw undecodable(`the body is not ${encoding}, or longer than ${bytesMax} bytes: ${(error as Error).message}`);
  }
  throw undecodable(`the encodings are gzip and deflate, not "${encoding.slice(0, 100)}"`);
}

/** DynamoDB also reports this as a server error. */
function undecodable(reason: string): DynamoDbException {
  const message = `The request's Content-Encoding cannot be undone: ${reason}.`;
  return new DynamoDbException("InternalServerError", message, 500);
}
