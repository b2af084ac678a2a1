// The flags of `azimuth start` in the form that node:util's parseArgs takes, derived from the table of start options.
import { clusterOptions } from "@azimuth/operator/options.ts";
import { flagsOf } from "@azimuth/operator/options/declaration.ts";

export const startFlags = Object.fromEntries(clusterOptions.flatMap((option) => flagsOf(option).map((flag) =>
  [flag, { type: option.type === "boolean" ? "boolean" : "string", multiple: option.type === "map" }] as const)));
