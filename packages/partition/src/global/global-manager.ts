// The background work of a global table's partition, on its leader: it reconciles the partition's settings with the
// cluster map, and removes the tombstones that a router has declared unnecessary.
import { probe } from "@azimuth/foundation/probe.ts";
import type { GlobalTable } from "@azimuth/model/global-table.ts";
import { tablePrefixBytes, wholeKey } from "@azimuth/storage/keys/item-key.ts";
import { decodeVersion, tombstoneRange, versionKey } from "@azimuth/storage/keys/version-key.ts";
import type { PartitionDeps } from "../deps.ts";
import type { ReplicaState } from "../replica-state.ts";
import { sweepItems } from "../sweep.ts";
import type { WritePath } from "../writes/write-path.ts";
import { nothingToDo, ownTask, type WriteTask } from "../writes/write-task.ts";
import { hasDestinations, type GlobalSettings } from "./global-state.ts";

export class GlobalManager {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #writes: WritePath;
  #isProposing = false;
  #isSweeping = false;
  /** The `purged` time of this replica's last complete sweep. */
  #swept = 0;

  constructor(deps: PartitionDeps, state: ReplicaState, writes: WritePath) {
    this.#deps = deps;
    this.#state = state;
    this.#writes = writes;
  }

  /** Call it periodically and when the map changes. */
  poll(): void {
    const { readyTerm, global, streams } = this.#state;
    if (readyTerm === 0 || streams.isRetired === true) return;
    if (!this.#isProposing && this.#newSettings() !== undefined) this.#proposeSettings();
    if (!this.#isSweeping && global.purged !== this.#swept) this.#sweep(global.purged);
  }

  /** Returns the map's settings, if they are newer than the partition's and differ from them. */
  #newSettings(): GlobalSettings | undefined {
    const {
      descriptor: { tableId },
      global,
    } = this.#state;
    const table = this.#deps.findTable(tableId);
    if (table?.tableId !== tableId || (table.global === undefined && global.id === "")) return undefined;
    const settings = settingsOf(table.global, this.#deps.mapRevision());
    if (settings.mapRevision <= global.mapRevision) return undefined;
    const isSame =
      settings.id === global.id &&
      hasDestinations(
        global,
        settings.destinations.map(({ id }) => id),
      );
    return isSame ? undefined : settings;
  }

  #proposeSettings(): void {
    this.#isProposing = true;
    const task = ownTask(this.#state.descriptor, [], () => {
      const settings = this.#newSettings();
      if (settings === undefined) return nothingToDo({});
      return { ...nothingToDo({}), globalWork: { kind: "settings", settings } };
    });
    this.#writes.submitTask(task, ({ status }) => {
      this.#isProposing = false;
      if (status === "ok") this.poll();
    });
  }

  #sweep(purged: number): void {
    const { tableId, firstToken, lastToken } = this.#state.descriptor;
    this.#isSweeping = true;
    sweepItems(this.#deps, this.#state, this.#writes, {
      kind: "tombstone-purge",
      range: tombstoneRange(tableId, firstToken, lastToken),
      taskOf: (mark) => this.#removal(mark),
      done: (complete) => {
        this.#isSweeping = false;
        if (complete) this.#swept = purged;
      },
    });
  }

  #removal(mark: Uint8Array): WriteTask {
    const { descriptor } = this.#state;
    const key = versionKey(wholeKey(descriptor.tableId, mark.subarray(tablePrefixBytes)));
    return ownTask(descriptor, [key], (lookup) => {
      const value = lookup(key);
      const stored = value && decodeVersion(value);
      if (stored?.isTombstone !== true || stored.version.time > this.#state.global.purged) return nothingToDo({});
      probe("a tombstone was purged");
      return { ...nothingToDo({}), effects: [{ kind: "delete", key }], unseen: [{ kind: "delete", key: mark }] };
    });
  }
}

function settingsOf(global: GlobalTable | undefined, mapRevision: number): GlobalSettings {
  if (global === undefined) return { id: "", region: "", consistency: null, destinations: [], mapRevision };
  const { id, region, consistency, replicas } = global;
  const destinations = replicas
    .filter((replica) => consistency === "EVENTUAL" && replica.region !== region)
    .map((replica) => ({ id: replica.id, region: replica.region }));
  return { id, region, consistency, destinations, mapRevision };
}
