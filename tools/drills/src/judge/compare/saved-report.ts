// Reads a saved JSON report: that of one drill, or of a comparison. A file may have been edited, so every member that
// a comparison computes with or draws is checked.
import { isJson } from "@azimuth/harness/data/item.ts";
import { deserializeDrill, type SerializedDrill } from "../../evidence/serialized-drill.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import { conditions, summarizeRun, type RunSummary } from "./run-summary.ts";
import type { VariantRuns } from "./variant-runs.ts";

export type SavedReport =
  | { readonly kind: "run"; readonly name: string; readonly run: RunSummary }
  /** `name` is that of the drill, and undefined if `drill compare` has made it of other reports. */
  | { readonly kind: "comparison"; readonly name: string | undefined; readonly variants: readonly VariantRuns[] }
  /** `reason` completes a sentence that begins with the file's name. With `isOther` it never was such a report. */
  | { readonly kind: "invalid"; readonly reason: string; readonly isOther: boolean };

/** The name of a comparison of saved reports. */
export const savedComparisonName = "Comparison";

/** A test of a value, a list of one shape, or an object with a shape for each member. */
type Shape = ((value: unknown) => boolean) | readonly [Shape] | { readonly [member: string]: Shape };

const isNumber = (value: unknown): boolean => Number.isFinite(value) && (value as number) >= 0;
const isText = (value: unknown): boolean => typeof value === "string";
const orNull =
  (test: (value: unknown) => boolean) =>
  (value: unknown): boolean =>
    value === null || test(value);
const latency = { medianMs: orNull(isNumber), p99Ms: orNull(isNumber) };

const optional =
  (shape: Shape) =>
  (value: unknown): boolean =>
    value === undefined || !findMismatch(value, shape, "value");
const timeline = [{ from: isNumber, answered: isNumber, failed: isNumber, retries: isNumber, ...latency }] as const;
const users = {
  requests: isNumber,
  failed: isNumber,
  timeline,
  states: [{ instance: isText, state: isText, began: isNumber, ended: isNumber }],
} as const;

const common = {
  seed: isNumber,
  outcome: (value: unknown) => value === "passed" || value === "failed" || value === "none",
  why: orNull(isText),
  notes: [isText],
  times: { began: isNumber, faultsBegan: isNumber, faultsEnded: isNumber, ended: isNumber },
  faults: [{ fault: isText, began: isNumber, ended: isNumber }],
  timeline,
  users: optional(users),
  stats: { calls: isNumber, failed: isNumber, retried: isNumber },
} as const;

const verdictShape: Shape = {
  ...common,
  drill: {
    name: isText,
    steps: [{}],
    assertions: [{}],
    ignore: (value) => value === undefined || !findMismatch(value, [{}], ""),
  },
  stats: {
    ...common.stats,
    before: latency,
    during: latency,
    outages: [{ ms: isNumber }],
    trafficLosses: [{ since: isNumber }],
    recoveryMs: orNull(isNumber),
  },
  users: optional({
    ...users,
    before: latency,
    during: latency,
    recoveryMs: orNull(isNumber),
    outage: orNull(optional({ ms: isNumber })),
    verification: orNull(optional({ lost: isNumber })),
  }),
  resilience: { retries: orNull((value) => isJson(value) && isNumber(value["factor"])) },
  findings: [{ type: isText, table: isText, attributes: [isText] }],
  assertions: [{ name: isText }],
  guarantees: [{ name: isText }],
};

const runShape: Shape = {
  ...common,
  values: (value) => isJson(value) && Object.values(value).every(isNumber),
  lowerBounds: [isText],
  begun: optional({ calls: isNumber, usual: isNumber }),
  conditions: Object.fromEntries(conditions.map((name) => [name, name === "cluster" ? optional(isText) : isText])),
  findings: [{ title: isText }],
  failures: [isText],
};

const comparisonShape: Shape = {
  name: isText,
  variants: [{ name: isText, runs: [runShape] }],
  baseline: optional([{ earlier: optional([[runShape]]) }]),
};

export function readSavedReport(text: string): SavedReport {
  const invalid = (reason: string, isOther = false): SavedReport => ({ kind: "invalid", reason, isOther });
  let report: unknown;
  try {
    report = JSON.parse(text);
  } catch {
    if (/^\s*\{\s*"version": \d+,\s*"(kind|drill|seed)"/.test(text)) return invalid("is damaged: it is not valid JSON");
    return invalid("is not JSON; give the .json file among a drill's reports", true);
  }
  const isComparison = isJson(report) && report["kind"] === "comparison";
  if (!isJson(report) || !(isComparison || ("drill" in report && "version" in report))) {
    return invalid("is not the report of a drill", true);
  }
  if (report["version"] !== 1) return invalid("has a format that this version of Azimuth cannot read");
  const member = findMismatch(report, isComparison ? comparisonShape : verdictShape, "");
  if (member !== undefined) return invalid(`is damaged or older than commit fc38cde0: it has no valid ${member}`);
  if (!isComparison) {
    const drill = deserializeDrill(report["drill"] as SerializedDrill);
    return { kind: "run", name: drill.name, run: summarizeRun({ ...(report as unknown as DrillVerdict), drill }) };
  }
  const checks = report["baseline"] as readonly Pick<VariantRuns, "earlier">[] | undefined;
  // The links to the runs' own reports are valid only beside the saved file.
  const variants = (report["variants"] as readonly VariantRuns[]).map(({ name, runs }, position) => ({
    name,
    ...(checks?.[position]?.earlier && { earlier: checks[position].earlier }),
    runs: runs.map((run) => ({ ...run, report: undefined })),
  }));
  const isOfReports = report["name"] === savedComparisonName && !("points" in report);
  return { kind: "comparison", name: isOfReports ? undefined : (report["name"] as string), variants };
}

/** Returns the path of the first member that does not have its shape. */
function findMismatch(value: unknown, shape: Shape, path: string): string | undefined {
  if (typeof shape === "function") return shape(value) ? undefined : path;
  if (Array.isArray(shape)) {
    if (!Array.isArray(value)) return path || "list";
    return value.map((each, position) => findMismatch(each, shape[0] as Shape, `${path}[${position}]`)).find(Boolean);
  }
  if (!isJson(value)) return path;
  return Object.entries(shape)
    .map(([name, own]) => findMismatch(value[name], own, path === "" ? name : `${path}.${name}`))
    .find(Boolean);
}
