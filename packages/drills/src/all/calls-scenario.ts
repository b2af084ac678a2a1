// The scenario `calls` among the others: where it can run, its result, and what it shows about the timed scenarios.
import { hasInstances, isGenerated } from "@azimuth/zonal-service/spec.ts";
import type { CallsResult } from "../calls/calls-result.ts";
import type { Drill } from "../drill.ts";
import { hasVerification } from "../service/service-drill.ts";
import { starvedStartSecondsMin } from "../thresholds.ts";
import { isIgnored, type ResultContext, type ScenarioResult } from "./scenario-result.ts";
import { callsScenario, callsTitle, type Scenario } from "./scenarios.ts";

interface CallsContext extends Pick<ResultContext, "isAccepted"> {
  /** A clause if no further scenario runs. */
  readonly skipped: string | undefined;
  run(): Promise<CallsResult>;
  stopService?(): Promise<void>;
  isInterrupted?(): boolean;
}

export async function runCallsScenario(drill: Drill, context: CallsContext): Promise<ScenarioResult> {
  const named = { only: callsScenario.name, title: callsTitle };
  const untested = context.skipped ?? findUnsupported(drill);
  if (untested !== undefined) return { ...named, untested };
  const calls = await runUpToTwice(context);
  const isEmpty = calls.runs === 0 && calls.problems.length === 0 && calls.gap === undefined;
  return {
    ...named, calls, untested: isEmpty ? "no request waits for a DynamoDB call" : undefined,
    accepted: calls.problems.filter((each) => context.isAccepted?.(each.key) || isIgnored(each, { drill }))
      .map(({ key }) => key),
  };
}

function findUnsupported({ service, traffic }: Drill): string | undefined {
  if (!hasInstances(service)) return "no fault reaches a service with `url`";
  return traffic !== undefined && isGenerated(traffic) ? undefined
    : "the requests of a traffic program cannot be sent one at a time";
}

async function runUpToTwice({ run, stopService, isInterrupted }: CallsContext): Promise<CallsResult> {
  const first = await run();
  if (!mayLackTime(first) || first.problems.length > 0 || isInterrupted?.()) return first;
  if (hasFailedStart(first)) await stopService?.();
  const second = await run();
  return { ...second, warnings: [`Its first attempt had no verdict. ${first.gap?.message}`, ...second.warnings] };
}

export function hasFailedStart({ gap, routes }: CallsResult): boolean {
  return gap !== undefined && routes.length === 0;
}

/** Whether an overloaded machine or a slow start may be why it has no verdict. */
export function mayLackTime(calls: CallsResult): boolean {
  if (calls.gap?.limitedBy === "application") return false;
  return hasFailedStart(calls) ? calls.durationMs >= 1_000 * starvedStartSecondsMin
    : calls.gap?.limitedBy === "machine";
}

/** Returns a clause if `calls` has seen all routes and workers, and none makes a call that the fault acts on. */
export function findMissingCall(
  { name }: Scenario, drill: Drill, earlier: readonly ScenarioResult[],
): string | undefined {
  const { operations, hasEventualReads } = earlier.find(({ calls }) => calls)?.calls ?? {};
  if (operations === undefined || operations.length === 0) return undefined;
  if (name === "partial-batches" && !operations.some((each) => each.startsWith("Batch"))) {
    return "no program sends a batch";
  }
  // That scenario also verifies each write at once at another instance, which finds a stale cache.
  return name === "stale-reads" && !hasEventualReads && !hasVerification(drill)
    ? "no read is eventually consistent" : undefined;
}
