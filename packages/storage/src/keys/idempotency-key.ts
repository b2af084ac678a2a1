// Idempotency records, by which a retry is recognised: "r" | generation (4 bytes) | table id (4 bytes) | token (8
// bytes) | request token (16 bytes) → the outcome.
//
// The token is the partition key's hash; the request token identifies a write across its retries. A generation is a
// span of time: expired generations are dropped with one range delete each. Within one, a partition's records are
// contiguous, so they split and move with their partition; the table's id keeps them apart from those of another
// table's partition with the same tokens, which may be added, removed and replaced on the same node.
import { assert } from "@azimuth/foundation/assert.ts";
import type { EngineReader } from "../engine.ts";
import { idempotencySpace } from "./spaces.ts";
import { tokenBytes, tokenRange, writeToken } from "./token-bytes.ts";

export const requestTokenBytes = 16;

const prefixBytes = 9;
/** Where in a key the request token begins. */
export const requestTokenAt = prefixBytes + tokenBytes;
const wordMax = 0xffffffff;

export function idempotencyKey(
  tableId: number,
  generation: number,
  token: string,
  requestToken: Uint8Array,
): Uint8Array {
  assert(requestToken.length === requestTokenBytes, "a request token has another length");
  const key = recordPrefix(tableId, generation, tokenBytes + requestTokenBytes);
  writeToken(key, token, prefixBytes);
  key.set(requestToken, requestTokenAt);
  return key;
}

/** Returns the range of a table's records of one generation with tokens in [firstToken, lastToken], inclusive. */
export function idempotencyRange(
  tableId: number,
  generation: number,
  firstToken: string,
  lastToken: string,
): { start: Uint8Array; end: Uint8Array } {
  return tokenRange(recordPrefix(tableId, generation), firstToken, lastToken);
}

/** Finds the generations that have records in a token range, with one or two seeks per generation in the engine. */
export function generationsIn(
  reader: Pick<EngineReader, "iterate">,
  of: { readonly tableId: number; readonly firstToken: string; readonly lastToken: string },
  done: (generations: readonly number[]) => void,
): void {
  const end = Buffer.of(idempotencySpace + 1);
  const found: number[] = [];
  const seekFrom = (generation: number): void => {
    if (generation > wordMax) return done(found);
    const range = idempotencyRange(of.tableId, generation, of.firstToken, of.lastToken);
    const iterator = reader.iterate({ start: range.start, end });
    iterator.next(1, ([first]) => {
      const key = first === undefined ? undefined : Buffer.from(first.key);
      iterator.close();
      if (key === undefined) return done(found);
      const isInRange = key.compare(range.end) < 0;
      if (isInRange) found.push(generation);
      // A key after the range may belong to a later generation and precede that generation's range.
      seekFrom(isInRange ? generation + 1 : Math.max(generation + 1, key.readUInt32BE(1)));
    });
  };
  seekFrom(0);
}

/** Returns the key prefix, followed by `spaceBytes` for the caller to fill. */
function recordPrefix(tableId: number, generation: number, spaceBytes = 0): Buffer {
  assert(tableId >>> 0 === tableId && generation >>> 0 === generation, "not a table id or generation");
  const prefix = Buffer.allocUnsafe(prefixBytes + spaceBytes);
  prefix[0] = idempotencySpace;
  prefix.writeUInt32BE(generation, 1);
  prefix.writeUInt32BE(tableId, 5);
  return prefix;
}
