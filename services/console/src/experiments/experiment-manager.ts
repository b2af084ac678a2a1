// Serves the Experiments page. An experiment is a built-in file or a user's own, and runs on a simulated cluster. One
// runs at a time, for all visitors. The latest reports are kept. The id of a report is the time at which it was
// written, so no later report has it, even after the history is lost.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { failure, type HttpReply, type Reply } from "@azimuth/operator/http.ts";
import { Archive, type ArchiveFormat } from "../history/archive.ts";
import type { HistoryStore } from "../history/history-store.ts";
import type { ExperimentProgress } from "./command-protocol.ts";

export interface ExperimentText {
  /** The name in the file, or else the one in the request. */
  readonly name: string;
  readonly text: string;
}

export interface ExperimentDeps {
  readonly builtIn: () => readonly ExperimentText[];
  readonly simulate: SimulateCommand;
}

/** Starts `azimuth simulate` on a file with that text. */
export type SimulateCommand = (text: string, onProgress: (progress: ExperimentProgress) => void) => RunningCommand;

export interface RunningCommand {
  /** The result, which never rejects. */
  readonly result: Promise<CommandResult>;
  /** Makes the command report the finished runs. */
  stop(): void;
}

export type CommandResult =
  | { readonly kind: "report"; readonly fileByExtension: ReadonlyMap<string, Uint8Array> }
  | { readonly kind: "error"; readonly error: string };

export interface ExperimentsView {
  /** `planned` is 0 until the command has accepted the file. */
  readonly running: (ExperimentText & ExperimentProgress & { readonly isStopping?: true }) | undefined;
  /** The latest experiment, if it ended without a report. */
  readonly failed: (ExperimentText & { readonly error: string }) | undefined;
  /** The reports, oldest first. Several can have the same name. */
  readonly reports: readonly ListedReport[];
  /** A sentence that says for how long the console keeps the reports. */
  readonly retention: string;
}

interface ListedReport extends ExperimentText {
  readonly id: number;
  /** Absent in the reports of versions up to 0.8, whose ids count from 1. */
  readonly ended?: number | undefined;
}

interface Report extends ListedReport {
  readonly fileByExtension: ReadonlyMap<string, Uint8Array>;
}

interface SavedReport extends Omit<Report, "fileByExtension"> {
  readonly files: readonly (readonly [extension: string, text: string])[];
}

const nameLengthMax = 200;
const reportsMax = 100;
/** The size beyond which reports are dropped, oldest first. The latest one always stays. */
const keptBytesMax = 32 * 2 ** 20;
const contentTypes: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  json: "application/json",
  csv: "text/csv; charset=utf-8",
  "series.csv": "text/csv; charset=utf-8",
};
/** A report has inline styles and no script, and only the console's page may show it in a frame. */
const reportHeaders = {
  "content-security-policy":
    "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'self'; " +
    "base-uri 'none'; form-action 'none'",
};
const format: ArchiveFormat<Report, SavedReport> = {
  prefix: "experiment-",
  idOf: ({ id }) => String(id),
  isOverLimit: (reports) => reports.length > reportsMax || bytesOf(reports) > keptBytesMax,
  encode: ({ fileByExtension, ...report }) => ({
    ...report,
    files: [...fileByExtension].map(([extension, bytes]) => [extension, Buffer.from(bytes).toString()]),
  }),
  decode: ({ files, ...report }) => ({
    ...report,
    fileByExtension: new Map(files.map(([extension, text]) => [extension, Buffer.from(text)])),
  }),
};

interface ReportDeps {
  readonly clock: Pick<Clock, "wallNow">;
  readonly history?: HistoryStore | undefined;
}

export class ExperimentManager {
  readonly #clock: ReportDeps["clock"];
  readonly #deps: ExperimentDeps | undefined;
  #command: RunningCommand | undefined;
  #running: ExperimentsView["running"];
  #failed: ExperimentsView["failed"];
  readonly #reports: Archive<Report, SavedReport>;

  constructor(deps: ExperimentDeps | undefined, { clock, history }: ReportDeps) {
    this.#clock = clock;
    this.#deps = deps;
    this.#reports = new Archive(format, history);
  }

  async list() {
    const { readForm } = await import("./experiment-form.ts");
    const experiments = (this.#deps?.builtIn() ?? []).map(({ name, text }) => ({
      name,
      text,
      question: readForm(text).question,
    }));
    return { status: 200, body: { experiments } };
  }

  async form({ text }: Pick<ExperimentText, "text">) {
    const { readForm } = await import("./experiment-form.ts");
    return { status: 200, body: readForm(text) };
  }

  view(): HttpReply<ExperimentsView> {
    const reports = this.#reports.entries.map(({ id, name, text, ended }) => ({ id, name, text, ended }));
    const body: ExperimentsView = { running: this.#running, failed: this.#failed, reports, retention: this.#retention };
    return { status: 200, body };
  }

  get #retention(): string {
    return this.#reports.retentionOf(
      `the last ${reportsMax} reports of experiments, up to ${keptBytesMax / 2 ** 20} MB`,
    );
  }

  async start({
    name: given = "",
    text,
  }: {
    readonly name?: string;
    readonly text: string;
  }): Promise<Reply<ExperimentsView>> {
    const { readForm } = await import("./experiment-form.ts");
    // The command says what is wrong with a file whose name cannot be read.
    const name = readForm(text).name || given;
    if (name === "" || name.length > nameLengthMax) {
      return failure(400, `An experiment needs a "name" of at most ${nameLengthMax} characters.`);
    }
    if (this.#deps === undefined) return failure(400, "This console runs no experiments.");
    if (this.#running !== undefined) return failure(409, `The experiment ${this.#running.name} is still running.`);
    this.#failed = undefined;
    this.#running = { name, text, finished: 0, planned: 0 };
    this.#command = this.#deps.simulate(text, (progress) => (this.#running &&= { ...this.#running, ...progress }));
    void this.#command.result.then((result) => this.#finish({ name, text }, result));
    return this.view();
  }

  stop(): HttpReply<ExperimentsView> {
    this.#command?.stop();
    this.#running &&= { ...this.#running, isStopping: true };
    return this.view();
  }

  /** `file` is a report's id with an extension, such as "3.csv". */
  report(file: string): Reply<Uint8Array> {
    const [, id = "", extension = ""] = /^(\d+)\.(.+)$/.exec(file) ?? [];
    const body = this.#reports.get(id)?.fileByExtension.get(extension);
    if (body === undefined) return failure(404, `There is no such report. ${this.#retention}`);
    return { status: 200, body, contentType: contentTypes[extension], headers: reportHeaders };
  }

  #finish(experiment: ExperimentText, result: CommandResult): void {
    this.#command = undefined;
    this.#running = undefined;
    if (result.kind === "error") {
      this.#failed = { ...experiment, error: result.error };
      return;
    }
    const ended = Math.floor(this.#clock.wallNow());
    const id = Math.max(ended, (this.#reports.entries.at(-1)?.id ?? 0) + 1);
    this.#reports.save({ ...experiment, id, ended, fileByExtension: result.fileByExtension });
  }
}

function bytesOf(reports: readonly Report[]): number {
  return reports.flatMap((report) => [...report.fileByExtension.values()]).reduce((sum, file) => sum + file.length, 0);
}
