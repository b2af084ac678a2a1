// Ids of shards: `shardId-` · the millisecond at which the shard began, 20 digits · `-` · the first token (key hash) of
// its range, 16 hex digits. Consumers such as the Kinesis client library read the time in it, as in DynamoDB's own ids.
//
// A partition keeps its first token permanently, since a split gives the second half away. So the id leads to the
// partition that has the shard's records, without any lookup in a list.
import { assert } from "@azimuth/foundation/assert.ts";

const pattern = /^shardId-[0-9]{20}-([0-9a-f]{16})$/;

export function shardId(beganAt: number, firstToken: string): string {
  const id = `shardId-${String(beganAt).padStart(20, "0")}-${firstToken}`;
  assert(pattern.test(id), `not the beginning of a shard: ${beganAt} at ${firstToken}`);
  return id;
}

/** Returns the first token in a shard id; undefined if the id is malformed. */
export function tokenOfShard(id: string): string | undefined {
  return pattern.exec(id)?.[1];
}
