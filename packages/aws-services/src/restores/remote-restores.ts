// Restores tables from another region. The source's region finds the table or backup, and this region creates the new
// table. A router then copies the objects of the restore time into this region's archive, from which the partitions
// load them as usual.
//
// The router that got the request copies. The others join when the copy makes no progress, which is harmless if the
// first still runs.
import { ArchiveDamage, StoreProblem } from "@azimuth/archive/object-store.ts";
import { withOwners } from "@azimuth/archive/owners.ts";
import { copyObjects } from "@azimuth/archive/recovery/copy-objects.ts";
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import { failureOf, pause } from "@azimuth/cluster/client/outcomes.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { restoreStalledMsMax, type RestoreTableCommand } from "@azimuth/model/backup.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition, TableRestore } from "@azimuth/model/table.ts";
import { RegionLinkError } from "@azimuth/regions/region-links.ts";
import { sendControl } from "./send-control.ts";
import { askSourceRegion, serveSourceRegion, type RemoteSource, type SourceRegionDeps } from "./source-region.ts";

export interface RemoteRestoresDeps extends SourceRegionDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly follower: MapFollower;
}

const retryPauseMs = 500;
/** How long the other routers wait for a new object of the copy. */
const takeOverMs = 10_000;

export class RemoteRestores implements Lifecycle {
  readonly #deps: RemoteRestoresDeps;
  /** The ids of the tables that this router watches or copies. */
  readonly #watched = new Set<number>();
  /** The ids of the tables whose restore this router has accepted. */
  readonly #accepted = new Set<number>();
  #unsubscribe: (() => void) | undefined;

  constructor(deps: RemoteRestoresDeps) {
    this.#deps = deps;
    serveSourceRegion(deps);
  }

  start(): void {
    this.#unsubscribe = this.#deps.follower.onChange(() => this.#watchTables());
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
  }

  /** Returns undefined if the cluster has no such region, or the region no such backup. */
  async find(region: string, source: RestoreTableCommand["source"]): Promise<RemoteSource | undefined> {
    const { regionLinks } = this.#deps;
    if (!regionLinks.regions.includes(region)) return undefined;
    try {
      return await askSourceRegion(regionLinks, region, { kind: "find", source });
    } catch (error) {
      if (error instanceof DynamoDbException && error.type === "BackupNotFoundException") return undefined;
      throw error instanceof RegionLinkError ? failureOf({ kind: "unavailable", reason: error.message }) : error;
    }
  }

  /** Makes this router the one that copies for a new table. */
  accept({ tableId }: TableDefinition): void {
    this.#accepted.add(tableId);
  }

  #watchTables(): void {
    for (const { tableId, restored } of this.#deps.follower.tables()) {
      if (restored?.remote === undefined || this.#watched.has(tableId) || !this.#isPending(tableId)) continue;
      this.#watched.add(tableId);
      void this.#run(tableId, restored).finally(() => {
        this.#watched.delete(tableId);
        this.#accepted.delete(tableId);
      });
    }
  }

  #isPending(tableId: number): boolean {
    const table = this.#deps.follower.table(tableId);
    return this.#unsubscribe !== undefined && table?.status === "CREATING" && table.restored?.isReady === false;
  }

  async #run(tableId: number, restored: TableRestore): Promise<void> {
    const { clock, log, controlClient } = this.#deps;
    let progressAt = clock.now();
    const progressed = (): void => void (progressAt = clock.now());
    let reason: string | undefined;
    while (this.#isPending(tableId)) {
      try {
        if (reason === undefined) {
          await this.#awaitTurn(tableId, restored, progressed);
          await this.#copy(tableId, restored, progressed);
        } else {
          await sendControl(controlClient, { operation: "ArchiveEvent", event: "restore-failed", tableId, reason });
        }
      } catch (error) {
        const isExpected = [StoreProblem, RegionLinkError, DynamoDbException].some((kind) => error instanceof kind);
        if (!isExpected) log.unexpected("background job", error);
        const isFinal = !isExpected || error instanceof ArchiveDamage || clock.now() - progressAt > restoreStalledMsMax;
        if (isFinal) reason ??= `the copy from ${restored.remote?.region} stopped: ${(error as Error).message}`;
      }
      await pause(clock, retryPauseMs);
    }
  }

  /** Waits while another router adds objects to the copy. */
  async #awaitTurn(tableId: number, { source }: TableRestore, progressed: () => void): Promise<void> {
    const { clock, archive } = this.#deps;
    let copied = 0;
    let checkAt = clock.now() + takeOverMs;
    while (this.#isPending(tableId) && !this.#accepted.has(tableId)) {
      await pause(clock, retryPauseMs);
      if (clock.now() < checkAt) continue;
      let count = 0;
      for await (const _object of archive.list(`${source}/`)) count++;
      if (count > copied) progressed();
      else this.#accepted.add(tableId);
      [copied, checkAt] = [count, clock.now() + takeOverMs];
    }
  }

  async #copy(tableId: number, { source, remote, time }: TableRestore, progressed: () => void): Promise<void> {
    if (!this.#isPending(tableId)) return;
    const { regionLinks, archive, follower, controlClient } = this.#deps;
    const { region, uuid } = remote!;
    const keys = await askSourceRegion(regionLinks, region, { kind: "list", uuid, time });
    const read = (key: string): Promise<Uint8Array> => askSourceRegion(regionLinks, region, { kind: "read", key });
    const target = withOwners(archive, () => follower.clusterId);
    for await (const _left of copyObjects({ keys, target, table: source, read })) {
      if (!this.#isPending(tableId)) return;
      progressed();
    }
    await sendControl(controlClient, { operation: "ArchiveEvent", event: "restore-ready", tableId });
  }
}
