// Names and writes the report files of drills, comparisons and experiments. A report replaces only an earlier report,
// which is first moved aside (earlier-reports.ts).
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import type { Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { reportHtml } from "@azimuth/drills/report/report-html.ts";
import { reportJunit } from "@azimuth/drills/report/report-junit.ts";
import {
  checkOutput,
  explained,
  isGenerated,
  removeGenerated,
  renameGenerated,
  writeOutput,
  type Output,
} from "@azimuth/foundation/disk/real-own-files.ts";
import { isFolder } from "@azimuth/foundation/disk/real-own-folders.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import type { CommandContext } from "../context.ts";
import { withoutProjectSecrets, type SecretsContext } from "../project-secrets.ts";
import { earlierFolderOf, findEarlierReports, moveNumberedReports, type MoveEarlier } from "./earlier-reports.ts";
import { takeReportName, type ReportName } from "./report-names.ts";

export const reportsDefault = "drill-reports";
export const historyExtension = "history.gz";
/** A history is compressed in parts of about this many characters. */
const historyPartLength = 4 << 20;
/** The files that both a real and a simulated run may write. */
const sharedExtensions = ["html", "json", "csv", "series.csv", "check.csv", "requests.csv"];
const extensions = [...sharedExtensions, "xml", "sarif", historyExtension];

export const exitCodes: Readonly<Record<DrillVerdict["outcome"], number>> = { passed: 0, failed: 1, none: 2 };

/** Returns the absolute path of the folder that --reports names, or of the default one. */
export function reportsFolder({ invocation }: CommandContext, reports: string | undefined): string {
  return resolve(invocation.folder, reports ?? reportsDefault);
}

export function fileNameOf(name: string): string {
  return name.replaceAll(/[^\w-]+/g, "-").toLowerCase();
}

/** Writes the HTML, JSON and JUnit reports, and returns the path of the first. `path` has no extension. */
export function writeReports(context: SecretsContext, path: string, verdict: DrillVerdict): string {
  writeFiles(context, path, {
    html: reportHtml(verdict),
    json: indented(verdict),
    xml: reportJunit(verdict),
  });
  return `${path}.html`;
}

/** `path` has no extension. The lines have pseudonyms for their secrets, because a mask would change the verdict. */
export function writeHistory(path: string, lines: Iterable<string>): void {
  writeOutput(reportAt(`${path}.${historyExtension}`), compressed(lines));
}

function* compressed(lines: Iterable<string>): Generator<Uint8Array> {
  let part = "";
  for (const line of lines) {
    if ((part += `${line}\n`).length < historyPartLength) continue;
    yield gzipSync(part, { level: 1 });
    part = "";
  }
  yield gzipSync(part, { level: 1 });
}

/** Writes the HTML and JSON reports, and returns the path of the first. `path` has no extension. */
export function writeComparison(context: SecretsContext, path: string, comparison: Comparison, html: string): string {
  writeFiles(context, path, { html, json: indented(comparison) });
  return `${path}.html`;
}

/** Prepares the move of the reports at `path`, which a report of real runs is about to replace. */
export function earlierReportsAt(context: CommandContext, path: string): MoveEarlier {
  keepOtherReports(context, path, "real");
  moveNumberedReports(path, extensions);
  // The report that a simulation has displaced links to the runs that are moved.
  return findEarlierReports(path, [...extensions, ...sharedExtensions.map((extension) => `real.${extension}`)]);
}

export function keepEarlierReports(context: CommandContext, path: string): void {
  earlierReportsAt(context, path)();
}

/** Moves the reports that a new verdict replaces. The history from which it was computed stays. */
export function keepEarlierVerdict(path: string): void {
  findEarlierReports(path, ["html", "json", "xml"])(`${path}.`);
}

/**
 * Renames the reports at `path` if the other engine has written them, because both use the name of the file. Before a
 * simulation's report, it also moves those of earlier simulations aside.
 */
export function keepOtherReports({ warn, invocation }: CommandContext, path: string, own: "real" | "simulated"): void {
  const earlier = existsSync(`${path}.series.csv`) ? "simulated" : "real";
  if (own === "simulated") {
    const renamed = sharedExtensions.map((extension) => `simulated.${extension}`);
    findEarlierReports(path, [...renamed, ...(earlier === own ? sharedExtensions : []), "trace.txt"])(`${path}.`);
  }
  if (earlier === own || !isGenerated(`${path}.html`)) return;
  if (earlier === "real") findEarlierReports(`${path}.real`, sharedExtensions)();
  for (const extension of sharedExtensions) {
    const [from, to] = [`${path}.${extension}`, `${path}.${earlier}.${extension}`];
    if (isGenerated(from)) renameGenerated(from, reportAt(to));
    else removeGenerated(to);
  }
  warn(`The report of the ${earlier} runs is now ${invocation.shown(`${path}.${earlier}.html`)}.`);
}

/** Creates the folder of `path`, and writes a file for each extension. */
export function writeFiles(
  context: SecretsContext,
  path: string,
  textByExtension: Readonly<Record<string, string>>,
): void {
  const files = Object.entries(textByExtension).map(([extension, text]) => [`${path}.${extension}`, text] as const);
  for (const [file] of files) checkOutput(reportAt(file));
  for (const [file, text] of files) writeParts(context, file, [text]);
}

/** Writes one report file without secrets. `path` has its extension, and each part has whole lines. */
export function writeParts(context: SecretsContext, path: string, parts: Iterable<string>): void {
  function* masked(): Generator<string> {
    for (const part of parts) yield withoutProjectSecrets(context, path, part);
  }
  writeOutput(reportAt(path), masked());
}

/** Writes a failure file among the reports at `path`, and first moves another one of that name aside. */
export function writeFailureFile(context: SecretsContext, path: string, file: string, text: string): void {
  if (isGenerated(file) && readFileSync(file, "utf8") !== withoutProjectSecrets(context, file, text)) {
    findEarlierReports(path, [file.slice(path.length + 1)])(file);
  }
  writeParts(context, file, [text]);
}

/** Calls `work` with the path that it alone may write: `wanted`, unless another drill is writing that. */
export async function withReports<Result>(
  wanted: string,
  options: { readonly hasRuns?: boolean },
  work: (path: string) => Result | Promise<Result>,
): Promise<Result> {
  const { path, release } = takeReports(wanted, options);
  try {
    return await work(path);
  } finally {
    release();
  }
}

/** Like `reserveReports`, and also takes the name until it is released. */
export function takeReports(wanted: string, options: { readonly hasRuns?: boolean }): ReportName {
  explained({ path: dirname(wanted), shown: `The reports in ${dirname(wanted)}` }, () => makeFolders(dirname(wanted)));
  const name = takeReportName(wanted);
  try {
    reserveReports(name.path, options);
    return name;
  } catch (error) {
    name.release();
    throw error;
  }
}

/**
 * Creates the folder of `path`, and throws before a run if its reports could not be written after it. `path` has no
 * extension. With `hasRuns` it is also the folder for the reports of single runs.
 */
export function reserveReports(path: string, { hasRuns = false } = {}): void {
  const folder = hasRuns ? path : dirname(path);
  explained({ path: folder, shown: `The reports in ${folder}` }, () => makeFolders(folder));
  for (const engine of ["", ".real", ".simulated"]) {
    for (const extension of extensions) checkOutput(reportAt(`${path}${engine}.${extension}`));
  }
  earlierFolderOf(path);
  if (!hasRuns) return;
  const variants = readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  for (const each of [path, ...variants.map(({ name }) => join(path, name))]) {
    for (const file of reportsIn(each)) checkOutput(reportAt(file));
  }
}

/** Deletes the reports of earlier runs in a folder, which would be taken for those of the next ones. */
export function removeEarlierRuns(folder: string): void {
  for (const file of reportsIn(folder)) removeGenerated(file);
}

function reportsIn(folder: string): readonly string[] {
  if (!isFolder(folder)) return [];
  return readdirSync(folder)
    .filter((name) => !name.startsWith(".") && extensions.some((extension) => name.endsWith(`.${extension}`)))
    .map((name) => join(folder, name));
}

function reportAt(path: string): Output {
  return { path, replaces: "generated", remedy: "move or delete it, or name another folder with --reports" };
}

function indented(report: object): string {
  return `${JSON.stringify(report, undefined, 2)}\n`;
}
