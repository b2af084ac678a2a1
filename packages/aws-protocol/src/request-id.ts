// The id of a request, sent as `x-amzn-RequestId` and written on every log line about it. It looks like
// DynamoDB's: 52 characters of base 32 (0–9, A–V), of which the last 26 are the same in every one.
import type { Random } from "@azimuth/foundation/random.ts";

const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUV";
const randomLength = 26;
/** The number of 5-bit characters taken from one random number. */
const charactersPerInteger = 6;
/** Filled in place, because a concatenated string would have to be flattened before each use. */
const id = Buffer.from(`${"0".repeat(randomLength)}VV4KQNSO5AEMVJF66Q9ASUAAJG`, "latin1");

export function createRequestId(random: Random): string {
  for (let at = 0, bits = 0; at < randomLength; at++, bits >>= 5) {
    if (at % charactersPerInteger === 0) bits = random.integer(1 << (5 * charactersPerInteger));
    id[at] = alphabet.charCodeAt(bits & 31);
  }
  return id.toString("latin1");
}
