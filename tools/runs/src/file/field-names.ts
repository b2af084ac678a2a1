// Reads the name of a varied field, such as `steps.0.for`, and puts it into words for forms and reports.

/** The labels of the fields whose names do not explain them. */
const labelByName = new Map([
  ["kv", "requests per second"],
  ["for", "duration"],
  ["at", "start"],
  ["put", "puts per second"],
  ["update", "updates per second"],
  ["get", "gets per second"],
  ["query", "queries per second"],
  ["skew", "skew of the keys"],
  ["percent", "fault rate (%)"],
  ["maskGrayFailures", "masking of gray failures"],
  ["preVote", "pre-vote"],
  ["checkQuorum", "check-quorum"],
]);

/** The words for those varied fields of one file whose meaning differs from the usual one. */
export type FieldWords = Readonly<Record<string, string>>;

/** The fields that give the rate of a script or of a built-in load with several calls. */
const actionRates = /^load\.(rate|shop|counter|bank|orders|profiles|lock)(?=\.|$)/;

/**
 * Turns "cluster.electionTimeout" into "Election timeout", and "steps.0.for" into "Duration of step 1". The names of
 * indexes, attributes and parameters are the user's, and keep their spelling.
 */
export function labelOf(name: string, fieldWords?: FieldWords): string {
  if (name.includes(", "))
    return name
      .split(", ")
      .map((each) => labelOf(each, fieldWords))
      .join(" and ");
  if (name.startsWith("load.params.")) return name.slice("load.params.".length);
  const path = keysOf(name);
  const [section, first = "", ...rest] = path.filter((key) => key !== "");
  if (section === "shards") return `Shards of ${path.at(-1)}`;
  if (section === "steps" && path[2] === "ms") return `Milliseconds added by step ${Number(first) + 1}`;
  if (section === "load" && /^\d+$/.test(first)) return labelWithin(`load ${Number(first) + 1}`, rest);
  if (section === "keys" && first !== "") return labelWithin(`key ${first}`, rest);
  if (section === "table" && rest.length > 0) {
    return first === "indexes"
      ? labelWithin(`index ${rest[0]}`, rest.slice(1))
      : labelWithin("the table", [first, ...rest]);
  }
  if (actionRates.test(name)) return ["Actions per second", ...rest].join(" at ");
  if (path.length > 1 && !/^(steps\.|load\.kv\.|(cluster|load|table)\.\w+$)/.test(path.join("."))) return name;
  const words = path.map((key) => labelByName.get(key) ?? key.replaceAll(/(?=[A-Z])/g, " ").toLowerCase());
  const withoutSection = words.length === 1 ? words : words.slice(1);
  if (section === "steps") return capitalized(`${fieldWords?.[name] ?? words.at(-1)} of step ${Number(first) + 1}`);
  return capitalized(withoutSection.join(" at "));
}

function labelWithin(owner: string, [field, ...parts]: readonly string[]): string {
  if (field === undefined) return capitalized(owner);
  return `${labelOf(field)} of ${owner}${parts.length === 0 ? "" : ` (${parts.join(", ")})`}`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the label in the lower case of a table's head, unless it is the user's own name. */
export function columnLabel(name: string, fieldWords?: FieldWords): string {
  return name
    .split(", ")
    .map((each) =>
      each.startsWith("load.params.")
        ? labelOf(each)
        : labelOf(each, fieldWords).replace(/^./, (letter) => letter.toLowerCase()),
    )
    .join(" and ");
}

/** Returns the labels of a sweep's variables for a table's head. */
export function columnLabels({
  variables,
  fieldWords,
}: {
  readonly variables: readonly string[];
  readonly fieldWords?: FieldWords | undefined;
}): readonly string[] {
  return variables.map((name) => columnLabel(name, fieldWords));
}

/** Returns a field's value as the file has it, except that a switch of Azimuth's is "on" or "off". */
export function valueLabel(name: string, text: string): string {
  if (!name.includes(".") || name.startsWith("load.params.")) return text;
  return text.replace(/^(true|false)(?=,|$)/, (value) => (value === "true" ? "on" : "off"));
}

export function keysOf(name: string): readonly string[] {
  return name.split(/[.[\]]+/);
}
