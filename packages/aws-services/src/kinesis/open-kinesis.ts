// Assembles the state of Kinesis. Streams and records are stored in a system table (kinesis-table.ts), from which
// expired records are removed every minute.
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { MinuteSeries } from "../metrics/minute-series.ts";
import type { SystemTableDeps } from "@azimuth/cluster/client/system-table.ts";
import { KinesisTable } from "./kinesis-table.ts";
import type { KinesisService } from "./service.ts";
import { ShardWriters } from "./shard-writers.ts";
import { StreamCatalog } from "./stream-catalog.ts";
import { Sweeper } from "./sweeper.ts";

export interface KinesisDeps extends Omit<SystemTableDeps, "parseContext"> {
  readonly log: Logger;
  readonly series: Pick<MinuteSeries, "onClose">;
  readonly region: string;
  readonly accountId: string;
}

export function openKinesis(deps: KinesisDeps): KinesisService {
  const { clock, log, region, accountId } = deps;
  const random = deps.random.split("kinesis");
  const table = new KinesisTable({ ...deps, random, parseContext: { region, accountId } });
  const streams = new StreamCatalog(table, accountId);
  const writers = new ShardWriters({ clock, store: table, streams });
  const sweeper = new Sweeper({ clock, log, table, streams, writers });
  deps.series.onClose(() => sweeper.minuteClosed());
  return { clock, random, region, accountId, streams, batches: table, writers };
}
