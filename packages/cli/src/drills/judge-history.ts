// Runs `azimuth drill judge`: computes a verdict from the saved history of a drill, without a cluster. A drill file may
// supply other assertions and rules for ignoring findings.
import { join, resolve } from "node:path";
import { allHtml } from "@azimuth/drills/report/all/all-html.ts";
import { allJson, allJunit } from "@azimuth/drills/report/all/all-reports.ts";
import { judgeCallsHistory } from "@azimuth/drills/judge/all/all-result.ts";
import { headingText, rowText, summaryText } from "@azimuth/drills/report/all/all-text.ts";
import type { CallsHistory } from "@azimuth/drills/evidence/samples/calls-history.ts";
import { concealed, withoutSecrets } from "@azimuth/drills/evidence/conceal.ts";
import { verdictText } from "@azimuth/drills/report/report-text.ts";
import { buildVerdict } from "@azimuth/drills/judge/build-verdict.ts";
import { withDrill } from "@azimuth/drills/judge/other-drill.ts";
import type { History } from "@azimuth/drills/evidence/history.ts";
import { isCallsHistory, readHistory } from "@azimuth/drills/evidence/history-file.ts";
import { fileBytesMax, InputFileError } from "@azimuth/foundation/real-input-file.ts";
import { CommandError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";
import { projectSecrets } from "../project-secrets.ts";
import { findDrill } from "./drill-files.ts";
import { gzipLines } from "./gzip-lines.ts";
import {
  exitCodes,
  fileNameOf,
  historyExtension,
  keepEarlierVerdict,
  reportsFolder,
  withReports,
  writeFiles,
  writeReports,
} from "./report-files.ts";
import { withService } from "./service-options.ts";

export interface JudgeHistory {
  readonly file: string;
  /** The drill whose assertions and rules replace those of the history. */
  readonly drill: string | undefined;
  /** The folder for the reports; none are written without it. */
  readonly reports: string | undefined;
}

const historyLimits = { bytesMax: 8 * 2 ** 30, lineBytesMax: fileBytesMax.other };

/** Returns the exit code. */
export async function judgeHistory(context: CommandContext, command: JudgeHistory): Promise<number> {
  const { invocation, print } = context;
  const history = await readHistoryFile(resolve(invocation.folder, command.file));
  if (typeof history === "string") {
    throw new CommandError(
      `${command.file} cannot be judged: ${history}. A drill writes NAME.${historyExtension} ` + "beside its reports.",
    );
  }
  const other = command.drill === undefined ? undefined : findDrill(invocation.folder, command.drill, {});
  if (isCallsHistory(history)) {
    return reportCalls(context, command, other === undefined ? history : { ...history, ignore: other.ignore ?? [] });
  }
  const { assertions, serviceAssertions, ignore } = other ?? history.drill;
  const drill =
    other === undefined ? history.drill : withService({ ...history.drill, assertions, serviceAssertions, ignore }, {});
  // Earlier versions left some secrets in a history.
  const verdict = withoutSecrets(buildVerdict(withDrill(history, drill)), projectSecrets(context, { drill }));
  print(verdictText(verdict, context));
  if (command.reports !== undefined) {
    await withReports(join(reportsFolder(context, command.reports), fileNameOf(drill.name)), {}, (path) => {
      keepEarlierVerdict(path);
      print(`Report: ${invocation.shown(writeReports(context, path, verdict))}\n`);
    });
  }
  return exitCodes[verdict.outcome];
}

/** Returns the exit code. */
async function reportCalls(context: CommandContext, { reports }: JudgeHistory, history: CallsHistory): Promise<number> {
  const all = concealed(judgeCallsHistory(history), projectSecrets(context));
  const rows = all.scenarios.map((result) => rowText(result, context));
  context.print([headingText, ...rows, summaryText(all, context)].join("\n"));
  if (reports !== undefined) {
    await withReports(join(reportsFolder(context, reports), history.kind), {}, (path) => {
      keepEarlierVerdict(path);
      writeFiles(context, path, { html: allHtml(all), xml: allJunit(all), json: jsonText(allJson(all)) });
      context.print(`Report: ${context.invocation.shown(`${path}.html`)}\n`);
    });
  }
  return exitCodes[all.outcome];
}

/** Returns a clause if the file is no history. */
export async function readHistoryFile(path: string): Promise<History | CallsHistory | string> {
  try {
    return await readHistory(gzipLines(path, historyLimits));
  } catch (error) {
    if (error instanceof InputFileError) return error.message;
    const { code = "" } = error as NodeJS.ErrnoException;
    return code.startsWith("Z_") ? "it is not the whole history of a drill" : `it cannot be read (${code})`;
  }
}
