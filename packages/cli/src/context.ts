// Everything that a running command gets from its process: the terminal, the environment and the clock. main.ts
// supplies the real ones, and tests supply their own.
import type { Invocation } from "./invocation.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface CommandContext {
  readonly invocation: Invocation;
  readonly environment: Environment;
  /** Writes to standard output. */
  readonly print: (text: string) => void;
  /** Writes one message to standard error. */
  readonly warn: (message: string) => void;
  /** Prompts the user; undefined if standard input is not a terminal. */
  readonly ask: ((question: string) => Promise<string>) | undefined;
  /** Whether standard output may be coloured. */
  readonly colour: boolean;
  /** The width of the terminal; undefined if standard output is not one. */
  readonly columns: number | undefined;
  /** Returns the time in milliseconds since 1970. */
  readonly now: () => number;
}

/** Formats the output of `--json`. */
export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
