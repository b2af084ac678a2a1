// The state that every Kinesis operation receives, and the type of an operation.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { regionalArn, type ArnScope } from "@azimuth/model/arn.ts";
import type { KinesisTable } from "./kinesis-table.ts";
import type { Input } from "./requests.ts";
import type { ShardWriters } from "./shard-writers.ts";
import type { StreamCatalog } from "./stream-catalog.ts";

export interface KinesisService {
  readonly clock: Clock;
  readonly random: Random;
  readonly region: string;
  readonly accountId: string;
  readonly streams: StreamCatalog;
  readonly batches: Pick<KinesisTable, "batches" | "lastBatch">;
  readonly writers: ShardWriters;
}

/** Executes an operation and returns its output, or throws a DynamoDbException. */
export type KinesisOperation = (service: KinesisService, input: Input) => Promise<object>;

/** Returns a stream's ARN, such as `arn:aws:kinesis:us-east-1:000000000000:stream/name`. */
export function streamArn(scope: ArnScope, name: string): string {
  return regionalArn("kinesis", scope, `stream/${name}`);
}
