// Finds a loop of the service that has ended during the faults although its process kept running: calls that recurred
// outside any request, and then never came again.
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { listText } from "../compare/comparison.ts";
import { missedIntervalsMin, recurringCallsMin } from "../thresholds.ts";
import type { CheckContext } from "../users/checks/check-context.ts";
import { exitedStates } from "../users/instance-activity.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import type { Diagnosis } from "./problem-kinds.ts";

/** Each instance may read a stream for itself, so one that stops is enough. */
export function findStoppedReader(context: CheckContext): Diagnosis | undefined {
  const polls = context.calls.all.filter(({ operation }) => operation === "GetRecords");
  const stopped = lastCallsOfEnded(context, Map.groupBy(polls, ({ instance }) => instance));
  const [first] = stopped;
  return first && {
    kind: "stopped-reader", subject: [serviceNameOf(first.instance ?? "")], places: [context.calls.placeOf(first)],
    detail: `${listText(stopped.map(({ instance }) => instance ?? "The service").sort())} stopped reading the stream` +
      `${first.hasFailed ? " after a failed GetRecords" : " during the fault"}.`,
    fix: "Catch errors inside the loop that reads the stream, wait briefly, and call `GetRecords` again with the " +
      "same iterator. If that has expired, get a new one after the last sequence number that was processed.",
  };
}

/** Work may move to another instance, so it has stopped only if no instance does it. */
export function findStoppedWorker(context: CheckContext): Diagnosis | undefined {
  const { calls } = context;
  const background = calls.all.filter((call) => calls.isBackground(call));
  const stopped = lastCallsOfEnded(context, Map.groupBy(background, ({ origin }) => origin));
  // The other calls of a loop follow from its poll.
  const call = stopped.find(({ isWrite }) => !isWrite) ?? stopped[0];
  return call && {
    kind: "stopped-worker", subject: [serviceNameOf(call.instance ?? "")], places: [calls.placeOf(call)],
    detail: `The recurring ${call.operation} on ${call.tables.join(", ")} never came again after the fault.`,
    fix: "The loop that makes this call has ended or hangs. Catch errors inside it, so that it goes on after a " +
      "short pause, and give its calls a timeout.",
  };
}

function lastCallsOfEnded(
  { times, impairments, calls }: CheckContext, loops: ReadonlyMap<unknown, readonly ProgramCall[]>,
): readonly ProgramCall[] {
  const watchedUntil = Math.max(times.ended, calls.all.at(-1)?.began ?? 0);
  return [...loops.values()].filter(({ length }) => length >= recurringCallsMin).flatMap((own) => {
    const [first, last] = [own[0] as ProgramCall, own.at(-1) as ProgramCall];
    const pauseMs = (missedIntervalsMin * (last.began - first.began)) / (own.length - 1);
    const since = { began: last.began, ended: watchedUntil };
    const hasExited = impairments.periodIn(last.instance, exitedStates, since) !== undefined;
    const hasEnded = last.ended + pauseMs > times.faultsBegan && last.began < times.faultsEnded &&
      times.faultsEnded + pauseMs < watchedUntil;
    return hasEnded && !hasExited ? last : [];
  });
}
