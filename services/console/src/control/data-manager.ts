// Serves the control API's reset and snapshots, with which tests undo their writes, one request at a time. Snapshots
// are kept in this process's memory.
import { restoreDeclaredTables } from "@azimuth/harness/tables/create-tables.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { regionNamesOf } from "@azimuth/operator/regions/region-sources.ts";
import { endFaults, listFaults, type FaultSources, type HealedReply } from "@azimuth/operator/send-fault.ts";
import type { Service } from "@azimuth/operator/signed-client.ts";
import { awaitReplicas, awaitRequests, awaitService } from "./await-cluster.ts";
import { ClusterData, type SavedData } from "./cluster-data.ts";
import { ControlError } from "./control-error.ts";
import { dropDeletedTables } from "./drop-deleted-tables.ts";
import { forgetClientTokens } from "./forget-client-tokens.ts";
import type { Observations, ObservationsDeps } from "./observations.ts";
import { openDatabase, openForDeclaredTables } from "./open-database.ts";
import { snapshotBytesMax } from "./table-data.ts";

export interface DeclaredTablesDeps {
  /** Returns the tables of `--tables`, which a reset brings back with their initial items. */
  readonly declaredTables?: () => readonly TableSetup[];
}

export interface DataManagerDeps extends ObservationsDeps, DeclaredTablesDeps {
  /** Ends the console's drill or tour, whose table a reset would change. */
  readonly stopActivities: () => Promise<unknown>;
  readonly observations: Observations;
}

export interface ResetResult {
  /** The tables that were emptied or dropped. */
  readonly tables: readonly string[];
  /** The number of items that were deleted from emptied tables. */
  readonly items: number;
  /** The IDs of the faults that were ended. */
  readonly faults: readonly string[];
}

export interface SnapshotSummary {
  readonly name: string;
  /** Milliseconds since 1970. */
  readonly createdAt: number;
  readonly tables: readonly string[];
  readonly items: number;
  readonly bytes: number;
}

interface Snapshot {
  readonly summary: SnapshotSummary;
  readonly saved: SavedData;
}

const snapshotsMax = 100;

export class DataManager {
  readonly #deps: DataManagerDeps;
  readonly #sources: FaultSources;
  readonly #snapshotByName = new Map<string, Snapshot>();
  #unnamed = 0;
  #lastTask: Promise<unknown> = Promise.resolve();

  constructor(deps: DataManagerDeps, sources: FaultSources) {
    this.#deps = deps;
    this.#sources = sources;
  }

  reset(action: "empty" | "drop" | "keep"): Promise<ResetResult> {
    return this.#enqueue(async () => {
      const [deps, sources] = [this.#deps, this.#sources];
      await deps.stopActivities();
      const healed = (await deps.observations.around(() => endFaults(deps, sources))).body as HealedReply;
      if (healed.problems.length > 0) throw new ControlError(502, healed.problems.join(" "));
      const faults = healed.faults.map(({ id }) => id);
      const [status] = await Promise.all([awaitService(deps, sources), awaitRequests(deps, sources)]);
      const data = await this.#open(status);
      // The control plane serves this only after its leader has confirmed a quorum.
      const tables = await data.listTables();
      if (action === "drop") await data.drop();
      const mayHaveDeleted = status.deletedTables !== undefined || (action === "drop" && tables.length > 0);
      if (action !== "keep" && mayHaveDeleted) await dropDeletedTables(deps, sources);
      const items = action === "empty" ? await data.empty() : 0;
      if (action !== "keep") await forgetClientTokens(deps, sources);
      const declared = action === "keep" ? [] : (deps.declaredTables?.() ?? []);
      if (declared.length > 0) {
        const client = openForDeclaredTables(deps, await this.#service(status));
        await restoreDeclaredTables(declared, client.send, client);
      }
      if (declared.length > 0 || (action !== "drop" && tables.length > 0)) await this.#awaitReplicas();
      return { tables: action === "keep" ? [] : tables, items, faults };
    });
  }

  listSnapshots(): readonly SnapshotSummary[] {
    return [...this.#snapshotByName.values()].map(({ summary }) => summary);
  }

  /** Replaces a snapshot of the same name. */
  takeSnapshot(given: string | undefined): Promise<SnapshotSummary> {
    return this.#enqueue(async () => {
      const name = given ?? this.#freeName();
      const others = this.listSnapshots().filter((other) => other.name !== name);
      if (others.length >= snapshotsMax) {
        throw new ControlError(409, `There are ${snapshotsMax} snapshots already: delete one first.`);
      }
      const saved = await (await this.#open()).save(snapshotBytesMax - sum(others.map(({ bytes }) => bytes)));
      const tables = [...saved.byRegion.values(), saved.globals].flat();
      const summary = {
        name,
        createdAt: this.#deps.clock.wallNow(),
        tables: [...new Set(tables.map(({ settings }) => settings.name))].toSorted(),
        items: sum(tables.map(({ items }) => items.size)),
        bytes: sum(tables.map(({ bytes }) => bytes)),
      };
      this.#snapshotByName.set(name, { summary, saved });
      return summary;
    });
  }

  restoreSnapshot(name: string): Promise<SnapshotSummary> {
    return this.#enqueue(async () => {
      const { summary, saved } = this.#find(name);
      const [data] = await Promise.all([this.#open(), awaitRequests(this.#deps, this.#sources)]);
      await data.restore(saved);
      await forgetClientTokens(this.#deps, this.#sources);
      await this.#awaitReplicas();
      return summary;
    });
  }

  deleteSnapshot(name: string): SnapshotSummary {
    const { summary } = this.#find(name);
    this.#snapshotByName.delete(summary.name);
    return summary;
  }

  #awaitReplicas(): Promise<void> {
    return awaitReplicas(this.#deps, async () => {
      const { faults } = (await listFaults(this.#deps, this.#sources)).body;
      return faults.length > 0;
    });
  }

  #find(name: string): Snapshot {
    const snapshot = this.#snapshotByName.get(name);
    if (snapshot === undefined) throw new ControlError(404, `There is no snapshot ${JSON.stringify(name)}.`);
    return snapshot;
  }

  #freeName(): string {
    for (;;) {
      const name = `snapshot-${++this.#unnamed}`;
      if (!this.#snapshotByName.has(name)) return name;
    }
  }

  async #service(status?: ClusterStatus): Promise<Service> {
    const service = await this.#deps.access.open(status);
    if (typeof service === "string") throw new ControlError(503, service);
    return service;
  }

  async #open(status?: ClusterStatus): Promise<ClusterData> {
    const service = await this.#service(status);
    const regions = this.#sources.regions === undefined ? [service.region] : regionNamesOf(this.#sources);
    const open = (region: string) =>
      openDatabase(this.#deps, region === service.region ? service : { ...service, region });
    return new ClusterData(this.#deps, new Map(regions.map((region) => [region, open(region)])));
  }

  #enqueue<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#lastTask.then(task);
    this.#lastTask = result.catch(() => undefined);
    return result;
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
