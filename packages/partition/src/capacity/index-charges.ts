// Charges the partitions of global indexes for the batches of changes that they receive (packages/capacity,
// index-pressure.ts). The units of the table's writes are divided among the changes by their size.
import type { IndexCharge, IndexPressure } from "@azimuth/capacity/index-pressure.ts";
import type { PartitionMeter } from "@azimuth/capacity/partition-meter.ts";
import { writeUnits } from "@azimuth/operations/request/capacity.ts";
import type { IndexWriteChange, IndexWriteCommand } from "../indexes/index-writes.ts";

type Batch = readonly [partition: number, command: IndexWriteCommand];

/** Adds their charges to the batches that a partition of the table sends together. */
export function withCharges(pressure: IndexPressure, batches: readonly Batch[]): readonly Batch[] {
  const weightByIndex = new Map<number, number>();
  for (const [, { indexId, changes }] of batches) {
    weightByIndex.set(indexId, (weightByIndex.get(indexId) ?? 0) + weightOfAll(changes));
  }
  return batches.map(([partition, command]) => {
    const [weight, remaining] = [weightOfAll(command.changes), weightByIndex.get(command.indexId)!];
    weightByIndex.set(command.indexId, remaining - weight);
    return [partition, { ...command, charge: pressure.takeCharge(command.indexId, partition, weight / remaining) }];
  });
}

/** Meters a batch at the index partition, and returns the milliseconds for which its sender must pause. */
export function meterBatch(meter: PartitionMeter, changes: readonly IndexWriteChange[], charge: IndexCharge): number {
  meter.countExcess(charge);
  const weight = weightOfAll(changes);
  const unitsPerWeight = (charge.units + charge.unitsOver) / weight;
  for (const change of changes) {
    meter.consumed("write", unitsPerWeight * weightOf(change), change.key, { isOver: true });
  }
  const changesByPart = Map.groupBy(changes, ({ key }) => meter.partOf(key));
  const pauses = [...changesByPart].map(([part, own]) =>
    meter.buffered(charge.units * (weightOfAll(own) / weight), part),
  );
  return Math.max(0, ...pauses);
}

function weightOfAll(changes: readonly IndexWriteChange[]): number {
  return changes.reduce((sum, change) => sum + weightOf(change), 0);
}

function weightOf({ value }: IndexWriteChange): number {
  return writeUnits(0, value?.length ?? 0);
}
