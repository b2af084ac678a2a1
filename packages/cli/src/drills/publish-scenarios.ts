// Shows `azimuth drill all` in the console as one drill, with a stage and a line of results for each scenario. A failed
// scenario has its reasons there as soon as it has ended.
import type { DrillView } from "@azimuth/console/drill-view.ts";
import { allHtml } from "@azimuth/drills/all/all-html.ts";
import { cellsOf, detailsOf, stateOf, tallyOf, type AllResult } from "@azimuth/drills/all/all-wording.ts";
import { fillIn, type Scenario } from "@azimuth/drills/all/scenarios.ts";
import type { Drill } from "@azimuth/drills/drill.ts";
import type { DrillDeps } from "@azimuth/drills/drill-deps.ts";
import type { RunningDrill } from "@azimuth/drills/run-drill.ts";
import { readScenario } from "./drill-files.ts";
import { Publisher, type ConsoleAddress } from "./publish-drill.ts";

const scenarioMs = 20_000;
/** The console accepts 64 KB in one request. */
const explainedMax = 4;
const sentenceLengthMax = 600;

export class ScenarioPublisher {
  readonly #clock: DrillDeps["clock"];
  readonly #publisher: Publisher;
  readonly #began: number;
  readonly #stages: { title: string; began?: number; ended?: number }[];
  #current: { readonly position: number; readonly running: RunningDrill } | undefined;
  #result: AllResult | undefined;

  constructor(deps: DrillDeps, address: ConsoleAddress, chosen: readonly Scenario[], drill: Drill) {
    this.#clock = deps.clock;
    this.#began = deps.clock.wallNow();
    this.#stages = chosen.map((each) =>
      ({ title: fillIn(readScenario(each.file).description, { ...each, zone: each.zone ?? "A zone" }) }));
    this.#publisher = new Publisher(deps, address, {
      viewOf: (identity) => this.#viewOf(identity, false), liveReport: () => this.#current?.running.liveReport?.(),
      hasOwnInstances: drill.service?.run !== undefined,
    });
  }

  begin(position: number, { description }: Drill, running: RunningDrill): void {
    this.#current = { position, running };
    this.#stages[position] = { title: description, began: this.#clock.wallNow() };
  }

  /** `result` has the scenarios so far. */
  update(result: AllResult): void {
    this.#result = result;
    Object.assign(this.#stages[result.scenarios.length - 1] ?? {}, { ended: this.#clock.wallNow() });
    if (result.scenarios.some((each) => stateOf(each) === "failed")) void this.#publisher.sendReport(allHtml(result));
  }

  finish(result: AllResult, html: string): Promise<void> {
    this.#result = result;
    return this.#publisher.finish({ viewOf: (identity) => this.#viewOf(identity, true), html });
  }

  close(): void {
    this.#publisher.close();
  }

  #viewOf(identity: Pick<DrillView, "id" | "source">, isDone: boolean): DrillView {
    const [now, all] = [this.#clock.wallNow(), this.#result];
    const { position = 0, running } = this.#current ?? {};
    const messages = running?.events.flatMap(({ event }) => (event.kind === "second" ? [] : event.message));
    const message = messages?.at(-1) ?? this.#stages[position]?.title ?? "";
    const left = this.#stages.filter(({ ended }) => ended === undefined).length;
    return {
      ...identity, name: "all", description: "Every scenario runs in turn on the service.", isByHand: false, load: null,
      phase: isDone ? "done" : "faults", began: this.#began, until: (all?.ended ?? this.#began) + left * scenarioMs,
      outcome: isDone ? all?.outcome ?? null : null,
      sentence: isDone && all ? `${tallyOf(all)}.`
        : `${position + 1} of ${this.#stages.length}: ${message.split("\n")[0]}`,
      stages: this.#stages.map(({ title, began, ended }) => ({
        title, state: ended !== undefined ? "done" : began === undefined ? "waiting" : "running",
        elapsedMs: began === undefined ? 0 : (ended ?? now) - began, plannedMs: scenarioMs,
      })),
      findings: all === undefined ? [] : findingsOf(all),
    };
  }
}

/** The failed scenarios come first. */
function findingsOf(all: AllResult): DrillView["findings"] {
  const failed = all.scenarios.filter((result) => stateOf(result) === "failed");
  return [...failed, ...all.scenarios.filter((result) => !failed.includes(result))].flatMap((result, position) => {
    const tone = stateOf(result) === "failed" ? "bad" : stateOf(result) === "passed" ? "good" : "plain";
    const details = tone === "good" || position >= explainedMax ? [] : detailsOf(all, result);
    return [
      { tone, sentence: `${result.title}: ${cellsOf(result).at(-1)}` } as const,
      ...details.filter(([label]) => label !== "Repeat" && label !== "Expected")
        .map((line) => ({ tone: "plain" as const, sentence: line.join(": ").slice(0, sentenceLengthMax) })),
    ];
  });
}
