// Grades a student's program by a fault search with known correct outcomes. Each scenario of the exercise is played
// without a fault, and then again with one fault at one of the calls that the program made.
//
// A program fails only for a reply or an item that its task forbids. If the grader or its cluster fails, there is no
// grade.
import { TemporaryFolderError } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { ExerciseName } from "@azimuth/harness/exercise-catalog.ts";
import { refusalText } from "@azimuth/harness/guard/diagnosis.ts";
import { GuardError } from "@azimuth/harness/guard/guard.ts";
import type { ProgramSpec } from "@azimuth/harness/programs/program.ts";
import { ExploreError, SearchStopped } from "../explore-error.ts";
import type { Exercise, Scenario } from "./exercise.ts";
import { planFaults, planSecondFaults } from "./plan-trials.ts";
import { bulkImport } from "./scenarios/bulk-import.ts";
import { lease } from "./scenarios/lease.ts";
import { orderService } from "./scenarios/order-service.ts";
import { pagedReport } from "./scenarios/paged-report.ts";
import { payment } from "./scenarios/payment.ts";
import { seat } from "./scenarios/seat.ts";
import { streamConsumer } from "./scenarios/stream-consumer.ts";
import { uniqueName } from "./scenarios/unique-name.ts";
import { Testbed, type TestbedDeps } from "./testbed.ts";
import { Trial, type TrialFault } from "./trial.ts";
import { InconclusivePlay, SuspectedViolation, Violation } from "./violation.ts";

export interface GradeDeps extends TestbedDeps {
  readonly random: Random;
}

export interface GradeRequest {
  readonly name: ExerciseName;
  readonly program: ProgramSpec;
  /** Whether the remaining scenarios are played after one has failed, unless the first failed without a fault. */
  readonly keepsGoing: boolean;
  onResult(result: ScenarioResult): void;
}

export interface Grade {
  readonly name: ExerciseName;
  readonly outcome: "passed" | "failed" | "none";
  /** Why the grading ended early without the program's fault. */
  readonly error: string | undefined;
  readonly results: readonly ScenarioResult[];
  readonly durationMs: number;
}

export type ScenarioResult = { readonly name: string } &
  /** `inconclusive` counts the further plays that showed nothing about the program. */
  (
    | { readonly kind: "passed"; readonly faults: number; readonly inconclusive?: number }
    | { readonly kind: "failed"; readonly failure: Failure }
    | { readonly kind: "skipped" }
  );

export interface Failure {
  readonly message: string;
  /** The kinds or descriptions of the faults that were injected. */
  readonly faults: readonly string[];
  readonly transcript: readonly string[];
  /** The last lines that each worker logged. */
  readonly outputs: readonly string[];
}

export const exercises: Readonly<Record<ExerciseName, Exercise>> = {
  "bulk-import": bulkImport,
  "paged-report": pagedReport,
  payment,
  "unique-name": uniqueName,
  "order-service": orderService,
  lease,
  "stream-consumer": streamConsumer,
  seat,
};

export async function grade(
  deps: GradeDeps,
  { name, program, keepsGoing, onResult }: GradeRequest,
  exercise = exercises[name],
): Promise<Grade> {
  const [began, results] = [deps.clock.now(), [] as ScenarioResult[]];
  let [testbed, error]: [Testbed | undefined, string | undefined] = [undefined, undefined];
  try {
    testbed = await Testbed.open(deps, exercise, program);
    for (const scenario of exercise.scenarios) {
      const result = await search(deps, testbed, scenario);
      results.push(result);
      onResult(result);
      if (result.kind !== "failed") continue;
      // A program that does not work at all, such as a constant reply, would pass a later scenario by accident.
      const isBroken = results.length === 1 && result.failure.faults.length === 0;
      if (isBroken || !keepsGoing) break;
    }
  } catch (thrown) {
    const isExpected =
      thrown instanceof ExploreError || thrown instanceof GuardError || thrown instanceof TemporaryFolderError;
    error = deps.stopping.isOver
      ? "The check was interrupted."
      : isExpected
        ? thrown.message
        : `The grader failed: ${(thrown as Error).stack ?? thrown}`;
  } finally {
    await testbed?.close();
  }
  const hasFailed = results.some(({ kind }) => kind === "failed");
  if (!hasFailed && !results.some((result) => result.kind === "passed" && result.faults > 0)) {
    error ??= "No fault applied to any call of the program.";
  }
  const skipped = exercise.scenarios
    .slice(results.length)
    .map((each): ScenarioResult => ({ name: each.name, kind: "skipped" }));
  const outcome = hasFailed ? "failed" : error === undefined ? "passed" : "none";
  return { name, outcome, error, results: [...results, ...skipped], durationMs: deps.clock.now() - began };
}

/** Stops at the first play that fails. */
async function search(deps: GradeDeps, testbed: Testbed, scenario: Scenario): Promise<ScenarioResult> {
  const { name } = scenario;
  const plans: (readonly TrialFault[])[] = [[]];
  let [clean, faults, inconclusive]: [Trial | undefined, number, number] = [undefined, 0, 0];
  for (const plan of plans) {
    let played = await play(deps, testbed, scenario, plan);
    if (played.violation instanceof SuspectedViolation) played = await play(deps, testbed, scenario, plan);
    const { trial, violation, isInconclusive } = played;
    if (violation !== undefined) return { name, kind: "failed", failure: failureOf(trial, violation) };
    if (isInconclusive === true) inconclusive++;
    else if (trial.injected.size > 0 && plan.every((fault) => trial.injected.has(fault))) faults++;
    const [first, second] = plan;
    clean ??= trial;
    if (first === undefined) plans.push(...planFaults(scenario.faults, clean).map((fault) => [fault]));
    else if (second === undefined) {
      plans.push(...planSecondFaults(scenario.faults, first, { clean, faulty: trial }).map((fault) => [first, fault]));
    }
  }
  if (inconclusive > 0 && faults === 0) {
    throw new ExploreError(
      `The scenario "${name}" has no result: whenever the calls of worker 2 were sent again, ` +
        "they got other responses.",
    );
  }
  return { name, kind: "passed", faults, ...(inconclusive > 0 && { inconclusive }) };
}

async function play(deps: GradeDeps, testbed: Testbed, scenario: Scenario, plan: readonly TrialFault[]) {
  if (deps.stopping.isOver) throw new SearchStopped();
  for (const { worker } of testbed.stations) worker.takeOutput();
  const trial = new Trial(deps, testbed, plan);
  try {
    await scenario.play(trial);
    return { trial, violation: undefined };
  } catch (error) {
    if (error instanceof InconclusivePlay) return { trial, violation: undefined, isInconclusive: true };
    if (!(error instanceof Violation) || deps.stopping.isOver) throw error;
    if (!testbed.hasUndoneRequest) return { trial, violation: error };
    // A correct worker may remember a request that was undone, so new processes must repeat the violation.
    for (const { worker } of testbed.stations) worker.kill();
    return { trial, violation: new SuspectedViolation(error.message) };
  }
}

function failureOf({ injected, transcript, testbed: { stations } }: Trial, { message }: Violation): Failure {
  const hosts = [...new Set(stations.flatMap(({ guard }) => guard.takeEvents().refusedHosts))];
  return {
    message: hosts.length === 0 ? message : `${message} ${refusalText(hosts)}`,
    faults: [...injected].map((fault) => (typeof fault === "string" ? fault : fault.kind)),
    transcript: transcript.lines(),
    outputs: stations.map(({ worker }) => worker.takeOutput()),
  };
}
