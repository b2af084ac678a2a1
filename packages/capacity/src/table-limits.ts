// The partition limits that one table sets with tags, in place of the cluster's. A user can thus watch a small table
// split without restarting the cluster or affecting its other tables.
// Requests cannot set an invalid value. One that is already stored has no effect.
import type { TableDefinition, Throughput } from "@azimuth/model/table.ts";
import { dynamoDbRules, type CapacityRules } from "./capacity-rules.ts";
import { enforcements, enforcementTag } from "./enforcement.ts";

/** The tags are named like the start options. A tag's value cannot contain a comma, so the units are "READ/WRITE". */
export const limitTags = {
  megabytes: "azimuth:partition-mb",
  units: "azimuth:partition-units",
  heatSeconds: "azimuth:heat-seconds",
} as const;

export interface PartitionLimits {
  /** The size above which a partition is split. */
  readonly bytesMax: number;
  /** The units per second that a partition serves. */
  readonly ceiling: Throughput;
  /** How long a partition must be hot before it is split. */
  readonly heatWindowMs: number;
}

/** Returns only the limits that the table sets. They also apply to its global indexes. */
export function limitsOfTable(table: Pick<TableDefinition, "tags"> | undefined): Partial<PartitionLimits> {
  const tags = table?.tags ?? {};
  const [megabytes] = numbersIn(tags[limitTags.megabytes], 1);
  const [readUnits, writeUnits] = numbersIn(tags[limitTags.units], 2);
  const [seconds] = numbersIn(tags[limitTags.heatSeconds], 1);
  return {
    ...(megabytes !== undefined && { bytesMax: megabytes * 2 ** 20 }),
    ...(readUnits !== undefined && writeUnits !== undefined && { ceiling: { readUnits, writeUnits } }),
    ...(seconds !== undefined && { heatWindowMs: seconds * 1000 }),
  };
}

/** Returns the rules for a table, on a cluster whose partitions have this ceiling. */
export function rulesOfTable(table: Pick<TableDefinition, "tags">, ofCluster: Throughput): CapacityRules {
  return { ...dynamoDbRules, ceiling: limitsOfTable(table).ceiling ?? ofCluster };
}

/** Returns a sentence if the tag is one of Azimuth's, and its value cannot be applied. */
export function capacityTagProblem(key: string, value: string): string | undefined {
  const unless = (isValid: boolean, expected: string): string | undefined =>
    isValid ? undefined : `The tag ${key} must be ${expected}, not "${value}".`;
  switch (key) {
    case enforcementTag:
      return unless(
        enforcements.some((each) => each === value),
        enforcements.join(" or "),
      );
    case limitTags.units:
      return unless(numbersIn(value, 2).length > 0, "two whole numbers from 1 to 999999, such as 30/10");
    case limitTags.megabytes:
    case limitTags.heatSeconds:
      return unless(numbersIn(value, 1).length > 0, "a whole number from 1 to 999999");
    default:
      return undefined;
  }
}

/** Parses `count` whole numbers from 1 to 999,999 between slashes. Returns none for any other text. */
function numbersIn(text: string | undefined, count: number): readonly number[] {
  const parts = text?.split("/") ?? [];
  return parts.length === count && parts.every((part) => /^[1-9]\d{0,5}$/.test(part)) ? parts.map(Number) : [];
}
