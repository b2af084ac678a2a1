// Names measures and the values of variables within a sentence.
import { labelOf } from "@azimuth/runs/file/field-names.ts";
import { measureOf, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import type { Variable } from "../variable-values.ts";

/** A singular noun phrase for each measure whose label is none. */
const subjects: Partial<Record<MeasureName, string>> = {
  servedPerSecond: "number of requests served per second", attemptsPerRequest: "number of attempts per request",
  throttledPercent: "share of throttled requests", slowestMs: "highest latency", stalePercent: "share of stale reads",
  stalenessMs: "age of the oldest stale read", elections: "number of elections", partitions: "number of partitions",
  noQuorumPercent: "share of partitions without a quorum", quorumLossPercent: "share of runs that lost a quorum",
  destroyedItems: "number of destroyed items", movedReplicas: "number of moved replicas",
  completedCalls: "number of completed calls", failedPercent: "share of failed calls", findings: "number of findings",
  userFailedPercent: "share of users' failed requests", lostRequests: "number of lost requests",
  failedChecks: "number of failed assertions", readUnits: "consumed read capacity",
  writeUnits: "consumed write capacity",
};
const namesMax = 6;

export function subjectOf(name: MeasureName): string {
  return `the ${subjects[name] ?? measureOf(name).label}`;
}

/** Returns a phrase that can follow "with", such as "3 replicas" or "an election timeout of 50ms". */
export function settingText(variable: Variable, text: string): string {
  const noun = nounOf(variable);
  if (variable.name === "variant" || variable.name === "label") return `"${text}"`;
  // The name of a script's parameter is the user's, and need not be a noun.
  if (variable.name.startsWith("load.params.")) return `${labelOf(variable.name)} = ${text}`;
  if (text === "true" || text === "false") return `${noun} ${text === "true" ? "on" : "off"}`;
  if (variable.name.endsWith(".target")) return variable.numbers === undefined ? `the target ${text}` : text;
  if (variable.numbers === undefined) return `the ${noun.replace(/ of step \d+$/, "")} "${text}"`;
  if (isFaultRate(variable)) {
    const step = noun.replace(/.* of /, "");
    return `a fault rate of ${numberText(variable, text)}${step === "step 1" ? "" : ` in ${step}`}`;
  }
  if (isCounted(variable)) return `${text} ${text === "1" ? noun.replace(/ies\b/, "y").replace(/s\b/, "") : noun}`;
  if (/ step \d+$/.test(noun)) return `${text} as the ${noun}`;
  return `${/^[aeiou]/.test(noun) ? "an" : "a"} ${noun} of ${text}`;
}

/** Returns a number as the file has it, with the unit that the file may omit. */
export function numberText(variable: Variable, text: string): string {
  return isFaultRate(variable) && !text.endsWith("%") ? `${text}%` : text;
}

/** Returns a number with what it counts, if it counts anything. */
export function countedText(variable: Variable, text: string): string {
  const phrase = settingText(variable, text);
  return phrase.startsWith(text) ? phrase : numberText(variable, text);
}

/** Returns a phrase such as "from 40 to 280 requests per second". */
export function extentText(variable: Variable, [first, last]: readonly [string, string]): string {
  const end = settingText(variable, last);
  if (end.startsWith(last)) return `from ${first} to ${end}`;
  return `from ${settingText(variable, first)} to ${numberText(variable, last)}`;
}

function nounOf({ name }: Variable): string {
  return labelOf(name).replace(/^./, (letter) => letter.toLowerCase());
}

function isFaultRate({ name }: Variable): boolean {
  return /^steps\.\d+\.percent$/.test(name);
}

/** Returns whether the field's name is a plural, such as "nodes per zone". */
function isCounted(variable: Variable): boolean {
  return /^(\w+ )?\w*[^s ]s( |$)/.test(nounOf(variable));
}

export function listText(names: readonly string[]): string {
  const shown = names.length > namesMax ? [...names.slice(0, 2), `${names.length - 2} others`] : names;
  return shown.length === 1 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}
