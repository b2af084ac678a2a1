// Runs the regular background work for the partitions on this node: it ends abandoned transactions, deletes expired
// items and old records of answered writes and of streams, fills new indexes, opens and closes streams, archives
// tables and restores them. Each task checks whether there is something to do, and returns at once if not. It makes
// its changes through the partition's log, so only leaders act.
//
// New indexes and streams are looked for at every report and whenever the map has changed, because the control plane
// waits for their progress in the report, and they appear in the map.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import type { TransactionRecovery } from "@azimuth/partition/transactions/transaction-recovery.ts";

export interface HousekeepingDeps {
  readonly clock: Clock;
  readonly recovery: Pick<TransactionRecovery, "look">;
  partitions(): Iterable<Partition>;
  /** Deletes what no archive is kept for any more. */
  sweepArchives(): void;
}

export interface HousekeepingPeriods {
  /** How often expired items are looked for; 0: never. */
  readonly ttlSweepMs?: number | undefined;
  /** How often records of answered writes are looked for that are too old to be asked for. */
  readonly recordSweepMs?: number | undefined;
  /** How often archives are looked through for what is not needed any more. */
  readonly archiveSweepMs?: number | undefined;
}

export interface Housekeeping {
  start(): void;
  /** Call whenever the map changed, and before each report. */
  followTables(): void;
  stop(): void;
}

const recoveryPeriodMs = 1000;
const defaultRecordSweepMs = 10_000;
const defaultTtlSweepMs = 60_000;
const defaultArchiveSweepMs = 10 * 60_000;

export function createHousekeeping(deps: HousekeepingDeps, periods: HousekeepingPeriods): Housekeeping {
  const { clock, recovery, partitions } = deps;
  const { ttlSweepMs = defaultTtlSweepMs, recordSweepMs = defaultRecordSweepMs } = periods;
  const { archiveSweepMs = defaultArchiveSweepMs } = periods;
  const forEach = (work: (partition: Partition) => void) => (): void => {
    for (const partition of partitions()) work(partition);
  };
  /** Begins one period after the start; 0: never. */
  const chores: readonly { readonly everyMs: number; readonly work: () => void }[] = [
    { everyMs: recoveryPeriodMs, work: () => recovery.look() },
    { everyMs: recordSweepMs, work: forEach((partition) => partition.expireRecords()) },
    { everyMs: archiveSweepMs, work: () => deps.sweepArchives() },
    { everyMs: ttlSweepMs, work: forEach((partition) => partition.sweepExpired()) },
  ];
  let timers: readonly Timer[] = [];
  return {
    start() {
      timers = chores.filter(({ everyMs }) => everyMs > 0).map(({ everyMs, work }) => clock.every(everyMs, work));
    },
    followTables: forEach((partition) => partition.followTable()),
    stop() {
      for (const timer of timers) timer.cancel();
    },
  };
}
