// Reads the cluster's counters of capacity at a few points of a drill, and derives what it consumed and exceeded.
import { consumedBetween, type CapacityReading } from "../../evidence/consumed-capacity.ts";
import type { DrillRecord } from "../../evidence/history.ts";
import { findOverCapacity } from "../../evidence/over-capacity.ts";
import type { DrillDeps } from "../drill-deps.ts";

export class CapacityWatch {
  readonly #readUsage: DrillDeps["readUsage"];
  readonly #readings: Promise<CapacityReading>[] = [];

  constructor({ readUsage }: Pick<DrillDeps, "readUsage">) {
    this.#readUsage = readUsage;
  }

  /** Takes a reading. One is due before a fault, which may end the processes that have counted. */
  async read(): Promise<void> {
    if (this.#readUsage === undefined) return;
    this.#readings.push(this.#readUsage());
    await this.#readings.at(-1);
  }

  /** Forgets all readings but the latest, from which the drill then counts. */
  restart(): void {
    this.#readings.splice(0, this.#readings.length - 1);
  }

  /** Takes the last reading, unless the drill never began. */
  async finish(): Promise<Pick<DrillRecord, "capacity" | "overCapacity">> {
    if (this.#readings.length > 0) await this.read();
    const readings = await Promise.all(this.#readings);
    return {
      capacity: consumedBetween(readings[0]?.tables, readings.at(-1)?.tables),
      overCapacity: findOverCapacity(readings),
    };
  }
}
