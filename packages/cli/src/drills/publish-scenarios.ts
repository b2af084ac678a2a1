// Shows `azimuth drill all` in the console as one drill, with its problems and a row for each scenario. A problem is
// there, with a report that has its evidence, as soon as its first scenario has ended.
import { reportLengthMax } from "@azimuth/console/drill-archive.ts";
import { problemViewOf, type DrillResults } from "@azimuth/console/drill-results.ts";
import type { DrillView } from "@azimuth/console/drill-view.ts";
import { allHtml } from "@azimuth/drills/report/all/all-html.ts";
import { headlineOf, rowOf } from "@azimuth/drills/report/all/all-overview.ts";
import type { AllResult } from "@azimuth/drills/judge/all/all-result.ts";
import { capacityLinesOfAll, cellsOf, stateOf, tallyOf } from "@azimuth/drills/report/all/all-wording.ts";
import { rateText } from "@azimuth/drills/judge/all/rates.ts";
import type { ScenarioRow } from "@azimuth/drills/report/all/scenario-row.ts";
import type { Scenario } from "@azimuth/drills/spec/scenarios.ts";
import type { CallsRun } from "@azimuth/drills/run/calls/run-calls.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { showListed, type ShowOptions } from "@azimuth/drills/report/problems/shown-problem.ts";
import type { RunningDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { shortened } from "@azimuth/harness/data/item.ts";
import { scenarioTitle } from "./drill-files.ts";
import { Publisher, type ConsoleAddress, type PublisherDeps } from "./publish-drill.ts";

type Running = Pick<RunningDrill, "liveReport"> & Partial<Pick<RunningDrill, "events"> & Pick<CallsRun, "message">>;

const scenarioMs = 20_000;
/** A sentence may quote a service's output, and the console's requests are small. */
const sentenceLengthMax = 300;

export class ScenarioPublisher {
  readonly #clock: PublisherDeps["clock"];
  readonly #publisher: Publisher;
  readonly #began: number;
  readonly #service: string;
  readonly #options: ShowOptions;
  readonly #stages: { title: string; began?: number; ended?: number }[];
  #current: { readonly position: number; readonly running: Running } | undefined;
  #result: AllResult | undefined;

  constructor(deps: PublisherDeps, address: ConsoleAddress, chosen: readonly Scenario[], drill: Drill) {
    this.#clock = deps.clock;
    this.#began = deps.clock.wallNow();
    // A command or an address may have credentials, which only a result is free of.
    this.#service = drill.service?.name ?? drill.service?.compose ?? "";
    this.#options = { hasCommands: address.drillId === undefined };
    this.#stages = chosen.map((each) => ({ title: scenarioTitle(each) }));
    this.#publisher = new Publisher(deps, address, {
      viewOf: (identity) => this.#viewOf(identity, false),
      liveReport: () => this.#current?.running.liveReport?.(),
      hasOwnInstances: drill.service?.run !== undefined,
    });
  }

  begin(position: number, { description }: Pick<Drill, "description">, running: Running): void {
    this.#current = { position, running };
    this.#stages[position] = { title: description, began: this.#clock.wallNow() };
  }

  /** `result` has the scenarios so far. */
  update(result: AllResult): void {
    this.#result = result;
    Object.assign(this.#stages[result.scenarios.length - 1] ?? {}, { ended: this.#clock.wallNow() });
    const isLast = result.scenarios.length === this.#stages.length;
    if (!isLast && result.scenarios.at(-1)?.untested === undefined && result.problems.length > 0) {
      void this.#publisher.sendReport(this.#reportOf(result));
    }
  }

  finish(result: AllResult): Promise<void> {
    this.#result = result;
    return this.#publisher.finish({ viewOf: (identity) => this.#viewOf(identity, true), html: this.#reportOf(result) });
  }

  close(): void {
    this.#publisher.close();
  }

  #reportOf(all: AllResult): string {
    const options = { ...this.#options, waiting: this.#stages.slice(all.scenarios.length).map(({ title }) => title) };
    const html = allHtml(all, options);
    return html.length <= reportLengthMax ? html : allHtml(all, { ...options, isBrief: true });
  }

  #viewOf(identity: Pick<DrillView, "id" | "source">, isDone: boolean): DrillView {
    const [now, all] = [this.#clock.wallNow(), this.#result];
    const { position = 0, running } = this.#current ?? {};
    const messages = running?.events?.flatMap(({ event }) => (event.kind === "second" ? [] : event.message));
    const message = running?.message ?? messages?.at(-1) ?? this.#stages[position]?.title ?? "";
    const rate = all && rateText(all);
    const left = this.#stages.filter(({ ended }) => ended === undefined).length;
    return {
      ...identity,
      name: "all",
      description: "Every scenario runs in turn on the service.",
      isByHand: false,
      load: null,
      phase: isDone ? "done" : "faults",
      began: this.#began,
      until: (all?.ended ?? this.#began) + left * scenarioMs,
      outcome: isDone ? (all?.outcome ?? null) : null,
      sentence:
        isDone && all
          ? `Scenarios: ${tallyOf(all)}.${rate ? ` They ran at ${rate}.` : ""}`
          : `${position + 1} of ${this.#stages.length}: ${firstLine(message)}`,
      stages: this.#stages.map(({ title, began, ended }) => ({
        title,
        state: ended !== undefined ? "done" : began === undefined ? "waiting" : "running",
        elapsedMs: began === undefined ? 0 : (ended ?? now) - began,
        plannedMs: scenarioMs,
      })),
      findings: all === undefined ? [] : findingsOf(all),
      results: this.#resultsOf(isDone),
    };
  }

  #resultsOf(isDone: boolean): DrillResults {
    const all = this.#result;
    const ended = all?.scenarios.map((result) => rowOf(all, result)) ?? [];
    const rest = this.#stages.slice(ended.length).map(({ title, began }): ScenarioRow => ({
      title,
      state: began === undefined ? "waiting" : "running",
      problems: [],
      reason: "",
    }));
    return {
      service: firstLine(all?.service ?? this.#service),
      headline: headlineOf(all ?? { problems: [], scenarios: [], outcome: "none" }, !isDone),
      problems: showListed(all?.problems ?? [], this.#options).map(problemViewOf),
      omitted: 0,
      capacity: capacityLinesOfAll(all ?? { scenarios: [] }),
      scenarios: [...ended.map((row) => ({ ...row, reason: firstLine(row.reason) })), ...rest],
    };
  }
}

function firstLine(text: string): string {
  const [line = ""] = text.split("\n");
  return shortened(line, sentenceLengthMax);
}

/** Returns a sentence for each scenario, for clients of the control API. The failed ones come first. */
function findingsOf({ scenarios }: AllResult): DrillView["findings"] {
  return scenarios
    .map(
      (result) =>
        ({
          tone: stateOf(result) === "failed" ? "bad" : stateOf(result) === "passed" ? "good" : "plain",
          sentence: firstLine(`${result.title}: ${cellsOf(result).at(-1)}`),
        }) as const,
    )
    .sort((one, other) => Number(other.tone === "bad") - Number(one.tone === "bad"));
}
