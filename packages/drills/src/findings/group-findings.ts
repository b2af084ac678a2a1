// Groups equal findings for the reports, and applies a drill's rules for ignoring findings.
import { kindTitles, type Finding, type FindingKind } from "./finding.ts";

export interface FindingGroup {
  /** For example "lost update on Carts (lines)". */
  readonly title: string;
  readonly members: readonly [Finding, ...Finding[]];
}

/** A finding is ignored if it matches every field that the rule has. */
export interface IgnoreRule {
  readonly kind?: FindingKind | undefined;
  readonly table?: string | undefined;
  readonly attribute?: string | undefined;
}

/** Findings of one kind, table, attributes and fix are equal. */
export function groupFindings(mistakes: readonly Finding[]): readonly FindingGroup[] {
  const titleOf = ({ kind, table, attributes }: Finding): string =>
    `${kindTitles[kind]} on ${table}${attributes.length === 0 ? "" : ` (${attributes.join(", ")})`}`;
  return [...Map.groupBy(mistakes, (mistake) => `${titleOf(mistake)}\n${mistake.mend}`).values()]
    .map((members) => ({ title: titleOf(members[0] as Finding), members: members as [Finding, ...Finding[]] }));
}

/** A finding about several attributes is ignored only if each of them is. */
export function isIgnored({ kind, table, attributes }: Finding, rules: readonly IgnoreRule[]): boolean {
  const matching = rules.filter((rule) => (rule.kind ?? kind) === kind && (rule.table ?? table) === table);
  return matching.some(({ attribute }) => attribute === undefined) ||
    (attributes.length > 0 && attributes.every((name) => matching.some(({ attribute }) => attribute === name)));
}

/** Returns the rule, or a sentence that says what is wrong with it. A kind may be given by its name or its title. */
export function parseIgnoreRule(value: unknown): IgnoreRule | string {
  const fields = Object.entries(value ?? {}).filter(([, text]) => text !== undefined);
  const isValid = ([name, text]: [string, unknown]): boolean =>
    /^(kind|table|attribute)$/.test(name) && typeof text === "string";
  if (fields.length === 0 || !fields.every(isValid)) {
    return 'a rule to ignore has "kind", "table" or "attribute", such as { kind: lost update, table: Cache }';
  }
  const rule = value as Readonly<Record<string, string | undefined>>;
  const kind = Object.entries(kindTitles)
    .find((names) => names.includes(rule["kind"] ?? ""))?.[0] as FindingKind | undefined;
  if (rule["kind"] === undefined || kind !== undefined) {
    return { kind, table: rule["table"], attribute: rule["attribute"] };
  }
  return `there is no kind of finding "${rule["kind"]}"; there are ${Object.values(kindTitles).join(", ")}`;
}
