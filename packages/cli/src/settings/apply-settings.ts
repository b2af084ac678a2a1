// Combines the settings file with a command line. A command's section overrides the top level, and flags override both;
// maps such as `env` are merged by name. The command parses the result as if all of it had been typed.
import { dirname, isAbsolute, join } from "node:path";
import { UsageError } from "../command-error.ts";
import type { CommandDefinition, CommandSet, FlagValues, ParsedWords } from "../parser/definition.ts";
import { sectionOf, settingsLayout } from "./setting-keys.ts";
import { readSettings, settingError, type Setting } from "./settings-file.ts";

export interface SettingsRequest {
  readonly command: CommandDefinition;
  readonly words: ParsedWords;
  /** The working directory, and the path of the settings file from there. */
  readonly folder: string;
  readonly file: string;
}

export interface AppliedSettings {
  readonly words: ParsedWords;
  /** The names of the settings that took effect. */
  readonly names: readonly string[];
}

/** Throws a UsageError that names the line of an invalid setting. */
export function applySettings(set: CommandSet, request: SettingsRequest): AppliedSettings {
  const all = readSettings(settingsLayout(set), request.folder, request.file);
  const selected = selectSettings(request, all).map((setting) => withPathsFrom(dirname(request.file), setting));
  const settings = checkSettings(request, selected);
  return {
    words: { ...merge(request.words, settings), typedFlags: request.words.flags },
    names: [...new Set(settings.map(({ name }) => name))],
  };
}

/** Returns the settings that apply to the command and are not overridden, from the lowest precedence to the highest. */
function selectSettings({ command, words }: SettingsRequest, all: readonly Setting[]): readonly Setting[] {
  const hasDrill = "drill" in words.flags;
  const sections = [undefined, sectionOf(command), ...(hasDrill ? ["drill"] : [])];
  const applies = ({ name, section }: Setting): boolean => {
    // The cluster of `start` is kept, so it must not inherit what is meant for tests, such as `no-auth`.
    if (command.name === "start") return section !== undefined && words.args.length === 0;
    // The test command must not replace a drill's own workload.
    if (name === "command") return command.program === "required" || section !== undefined;
    if (command.flags[name]?.isSectionOnly === true) {
      return section !== undefined && (hasDrill || command.name !== "run");
    }
    return name in command.flags && (hasDrill || command.flags[name]?.section !== "Drills");
  };
  const candidates = sections.flatMap((section) => all.filter((each) => each.section === section)).filter(applies);
  return candidates.filter((setting) => {
    const { name, key, value } = setting;
    if (key.shape === "map") return true;
    const isTyped = name === "command" ? words.program.length > 0 : name in words.flags;
    return !isTyped && value !== false && candidates.findLast((each) => each.name === name) === setting;
  });
}

/** Converts paths that are relative to the settings file into paths from the working directory. */
function withPathsFrom(base: string, setting: Setting): Setting {
  const { key, value } = setting;
  if (base === "." || typeof value === "boolean" || !/\b(FILE|DIR|PATH)/.test(key.value ?? "")) return setting;
  const convert = (text: string): string => {
    const start = key.shape === "map" ? text.indexOf("=") + 1 : 0;
    const path = text.slice(start);
    return isAbsolute(path) || path.includes("://") ? text : text.slice(0, start) + join(base, path);
  };
  return { ...setting, value: typeof value === "string" ? convert(value) : value.map(convert) };
}

/**
 * Finds the setting behind a usage error, which is the one whose removal changes the error. Such a setting is invalid
 * if the error also occurs without the typed flags. Otherwise it contradicts a flag, and is dropped.
 */
function checkSettings(request: SettingsRequest, settings: readonly Setting[]): readonly Setting[] {
  const { command, words, file } = request;
  const error = usageErrorOf(command, merge(words, settings));
  if (error === undefined) return settings;
  const without = (setting: Setting): readonly Setting[] => settings.filter((each) => each !== setting);
  const cause = settings.findLast((setting) => usageErrorOf(command, merge(words, without(setting))) !== error);
  if (cause === undefined) return settings;
  const flags = "drill" in words.flags ? { drill: words.flags["drill"] } : {};
  const isInvalid = usageErrorOf(command, merge({ ...words, flags }, settings)) === error;
  if (isInvalid) throw settingError(file, cause.line, error.replace(`--${cause.name} must`, `${cause.name} must`));
  return checkSettings(request, without(cause));
}

function usageErrorOf(command: CommandDefinition, words: ParsedWords): string | undefined {
  try {
    command.parse(words);
    return undefined;
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

function merge(words: ParsedWords, settings: readonly Setting[]): ParsedWords {
  const flags: Record<string, Setting["value"] | undefined> = { ...words.flags };
  let { program } = words;
  for (const { name, key, value } of settings.toReversed()) {
    if (key.shape === "command") program = value as readonly string[];
    else if (key.shape === "map") flags[name] = mergeEntries(value as string[], flags[name] as string[] | undefined);
    else flags[name] = value;
  }
  return { ...words, flags: flags as FlagValues, program };
}

function mergeEntries(defaults: readonly string[], overrides: readonly string[] = []): readonly string[] {
  const overridden = new Set(overrides.map((entry) => entry.split("=")[0]));
  return [...defaults.filter((entry) => !overridden.has(entry.split("=")[0])), ...overrides];
}
