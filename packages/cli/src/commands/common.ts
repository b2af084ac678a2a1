// The flags, arguments and value parsers that several commands share. `Where` selects the cluster: a local one by its
// data directory, or a remote one by its web console.
import { parseDuration } from "@azimuth/harness/duration.ts";
import { UsageError } from "../command-error.ts";
import { dataDirectory } from "../invocation.ts";
import type { Argument, FlagValues } from "../parser/definition.ts";
import type { Where } from "../where.ts";

export const dataFlag = {
  data: {
    value: "DIR",
    description: "The data directory (default: ./data or ./azimuth-data)",
  },
} as const;

export const whereFlags = {
  ...dataFlag,
  console: { value: "URL", description: "The console of a remote cluster (default: $AZIMUTH_CONSOLE)" },
} as const;

export const jsonFlag = { json: { description: "Print JSON" } } as const;

export const targetArgument: Argument = {
  name: "TARGET",
  repeatable: true,
  description: "A node (node-2), a router (router-1) or a zone (az-2)",
  async complete({ invocation }, data) {
    const { readLocalCluster } = await import("@azimuth/local-cluster/local-files.ts");
    const processes = readLocalCluster(dataDirectory(invocation, data))?.processes ?? [];
    return [...new Set(processes.flatMap(({ name, zone }) => (zone ? [name, zone] : [name])))].sort();
  },
};

export function parseWhere({ console, data }: FlagValues<typeof whereFlags>): Where {
  if (console !== undefined && !/^https?:\/\/[^/]+(\/login\/\w+)?\/?$/.test(console)) {
    throw new UsageError(`--console must be a URL like http://127.0.0.1:8080, not ${console}`);
  }
  if (console !== undefined && data !== undefined) throw new UsageError("Give --console or --data, not both");
  return { console: console?.replace(/\/$/, ""), data };
}

export function parseWholeNumber(flag: string, text: string, least: number, most: number): number {
  const value = Number(text);
  if (text !== "" && Number.isInteger(value) && value >= least && value <= most) return value;
  throw new UsageError(`--${flag} must be a whole number from ${least} to ${most}, not ${text}`);
}

/** Returns the duration in milliseconds, or undefined if the flag was not given. */
export function parseDurationFlag(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined) throw new UsageError(`--${flag} takes a duration like 500ms, 30s or 2min, not ${text}`);
  return ms;
}

/** A single word with spaces in it, as in `-- "a && b"`, is a command line for the shell. */
export function parseProgram(program: readonly string[]): string | readonly string[] {
  const [first = ""] = program;
  return program.length === 1 && /\s/.test(first) ? first : program;
}
