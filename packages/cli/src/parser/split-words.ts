// Sorts the words of a command line into the command's name, its flags and its arguments. Flags may stand anywhere,
// also before the name (`azimuth --port 9000 start`), whereas commander expects a command's flags after its name.
import { findCommand, findFlag, type CommandDefinition, type CommandSet, type Flag } from "./definition.ts";

export interface SplitWords {
  /** The words that name the command, or that were typed in its place. */
  readonly path: readonly string[];
  readonly command: CommandDefinition | undefined;
  /** Each flag as one word, with its value after `=`. A flag that lacks its value is left bare. */
  readonly flags: readonly string[];
  readonly args: readonly string[];
  readonly program: readonly string[];
}

export function splitWords(set: CommandSet, words: readonly string[]): SplitWords {
  const path: string[] = [];
  const flags: string[] = [];
  const args: string[] = [];
  let command: CommandDefinition | undefined;
  const addPositional = (word: string): void => {
    const isName = path.length === 0 || (path.length === 1 && set.parents.some(({ name }) => name === path[0]));
    (isName ? path : args).push(word);
    command = findCommand(set, path.join(" "));
  };
  const remaining = [...words];
  for (let word = remaining.shift(); word !== undefined && word !== "--"; word = remaining.shift()) {
    if (!isFlag(word)) {
      addPositional(word);
      continue;
    }
    const takesValue = ((command && findFlag(command, word)) ?? findAnyFlag(set, word))?.value !== undefined;
    const hasValue = takesValue && remaining[0] !== undefined && (!isFlag(remaining[0]) || isNegative(remaining[0]));
    flags.push(hasValue ? `${word}${word.startsWith("--") ? "=" : ""}${remaining.shift()}` : word);
  }
  // `--` introduces a program only once the command has its own arguments; otherwise it just ends the flags.
  while (remaining.length > 0 && !expectsProgram(command, args)) addPositional(remaining.shift() as string);
  return { path, command, flags, args, program: remaining };
}

/** Returns the first declaration of a flag among all commands. */
export function findAnyFlag({ commands }: CommandSet, word: string): Flag | undefined {
  return commands.map((command) => findFlag(command, word)).find((flag) => flag !== undefined);
}

function expectsProgram(command: CommandDefinition | undefined, args: readonly string[]): boolean {
  return command?.program !== undefined && args.length >= (command.arguments ?? []).length;
}

function isFlag(word: string): boolean {
  return word.startsWith("-") && word !== "-";
}

function isNegative(word: string): boolean {
  return /^-[\d.]/.test(word);
}
