// Groups equal findings for the reports, and applies a drill's rules for ignoring findings.
import { currentFindingType, ignoreRuleAliases } from "../legacy-names.ts";
import { findingTypes, type Finding, type IgnoreRule } from "./finding.ts";

export interface FindingGroup {
  /** For example "lost update on Carts (lines)". */
  readonly title: string;
  readonly members: readonly [Finding, ...Finding[]];
}

/** Findings of one kind, table, attributes and fix are equal. */
export function groupFindings(findings: readonly Finding[]): readonly FindingGroup[] {
  const titleOf = ({ type, table, attributes }: Finding): string =>
    `${type} on ${table}${attributes.length === 0 ? "" : ` (${attributes.join(", ")})`}`;
  return [...Map.groupBy(findings, (finding) => `${titleOf(finding)}\n${finding.fix}`).values()]
    .map((members) => ({ title: titleOf(members[0] as Finding), members: members as [Finding, ...Finding[]] }));
}

/** A finding about several attributes is ignored only if each of them is. */
export function isIgnored({ type, table, attributes }: Finding, rules: readonly IgnoreRule[]): boolean {
  const matching = rules.filter((rule) => (rule.type ?? type) === type && (rule.table ?? table) === table);
  return matching.some(({ attribute }) => attribute === undefined) ||
    (attributes.length > 0 && attributes.every((name) => matching.some(({ attribute }) => attribute === name)));
}

/** Returns the rule, or an error message. */
export function parseIgnoreRule(value: unknown): IgnoreRule | string {
  const fields = Object.entries(value ?? {}).filter(([, text]) => text !== undefined)
    .map(([name, text]): [string, unknown] => [ignoreRuleAliases.get(name) ?? name, text]);
  const rule = Object.fromEntries(fields) as Readonly<Record<string, string | undefined>>;
  const isValid = ([name, text]: [string, unknown]): boolean =>
    /^(type|table|attribute)$/.test(name) && typeof text === "string";
  if (fields.length === 0 || fields.length > Object.keys(rule).length || !fields.every(isValid)) {
    return 'an ignore rule has "type", "table" or "attribute", such as { type: lost update, table: Cache }';
  }
  const type = findingTypes.find((each) => each === currentFindingType(rule["type"] ?? ""));
  if (rule["type"] === undefined || type !== undefined) {
    return { type, table: rule["table"], attribute: rule["attribute"] };
  }
  return `unknown finding type "${rule["type"]}"; expected one of ${findingTypes.join(", ")}`;
}
