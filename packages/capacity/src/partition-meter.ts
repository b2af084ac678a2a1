// Meters what one replica of a partition serves, in DynamoDB's units, and says when that is more than a partition may
// serve: 3,000 read units or 1,000 write units a second, or a mix of both. So reads and writes share one measure, the
// load: 1 is all that a partition can do.
//
// A request is let in as long as anything is left of the present second, and may use more than that: what it will
// consume is known only afterwards. The next ones pay for it.
import type { Throughput } from "@azimuth/model/table.ts";
import { KeyHeat, type HeatDeps } from "./key-heat.ts";

export type Direction = "read" | "write";

/** Units of a partition per second (developer guide, "Partitions and data distribution"). */
export const partitionCeiling: Throughput = { readUnits: 3000, writeUnits: 1000 };

/** Seconds of full load that may be saved up. */
const savedMax = 1;
/** What one request took beyond that keeps others out for so many seconds at most. */
const owedMax = 5;

export interface Metered extends Throughput {
  /** Requests that came when nothing was left, refused or not. */
  readonly readsOver: number;
  readonly writesOver: number;
  /** Those of them that were refused. */
  readonly refused: number;
}

export const nothingMetered: Metered = { readUnits: 0, writeUnits: 0, readsOver: 0, writesOver: 0, refused: 0 };

export class PartitionMeter {
  readonly #deps: HeatDeps;
  readonly #ceiling: Throughput;
  readonly #heat: KeyHeat;
  readonly #metered = { ...nothingMetered };
  #left = savedMax;
  #filledAt: number;

  constructor(deps: HeatDeps, ceiling: Throughput) {
    this.#deps = deps;
    this.#ceiling = ceiling;
    this.#heat = new KeyHeat(deps);
    this.#filledAt = deps.clock.now();
  }

  /** Since the replica was opened. */
  get metered(): Metered {
    return this.#metered;
  }

  /** Whether the partition may serve one more request now. */
  admits(direction: Direction): boolean {
    const now = this.#deps.clock.now();
    this.#left = Math.min(savedMax, this.#left + (now - this.#filledAt) / 1000);
    this.#filledAt = now;
    if (this.#left > 0) return true;
    if (direction === "read") this.#metered.readsOver++;
    else this.#metered.writesOver++;
    return false;
  }

  refused(): void {
    this.#metered.refused++;
  }

  /** `isOver`: the request was let in though nothing was left, which must not cost those after it their turn. */
  consumed(direction: Direction, units: number, token: string, isOver = false): void {
    const { readUnits, writeUnits } = this.#ceiling;
    const load = units / (direction === "read" ? readUnits : writeUnits);
    if (direction === "read") this.#metered.readUnits += units;
    else this.#metered.writeUnits += units;
    if (!isOver) this.#left = Math.max(-owedMax, this.#left - load);
    this.#heat.note(token, load);
  }

  /** The first token of the second half, if the partition has long been as busy as it can be; undefined: leave it. */
  get splitAt(): string | undefined {
    return this.#heat.splitAt();
  }
}
