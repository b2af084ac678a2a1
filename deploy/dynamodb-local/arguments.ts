// Parses a command line that was written for DynamoDB Local. Its options are in AWS's "DynamoDB local usage notes".
// Options for the Java runtime are ignored, and other flags with two dashes are those of `azimuth serve`.
import { FlagError } from "@azimuth/foundation/flags.ts";

const switches = [
  "inMemory",
  "sharedDb",
  "delayTransientStatuses",
  "optimizeDbBeforeStartup",
  "disableTelemetry",
  "help",
  "version",
] as const;
const valued = ["port", "dbPath", "cors"] as const;

export type LocalOptions = Partial<Record<(typeof switches)[number], true> & Record<(typeof valued)[number], string>>;

export const usage =
  "Usage: -jar DynamoDBLocal.jar [-port PORT] [-inMemory | -dbPath DIR] [-sharedDb] " +
  "[-delayTransientStatuses] [-cors LIST] [-optimizeDbBeforeStartup] [-disableTelemetry] [flags of azimuth serve]";

/** Returns the options, and the flags of `azimuth serve` with the same effect. Throws a FlagError. */
export function parseLocalArguments(words: readonly string[]): { options: LocalOptions; flags: readonly string[] } {
  const rest = words.slice(words.findIndex((word) => word.endsWith("DynamoDBLocal.jar")) + 1);
  const options: LocalOptions = {};
  const others: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, attached] = /^--?(\w+)(?:=(.*))?$/.exec(word) ?? [];
    const [switchName, valuedName] = [switches.find((each) => each === name), valued.find((each) => each === name)];
    if (switchName !== undefined) {
      options[switchName] = true;
    } else if (valuedName !== undefined) {
      const value = attached ?? rest.shift();
      if (value === undefined || value.startsWith("-")) throw new FlagError(`-${name} needs a value`);
      options[valuedName] = value;
    } else if (/^-[^-]/.test(word)) {
      throw new FlagError(`Unknown option ${word}. ${usage}`);
    } else if (word.startsWith("--") || others.length > 0) {
      // An earlier word without a dash, such as the "true" of `-sharedDb true`, means nothing.
      others.push(word);
    }
  }
  if (options.inMemory && options.dbPath !== undefined) throw new FlagError("Give -inMemory or -dbPath, not both");
  // -delayTransientStatuses concerns only the statuses of new indexes, so it must not become --no-table-wait.
  const flags = [
    "--shared",
    "--no-auth",
    "--reject-get",
    "--port",
    options.port ?? "8000",
    ...(options.inMemory ? ["--in-memory"] : []),
    ...(options.cors === undefined ? [] : ["--allow-origins", options.cors]),
  ];
  return { options, flags: [...flags, ...others] };
}

/** Returns the log lines for which the users of Testcontainers wait. */
export function startLines(
  { inMemory, dbPath, sharedDb, delayTransientStatuses, cors }: LocalOptions,
  port: number,
): string {
  const settings = {
    Port: port,
    InMemory: inMemory ?? false,
    DbPath: dbPath ?? null,
    SharedDb: sharedDb ?? false,
    shouldDelayTransientStatuses: delayTransientStatuses ?? false,
    CorsParams: cors ?? "localhost",
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}:\t${value}\n`);
  return `Initializing DynamoDB Local with the following configuration:\n${lines.join("")}\n`;
}
