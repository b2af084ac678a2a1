// Makes the reference runs of a command: the runs without faults that all others are compared with. A sequential
// program runs three times. A concurrent one runs with its workers one after the other in several orders, because its
// ordinary runs may already contain the race that is being sought.
import { sleep } from "@azimuth/harness/sleep.ts";
import { CallSites } from "../calls/call-sites.ts";
import { isItemCall, type TableNaming } from "@azimuth/problems/calls/call.ts";
import { overlapProbe, serialSchedule } from "../faults/scheduling.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import { Baseline, serialOrder, type Profile } from "./baseline.ts";
import { findConcurrency, measurePace } from "./concurrency.ts";
import { cleanRunError, runFirst, spreadMs, type FirstRun } from "./first-run.ts";
import { hasPassed, type Outcome, type Runner } from "./runner.ts";

export type Measured =
  | { readonly kind: "baseline"; readonly baseline: Baseline }
  /** The check passes before the command and fails after it, without any fault. */
  | { readonly kind: "violation"; readonly outcome: Outcome };

const referencesMin = 3;
const serialRunsMax = 6;

/** `second` is a further clean run, if one has been made. `isAnew` says that other runs have preceded `firstRun`. */
export async function measureBaseline(
  runner: Runner,
  firstRun: FirstRun,
  report: (activity: string) => void,
  second?: Outcome,
  isAnew = false,
): Promise<Measured> {
  const { clock, sandbox, settings } = runner;
  const { mode, began, outcome: first, isTestSuite, isCheckInvariant } = firstRun;
  const { calls, tests } = first.execution;
  report("looking for concurrent workers");
  await sandbox.reset(mode.runsSetup);
  const probed = await runner.execute(mode, {
    prepare: (session) => void (session.interceptors = [overlapProbe(clock, calls)]),
  });
  const naming = namingOf(first.execution, probed);
  const schedule = { naming, pace: measurePace(calls), concurrency: findConcurrency(probed.calls, naming) };
  const { workers } = schedule.concurrency;
  const serial: Outcome[] = [];
  for (let run = 0; workers > 1 && run < Math.min(serialRunsMax, 2 * workers); run++) {
    report(`serial order ${run + 1}`);
    const outcome = await runner.runClean(
      mode,
      (session) => void (session.interceptors = [serialSchedule(clock, session, serialOrder(schedule, run))]),
    );
    if (!hasPassed(outcome)) break;
    serial.push(outcome);
  }
  const isSerial = serial.length > referencesMin;
  const references = isSerial ? serial : [first, ...(second ? [second] : [])];
  while (references.length < referencesMin && references.every(hasPassed)) {
    report(`clean run ${references.length + 1}`);
    if (references.length === referencesMin - 1) await sleep(clock, began + spreadMs - clock.now());
    references.push(await runner.runClean(mode));
  }

  const failed = references.find((outcome) => !hasPassed(outcome));
  // Only the very first run could reach outside hosts, so that no refusal has caused its failure.
  if (failed === undefined || (failed === first && !isAnew)) sandbox.outside.tolerate();
  const hasOwnState = (hasPassed(first) && failed !== undefined) || (workers === 1 && !makeSameWrites(references));
  if (hasOwnState && settings.hasSetup && !mode.runsSetup) {
    return measureBaseline(runner, await runFirst(runner, { ...mode, runsSetup: true }), report, undefined, true);
  }
  if (failed !== undefined && mode.removesExpired && calls.some(({ followsExpiry }) => followsExpiry)) {
    return measureBaseline(runner, await runFirst(runner, { ...mode, removesExpired: false }), report, undefined, true);
  }
  if (failed === first && first.execution.code === 0 && isCheckInvariant) return { kind: "violation", outcome: first };
  if (failed !== undefined) throw cleanRunError(runner, failed, failed !== first);

  const sites = new CallSites(calls, tests.files, naming);
  const sample = hasPassed(first) ? first : (references[0] as Outcome);
  const { compare, hasService, copies } = settings;
  const profile: Profile = {
    ...compare,
    ...schedule,
    mode,
    hasService,
    copies,
    sites,
    isSerial,
    isTestSuite,
    isCheckInvariant,
    sample,
  };
  report("second run on the same data");
  const twice = isTestSuite || sandbox.tracker.hasDeletedOwnTable ? undefined : await runAgain(runner, profile);
  return { kind: "baseline", baseline: new Baseline(profile, references, twice, () => clock.wallNow()) };
}

/** Returns undefined if the command cannot start a second time, for example because it creates its tables. */
async function runAgain(runner: Runner, profile: Profile): Promise<Outcome | undefined> {
  const { mode, sample, isSerial } = profile;
  const execution = await runner.execute(mode, {
    deadline: (_session, began) => began + 5_000 + 5 * sample.execution.durationMs,
    prepare(session) {
      if (isSerial) session.interceptors = [serialSchedule(runner.clock, session, serialOrder(profile, 0))];
    },
  });
  const cannotStart = execution.code !== 0 && !execution.calls.some(isItemCall);
  return execution.hasHung || cannotStart ? undefined : runner.observe(mode, execution);
}

export function namingOf(one: Execution, other: Execution): TableNaming {
  const known = new Set(one.calls.flatMap(({ tableNames }) => tableNames));
  return other.calls.every(({ tableNames }) => tableNames.every((name) => known.has(name))) ? "name" : "schema";
}

/** A command that remembers its progress in a file writes less in its second run. */
function makeSameWrites(outcomes: readonly Outcome[]): boolean {
  const counts = outcomes.map(({ execution }) => execution.calls.filter(({ access }) => access === "write").length);
  return new Set(counts).size === 1;
}
