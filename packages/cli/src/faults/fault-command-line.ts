// Parses the words after `azimuth` that ask for a fault by its name in the vocabulary (packages/faults), for
// command-line.ts. The flags come from the same table by which every fault is checked: `jitterMs` is --jitter-ms. The
// older commands (kill, pause, stop, restart, cut) are read here only when they say what those could not: how long it
// lasts, one way, or the leader of a table.
import { parseDuration } from "@azimuth/drills/file/duration.ts";
import { catalogEntries, findCatalogEntry } from "@azimuth/faults/catalog.ts";
import type { Parameter as Field } from "@azimuth/faults/fault-definition.ts";
import type { FaultKind, FaultSpec } from "@azimuth/faults/fault.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import type { Where } from "../where.ts";

export type FaultCommand =
  | { readonly kind: "strike"; readonly wishes: readonly FaultSpec[]; readonly where: Where }
  | { readonly kind: "list-faults"; readonly json: boolean; readonly where: Where }
  | { readonly kind: "heal-all"; readonly where: Where };

type Values = Readonly<Record<string, string | boolean | undefined>>;

const older: readonly string[] = ["kill", "pause", "stop", "restart", "cut"] satisfies FaultKind[];
const leaderWords = ["leader", "of"] as const;

/** Of all faults, by the names of their flags. --from is older than they are. */
const fieldsByFlag: ReadonlyMap<string, { readonly name: string; readonly field: Field }> = new Map(
  catalogEntries.flatMap(({ parameters }) => Object.entries(parameters))
    .filter(([name]) => name !== "target")
    .flatMap(([name, field]) => [name, field.legacyName ?? name].map((one) => [flagOf(one), { name: one, field }])),
);

export const faultFlags: Readonly<Record<string, { readonly type: "string" | "boolean" }>> = {
  for: { type: "string" },
  ...Object.fromEntries([...fieldsByFlag].map(([flag, { field }]) =>
    [flag, { type: field.type === "boolean" ? "boolean" : "string" }])),
};

/** Every fault's name is a command. */
export const faultVerbs: readonly string[] =
  catalogEntries.flatMap(({ name, legacyName }) => [name].concat(legacyName ?? []));

/** Node takes `-5000` after --ms for flags; as `--ms=-5000` it is a number. */
export function joinNegativeNumbers(words: readonly string[]): readonly string[] {
  return words.flatMap((word, position) => {
    const [before = "", after = ""] = [words[position - 1], words[position + 1]];
    if (isNumberFlag(before) && isNegative(word)) return [];
    return [isNumberFlag(word) && isNegative(after) ? `${word}=${after}` : word];
  });
}

function isNumberFlag(word: string): boolean {
  return word.startsWith("--") && "min" in (fieldsByFlag.get(word.slice(2))?.field ?? {});
}

function isNegative(word: string): boolean {
  return /^-[\d.]/.test(word);
}

export function isFaultCommand(command: { readonly kind: string }): command is FaultCommand {
  return ["strike", "list-faults", "heal-all"].includes(command.kind);
}

/** Undefined when the words ask for no fault; a sentence when they ask for a wrong one. */
export function parseFaultCommand(
  verb: string, words: readonly string[], { values, where }: { readonly values: Values; readonly where: Where },
): FaultCommand | string | undefined {
  const given = Object.keys(faultFlags).filter((flag) => values[flag] !== undefined);
  if (verb === "faults" && given.length === 0) {
    return words.length > 0 ? "faults takes no target; it lists everything that is broken"
      : { kind: "list-faults", json: values["json"] === true, where };
  }
  if (verb === "heal" && words.length === 0 && given.length === 0) return { kind: "heal-all", where };
  const targets = joinLeaders(words);
  const isNew = given.some((flag) => flag !== "from") || targets.some((target) => target.startsWith("leader of "));
  const entry = findCatalogEntry(verb);
  if (entry === undefined) {
    const flag = given.find((name) => name !== "from" && !(name === "seed" && verb === "drill"));
    return flag === undefined ? undefined : `--${flag} goes with a fault, not with ${verb}`;
  }
  if (older.includes(verb) && !isNew) return undefined;
  const required = Object.fromEntries(Object.entries(entry.parameters).filter(([, field]) => field.required));
  if (targets.length === 0 && "target" in required) return `Say what ${verb} is for: a node (node-1) or a zone (az-1)`;
  const missing = Object.keys(required).find((name) =>
    name !== "target" && (values[flagOf(name)] ?? values[flagOf(required[name]?.legacyName ?? name)]) === undefined);
  if (missing !== undefined) return `${verb} needs --${flagOf(missing)}`;
  const forMs = values["for"] === undefined ? undefined : parseDuration(values["for"]);
  if (values["for"] !== undefined && forMs === undefined) return "--for takes a duration like 500ms, 30s or 2min";
  const details = Object.fromEntries(given.filter((flag) => flag !== "for").map((flag) => {
    const { name, field } = fieldsByFlag.get(flag) as { readonly name: string; readonly field: Field };
    return [name, "min" in field ? Number(values[flag] || "?") : values[flag]];
  }));
  const wishes: FaultSpec[] = [];
  for (const target of targets.length === 0 ? [undefined] : targets) {
    const end = forMs === undefined ? {} : { forMs };
    const parsed = parseFault({ kind: verb, ...(target === undefined ? {} : { target }), ...details, ...end });
    if (parsed.kind === "invalid") return parsed.message;
    wishes.push(parsed.spec);
  }
  return { kind: "strike", wishes, where };
}

function flagOf(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** `pause leader of Orders` works without quotes, too. */
function joinLeaders(words: readonly string[]): readonly string[] {
  const targets: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const isLeader = leaderWords.every((word, offset) => words[at + offset] === word) && at + 2 < words.length;
    targets.push(isLeader ? words.slice(at, at + 3).join(" ") : words[at] as string);
    if (isLeader) at += 2;
  }
  return targets;
}
