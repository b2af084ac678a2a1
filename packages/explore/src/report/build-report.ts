// Assembles the report of a search: its outcome, which calls were tried with which faults, and which random values were
// left out of the comparison (masked).
import { isItemCall } from "../calls/call.ts";
import { describeCall } from "../calls/describe-call.ts";
import type { ExploreAttempt, ExploreFinding, ExploreReport } from "../explore-types.ts";
import { planId } from "../faults/fault-catalog.ts";
import { callsMax } from "../sandbox/call-log.ts";
import type { Baseline } from "../search/baseline.ts";
import type { Search } from "../search/search.ts";

export function outcomeOf(
  findings: readonly ExploreFinding[], error: string | null,
): Pick<ExploreReport, "outcome" | "exitCode"> {
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  if (open.some(({ level }) => level === "violation")) return { outcome: "violations", exitCode: 1 };
  if (open.length > 0) return { outcome: "differences", exitCode: 3 };
  return error === null ? { outcome: "passed", exitCode: 0 } : { outcome: "error", exitCode: 2 };
}

/** `pending` is the reason for the runs that the search did not reach. */
export function coverageOf({ baseline, planned, attempts }: Search, pending: string): ExploreReport["coverage"] {
  const runsByCall = Map.groupBy(planned, ({ call }) => call);
  return baseline.profile.sample.execution.calls.filter(isItemCall).map((call) => ({
    call: describeCall(call),
    attempts: (runsByCall.get(call) ?? []).map((run): ExploreAttempt => attempts.get(run) ?? {
      id: planId({ faults: run.faults, isSerial: false }), faults: run.faults.map(({ kind }) => kind),
      result: "untested", reason: run.omitted ?? pending,
    }),
  }));
}

export function maskedOf({ data, output, profile }: Baseline): readonly string[] {
  const paths =
    data.masks.maskedPaths.map((path) => (path.endsWith("{}") ? `the names in ${path.slice(0, -2)}` : path));
  return [...paths, ...(output.isMasked && !profile.isTestSuite ? ["words of the output"] : [])];
}

export function notesOf(baseline: Baseline, hasCheck: boolean): readonly string[] {
  const { mode, naming, concurrency: { workers }, isSerial, isTestSuite, isCheckInvariant, sample } = baseline.profile;
  const notes: readonly (readonly [boolean, string])[] = [
    [isTestSuite, "The command is a test suite: its output is not compared, and it is not killed."],
    [naming === "schema", "Table names differ between runs, so tables are identified by their key schema."],
    [mode.runsSetup, "The setup ran before every run."],
    [!mode.removesExpired, "The command fails if expired items are removed immediately, so no run removed them."],
    [isSerial, `The command makes up to ${workers} calls concurrently. Its legal outcomes come from running its ` +
      "workers one after the other."],
    [workers > 1 && !isSerial, "The command's workers cannot run one after the other, so a race in its clean runs " +
      "counts as legal."],
    [!baseline.data.isExact, "The items differ between clean runs in more than single values, so only their common " +
      "part was compared."],
    [!isTestSuite && !baseline.isRepeatable, "A second run of the command is a new operation, so the data after a " +
      "failure was only searched for half-done work. A --check that states your invariant checks it fully."],
    [hasCheck && !isCheckInvariant, "The check fails before the command has run, so it was run only after the " +
      "command had succeeded."],
    [sample.execution.otherRequests > 0,
      "Calls of other AWS services received no faults, and their state was not reset."],
    [sample.execution.calls.length >= callsMax, `Only the first ${callsMax} calls were considered.`],
  ];
  return notes.filter(([applies]) => applies).map(([, note]) => note);
}
