// Finds the readings in which a load is heavier than assumed, whatever its keys: it is new, its updates move index
// entries, its items are larger, or its file has rates instead of sums. An all-clear must also hold if these are all
// true and the keys are unfavourable.
import { keyNamesOf, ownValue } from "@azimuth/simulation/capacity-model/source.ts";
import type { ModelIndex } from "@azimuth/simulation/capacity-model/types.ts";
import { isMisspelt, type PlannedLoad, type TablePlan } from "./model-traffic.ts";
import { withChange, type Alternative, type Reading, type UnfavourableReading } from "./readings.ts";
import { largerItemReadings, unfavourableSizes } from "./size-readings.ts";
import { unfavourableReadings, wasServed } from "./unfavourable-readings.ts";

export interface HeavierReadings {
  readonly alternatives: readonly Alternative[];
  /** The unfavourable keys if all alternatives are true. */
  readonly keys: readonly UnfavourableReading[];
  /** The ascending sizes that an item may have, each with its unfavourable keys; none if the size is known. */
  readonly sizes: readonly (Reading & { readonly bytes: number; readonly keys: readonly Reading[] })[];
}

/** `asNew` is the reading in which the table has not had its load, if that is possible but not assumed. */
export function heavierReadings(loads: readonly PlannedLoad[], plan: TablePlan, asNew?: Reading): HeavierReadings {
  const alternatives = [
    { ...asNew, clause: "the load is new to the table", field: "table.existing" },
    moveReading(loads, plan), perSecondReading(loads), ...unfavourableSizes(loads, plan),
  ].filter(({ traffic = [] }) => traffic.some((change) => Object.keys(change).length > 0));
  const keysWith = (readings: readonly Reading[]): readonly UnfavourableReading[] =>
    unfavourableReadings(readings.reduce(changedLoads, loads), plan);
  return {
    alternatives, keys: alternatives.length === 0 ? [] : keysWith(alternatives),
    sizes: largerItemReadings(loads, plan).map((size) => ({ ...size, keys: keysWith([...alternatives, size]) })),
  };
}

function changedLoads(loads: readonly PlannedLoad[], reading: Reading): readonly PlannedLoad[] {
  return loads.map((load, at) => ({ ...load, traffic: withChange(load.traffic, reading.traffic?.[at]) }));
}

/** An update may change an index's key if it does not say what it changes, or names nearly that key. */
function moveReading(loads: readonly PlannedLoad[], plan: TablePlan): Alternative {
  const { table } = plan;
  const mayMove = (load: PlannedLoad, index: ModelIndex): boolean => {
    const { operation, changes, addsOrRemoves = [] } = load.spec;
    if (operation !== "update" || ownValue(load.traffic.indexWrites, index.name) === 2) return false;
    // The table's units include those of its local indexes.
    if (index.kind === "local" ? load.isInUnits : wasServed(load, { plan, resource: index })) return false;
    return keyNamesOf(index).filter((key) => !keyNamesOf(table).includes(key))
      .some((key) => changes === undefined || [...changes, ...addsOrRemoves].some((name) => isMisspelt(name, key)));
  };
  const traffic = loads.map((load) => {
    const moved = (table.indexes ?? []).filter((index) => mayMove(load, index)).map(({ name }) => [name, 2] as const);
    return moved.length === 0 ? {} : { indexWrites: Object.fromEntries(moved) };
  });
  return { traffic, clause: "the updates change the key of an index", field: 'the load\'s "changes"' };
}

function perSecondReading(loads: readonly PlannedLoad[]): Alternative {
  const traffic = loads.map(({ traffic: { rate }, assumedSumSeconds: seconds }) => {
    if (seconds === undefined) return {};
    return { rate: rate.map(({ second, perSecond }) => ({ second, perSecond: seconds * perSecond })) };
  });
  return { traffic, clause: "the file of rates has values per second instead of sums", field: 'the load\'s "per"' };
}
