// Names measures and the values of variables within a sentence.
import { listText } from "@azimuth/foundation/text/words.ts";
import { columnLabel, labelOf, valueLabel } from "@azimuth/runs/file/field-names.ts";
import { measureOf, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import type { Variable } from "../variable-values.ts";

/** A singular noun phrase for each measure whose label is none. */
const subjects: Partial<Record<MeasureName, string>> = {
  servedPerSecond: "number of requests served per second",
  attemptsPerRequest: "number of attempts per request",
  throttledPercent: "share of throttled requests",
  slowestMs: "highest latency",
  stalePercent: "share of stale reads",
  stalenessMs: "age of the oldest stale read",
  elections: "number of elections",
  partitions: "number of partitions",
  noQuorumPercent: "share of partitions without a quorum",
  quorumLossPercent: "share of runs that lost a quorum",
  destroyedItems: "number of destroyed items",
  movedReplicas: "number of moved replicas",
  completedCalls: "number of completed calls",
  failedPercent: "share of failed calls",
  findings: "number of findings",
  userFailedPercent: "share of users' failed requests",
  lostRequests: "number of lost requests",
  failedChecks: "number of failed assertions",
  readUnits: "consumed read capacity",
  writeUnits: "consumed write capacity",
  movedBytes: "amount of data moved",
  faultP99Ms: "p99 latency during faults",
  faultAvailabilityPercent: "availability during faults",
  readThrottledPercent: "share of throttled reads",
  writeThrottledPercent: "share of throttled writes",
  worstThrottledPercent: "throttled share in the worst interval",
  finalThrottledPercent: "throttled share at the end",
  indexPartitions: "number of index partitions",
  possibleThrottledPercent: "throttled share under unfavourable assumptions",
  storageDollars: "monthly cost of storage",
};
const nounByStepField = new Map([
  ["percent", "a fault rate"],
  ["for", "a fault duration"],
  ["ms", "a delay"],
]);
export const namesMax = 5;

export function subjectOf(name: MeasureName): string {
  return `the ${subjects[name] ?? measureOf(name).label}`;
}

/** Returns a phrase that can follow "with", such as "3 replicas" or "an election timeout of 50ms". */
export function settingText(variable: Variable, text: string): string {
  const { name, fieldWords, numbers } = variable;
  const noun = columnLabel(name, fieldWords);
  if (/^(variant|label)(,|$)/.test(name)) return `"${text}"`;
  if (name.includes(", ")) {
    // The group of a script's actions has joined another variable.
    const [own = "", ...group] = text.split(", ");
    const first = { ...variable, name: name.replace(/, \w+$/, ""), numbers: /^\d/.test(own) ? [] : undefined };
    return `"${group.join(", ")}" at ${settingText(first, own)}`;
  }
  // The name of a script's parameter is the user's, and need not be a noun.
  if (name.startsWith("load.params.")) return `${labelOf(name)} = ${text}`;
  if (text === "true" || text === "false") return `${noun} ${valueLabel(name, text)}`;
  if (name.endsWith(".target")) return numbers === undefined ? `the target ${text}` : text;
  if (numbers === undefined) return `the ${noun.replace(/ of step \d+$/, "")} "${text}"`;
  const [, step, field = ""] = /^steps\.(\d+)\.(\w+)$/.exec(name) ?? [];
  const words = fieldWords?.[name]?.replace(" (%)", "");
  const ofStep = words === undefined ? nounByStepField.get(field) : `a ${words}`;
  if (ofStep !== undefined) {
    return `${ofStep} of ${numberText(variable, text)}${step === "0" ? "" : ` in step ${Number(step) + 1}`}`;
  }
  if (isCounted(noun)) return `${text} ${text === "1" ? noun.replace(/ies\b/, "y").replace(/s\b/, "") : noun}`;
  if (step !== undefined) return `${text} as the ${noun}`;
  return `${/^[aeiou]/.test(noun) ? "an" : "a"} ${noun} of ${text}`;
}

/** Names several values, and the variable only once. It `isBrief` if the sentence has already named the variable. */
export function valuesText(variable: Variable, texts: readonly string[], isBrief = false): string {
  const phrases = texts.map((text) => settingText(variable, text));
  const isSwitch = texts.some((text) => text === "true" || text === "false");
  if (isSwitch || variable.name.includes(", ")) return namesText(phrases);
  const bare = texts.map((text, at) => (phrases[at]?.endsWith('"') ? `"${text}"` : numberText(variable, text)));
  const [first = "", last = ""] = [phrases[0], phrases.at(-1)];
  if (first.startsWith(`${texts[0]} `) && texts.length <= namesMax) return namesText(bare.with(-1, last));
  const keepsName = !isBrief || variable.name.startsWith("load.params.");
  return namesText(keepsName ? bare.with(0, first) : bare);
}

/** Returns a number as the file has it, with the unit that the file may omit. */
export function numberText(variable: Variable, text: string): string {
  if (/^steps\.\d+\.ms$/.test(variable.name)) return `${text} ms`;
  return /^steps\.\d+\.percent$/.test(variable.name) && !text.endsWith("%") ? `${text}%` : text;
}

/** Returns a number with what it counts, if it counts anything. */
export function countedText(variable: Variable, text: string): string {
  const phrase = settingText(variable, text);
  return phrase.startsWith(text) ? phrase : numberText(variable, text);
}

/** Returns a phrase such as "from 40 to 280 requests per second". */
export function extentText(variable: Variable, [first, last]: readonly [string, string]): string {
  const end = settingText(variable, last);
  if (variable.name.endsWith(".target")) return `from ${Number.parseInt(first, 10) || 1} to ${end}`;
  if (end.startsWith(last)) return `from ${first} to ${end}`;
  return `from ${settingText(variable, first)} to ${numberText(variable, last)}`;
}

/** Returns whether the variable is the constant rate of the load. */
export function isOfferedRate(name: string): boolean {
  return /^load\.\w+$/.test(name) && labelOf(name).endsWith(" per second");
}

/** Returns whether the name of a field is a plural, such as "nodes per zone". */
function isCounted(noun: string): boolean {
  return /^(\w+ )?\w*[^s ]s( |$)/.test(noun);
}

export function namesText(names: readonly string[]): string {
  const shown = names.length > namesMax ? [...names.slice(0, 2), `${names.length - 2} others`] : names;
  return listText(shown);
}
