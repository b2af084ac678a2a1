// Declares `azimuth drill all`.
import { UsageError } from "../command-error.ts";
import { defineCommand } from "../parser/definition.ts";
import { parseDurationFlag } from "./common.ts";
import { drillFlags, hostFlags, parseDrillFlags, parseHostFlags } from "./drill.ts";
import { serviceFlags } from "./service-flags.ts";

/** These flags concern one run, so no later command repeats them. */
const unrepeatedFlags: readonly string[] = ["only", "seed", "recheck", "accept"];

export const drillAll = defineCommand({
  name: "drill all",
  summary: "Try every kind of failure on your HTTP service",
  details:
    "It starts the service in three zones, and runs the scenarios in turn. The scenarios inject each fault " +
    "into each call of each route, make DynamoDB fail in seven ways under load, restart the instances, and " +
    "take down each zone. The command then lists each problem once, with its place and its fix. The service " +
    "gets a temporary cluster, unless you name one or it has its own, as in Compose. Ctrl-C ends the command and " +
    "reports the finished scenarios. See docs/guides/services.md.\n\n" +
    "Exit codes: 0 passed or fixed, 1 failed, 2 no verdict (docs/troubleshooting.md).",
  arguments: [
    {
      name: "PROBLEM",
      optional: true,
      repeatable: true,
      description: "With --accept: accept the problem that has this number in the last run, without running again",
    },
  ],
  flags: {
    only: { value: "SCENARIO", repeatable: true, description: "Run only this scenario, such as calls or silence" },
    "calls-limit": {
      value: "DURATION",
      description: "The time limit of the `calls` scenario (default: 1min for each route, at least 5min)",
    },
    recheck: {
      value: "PROBLEM",
      description: "Check whether the problem with this number or key is fixed, using the last run's options",
    },
    accept: { description: "Record the problems, so that later runs fail only for new ones" },
    accepted: { value: "FILE", description: "The file for --accept (default: azimuth-accepted.json)" },
    setup: drillFlags.setup,
    seed: drillFlags.seed,
    reports: drillFlags.reports,
    ...serviceFlags,
    ...hostFlags,
  },
  examples: [
    ["azimuth drill all --service 'npm start' --request 'GET /products'", "Run every scenario"],
    ["azimuth drill all --service-from shop.yaml --only calls", "Run the quick one, with the service of a file"],
    ["azimuth drill all --recheck 1", "Check whether the first problem is fixed"],
    ["azimuth drill all --accept 2 3", "Accept the second and the third problem"],
  ],
  errorExitCode: 2,
  async recall(folder, { flags: { recheck, reports }, args }) {
    if (recheck === undefined && args.length === 0) return undefined;
    return (await import("../drills/earlier-problems.ts")).readEarlierRun(folder, reports)?.options;
  },
  parse({ flags, typedFlags = flags, args }) {
    const { recheck, accept, accepted, only = [] } = flags;
    if (args.length > 0 && !accept) {
      throw new UsageError(`${args[0]} needs an option before it, such as --accept, --only or --service-from`);
    }
    if (recheck !== undefined && (accept || only.length > 0)) {
      throw new UsageError(`--recheck cannot be combined with ${accept ? "--accept" : "--only"}`);
    }
    return {
      kind: "run-all",
      file: "all",
      run: undefined,
      only: only.flatMap((names) => names.split(",")),
      recheck,
      accept: accept && args.flatMap((names) => names.split(",")),
      acceptedFile: accepted,
      callsLimitMs: parseDurationFlag("calls-limit", flags["calls-limit"]),
      ...parseDrillFlags(flags),
      ...parseHostFlags(flags, typedFlags),
      options: Object.fromEntries(Object.entries(typedFlags).filter(([name]) => !unrepeatedFlags.includes(name))),
    };
  },
  run: async (context, input) => (await import("../drills/run-all.ts")).runAll(context, input),
});
