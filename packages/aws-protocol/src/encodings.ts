// Compressed bodies, both ways. DynamoDB answers with gzip or deflate when the client accepts it and the answer is
// long; the checksum beside it is of the bytes as sent. It reads compressed requests too; their signature is of
// the bytes as sent. How it reads Accept-Encoding, slips included, was observed on the service.
import { deflate, gunzipSync, gzip, constants, inflateSync } from "node:zlib";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export type Encoding = "gzip" | "deflate";

/** Shorter answers are sent as they are. */
export const compressedBytesMin = 4096;

const encodings: readonly Encoding[] = ["gzip", "deflate"];
/** The network is near: what counts is the time that compressing takes. */
const compressOptions = { level: constants.Z_BEST_SPEED };

/** The encoding that the client likes best; undefined when it wants none that there is. */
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

/** The first q of the parameters counts; one that is no number, and none at all, is as good as 1. */
function weightIn(parameters: string): number {
  const weight = Number(/q=([^;]*)/.exec(parameters)?.[1] ?? 1);
  return Number.isNaN(weight) ? 1 : Math.min(1, weight);
}

/** `done` gets the compressed bytes later, or undefined if zlib fails: a long answer must not hold up the others. */
export function compress(encoding: Encoding, body: string | Buffer, done: (bytes: Buffer | undefined) => void): void {
  const finish = (error: Error | null, bytes: Buffer): void => done(error === null ? bytes : undefined);
  if (encoding === "gzip") gzip(body, compressOptions, finish);
  else deflate(body, compressOptions, finish);
}

/** The body of a request as it was before the client compressed it. */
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

/** The service, too, blames itself. */
function undecodable(reason: string): DynamoDbException {
  const message = `The request's Content-Encoding cannot be undone: ${reason}.`;
  return new DynamoDbException("InternalServerError", message, 500);
}
