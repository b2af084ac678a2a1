// Parses a partition's throughput limit from a flag, for nodes and for `azimuth start`.
import type { Throughput } from "@azimuth/model/table.ts";

const unitsMax = 1_000_000;

/**
 * Parses "3000,1000": read units, then write units, per second. Returns undefined for an empty text; throws a
 * RangeError with a one-sentence message.
 */
export function partitionUnitsIn(text: string): Throughput | undefined {
  if (text === "") return undefined;
  const [readUnits = 0, writeUnits = 0, ...rest] = text.split(",").map(Number);
  const isUnits = (units: number): boolean => Number.isInteger(units) && units >= 1 && units <= unitsMax;
  if (isUnits(readUnits) && isUnits(writeUnits) && rest.length === 0) return { readUnits, writeUnits };
  throw new RangeError(`--partition-units is read units and write units per second, as 3000,1000, not ${text}`);
}
