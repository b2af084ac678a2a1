// Declares the commands for the local cluster as a whole: start, stop, reset and env. With a target, `start` and `stop`
// act on single processes instead. The flags of `start` come from the table of start options, so a new option needs no
// change here.
import { FlagError } from "@azimuth/foundation/flags.ts";
import { clusterOptions, type ClusterOption, type ClusterOptions } from "@azimuth/operator/options.ts";
import { parseClusterOptions } from "@azimuth/operator/options/parse-options.ts";
import type { ProcessCommand } from "../cluster/cluster-client.ts";
import type { ClusterCommand } from "../cluster-commands.ts";
import { UsageError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import type { PlannedStop } from "../cluster/planned-stop.ts";
import { defineCommand, type Flag, type FlagValues } from "../parser/definition.ts";
import { shells, type Shell } from "../shell.ts";
import { dataFlag, jsonFlag, targetArgument, whereFlags } from "./common.ts";
import { processCommand, runOnCluster } from "./fault.ts";
import { plannedStop, plannedStopFlags, plannedTarget, runPlannedStop } from "./planned-stop.ts";

type Input = ClusterCommand | ProcessCommand | PlannedStop;

const advanced = "Advanced options";
export const optionFlags = Object.fromEntries(clusterOptions.flatMap(flagsOfOption));
/** The common options that `start` lists only with --help-all, so that its help fits on a screen. */
const omittedFromHelp = ["routers", "region", "regions", "single-process", "parameter", "other-services"];
const optionalTarget = { ...targetArgument, optional: true } as const;
const targetFlags = {
  ...dataFlag,
  console: { ...whereFlags.console, description: "With TARGET: the console of a remote cluster" },
} as const;

export const start = defineCommand({
  name: "start",
  summary: "Start the local cluster, or a stopped process",
  details:
    "The cluster keeps running in the background. If it is already running, processes are restarted only " +
    "if clients cannot be served without them.",
  arguments: [optionalTarget],
  flags: {
    ...optionFlags,
    ...Object.fromEntries(omittedFromHelp.map((name) => [name, { ...(optionFlags[name] as Flag), isAdvanced: true }])),
    json: { description: "Print the addresses and the access key as JSON", isAdvanced: true },
    ...targetFlags,
    console: { ...targetFlags.console, isAdvanced: true },
  },
  examples: [
    ["azimuth start", "Start three storage nodes, a router and the console"],
    ["azimuth start node-2", "Start one process"],
  ],
  parse({ flags, args }): Input {
    if (args.length > 0) {
      const misplaced = Object.keys(optionFlags).find((name) => name in flags);
      if (misplaced !== undefined) throw new UsageError(`--${misplaced} is for the whole cluster, not for ${args[0]}`);
      return { ...processCommand("start", args, flags), ...(flags.json ? { json: true } : {}) };
    }
    rejectWithoutTarget(flags, ["console"]);
    return { kind: "start-cluster", data: flags.data, options: parseStartOptions(flags), json: flags.json === true };
  },
  run,
});

export const stop = defineCommand({
  name: "stop",
  summary: "Stop the local cluster, or a process when that is safe",
  details:
    "The data is kept. With TARGET, it waits while the stop would cost a partition its quorum, or the clients their " +
    "last router. A node transfers its leaderships before it exits. `azimuth fault stop` does not check.",
  arguments: [{ ...plannedTarget, optional: true }],
  flags: {
    for: { value: "DURATION", description: "Start TARGET again after this time" },
    ...plannedStopFlags,
    ...targetFlags,
  },
  examples: [
    ["azimuth stop", "Stop the cluster"],
    ["azimuth stop node-2 --for 30s", "Stop one node for 30 seconds"],
  ],
  parse(words): Input {
    if (words.args.length > 0) return plannedStop("stop", words.args, words.flags);
    rejectWithoutTarget(words.flags, ["for", "console", ...Object.keys(plannedStopFlags)]);
    return { kind: "stop-cluster", data: words.flags.data };
  },
  run,
});

export const reset = defineCommand({
  name: "reset",
  summary: "Stop the local cluster and delete its data",
  flags: { yes: { short: "y", description: "Do not ask for confirmation" }, ...dataFlag },
  examples: [["azimuth reset --yes", "Delete all tables, backups, credentials and logs"]],
  parse: ({ flags }): Input => ({ kind: "reset-cluster", data: flags.data, yes: flags.yes === true }),
  run,
});

export const env = defineCommand({
  name: "env",
  summary: "Print the variables that point AWS tools at the cluster",
  flags: {
    "all-services": { description: "Also replace an AWS_ENDPOINT_URL that names another emulator" },
    shell: {
      value: "SHELL",
      choices: shells,
      description: "The shell whose syntax is printed (default on Windows: powershell)",
    },
    ...jsonFlag,
    ...dataFlag,
  },
  examples: [
    ['eval "$(azimuth env)"', "Configure this shell"],
    ["azimuth env --shell powershell | Invoke-Expression", "The same in PowerShell"],
    ["azimuth env --json", "Print an object of names and values"],
  ],
  parse: ({ flags }): Input => ({
    kind: "environment",
    data: flags.data,
    allServices: flags["all-services"] === true,
    json: flags.json === true,
    ...(flags.shell !== undefined && { shell: parseShell(flags.shell) }),
  }),
  run,
});

function parseShell(name: string): Shell {
  const shell = shells.find((each) => each === name);
  if (shell === undefined) throw new UsageError(`--shell must be ${shells.join(" or ")}, not "${name}"`);
  return shell;
}

/** Throws a UsageError for an invalid option. */
export function parseStartOptions(flags: FlagValues): ClusterOptions {
  try {
    return parseClusterOptions(flags);
  } catch (error) {
    throw error instanceof FlagError ? new UsageError(error.message) : error;
  }
}

function flagsOfOption(option: ClusterOption): readonly (readonly [string, Flag])[] {
  const { flag, negatedFlag, help, defaultText } = option;
  const section = option.group === "common" ? {} : ({ section: advanced, isAdvanced: true } as const);
  const own: Flag = {
    description: defaultText === undefined ? help : `${help} (default: ${defaultText})`,
    ...section,
    ...(option.type === "boolean" ? {} : { value: option.placeholder }),
    ...(option.type === "choice" ? { choices: option.choices } : {}),
    ...(option.type === "map" || option.type === "list" ? { repeatable: true } : {}),
  };
  if (negatedFlag === undefined) return [[flag, own]];
  return [
    [flag, own],
    [negatedFlag, { description: `Turn off --${flag}, which is remembered`, ...section }],
  ];
}

function rejectWithoutTarget(flags: FlagValues, names: readonly string[]): void {
  const given = names.find((name) => name in flags);
  if (given !== undefined) throw new UsageError(`--${given} needs a target, such as node-1 or az-1`);
}

async function run(context: CommandContext, input: Input): Promise<number | void> {
  if (input.kind === "planned-stop") return runPlannedStop(context, input);
  if ("where" in input) return runOnCluster(context, input);
  return (await import("../cluster-commands.ts")).runClusterCommand(context, input);
}
