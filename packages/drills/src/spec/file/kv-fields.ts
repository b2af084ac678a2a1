// Reads the fields of the load `kv`, such as `{ kv: 50, reads: 90%, distribution: zipfian }`.
import { parseQuantity } from "@azimuth/harness/quantity.ts";
import type { KvOptions, LoadSpec, RatePoint } from "../drill.ts";
import { oneOf, quantity } from "./quantity-fields.ts";
import { readAmount, readPercent, type Fields } from "./yaml-fields.ts";

const perSecondMax = 100_000;
/** Arrivals are drawn at the peak rate, so a far lower one would block the process while it looks for the next. */
const perSecondMin = 0.01;
const skewMax = 5;
const rateExample = `a number per second up to ${perSecondMax}, or a ramp such as { 0s: 100, 30s: 500 }`;

export function readKvLoad(fields: Fields): LoadSpec {
  const rate = fields.require("kv", rateExample, readRate);
  if (rate.some(({ perSecond }) => perSecond > 0 && perSecond < perSecondMin)) {
    throw fields.error("kv", `a rate of kv that is not 0 must be at least ${perSecondMin} per second`);
  }
  const kv = { rate, ...readKvRequests(fields), ...readRetries(fields) };
  const timeoutMs = Math.round(quantity("time", "1ms", "1min")(fields, "timeout") ?? 15_000);
  fields.end();
  return { name: "kv", perSecond: Math.max(...rate.map(({ perSecond }) => perSecond)), timeoutMs, kv };
}

export function readKvRequests(fields: Fields): Omit<KvOptions, "rate" | "retries" | "backoffMs"> {
  const skew = readSkew(fields);
  const usualDistribution = skew === undefined ? "uniform" : "zipfian";
  return {
    readPercent: fields.read("reads", "a percentage like 90%", readShare) ?? 50,
    consistency: oneOf("strong", "eventual")(fields, "consistency") ?? "strong",
    itemBytes: Math.round(quantity("size", "64B", "400KB")(fields, "itemSize") ?? 1_024),
    keys: fields.whole("keys", 1, 1_000_000_000) ?? 10_000,
    distribution: oneOf("uniform", "zipfian", "sequential")(fields, "distribution") ?? usualDistribution,
    skew: skew ?? 0.99,
  };
}

function readRetries(fields: Fields): Pick<KvOptions, "retries" | "backoffMs"> {
  return {
    retries: fields.whole("retries", 0, 10) ?? 2,
    backoffMs: quantity("time", "0ms", "10s")(fields, "backoff") ?? 100,
  };
}

export function readSkew(fields: Fields): number | undefined {
  return fields.read("skew", `a number from 0 to ${skewMax}`, (value) =>
    ((readAmount(value) ?? Infinity) <= skewMax ? readAmount(value) : undefined));
}

/** Rejects a number such as 0.9, which could mean 90% or 0.9%. */
export function readShare(value: unknown): number | undefined {
  return typeof value === "number" && value > 0 && value <= 1 ? undefined : readPercent(value);
}

export function readRate(value: unknown, max = perSecondMax): readonly RatePoint[] | undefined {
  const points: RatePoint[] = [];
  for (const [time, amount] of Object.entries(typeof value === "object" ? value ?? {} : { "0s": value })) {
    const [atMs, perSecond] = [parseQuantity(time, "time"), readAmount(amount)];
    if (atMs === undefined || perSecond === undefined || perSecond > max) return undefined;
    points.push({ atMs: Math.round(atMs), perSecond });
  }
  if (points.every(({ perSecond }) => perSecond === 0)) return undefined;
  return points.toSorted((one, other) => one.atMs - other.atMs);
}
