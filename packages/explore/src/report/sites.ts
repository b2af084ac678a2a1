// Sums up the attempts of a search for each call site, and adds the source code around it.
import type { ExploreAttempt, ExploreCall, ExploreReport, ExploreSite } from "../explore-types.ts";
import { isUnconfirmed } from "./wording.ts";

const linesAround = 4;
const lineLengthMax = 200;
/** Of the attempts with one fault, the first of these results stands for all. */
const precedence: readonly ExploreAttempt["result"][] =
  ["violation", "difference", "set-aside", "passed", "clean-failure", "untested"];

export function sitesOf(
  coverage: ExploreReport["coverage"], sourceLines: (file: string) => readonly string[],
): readonly ExploreSite[] {
  return [...Map.groupBy(coverage, ({ call }) => call.site?.id ?? call.title)].map(([id, own]): ExploreSite => {
    const first = own[0]?.call as ExploreCall;
    const { title, details, site: { file = null, line = null } = {} } = first;
    const attempts = own.flatMap((each) => each.attempts);
    const byKind = Map.groupBy(attempts.filter(({ isNeedless }) => !isNeedless), ({ faults }) => faults[0] ?? "hold");
    const faults = [...byKind].map(([kind, same]) => {
      const { result, reason } = same.reduce((best, each) => (rank(each) < rank(best) ? each : best));
      return { kind, result, reason };
    });
    const firstLine = Math.max(1, (line ?? 0) - linesAround);
    const lines = file === null ? [] : sourceLines(file).slice(firstLine - 1, (line ?? 0) + linesAround);
    return {
      id, file, line, title, details, calls: own.length, faults, result: resultOf(faults),
      source: lines.length === 0 ? null : { firstLine, lines: lines.map((text) => text.slice(0, lineLengthMax)) },
    };
  }).sort((one, other) => (one.file ?? "").localeCompare(other.file ?? "") || Number(one.line) - Number(other.line));
}

/** An unconfirmed failure ranks just below a finding, so that a pass at another call does not hide it. */
function rank(attempt: ExploreAttempt): number {
  return isUnconfirmed(attempt) ? precedence.indexOf("difference") + 0.5 : precedence.indexOf(attempt.result);
}

function resultOf(faults: ExploreSite["faults"]): ExploreSite["result"] {
  if (faults.some(({ result }) => result === "violation" || result === "difference")) return "findings";
  const untested = faults.filter(({ result }) => result === "untested");
  if (untested.length === faults.length && !faults.some(isUnconfirmed)) return "untried";
  if (untested.length > 0) return "partly-tried";
  return faults.some(({ result }) => result === "set-aside") ? "noted" : "survived";
}
