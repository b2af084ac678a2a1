// A partition's statistics: "s" | partition (8 bytes) → item count, bytes and live generations (age groups) of
// idempotency records (packages/partition, statistics.ts). They are written in the same batch as the changes they
// count.
import { decodeGroupKey, groupKey } from "./group-key.ts";
import { statisticsSpace } from "./spaces.ts";

export function partitionStatisticsKey(partition: number): Uint8Array {
  return groupKey(statisticsSpace, partition);
}

export function decodePartitionStatisticsKey(key: Uint8Array): number {
  return decodeGroupKey(statisticsSpace, key);
}
