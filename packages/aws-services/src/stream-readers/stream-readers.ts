// This router's share of reading change streams for consumers, such as event source mappings and Kinesis destinations.
// The routers divide the shards among themselves through the system table $consumers. Every router that can serve a
// consumer must register it (see packages/consumers/src/consumer.ts):
//
//   readers.worker.add({ id: "copies/orders", source: readers.streamOf(arn), open: (shard) => ... })
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Attributes, StateTable } from "@azimuth/consumers/state-table.ts";
import type { StreamSource } from "@azimuth/consumers/stream-source.ts";
import { Worker } from "@azimuth/consumers/worker.ts";
import { SystemTable, type SystemTableDeps } from "@azimuth/cluster/client/system-table.ts";
import { TableChanges } from "./table-changes.ts";
import { TableStream } from "./table-stream.ts";

export interface StreamReadersDeps extends Omit<SystemTableDeps, "parseContext"> {
  /** Unlike `clock`, this clock keeps advancing while the process is paused. */
  readonly steadyClock: Clock;
  readonly log: Logger;
  readonly follower: MapFollower;
  readonly router: string;
  readonly region: string;
  readonly accountId: string;
  /** Throws a DynamoDbException while the KMS key of a stream's table is not enabled. */
  readonly requireStreamKey: (streamArn: string) => void;
}

export interface StreamReaders extends Lifecycle {
  readonly worker: Worker;
  readonly table: ConsumersTable;
  /** Returns the source for the ARN of a table's stream. Like GetRecords, it needs the table's key. */
  streamOf(arn: string): StreamSource;
  /** Returns a source of all changes of a table, across its streams. The table may be deleted. */
  changesOf(tableId: number): StreamSource;
}

export function createStreamReaders(given: StreamReadersDeps): StreamReaders {
  const { steadyClock: clock, log, router, region, accountId, follower } = given;
  const parseContext = { region, accountId, tables: () => follower.map().tables };
  const deps = { ...given, random: given.random.split("consumers"), parseContext };
  const table = new ConsumersTable(new SystemTable(deps, { name: "$consumers", timeToLive: "expires" }));
  const name = `${router}/${toHex(deps.random.split("worker").bytes(8))}`;
  const worker = new Worker({ clock, awakeClock: given.clock, log, table, name });
  return {
    table,
    worker,
    stop: () => worker.stop(),
    streamOf: (arn) => new TableStream({ ...deps, requireKey: given.requireStreamKey }, arn),
    changesOf: (tableId) => new TableChanges(deps, tableId),
  };
}

/** A system table that is created on the first read or write. */
export class ConsumersTable implements StateTable {
  readonly #items: SystemTable;

  constructor(items: SystemTable) {
    this.#items = items;
  }

  /** Whether the table exists. */
  get isThere(): boolean {
    return this.#items.table !== undefined;
  }

  /** `of` is the partition key, and `at` the sort key. */
  async put(of: string, at: string, attributes: Attributes, condition?: object): Promise<void> {
    if (!this.isThere) await this.#items.make();
    await this.#items.put(of, at, attributes, condition);
  }

  async delete(of: string, at: string, condition?: object): Promise<void> {
    if (this.isThere) await this.#items.delete(of, at, condition);
  }

  async read(of: string): Promise<readonly Attributes[]> {
    if (!this.isThere) await this.#items.make();
    return this.#items.read(of);
  }
}
