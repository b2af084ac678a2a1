// The node's part in the archives of tables (their snapshots and changes in an object store). Its partitions write and
// read them (packages/partition, archiving/). The node that leads the control plane also deletes the objects that no
// point-in-time recovery, backup or restore in progress needs.
import { listArchive, tableOfKey } from "@azimuth/archive/archive-names.ts";
import { StoreProblem, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { isOfOtherCluster, withOwners } from "@azimuth/archive/owners.ts";
import { obsoleteObjectsIn, type RestorePoints } from "@azimuth/archive/obsolete-objects.ts";
import type { ControlPlane } from "@azimuth/control-plane/control-plane.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import type { ArchiveDeps } from "@azimuth/partition/deps.ts";

export interface TableArchivesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly store: ObjectStore;
  readonly follower: { readonly clusterId: string };
  /** Returns this node's replica of the control plane, if it has one. */
  controlPlane(): Pick<ControlPlane, "archives" | "isLeading"> | undefined;
}

export interface TableArchives extends ArchiveDeps {
  /** Deletes what is not needed; does nothing on nodes that do not lead the control plane. */
  sweep(): void;
}

/** The minimum time between two log lines about archive failures. */
const logAgainAfterMs = 60_000;
const controlTimeoutMs = 5000;

export function createTableArchives(deps: TableArchivesDeps): TableArchives {
  const { clock, log, metrics, store, follower } = deps;
  const bytes = metrics.counter("azimuth_archive_bytes_total", "Bytes that this node wrote to archives of tables");
  const failures = metrics.counter("azimuth_archive_failures_total", "Times that an archive could not be used");
  let loggedAt = -Infinity;
  let isSweeping = false;

  const failed = (problem: StoreProblem): void => {
    failures.increment();
    if (clock.now() - loggedAt < logAgainAfterMs) return;
    loggedAt = clock.now();
    log.warn("the archive of tables cannot be used; it will be retried", { reason: problem.message });
  };

  const restorePointsOf = (table: string): Promise<RestorePoints> => new Promise((resolve, reject) => {
    const limit = clock.after(controlTimeoutMs, () =>
      reject(new StoreProblem("Unavailable", "the control plane did not respond")));
    deps.controlPlane()?.archives((archives) => {
      limit.cancel();
      resolve(archives.find((each) => each.table === table) ?? { moments: [] });
    });
  });

  const sweepAll = async (): Promise<void> => {
    const tables = new Set<string | undefined>();
    for await (const { key } of store.list("")) tables.add(tableOfKey(key));
    for (const table of tables) {
      if (table === undefined || await isOfOtherCluster(store, table, follower.clusterId)) continue;
      // List first and ask the control plane afterwards, so that objects written in between are not deleted.
      const archive = await listArchive(store, table);
      for (const key of obsoleteObjectsIn(archive, await restorePointsOf(table))) await store.delete(key);
    }
  };

  return {
    store: withOwners(store, () => follower.clusterId),
    failed,
    archived: (written) => bytes.increment(written),
    sweep() {
      if (isSweeping || deps.controlPlane()?.isLeading() !== true) return;
      isSweeping = true;
      sweepAll().catch((problem: unknown) => {
        // The next sweep is the retry.
        if (problem instanceof StoreProblem) log.warn("the archive is not swept", { reason: problem.message });
        else log.unexpected("archive", problem);
      }).finally(() => {
        isSweeping = false;
      });
    },
  };
}
