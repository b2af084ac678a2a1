// Runs `azimuth drill compare`: sets saved reports side by side. A drill's report is a variant with one run, a folder
// is a variant with a run for each report in it, and the report of a comparison brings its own variants.
import { readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { compareVariants, type VariantRuns } from "@azimuth/drills/judge/compare/comparison.ts";
import type { RunSummary } from "@azimuth/drills/judge/compare/run-summary.ts";
import { readSavedReport, type SavedReport } from "@azimuth/drills/judge/compare/saved-report.ts";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { variantsMax } from "@azimuth/runs/sweep/vary-fields.ts";
import { CommandError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";
import { answerLines } from "../experiments/results-text.ts";
import { readTextFile, unreadable } from "../read-file.ts";
import { comparedResults, comparisonHtml } from "./comparison-report.ts";
import { comparisonText } from "./comparison-text.ts";
import { reportsFolder, writeComparison } from "./report-files.ts";

export interface CompareReports {
  /** The files and folders, as the user has typed them. */
  readonly paths: readonly string[];
  readonly reports: string | undefined;
  readonly json: boolean;
}

export function compareReports(context: CommandContext, { paths, reports, json }: CompareReports): void {
  const { invocation, print } = context;
  const target = join(reportsFolder(context, reports), "comparison");
  const overwritten = paths.find((path) => resolve(invocation.folder, path) === `${target}.json`);
  if (overwritten !== undefined) {
    throw new CommandError(`The comparison would overwrite ${overwritten}; name another folder with --reports.`);
  }
  const variants = paths.flatMap((path) => variantsAt(invocation.folder, path, paths.length > 1));
  if (variants.length < 2 || variants.length > variantsMax) {
    throw new CommandError(`A comparison takes 2 to ${variantsMax} reports or variants, not ${variants.length}.`);
  }
  const names = variants.map(({ name }) => name);
  const named = variants.map(({ name, runs }, position) => ({
    name: names.indexOf(name) === position ? name : `${name} (${position + 1})`,
    runs,
  }));
  const comparison = compareVariants({ name: "Comparison", description: paths.join(", "), variants: named });
  const results = comparedResults(comparison);
  const document = { ...comparison, answer: results.answer, answerNote: results.answerNote };
  const page = writeComparison(context, target, document, comparisonHtml(comparison, results));
  const text = `${[...answerLines(results, context), ""].join("\n")}${comparisonText(comparison, context)}`;
  print(json ? jsonText(document) : `${text}Report: ${invocation.shown(page)}\n`);
}

function variantsAt(folder: string, path: string, isOneOfSeveral: boolean): readonly VariantRuns[] {
  if (orExplain(path, () => statSync(resolve(folder, path))).isDirectory()) {
    return [{ name: path.replace(/(?<=.)[\\/]+$/, ""), runs: runsIn(folder, path) }];
  }
  const report = readReport(folder, path);
  const name = path.replace(/\.json$/i, "");
  if (report.kind === "run") return [{ name, runs: [report.run] }];
  const { variants } = report;
  return variants.map(({ name: own, runs }) => ({
    name: variants.length === 1 ? name : isOneOfSeveral ? `${name}: ${own}` : own,
    runs,
  }));
}

function runsIn(folder: string, path: string): readonly RunSummary[] {
  const files = orExplain(path, () => readdirSync(resolve(folder, path))).filter((file) =>
    /^[^.].*\.json$/i.test(file),
  );
  const runs = files
    .map((file) => readReport(folder, join(path, file)))
    .flatMap((report) => (report.kind === "run" ? [report.run] : []));
  if (runs.length === 0) {
    throw new CommandError(
      `The folder ${path} has no JSON report of a single run; give a folder of one variant, ` +
        "or the JSON report of a comparison.",
    );
  }
  // A copy of a report is no further run.
  const distinct = [...new Map(runs.map((run) => [`${run.times.began} ${run.seed}`, run])).values()];
  if (new Set(distinct.map(({ conditions }) => JSON.stringify(conditions))).size > 1) {
    throw new CommandError(`The reports in ${path} are of different drills, so they are not repeats of one variant.`);
  }
  return distinct.sort((one, other) => one.times.began - other.times.began);
}

function readReport(folder: string, path: string): Exclude<SavedReport, { readonly kind: "invalid" }> {
  const report = readSavedReport(readTextFile(resolve(folder, path), path, fileBytesMax.other));
  if (report.kind === "invalid") throw new CommandError(`${path} ${report.reason}.`);
  return report;
}

function orExplain<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw unreadable(path, error);
  }
}
