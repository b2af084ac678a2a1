// Tells a timestamp from a large amount, such as a count of bytes, by its distance from the time of its write.
import type { AttributeValue } from "@azimuth/model/attribute-value.ts";
import type { ItemWrite } from "../../evidence/traffic/item-histories.ts";

/** A "near" number is taken for a timestamp. A "far" one may be a distant expiry or an amount, so it proves no bug. */
export type TimeLikeness = "near" | "far" | "none";

const yearMs = 366 * 86_400_000;
/** The milliseconds in a second, a millisecond, a microsecond and a nanosecond. */
const unitsMs = [1e3, 1, 1e-3, 1e-6];
/** The earliest time that has ten digits in seconds, in 2001. */
const earliestMs = 1e12;
const farYearsMax = 30;

export function likenessToTime(value: AttributeValue | undefined, { request }: ItemWrite): TimeLikeness {
  if (value?.type !== "N") return "none";
  const times = unitsMs.map((unit) => Math.abs(Number(value.value)) * unit).filter((ms) => ms >= earliestMs);
  const years = Math.min(...times.map((ms) => Math.abs(ms - request.began) / yearMs));
  return years < 1 ? "near" : years < farYearsMax ? "far" : "none";
}
