// The id of a request, sent as `x-amzn-RequestId` and written on every log line about it. It looks like
// DynamoDB's: 52 characters of base 32 (0–9, A–V), of which the last 26 are the same in every one.
import type { Random } from "@azimuth/foundation/random.ts";

const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUV";
const drawnLength = 26;
/** The number of 5-bit characters taken from one random number. */
const charactersPerDraw = 6;
/** Filled in place, because a concatenated string would have to be flattened before each use. */
const id = Buffer.from(`${"0".repeat(drawnLength)}VV4KQNSO5AEMVJF66Q9ASUAAJG`, "latin1");

export function createRequestId(random: Random): string {
  for (let at = 0, draw = 0; at < drawnLength; at++, draw >>= 5) {
    if (at % charactersPerDraw === 0) draw = random.integer(1 << (5 * charactersPerDraw));
    id[at] = alphabet.charCodeAt(draw & 31);
  }
  return id.toString("latin1");
}
