// Runs `azimuth explore`, the fault search, which reruns a program with one fault at each of its calls. It shows
// progress and findings (bugs in the program) as they occur, prints the summary and writes the reports. Ctrl-C ends the
// search, and the findings so far are still reported.
import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { concealed, concealedAccepted } from "@azimuth/drills/evidence/conceal.ts";
import type { ExploreOptions, ExploreProgress, ExploreReport } from "@azimuth/explore/explore-types.ts";
import { explore } from "@azimuth/explore/explore.ts";
import { exploreHtml } from "@azimuth/explore/report/explore-html.ts";
import { exploreJunit } from "@azimuth/explore/report/explore-junit.ts";
import { exploreSarif, type SarifOptions } from "@azimuth/explore/report/explore-sarif.ts";
import { findingText, summaryText, type TextOptions } from "@azimuth/explore/report/explore-text.ts";
import { progressText } from "@azimuth/explore/report/progress-text.ts";
import { checkOutput, OutputError, writeOutput, type Output } from "@azimuth/foundation/disk/real-own-files.ts";
import { refusalText } from "@azimuth/harness/guard/diagnosis.ts";
import { acceptedFileDefault } from "@azimuth/problems/accepted-file.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import type { CommandContext } from "../context.ts";
import type { Invocation } from "../invocation.ts";
import { projectSecrets, withoutProjectSecrets, type SecretsContext } from "../project-secrets.ts";
import { pathInRepository } from "../real-repository.ts";
import { quoteWord } from "../shell.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { realExploreDeps } from "./real-explore-deps.ts";

export interface ExploreCommand {
  readonly kind: "explore";
  readonly options: ExploreOptions & { readonly debug: boolean };
  /** The folder for the reports; undefined for the default. */
  readonly reports: string | undefined;
  /** The paths of single reports, which take precedence over the folder. */
  readonly files: Partial<Readonly<Record<"json" | "html" | "junit" | "sarif", string>>>;
  readonly typed: TypedSettings;
}

/** A replay reads the settings file again, so its command leaves out that file's variables, which may be secrets. */
interface TypedSettings {
  readonly variables: readonly string[] | undefined;
  /** The file of --config, or false for --no-config. */
  readonly config?: string | false | undefined;
}

/** Without a terminal, progress is printed this often. */
const progressEveryMs = 15_000;

/** Returns the exit code. */
export async function runExploreCommand(context: CommandContext, command: ExploreCommand): Promise<number> {
  const { invocation, environment, print, warn, colour } = context;
  const { options } = command;
  const secrets = searchSecrets(context, options);
  const textOptions: TextOptions = {
    colour,
    replayCommand: (id) => secrets.removeFrom(replayCommand(invocation, options, id, command.typed)),
  };
  const outputOf = (file: string): Output => ({
    path: resolve(invocation.folder, file),
    replaces: "generated",
    shown: file,
    remedy: "move or delete it, or name another place for the reports",
  });
  for (const file of Object.values(reportPaths(command, true))) if (file !== undefined) checkOutput(outputOf(file));
  const progress = progressLine(context);
  const interrupt = new AbortController();
  const removeHandlers = onInterrupt(() => interrupt.abort());
  const deps = realExploreDeps(environment);
  let isReplaying = false;
  const report = await explore(deps, {
    ...options,
    cwd: invocation.folder,
    env: environment,
    signal: interrupt.signal,
    isInteractive: true,
    maskAccepted: (change) => concealedAccepted(change, secrets),
    onProgress(state) {
      if (state.estimate !== undefined) {
        progress.clear();
        return print(`${state.estimate}\n`);
      }
      if (options.replay === undefined || state.phase !== "search") return progress.show(state);
      progress.clear();
      if (!isReplaying) print(`Replaying ${options.replay}\n`);
      isReplaying = true;
    },
    onFinding(finding) {
      progress.clear();
      if (!finding.isAccepted) print(`\n${findingText(concealed(finding, secrets), textOptions)}`);
    },
  })
    .then((found) => concealed(found, secrets))
    .finally(removeHandlers);
  progress.clear();
  if (report.coverage.length > 0 || report.findings.length > 0 || report.error === null) {
    const refusals = report.refusedHosts.length === 0 ? [] : [refusalText(report.refusedHosts)];
    const shown = options.replay === undefined ? report : { ...report, notes: refusals };
    print(`\n${summaryText(shown, textOptions)}`);
  }
  if (report.error !== null) warn(report.error);
  if (options.accept === true && report.error === null) {
    print(`The differences are recorded in ${options.acceptedFile ?? acceptedFileDefault}.\n`);
  }
  try {
    const isFile = (path: string): boolean =>
      existsSync(resolve(invocation.folder, path)) && statSync(resolve(invocation.folder, path)).isFile();
    const files = reportFiles(context, command, report, {
      ...textOptions,
      folder: pathInRepository(invocation.folder),
      isFile,
    });
    for (const [file, text] of files) writeOutput(outputOf(file), text);
    if (files.length > 0) print(`Reports: ${files.map(([file]) => file).join(", ")}\n`);
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    warn(error.message);
    return report.exitCode === 0 ? 2 : report.exitCode;
  }
  return report.exitCode;
}

/** A replay, and a search that never ran its command, write only the files that were requested. */
function reportPaths({ options, reports, files }: ExploreCommand, hasRun: boolean) {
  const folder = reports ?? (options.replay === undefined && hasRun ? "explore-reports" : undefined);
  const place = (given: string | undefined, name: string): string | undefined =>
    given ?? (folder === undefined ? undefined : join(folder, name));
  return {
    html: place(files.html, "explore.html"),
    json: place(files.json, "explore.json"),
    junit: place(files.junit, "explore.xml"),
    sarif: place(files.sarif, "explore.sarif"),
  };
}

function reportFiles(context: CommandContext, command: ExploreCommand, report: ExploreReport, text: SarifOptions) {
  const paths = reportPaths(command, report.runs > 0);
  return [
    [paths.html, withoutProjectSecrets(context, "explore.html", exploreHtml(report, text))],
    [paths.json, withoutProjectSecrets(context, "explore.json", `${JSON.stringify(report, undefined, 2)}\n`)],
    [paths.junit, withoutProjectSecrets(context, "explore.xml", exploreJunit(report, text))],
    [paths.sarif, withoutProjectSecrets(context, "explore.sarif", exploreSarif(report, text))],
  ].filter((entry): entry is [string, string] => entry[0] !== undefined);
}

export function searchSecrets(context: SecretsContext, options: ExploreOptions): Secrets {
  const { command, setup, check, service, ready, variables = [], parameters = {} } = options;
  return projectSecrets(context, {
    variables: [...variables, ...Object.entries(parameters).map((entry) => entry.join("="))],
    commands: [command, setup, check, service, ready],
  });
}

export function replayCommand(
  { line, defaultData, shell }: Invocation,
  options: ExploreOptions,
  id: string,
  { variables, config }: TypedSettings = { variables: options.variables },
): string {
  const { setup, check, setupEachRun, timeoutMs, suite, command, parameters = {} } = options;
  const each = (flag: string, values: string | number | readonly string[] = []): readonly string[] =>
    [values].flat().flatMap((value) => [flag, String(value)]);
  const words = [
    "--replay",
    id,
    ...each("--setup", setup),
    ...each("--check", check),
    ...each("--tables", options.tables),
    ...each(
      "--parameter",
      Object.entries(parameters).map((entry) => entry.join("=")),
    ),
    ...each("--service", options.service),
    ...each("--ready", options.ready),
    ...each("--copies", options.copies),
    ...each("--port", options.port),
    ...each("--env", variables),
    ...(config === false ? ["--no-config"] : each("--config", config)),
    ...each("--other-services", options.otherServices),
    ...(options.allowAws === true ? ["--allow-aws"] : []),
    ...(options.lenientTables === true ? ["--lenient-tables"] : []),
    ...(options.rejectGet === true ? ["--reject-get"] : []),
    ...(options.redirect === true ? ["--redirect"] : []),
    ...(setupEachRun === true ? ["--setup-each-run"] : []),
    ...(timeoutMs === undefined ? [] : ["--timeout", `${timeoutMs}ms`]),
    ...(suite === undefined ? [] : [suite ? "--suite" : "--script"]),
    ...each("--version-attribute", options.versionAttributes),
    ...each("--exact-attribute", options.exactAttributes),
    ...each("--ignore-output", options.ignoreOutput),
    ...each("--results", options.results),
    ...each("--test-code", options.testCode),
    "--",
    ...(typeof command === "string" ? [command] : command),
  ];
  return line(`explore ${words.map((word) => quoteWord(shell, word)).join(" ")}`, defaultData);
}

function progressLine({ print, columns }: CommandContext) {
  const erase = columns === undefined ? "" : "\r\u001b[K";
  const began = performance.now();
  let printedAt = -Infinity;
  return {
    clear: (): void => print(erase),
    show(state: ExploreProgress): void {
      const line = progressText(state);
      if (columns !== undefined) return print(`${erase}${line.slice(0, columns - 1)}`);
      const quietSince = state.phase === "search" ? printedAt : Math.max(began, printedAt);
      if (performance.now() - quietSince < progressEveryMs) return;
      printedAt = performance.now();
      print(`${line}\n`);
    },
  };
}
