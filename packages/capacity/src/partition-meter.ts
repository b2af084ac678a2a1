// Meters what one replica of a partition serves, in DynamoDB's units, and detects when that exceeds a partition's
// limit: 3,000 read units or 1,000 write units per second, or a mix of both. So reads and writes share one measure, the
// load: 1 is a partition's full throughput.
//
// The meter is a token bucket. A request is admitted while the balance is positive, and may overdraw it, because its
// cost is known only afterwards. Later requests wait for the deficit to be refilled.
import type { Throughput } from "@azimuth/model/table.ts";
import { KeyHeat, type HeatDeps } from "./key-heat.ts";

export type Direction = "read" | "write";

/** Units of a partition per second (developer guide, "Partitions and data distribution"). */
export const partitionCeiling: Throughput = { readUnits: 3000, writeUnits: 1000 };

/** The bucket's size, in seconds of full load. */
const burstMax = 1;
/** The largest deficit, in seconds of full load: one request blocks others for at most this long. */
const deficitMax = 5;

export interface Metered extends Throughput {
  /** Requests that exceeded the capacity, whether throttled or not. */
  readonly readsOver: number;
  readonly writesOver: number;
  /** How many of those requests were throttled. */
  readonly refused: number;
}

/** The average load of a partition over some seconds, where 1 is its limit. */
export interface PartitionHeat {
  readonly load: number;
  readonly seconds: number;
  readonly limit: Throughput;
}

export const nothingMetered: Metered = { readUnits: 0, writeUnits: 0, readsOver: 0, writesOver: 0, refused: 0 };

export class PartitionMeter {
  #deps: HeatDeps;
  #ceiling: Throughput;
  #heat: KeyHeat;
  readonly #metered = { ...nothingMetered };
  #left = burstMax;
  #filledAt: number;

  constructor(deps: HeatDeps, ceiling: Throughput) {
    this.#deps = deps;
    this.#ceiling = ceiling;
    this.#heat = new KeyHeat(deps);
    this.#filledAt = deps.clock.now();
  }

  /** Changes the limits. The traffic so far was measured against the old ones, so a new window begins. */
  limitTo(ceiling: Throughput, heatWindowMs: number): void {
    const isSameCeiling =
      ceiling.readUnits === this.#ceiling.readUnits && ceiling.writeUnits === this.#ceiling.writeUnits;
    if (isSameCeiling && heatWindowMs === this.#deps.heatWindowMs) return;
    this.#deps = { ...this.#deps, heatWindowMs };
    this.#ceiling = ceiling;
    this.#heat = new KeyHeat(this.#deps);
  }

  /** The totals since the replica was opened. */
  get metered(): Metered {
    return this.#metered;
  }

  /** Whether the partition may serve one more request now. */
  admits(direction: Direction): boolean {
    const now = this.#deps.clock.now();
    this.#left = Math.min(burstMax, this.#left + (now - this.#filledAt) / 1000);
    this.#filledAt = now;
    if (this.#left > 0) return true;
    if (direction === "read") this.#metered.readsOver++;
    else this.#metered.writesOver++;
    return false;
  }

  refused(): void {
    this.#metered.refused++;
  }

  /** Records consumption. `isOver` marks a request admitted over capacity, which is not charged to the bucket. */
  consumed(direction: Direction, units: number, token: string, isOver = false): void {
    const { readUnits, writeUnits } = this.#ceiling;
    const load = units / (direction === "read" ? readUnits : writeUnits);
    if (direction === "read") this.#metered.readUnits += units;
    else this.#metered.writeUnits += units;
    if (!isOver) this.#left = Math.max(-deficitMax, this.#left - load);
    this.#heat.note(token, load);
  }

  /**
   * The first token (key hash) of the second half, if the partition was hot for a whole window; otherwise undefined.
   */
  get splitAt(): string | undefined {
    return this.#heat.splitAt();
  }

  /** The measurement on which `splitAt` is based. */
  get heat(): PartitionHeat {
    return { ...this.#heat.lastWindow, limit: this.#ceiling };
  }
}
