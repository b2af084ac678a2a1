// Computes the result of the scenario `calls` from its history. It is a pure function, which the run itself and
// `azimuth drill judge` share.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { stoppedText } from "../../evidence/no-verdict.ts";
import type { CallsHistory, LostInstance } from "../../evidence/samples/calls-history.ts";
import { findHigherVersions } from "../../measure/samples/compare-items.ts";
import { deadServerAdvice } from "../../measure/users/absent-instances.ts";
import { countsUnderOverload } from "../../rules/apply-rules.ts";
import { stalledPercentMax } from "../../spec/thresholds.ts";
import { outputExcerpt } from "../problems/output-excerpt.ts";
import { CallFindings } from "./call-findings.ts";
import type { CallsResult } from "./calls-result.ts";

/** A caller that knows which trials have no finding may leave them out of `trials`. */
export function judgeCalls(history: CallsHistory, trials = history.trials): CallsResult {
  const findings = new CallFindings(history, () => history);
  for (const trial of trials) findings.addTrial(trial);
  for (const trial of history.lateWrites) findings.addLateWrites(trial);
  const { seed, durationMs, progress, lostInstance, isStopped } = history;
  const { problems, warnings, undecided, unrepeated } = findings;
  let result: CallsResult = { problems, warnings, ...progress, seed, durationMs };
  if (undecided.length > 0) result = { ...result, undecided };
  const higherVersions = higherVersionsIn(history);
  if (higherVersions.length > 0) result = { ...result, higherVersions };
  if (unrepeated !== undefined) result = { gap: { message: unrepeated }, ...result };
  if (lostInstance !== undefined) result = withLostInstance(result, lostInstance);
  if (progress.routes.length > 0) result = withOverload(result, history.machine);
  if (history.interference !== undefined) result = withInterference(result, history.interference);
  return isStopped ? { ...result, gap: { message: stoppedText } } : result;
}

/** Leaves out the races of two users, whose items are not compared. */
function higherVersionsIn({ trials }: CallsHistory): readonly string[] {
  const names = trials
    .filter(({ rival }) => rival?.kind !== "user" && rival?.kind !== "claim")
    .flatMap(({ references, sample }) => findHigherVersions(references, sample));
  return [...new Set(names)].sort();
}

/** Interference may have caused any problem or gap. A run that has neither still passes. */
function withInterference({ undecided, ...result }: CallsResult, message: string): CallsResult {
  const isClean = result.problems.length === 0 && undecided === undefined && result.gap === undefined;
  return isClean
    ? { ...result, warnings: [...result.warnings, message] }
    : { ...result, problems: [], warnings: [], gap: { message } };
}

/** A lost instance explains why routes were not checked. If all were, only a dead server prevents a pass. */
function withLostInstance(result: CallsResult, lost: LostInstance): CallsResult {
  const excerpt = outputExcerpt(lost.output);
  const text = [
    `The command of ${lost.name} kept running, but its health check failed for ${durationText(lost.forMs)}: ` +
      `${lost.detail}.`,
    lost.hasDeadServer && deadServerAdvice,
    excerpt !== "" && `Its last output:\n${excerpt}`,
  ]
    .filter(Boolean)
    .join(" ");
  const { gap, warnings } = result;
  if (gap === undefined) {
    return lost.hasDeadServer ? { ...result, gap: { message: text } } : { ...result, warnings: [...warnings, text] };
  }
  return { ...result, gap: { ...gap, message: `${gap.message} ${text}` } };
}

/** On an overloaded machine only wrong data counts, and a route that has not worked is not the service's fault. */
function withOverload(checked: CallsResult, { stalledPercent, timeouts }: CallsHistory["machine"]): CallsResult {
  const { problems = [], doubtful = [] } = Object.groupBy(checked.problems, (problem) =>
    countsUnderOverload(problem) ? "problems" : "doubtful",
  );
  const open = [checked.gap?.message ?? [], doubtful.map(({ title }) => `"${title}" was not counted.`)].flat();
  const clause =
    stalledPercent > stalledPercentMax
      ? `Azimuth was stalled for ${Math.round(stalledPercent)}% of the time`
      : checked.gap && timeouts > 1 && `${timeouts} calls without a fault timed out in Azimuth`;
  if (!clause || open.length === 0) return checked;
  const message = `The machine was overloaded: ${clause}.`;
  return { ...checked, problems, gap: { message: [message, ...open].join(" "), limitedBy: "machine" } };
}
