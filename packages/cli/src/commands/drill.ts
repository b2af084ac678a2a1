// Declares `azimuth drill` and its subcommands, except `drill all` and `drill limit`.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { parametersIn } from "@azimuth/operator/options/template-parameters.ts";
import { repeatMax } from "@azimuth/runs/sweep/plan-runs.ts";
import { UsageError } from "../command-error.ts";
import { defineCommand, type Argument, type Flag, type FlagValues, type ParentCommand } from "../parser/definition.ts";
import { optionFlags, parseStartOptions } from "./cluster.ts";
import { jsonFlag, parseDurationFlag, parseProgram, parseWhere, parseWholeNumber, whereFlags } from "./common.ts";
import { parseProgramFlags, programFlags } from "./program-flags.ts";
import { parseServiceFlags, serviceFlags } from "./service-flags.ts";

export const drill: ParentCommand = {
  name: "drill",
  usualCommand: "run",
  summary: "Inject faults on a schedule, and give a verdict",
  details: "A drill is a YAML file with a workload, a schedule of faults and assertions. See docs/guides/drills.md.",
};

/** The flags that `drill run` and `run --drill` share. */
export const drillFlags = {
  setup: { value: "COMMAND", description: "A shell command that creates the application's tables" },
  "may-exit": { description: "Allow the application to exit before the drill ends" },
  seed: { value: "N", description: "The seed that makes random faults repeatable" },
  "time-scale": { value: "FACTOR", description: "Multiply the times and durations of the steps, such as by 0.1" },
  "global-table": { value: "TABLE", repeatable: true, description: "Replicate this table to the drill's regions" },
  consistency: { value: "MODE", description: "The mode of the drill's global tables: eventual (default) or strong" },
  skip: { value: "NAME", repeatable: true, description: "Leave out this action or alarm of an FIS template" },
  reports: { value: "DIR", description: "The folder for the HTML, JSON and JUnit reports (default: drill-reports)" },
  ...serviceFlags,
} as const;

/** The start options that the temporary cluster of a drill most often needs. `run --drill` has all of them. */
const startNames = ["tables", "parameter", "other-services", "no-auth", "lenient-tables", "in-memory"];
const startFlags = Object.fromEntries(
  startNames.map((name) => [name, { ...(optionFlags[name] as Flag), section: "Temporary cluster" }]),
);

/** The flags that `drill run` and `drill all` have besides `drillFlags`. */
export const hostFlags = {
  port: { value: "PORT", description: "Also serve the endpoint on this port of localhost during the drill" },
  env: programFlags.env,
  redirect: programFlags.redirect,
  "allow-aws": {
    isSectionOnly: true,
    description: "Let the drill's programs read your AWS profiles and connect to AWS",
  },
  ...startFlags,
  ...whereFlags,
} as const;

export const drillArgument: Argument = {
  name: "DRILL",
  description: "A drill file, an AWS FIS template, or the name of a built-in drill",
  complete: async () => (await import("../drills/drill-files.ts")).builtInDrills().map(({ name }) => name),
};

export const drillList = defineCommand({
  name: "drill list",
  summary: "List the built-in drills",
  flags: jsonFlag,
  examples: [["azimuth drill list", "Show the name and purpose of each built-in drill"]],
  parse: ({ flags }) => ({ kind: "list-drills", json: flags.json === true }),
  run: async (context, { json }) => (await import("../drills/drill-files.ts")).listDrills(context, json),
});

export const drillRun = defineCommand({
  name: "drill run",
  summary: "Run drills",
  details:
    "A built-in load uses the running cluster, or else a temporary one. Your own program, service, script or " +
    "setup gets a temporary cluster, unless you name one. " +
    "With --service, your HTTP service runs in each zone, and its users decide the verdict. With PROGRAM, " +
    "only your application's DynamoDB calls are measured. Ctrl-C ends the drill and heals its faults. " +
    "A drill with `variants` or `repeat` compares its runs. Each has a temporary cluster, except with a Compose " +
    "service. For several drills, --repeat and --baseline, see docs/guides/ci.md.\n\n" +
    "Exit codes: 0 passed, 1 failed or regressed, 2 no verdict (docs/troubleshooting.md).",
  arguments: [
    {
      ...drillArgument,
      repeatable: true,
      description: "A drill file, a folder of them, an AWS FIS template, or a built-in drill",
    },
  ],
  program: "optional",
  flags: {
    ...drillFlags,
    repeat: {
      value: "N",
      isSectionOnly: true,
      description: "Run each drill N times, on the running cluster if there is one",
    },
    baseline: { value: "DIR", description: "Fail for a regression against the reports in this folder; needs 3 runs" },
    isolate: { description: "Keep the drill's commands away from AWS, even with --allow-aws or AZIMUTH_ALLOW_AWS" },
    requests: { description: "Also write NAME.requests.csv, with a row for each request or action of the load" },
    ...hostFlags,
    parameter: { value: "NAME=VALUE", repeatable: true, description: "A value for an FIS template or for --tables" },
  },
  examples: [
    ["azimuth drill run zone-loses-power", "Run a built-in drill"],
    ["azimuth drill run zone-loses-power --service-from shop.yaml", "Run it with the service and traffic of a file"],
    ["azimuth drill run zone-loses-power --setup ./create-tables.sh -- python app.py", "Run it with your application"],
    ["azimuth drill run drills/ --repeat 3 --baseline last-night", "Run a folder of drills, and fail for a regression"],
  ],
  errorExitCode: 2,
  parse: ({ flags, typedFlags, args: [file = "", ...moreFiles], program }) => ({
    kind: "run-drill",
    file,
    ...(moreFiles.length > 0 && { moreFiles }),
    ...(flags.repeat !== undefined && { repeat: parseWholeNumber("repeat", flags.repeat, 1, repeatMax) }),
    ...(flags.baseline !== undefined && { baseline: flags.baseline }),
    run: program.length === 0 ? undefined : parseProgram(program),
    ...parseDrillFlags(flags),
    ...parseHostFlags(flags, typedFlags),
    ...(flags.isolate && { isolate: true }),
    ...(flags.requests && { writesRequests: true }),
    ...(flags.parameter && { parameters: Object.fromEntries(parametersIn(flags.parameter)) }),
  }),
  run: async (context, input) => (await import("../drills/jobs/run-drills.ts")).runDrills(context, input),
});

export const drillJudge = defineCommand({
  name: "drill judge",
  summary: "Judge the saved history of a drill again",
  details: "It needs no cluster.\n\nExit codes: 0 passed, 1 failed, 2 no verdict.",
  arguments: [{ name: "HISTORY", description: "The file NAME.history.gz of a drill or of a scenario" }],
  flags: {
    drill: { value: "DRILL", description: "Use the assertions and the `ignore` rules of this drill" },
    reports: { value: "DIR", description: "Also write the reports to this folder" },
  },
  examples: [["azimuth drill judge drill-reports/shop.history.gz --drill shop.yaml", "Try changed assertions"]],
  errorExitCode: 2,
  parse: ({ flags: { drill: own, reports }, args: [file = ""] }) => ({
    kind: "judge-history",
    file,
    drill: own,
    reports,
  }),
  run: async (context, input) => (await import("../drills/judge-history.ts")).judgeHistory(context, input),
});

export const drillCompare = defineCommand({
  name: "drill compare",
  summary: "Compare the saved reports of drills",
  details:
    "A winner needs at least three runs on each side: a folder of reports, or the report of a drill with " +
    "`repeat`. It writes comparison.html and comparison.json, or a pair for each drill if the folders have several. " +
    "To fail a job for a regression, use `drill run --baseline`.\n\nExit codes: 0 compared, 2 a report cannot be used.",
  arguments: [
    {
      name: "REPORT",
      repeatable: true,
      description: "A JSON report, or a folder of reports",
    },
  ],
  flags: {
    reports: { value: "DIR", description: "The folder for the HTML and JSON reports (default: drill-reports)" },
    ...jsonFlag,
  },
  examples: [
    ["azimuth drill compare before.json after.json", "Set two reports side by side"],
    ["azimuth drill compare before/ after/", "Compare two series of runs"],
  ],
  errorExitCode: 2,
  parse: ({ flags, args }) => ({
    kind: "compare-reports",
    paths: args,
    reports: flags.reports,
    json: flags.json === true,
  }),
  run: async (context, input) => (await import("../drills/compare/compare-reports.ts")).compareReports(context, input),
});

export const drillObserve = defineCommand({
  name: "drill observe",
  summary: "Give a verdict on a running application, without injecting a fault",
  details:
    "It records the application's traffic while you cause faults, such as with a chaos tool, or perform " +
    "operations, such as `azimuth drain`. The verdict comes when the time is over, or at Ctrl-C. The default " +
    "assertions are `errors: 0%`, `outage: 5s` and `findings: 0`.\n\nExit codes: 0 passed, 1 failed, 2 no verdict, " +
    "as when nothing happened, or an operation was refused or did not finish.",
  flags: {
    for: { value: "DURATION", description: "How long to observe (default: until Ctrl-C, an hour at most)" },
    assert: {
      value: "ASSERTION",
      repeatable: true,
      description: "An assertion such as 'recovery: 10s'; it replaces the default of its kind",
    },
    reports: drillFlags.reports,
    ...whereFlags,
  },
  examples: [
    ["azimuth drill observe", "Observe until Ctrl-C"],
    ["azimuth drill observe --for 2min", "Observe for two minutes"],
  ],
  errorExitCode: 2,
  parse: ({ flags }) => ({
    kind: "observe-traffic",
    forMs: parseDurationFlag("for", flags.for),
    assertions: flags.assert ?? [],
    reports: flags.reports,
    where: parseWhere(flags),
  }),
  run: async (context, input) => (await import("../drills/run-drill.ts")).observeTraffic(context, input),
});

export const drillNew = defineCommand({
  name: "drill new",
  summary: "Create a drill file from a template",
  arguments: [{ name: "NAME", description: "The name of the drill; the file is NAME.yaml" }],
  flags: {},
  examples: [["azimuth drill new checkout", "Write checkout.yaml"]],
  parse: ({ args: [name = ""] }) => ({ kind: "new-drill", name }),
  async run({ invocation, print }, { name }) {
    const file = (await import("../drills/drill-files.ts")).writeNewDrill(invocation.folder, name);
    print(
      `Wrote ${file}. Run it with \`${invocation.line(`drill run ${file}`, invocation.defaultData)}\`; ` +
        "docs/reference/drill-files.md describes the format.\n",
    );
  },
});

export function parseDrillFlags(flags: FlagValues<typeof drillFlags>) {
  return {
    reports: flags.reports,
    setup: flags.setup,
    mayExit: flags["may-exit"],
    seed: flags.seed === undefined ? undefined : parseWholeNumber("seed", flags.seed, 0, seedMax),
    ...(flags["time-scale"] === undefined ? {} : { timeScale: parseTimeScale(flags["time-scale"]) }),
    ...(flags["global-table"] === undefined ? {} : { globalTables: flags["global-table"] }),
    ...parseServiceFlags(flags),
    ...(flags.skip === undefined ? {} : { skip: flags.skip }),
    ...(flags.consistency === undefined ? {} : { consistency: parseConsistency(flags.consistency) }),
  };
}

export function parseHostFlags(flags: FlagValues<typeof hostFlags>, typedFlags: object = flags) {
  // A parameter may be one of an FIS template, so by itself it asks for no temporary cluster.
  const names = startNames.filter((name) => name !== "parameter" || "tables" in flags);
  const given = Object.entries(flags).filter(([name]) => names.includes(name));
  const isTyped = names.some((name) => name !== "parameter" && name in typedFlags);
  return {
    where: parseWhere(flags),
    ...parseProgramFlags(flags),
    ...(flags.port !== undefined && flags.port !== "0" && { port: parseWholeNumber("port", flags.port, 0, 65_535) }),
    ...(given.length > 0 && { start: { options: parseStartOptions(Object.fromEntries(given)), isTyped } }),
  };
}

function parseConsistency(text: string): "eventual" | "strong" {
  if (text === "eventual" || text === "strong") return text;
  throw new UsageError(`--consistency must be eventual or strong, not ${text}`);
}

function parseTimeScale(text: string): number {
  const factor = Number(text);
  if (factor > 0 && Number.isFinite(factor)) return factor;
  throw new UsageError(`--time-scale must be a number above 0, such as 0.1, not ${text}`);
}
