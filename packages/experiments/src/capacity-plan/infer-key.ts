// Infers from a sample which values a key attribute will take in further items. It looks at the values, their order and
// the attribute's place in the keys, but never at its name.
import { compareText } from "@azimuth/model/value-compare.ts";
import type { Distribution } from "@azimuth/simulation/capacity-model/types.ts";
import { namedValuesMax } from "../capacity-file/key-fields.ts";
import { countText } from "./input-text.ts";
import type { Sample } from "./sample.ts";
import type { Design } from "./table-design.ts";
import { dayMs, spanOf, timeReadings } from "./written-times.ts";

export interface Inference {
  readonly distribution: Distribution;
  /** The evidence, as a clause. */
  readonly reason: string;
}

/** Dates that spread further, such as birthdays, are not taken for the time of the write. */
const writeTimeSpanMax = 5 * 366 * dayMs;
/** Numbers that would be Unix times before DynamoDB's release, such as 1000000001, are taken for identifiers. */
const unixTimeMsMin = Date.UTC(2012, 0);
const bucketsMs = [dayMs, 3_600_000, 900_000, 300_000, 60_000, 1_000];
/** A ULID or a UUID of version 7, both of which begin with the time. */
const timeOrderedId = /^(\D*[#_:])?(01[0-9A-HJKMNP-TV-Z]{24}|01[\da-f]{6}-[\da-f]{4}-7[\da-f-]{21})$/;
const trend = { stepsMin: 8, shareMin: 0.9 };
/** The count from which a value's share is known to about a fifth. */
const reliableCountMin = 30;
const fewValuesMax = 12;

/** With `isBulkLoad`, the items are written in the order of the sample. Returns undefined if none has the attribute. */
export function inferKey(name: string, sample: Sample, design: Design, isBulkLoad: boolean): Inference | undefined {
  const column = sample.columnByName.get(name) ?? [];
  const values = column.filter((value) => value !== undefined);
  if (values.length === 0) return undefined;
  const different = new Set(values).size;
  const seen = `the sample has ${countText(different, "value")} in ${countText(values.length, "item")}`;
  const partitionKeys = [design.key.partition, ...design.indexes.flatMap(({ key }) => key.partition)];
  const isRepeatedPartitionKey = different < 0.9 * values.length && partitionKeys.some((key) => key.name === name);
  const isSorted = isRepeatedPartitionKey && different > 1 && isGrouped(values);
  const itemsPerValue = Math.round(values.length / different);
  if (isSorted && isBulkLoad) {
    return { distribution: { kind: "sorted", itemsPerValue }, reason: `${seen}, and is grouped by them` };
  }
  // A bulk load writes old items, whose times are not the present.
  const ofTime = isBulkLoad ? undefined : timeDistribution(values, isRepeatedPartitionKey);
  if (ofTime !== undefined) return { distribution: ofTime, reason: `${seen}, which look like the time of the write` };
  const owners = sample.columnByName.get(design.key.partition.name)?.filter((_, at) => column[at] !== undefined) ?? [];
  // A Scan or an export returns the items of a partition key in order, however they were written.
  const isOrderOfScan = !isBulkLoad && name === design.key.sort?.name && isGrouped(owners) && !areCounters(values);
  const kind = isRepeatedPartitionKey || isOrderOfScan ? undefined
    : trendOf([...Map.groupBy(values, (_, at) => owners[at]).values()]) ?? trendOf([values]);
  if (kind !== undefined) return { distribution: { kind }, reason: `${seen}, in that order` };
  const hint = isSorted ? ', and is grouped by them; if they take turns, give "sorted" or "every" in "keys"' : "";
  return { distribution: frequenciesOf(values), reason: `${seen}${hint}` };
}

/** Returns whether equal values are always adjacent. */
function isGrouped(values: readonly unknown[]): boolean {
  return values.filter((value, at) => value !== values[at - 1]).length === new Set(values).size;
}

/** Returns whether the values differ only in a number, which mostly changes by one. */
function areCounters(values: readonly string[]): boolean {
  const numbers = values.map((value) => Number(/^\D*(\d+)$/.exec(value)?.[1]));
  return numbers.filter((number, at) => Math.abs(number - Number(numbers[at - 1])) === 1).length >= values.length / 2;
}

function timeDistribution(values: readonly string[], isRepeatedPartitionKey: boolean): Distribution | undefined {
  if (!isRepeatedPartitionKey && values.every((value) => timeOrderedId.test(value))) return { kind: "rising" };
  const [times] = timeReadings(values);
  if (times === undefined || spanOf(times) > writeTimeSpanMax) return undefined;
  if (times.some(({ ms }, at) => ms < unixTimeMsMin && /^\d{10,}$/.test(values[at] as string))) return undefined;
  if (new Set(times.map(({ before }) => before)).size > 1) return undefined;
  if (!isRepeatedPartitionKey) return { kind: "rising" };
  const bucketMs = bucketsMs.find((length) => times.every(({ ms }) => ms % length === 0));
  // Numbers of ten digits that recur throughout the sample are more likely to be identifiers.
  if (bucketMs === undefined || (bucketMs === 1_000 && !isGrouped(values))) return undefined;
  const shards = new Set(times.map(({ after }) => after)).size;
  return { kind: "time-bucket", seconds: bucketMs / 1_000, ...(shards > 1 && { shards }) };
}

function trendOf(sequences: readonly (readonly string[])[]): "rising" | "falling" | undefined {
  const compare = (one: string, other: string): number => Number(one) - Number(other) || compareText(one, other);
  const steps = sequences.flatMap((values) => values.slice(1).map((value, at) => compare(value, values[at] as string)))
    .filter((step) => step !== 0);
  if (steps.length < trend.stepsMin) return undefined;
  const rising = steps.filter((step) => step > 0).length / steps.length;
  if (rising >= trend.shareMin) return "rising";
  return 1 - rising >= trend.shareMin ? "falling" : undefined;
}

/** Names the values whose counts are not chance, and spreads the rest evenly, also over values that were not seen. */
function frequenciesOf(values: readonly string[]): Distribution {
  const counts = [...Map.groupBy(values, (value) => value)].map(([value, { length }]) => ({ value, count: length }))
    .sort((one, other) => other.count - one.count || compareText(one.value, other.value));
  const [once = 0, twice = 0] = [1, 2].map((times) => counts.filter(({ count }) => count === times).length);
  if (once === values.length) return { kind: "unique" };
  // This is the bias-corrected Chao1 estimator of the number of species.
  const total = Math.round(counts.length + (once * (once - 1)) / (2 * (twice + 1)));
  const mean = values.length / total;
  const countMin = total <= fewValuesMax ? 1 : Math.min(reliableCountMin, mean + 4 * Math.sqrt(mean) + 3);
  const named = counts.filter(({ count }) => count >= countMin).slice(0, namedValuesMax);
  if (named.length === 0) return { kind: "uniform", values: total };
  const hasRepeatsInTail = named.length + once < counts.length;
  return {
    kind: "weighted", values: named.map(({ value, count }) => ({ value, share: count / values.length })),
    ...(hasRepeatsInTail && { tailValues: total - named.length }),
  };
}
