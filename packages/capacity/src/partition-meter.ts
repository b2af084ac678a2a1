// Meters what one replica of a partition serves, in DynamoDB's units, and detects when that exceeds a partition's
// limits: 3,000 read units and 1,000 write units per second. The two are independent (developer guide, "Key range
// throughput exceeded"), so each direction has its own load, where 1 is the partition's full throughput.
//
// Each has a token bucket. A request is admitted while the balance is positive, and may overdraw it, because its
// cost is known only afterwards. Later requests wait for the deficit to be refilled.
//
// All replicas serve eventually consistent reads, 4,500 units per second together. DynamoDB spreads them evenly, but
// here a router prefers its own zone. So each replica with such reads may use an equal part, and what the others leave.
//
// The writes to a partition of a global index are never refused. They are counted in a backlog that drains at the
// partition's limit, and the table is throttled while that exceeds the buffer (index-pressure.ts).
//
// A partition can stand for several of DynamoDB's (`divideInto`). Each such *part* has its own buckets and backlog.
import type { Throughput } from "@azimuth/model/table.ts";
import { dynamoDbRules, type CapacityRules } from "./capacity-rules.ts";
import type { HeatSplit, SplitScope } from "./heat-split.ts";
import { KeyHeat, type HeatDeps, type HeatKey } from "./key-heat.ts";

export type Direction = "read" | "write";
export type Access = Direction | "eventual-read";
type MeterRules = Pick<CapacityRules, "eventualReadFactor" | "indexBufferSeconds">;

export const partitionCeiling: Throughput = dynamoDbRules.ceiling;

/** The bucket's size, in seconds of full load. */
export const burstMax = 1;
/** The largest deficit, in seconds of full load: one request blocks others for at most this long. */
export const deficitMax = 5;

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

interface Consumption {
  /** Whether the request was admitted over capacity. It is then not charged to the bucket. */
  readonly isOver?: boolean;
  /** Whether the request read a range that begins at its key. */
  readonly isRange?: boolean;
}

export const nothingMetered: Metered = { readUnits: 0, writeUnits: 0, readsOver: 0, writesOver: 0, refused: 0 };

export class PartitionMeter {
  /** The other replicas that serve eventually consistent reads, and the sum of their rates. */
  otherReaders = { replicas: 0, unitsPerSecond: 0 };
  readonly #rules: MeterRules;
  #deps: HeatDeps;
  #ceiling: Throughput;
  #heat: Record<Direction, KeyHeat>;
  readonly #metered = { ...nothingMetered };
  #parts = 1;
  #allowanceByPart: (Allowance | undefined)[] = [];

  constructor(deps: HeatDeps, ceiling: Throughput, rules: MeterRules = dynamoDbRules) {
    this.#rules = rules;
    this.#deps = deps;
    this.#ceiling = ceiling;
    this.#heat = { read: new KeyHeat(deps), write: new KeyHeat(deps) };
  }

  /** Applies the limits separately to each of this many equal parts of all tokens. */
  divideInto(parts: number): void {
    if (parts === this.#parts) return;
    this.#parts = parts;
    this.#allowanceByPart = [];
  }

  /** Returns the part in which a key's token lies. */
  partOf(key: HeatKey): number {
    if (this.#parts === 1 || typeof key === "function") return 0;
    const start = typeof key === "string" ? parseInt(key.slice(0, 4), 16) : 256 * (key[0] ?? 0) + (key[1] ?? 0);
    return Math.floor((start * this.#parts) / 2 ** 16);
  }

  #allowanceOf(part: number): Allowance {
    return (this.#allowanceByPart[part] ??= new Allowance(this.#deps.clock));
  }

  /** Changes the limits. The traffic so far was measured against the old ones, so a new window begins. */
  limitTo(ceiling: Throughput, heatWindowMs: number): void {
    const isSameCeiling =
      ceiling.readUnits === this.#ceiling.readUnits && ceiling.writeUnits === this.#ceiling.writeUnits;
    if (isSameCeiling && heatWindowMs === this.#deps.heatWindowMs) return;
    this.#deps = { ...this.#deps, heatWindowMs };
    this.#ceiling = ceiling;
    this.restartWindow();
  }

  /** Forgets the heat, as after a split. */
  restartWindow(): void {
    this.#heat = { read: new KeyHeat(this.#deps), write: new KeyHeat(this.#deps) };
  }

  /** The totals since the replica was opened. */
  get metered(): Metered {
    return this.#metered;
  }

  /** Refills the buckets, and returns the balance of one in seconds of full load. */
  refill(direction: Direction, part = 0): number {
    return this.#allowanceOf(part).refill(direction);
  }

  /** Whether the partition may serve one more request now. */
  admits(direction: Direction, part = 0): boolean {
    if (this.refill(direction, part) > 0) return true;
    if (direction === "read") this.#metered.readsOver++;
    else this.#metered.writesOver++;
    return false;
  }

  refused(): void {
    this.#metered.refused++;
  }

  consumed(access: Access, units: number, key: HeatKey, { isOver = false, isRange = false }: Consumption = {}): void {
    const load = units / this.limitOf(access);
    if (access === "write") this.#metered.writeUnits += units;
    else this.#metered.readUnits += units;
    const direction = access === "write" ? "write" : "read";
    if (!isOver) this.#allowanceOf(this.partOf(key)).charge(direction, load);
    this.#heat[direction].note(key, load, isRange);
  }

  /**
   * Adds writes to the backlog of an index partition, and returns the milliseconds until it fits into the buffer again.
   * Pass the same writes to `consumed` with `isOver`, because they are never refused.
   */
  buffered(units: number, part = 0): number {
    const allowance = this.#allowanceOf(part);
    const now = this.#deps.clock.now();
    const bufferEnd = now + 1000 * this.#rules.indexBufferSeconds;
    const drainedAt = Math.max(now, allowance.drainedAt) + (1000 * units) / this.#ceiling.writeUnits;
    allowance.drainedAt = Math.min(drainedAt, bufferEnd + 1000 * deficitMax);
    return Math.max(0, allowance.drainedAt - bufferEnd);
  }

  /** The free part of an index partition's buffer, in seconds of full load. */
  get bufferLeft(): number {
    return this.#rules.indexBufferSeconds - Math.max(0, this.#allowanceOf(0).drainedAt - this.#deps.clock.now()) / 1000;
  }

  /** Counts the writes to the table that found this index partition's buffer full. */
  countExcess({ writesOver, refused }: Pick<Metered, "writesOver" | "refused">): void {
    this.#metered.writesOver += writesOver;
    this.#metered.refused += refused;
  }

  /** Returns where to split, or why no split helps, if the partition was hot for a whole window. */
  split(scope: SplitScope): HeatSplit | undefined {
    const splits = { read: this.#heat.read.split(scope), write: this.#heat.write.split(scope) };
    const busier = splits[this.#busierDirection()];
    return [busier, splits.read, splits.write].find((split) => split?.at !== undefined) ?? busier;
  }

  /** The time before which `split` keeps its result, unless requests arrive. */
  get windowEndsAt(): number {
    return Math.min(this.#heat.read.windowEndsAt, this.#heat.write.windowEndsAt);
  }

  /** The measurement on which `split` is based, in the busier direction. */
  get heat(): PartitionHeat {
    return { ...this.#heat[this.#busierDirection()].lastWindow, limit: this.#ceiling };
  }

  #busierDirection(): Direction {
    return this.#heat.read.lastWindow.load > this.#heat.write.lastWindow.load ? "read" : "write";
  }

  /** Returns the units per second that are a full load. */
  limitOf(access: Access): number {
    const { readUnits, writeUnits } = this.#ceiling;
    if (access !== "eventual-read") return access === "read" ? readUnits : writeUnits;
    const ofAll = this.#rules.eventualReadFactor * readUnits;
    const { replicas, unitsPerSecond } = this.otherReaders;
    return Math.max(ofAll / (replicas + 1), ofAll - unitsPerSecond);
  }
}

/** What one of DynamoDB's partitions may still serve, in seconds of full load. */
class Allowance {
  /** The time at which the backlog of index writes is empty. */
  drainedAt = -Infinity;
  readonly #clock: HeatDeps["clock"];
  readonly #left = { read: burstMax, write: burstMax };
  #filledAt: number;

  constructor(clock: HeatDeps["clock"]) {
    this.#clock = clock;
    this.#filledAt = clock.now();
  }

  /** Refills the buckets, and returns the balance of one. */
  refill(direction: Direction): number {
    const now = this.#clock.now();
    const seconds = (now - this.#filledAt) / 1000;
    this.#left.read = Math.min(burstMax, this.#left.read + seconds);
    this.#left.write = Math.min(burstMax, this.#left.write + seconds);
    this.#filledAt = now;
    return this.#left[direction];
  }

  charge(direction: Direction, load: number): void {
    this.#left[direction] = Math.max(-deficitMax, this.#left[direction] - load);
  }
}
