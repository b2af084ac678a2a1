// Sums up the attempts of a search for each call site, and adds the source code around it.
import type { ExploreAttempt, ExploreCall, ExploreOptions, ExploreSite } from "../explore-types.ts";
import { raceKinds } from "../races/plan-races.ts";
import type { SearchSummary } from "../search/search-context.ts";
import { unplannedFaults } from "./unplanned.ts";
import { hasVerdict } from "./gaps.ts";
import { isUnconfirmed, stopReasons } from "./wording.ts";

const linesAround = 4;
const lineLengthMax = 200;
/** Of the attempts with one fault, the first of these results stands for all. */
const precedence: readonly ExploreAttempt["result"][] = [
  "violation",
  "difference",
  "set-aside",
  "passed",
  "clean-failure",
  "untested",
];

export function sitesOf(
  { coverage, callsBySite }: SearchSummary,
  options: ExploreOptions,
  sourceLines: (file: string) => readonly string[],
): readonly ExploreSite[] {
  const selected = (options.copies ?? 1) > 1 ? [] : options.faults;
  return [...Map.groupBy(coverage, ({ call }) => call.site?.id ?? call.title)]
    .map(([id, own]): ExploreSite => {
      const first = own[0]?.call as ExploreCall;
      const { title, details, site: { file = null, line = null } = {} } = first;
      const attempts = own.flatMap((each) => each.attempts);
      const best = [...Map.groupBy(attempts, ({ faults }) => faults[0] ?? "hold")].map(([kind, same]) => ({
        kind,
        ...same.reduce((one, other) => (rank(other) < rank(one) ? other : one)),
      }));
      const faults = best
        .filter(({ isNeedless }) => !isNeedless)
        .map(({ kind, result, reason }) => ({ kind, result, reason }));
      const result = resultOf(faults, attempts);
      const calls = attempts.length === 0 || options.replay !== undefined ? [] : (callsBySite?.get(id) ?? []);
      const unchecked = [
        ...best
          .filter((each) => (each.isNeedless ? result !== "findings" : each.result === "passed"))
          .flatMap(({ kind, reason }) => (reason === null ? [] : [{ kind, reason }])),
        ...unplannedFaults(calls, new Set(best.map(({ kind }) => kind)), selected),
      ];
      const firstLine = Math.max(1, (line ?? 0) - linesAround);
      const lines = file === null ? [] : sourceLines(file).slice(firstLine - 1, (line ?? 0) + linesAround);
      return {
        id,
        file,
        line,
        title,
        details,
        calls: own.length,
        faults,
        unchecked,
        result,
        source: lines.length === 0 ? null : { firstLine, lines: lines.map((text) => text.slice(0, lineLengthMax)) },
      };
    })
    .sort((one, other) => (one.file ?? "").localeCompare(other.file ?? "") || Number(one.line) - Number(other.line));
}

/**
 * A pass at another call hides neither an unconfirmed failure nor a race without a verdict, whose operation may be
 * another one.
 */
function rank(attempt: ExploreAttempt): number {
  const { faults, result, reason, isNeedless } = attempt;
  if (isNeedless) return precedence.length;
  if (isUnconfirmed(attempt)) return precedence.indexOf("difference") + 0.25;
  const isUndecided = result === "untested" && !Object.values<unknown>(stopReasons).includes(reason);
  if (isUndecided && faults.some((kind) => raceKinds.includes(kind))) return precedence.indexOf("difference") + 0.5;
  return result === "passed" && reason !== null ? precedence.indexOf("untested") - 0.5 : precedence.indexOf(result);
}

function resultOf(faults: ExploreSite["faults"], attempts: readonly ExploreAttempt[]): ExploreSite["result"] {
  if (faults.some(({ result }) => result === "violation" || result === "difference")) return "findings";
  if (attempts.every((attempt) => attempt.result === "untested" && !isUnconfirmed(attempt))) return "untried";
  if (!faults.every(hasVerdict)) return "partly-tried";
  return faults.some(({ result }) => result === "set-aside") ? "noted" : "survived";
}
