// Divides a drill into phases at the starts and ends of its steps. It measures the requests of a service's users if the
// drill has any, and otherwise the DynamoDB calls.
import { measurePhases, tallyOf, type Phase, type PhaseStep } from "@azimuth/runs/measures/phases.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { History } from "../evidence/history.ts";
import { findAwaitingRetry } from "../measure/calls/call-stats.ts";
import type { MeasuredCalls } from "./measure-calls.ts";

export interface DrillPhaseFigures extends Phase {
  /** Present if calls may be missing, because no router ran or one has taken its log with it. */
  readonly isIncomplete?: true;
}

export function judgePhases(
  run: History,
  { calls, lost, unserved, unanswered }: MeasuredCalls,
  userRequests: readonly UserRequest[] = [],
): readonly DrillPhaseFigures[] {
  if (userRequests.length > 0) {
    const tallies = userRequests.map((request) => tallyOf(request, request.failure === null));
    return measurePhases(tallies, stepsOf(run), run.times);
  }
  // A built-in load records its own calls that reached no router.
  const gaps = [...lost, ...(unanswered.length === 0 ? unserved : [])];
  const awaiting = findAwaitingRetry(calls, run.times.ended);
  const tallies = calls
    .filter((call) => !awaiting.has(call))
    .map((call) => tallyOf(call, call.outcome === "completed"));
  return measurePhases(tallies, stepsOf(run), run.times).map((phase) =>
    gaps.some(({ began, ended }) => began < phase.ended && ended > phase.began)
      ? { ...phase, isIncomplete: true }
      : phase,
  );
}

function stepsOf({ faults, observed }: History): readonly PhaseStep[] {
  return [
    ...faults.map(({ fault, began, ended, until, outside, operation }) => ({
      description: fault,
      began,
      ended: operation ? ended : outside === undefined ? until : outside.hasEnded ? ended : null,
    })),
    ...(observed?.nodeSteps ?? []).map(({ description, began }) => ({ description, began, ended: null })),
  ];
}
