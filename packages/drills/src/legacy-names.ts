// Maps between the current public names of drills and the names that earlier versions used. Drill files may use either,
// and JSON output contains both, so that existing files and programs keep working.
import type { Drill } from "./drill.ts";
import type { DrillVerdict } from "./drill-verdict.ts";
import type { Finding, FindingType } from "./findings/finding.ts";
import type { Guarantee } from "./guarantees/guarantee.ts";

/** Current field names by their old names. */
export type Aliases = ReadonlyMap<string, string>;

export const drillAliases: Aliases = new Map([["claims", "assertions"]]);
export const assertionAliases: Aliases = new Map([["mistakes", "findings"]]);
export const ignoreRuleAliases: Aliases = new Map([["kind", "type"]]);

/** The built-in drills by their old names. Run by an old name, a drill keeps it, and so do its report files. */
export const builtInDrillAliases: Aliases = new Map([["lost-answers", "lost-responses"]]);

const renamedType = { old: "own refusal", current: "retry failed its own condition" } as const;

/** Returns the injected effect of a response fault or a recorded request. Both are serialised with this old name. */
export function injectedEffect({ disturbance }: { readonly disturbance: string | null }): string | null {
  return disturbance;
}

export function currentFindingType(name: string): string {
  return name === renamedType.old ? renamedType.current : name;
}

/** Returns the verdict as the JSON report has it: with the old members beside the current ones. */
export function verdictJson(verdict: DrillVerdict) {
  const { drill, stats, guarantees, assertions, timeline, notes, events } = verdict;
  const findings = verdict.findings.map(withLegacyFindingNames);
  return {
    ...verdict,
    drill: withLegacyDrillNames(drill),
    findings,
    warnings: verdict.warnings.map(withLegacyFindingNames),
    events: events.map(({ at, event }) =>
      ({ at, event: event.kind === "second" ? event : { ...event, sentence: event.message } })),
    sight: stats,
    mistakes: findings,
    debts: guarantees.map((guarantee) => ({ ...legacyGuarantee(guarantee), pictures: guarantee.pictures })),
    claims: assertions.map(({ name, result, actual }) =>
      ({ claim: name, result, holds: result === "passed", found: actual })),
    moments: timeline,
    remarks: notes,
  };
}

export function withLegacyFindingNames<Given extends Pick<Finding, "type" | "message" | "fix">>(finding: Given) {
  return { ...finding, kind: legacyKind<FindingType>(finding.type), sentence: finding.message, mend: finding.fix };
}

/** Returns a guarantee in its old form: an element of `debts` in JSON, and of `promises` in the library. */
export function legacyGuarantee({ name, result, message }: Guarantee) {
  const promise = name === "reads and writes are linearizable"
    ? "no acknowledged write is lost, and strong reads see every write before them" : name;
  const verdict = ({ held: "kept", violated: "broken", unknown: "unknown" } as const)[result];
  return { promise, verdict, sentence: message };
}

function withLegacyDrillNames(drill: Drill) {
  const claims = drill.assertions.map((each) =>
    ("max" in each ? { kind: each.kind === "findings" ? "mistakes" : each.kind, most: each.max } : each));
  const ignore = drill.ignore?.map((rule) => ({ ...rule, kind: rule.type && legacyKind(rule.type) }));
  return { ...drill, ignore, claims };
}

function legacyKind<Type extends string>(type: Type) {
  return type === renamedType.current ? renamedType.old : type as Exclude<Type, typeof renamedType.current>;
}
