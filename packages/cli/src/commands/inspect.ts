// Declares the commands that show the state of a cluster: status, events, logs, capacity and cost.
import { heatMinutes } from "@azimuth/operator/heat/heat-map.ts";
import { UsageError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";
import { defineCommand } from "../parser/definition.ts";
import type { Where } from "../where.ts";
import { dataFlag, jsonFlag, parseWhere, parseWholeNumber, targetArgument, whereFlags } from "./common.ts";

const followTailDefault = 10;
const tailMax = 1_000_000;
const eventKinds = [
  "election",
  "catch-up",
  "split",
  "no-split",
  "move",
  "node",
  "health",
  "link",
  "table",
  "operation",
  "fault",
  "gap",
];

export const status = defineCommand({
  name: "status",
  summary: "Show zones, nodes, routers, instances, partitions and leaders",
  details: "With more than 10 tables or 40 partitions, it lists only a few. The JSON always has all.",
  flags: { all: { description: "List every table and partition" }, ...jsonFlag, ...whereFlags },
  examples: [
    ["azimuth status", "Show the local cluster"],
    ["azimuth status --json --console http://127.0.0.1:8080", "Show a cluster in containers, as JSON"],
  ],
  parse: ({ flags }) => ({
    kind: "status",
    json: flags.json === true,
    all: flags.all === true,
    where: parseWhere(flags),
  }),
  async run(context, { json, all, where }) {
    const { statusTable } = await import("../cluster/status-table.ts");
    const found = await (await connect(context, where)).statusWithService();
    context.print(json ? jsonText(found) : statusTable(found, { colour: context.colour, now: context.now(), all }));
  },
});

export const events = defineCommand({
  name: "events",
  summary: "Show elections, splits and other events, with their causes",
  details: "The oldest event comes first. Where events may be missing, a gap is listed, whatever the filter.",
  flags: {
    follow: { short: "f", description: "Keep printing new events" },
    tail: {
      short: "n",
      value: "N",
      description: `Start with the last N events (default: all, or ${followTailDefault} with --follow)`,
    },
    kind: { value: "KIND", choices: eventKinds, description: "Show only the events of one kind" },
    table: { value: "TABLE", description: "Show only the events of one table and its indexes" },
    json: { description: "Print one JSON object for each event" },
    ...whereFlags,
  },
  examples: [
    ["azimuth events -f", "Follow the events"],
    ["azimuth events --kind split --table Orders", "Show why the partitions of a table split"],
  ],
  parse({ flags }) {
    const { kind, table, json = false } = flags;
    if (kind !== undefined && !eventKinds.includes(kind)) {
      throw new UsageError(`--kind is one of ${eventKinds.join(", ")}, not ${kind}`);
    }
    return { kind: "events", only: { kind, table }, ...parseTail(flags), json, where: parseWhere(flags) };
  },
  run: async (context, input) =>
    (await import("../cluster/show-events.ts")).showEvents(context, await connect(context, input.where), input),
});

export const logs = defineCommand({
  name: "logs",
  summary: "Show the logs of the local cluster's processes",
  details: "Lines of several processes are merged by time. The logs stay readable after the cluster has stopped.",
  arguments: [
    {
      ...targetArgument,
      optional: true,
      description: "A process (node-2, router-1, console, agent) or a zone (az-2); all processes by default",
    },
  ],
  flags: {
    follow: { short: "f", description: "Keep printing new lines, also across restarts" },
    tail: {
      short: "n",
      value: "N",
      description: `Start with the last N lines (default: all, or ${followTailDefault} with --follow)`,
    },
    json: { description: "Print the raw lines, one JSON object each" },
    ...dataFlag,
  },
  examples: [
    ["azimuth logs -f", "Follow all processes"],
    ["azimuth logs -n 50 az-2", "Show the last 50 lines of one zone"],
    ["azimuth logs --json node-1 | jq 'select(.level == \"warn\")'", "Filter the lines of one node"],
  ],
  parse({ flags, args: targets }) {
    return { kind: "logs", targets, ...parseTail(flags), json: flags.json === true, data: flags.data };
  },
  run: async (context, input) => (await import("../logs/show-logs.ts")).showLogs(context, input),
});

export const capacity = defineCommand({
  name: "capacity",
  summary: "Show consumed capacity, throttling and hot keys",
  details: "Without enforcement, it shows the requests that DynamoDB would have throttled.",
  flags: {
    heat: { value: "TABLE", description: "Show the load and the splits of each partition of TABLE over time" },
    minutes: { value: "N", choices: heatMinutes.map(String), description: "The period that --heat shows" },
    ...jsonFlag,
    ...whereFlags,
  },
  examples: [
    ["azimuth capacity", "Show the usage of all tables"],
    ["azimuth capacity --heat Orders --minutes 60", "Show a heat map of the last hour"],
  ],
  parse({ flags }) {
    const common = { json: flags.json === true, where: parseWhere(flags) };
    const minutes = flags.minutes === undefined ? undefined : Number(flags.minutes);
    if (minutes !== undefined && !heatMinutes.includes(minutes)) {
      throw new UsageError(`--minutes is one of ${heatMinutes.join(", ")}, not ${flags.minutes}`);
    }
    if (flags.heat !== undefined) return { kind: "heat", table: flags.heat, minutes, ...common } as const;
    if (minutes !== undefined) throw new UsageError("--minutes needs --heat TABLE");
    return { kind: "capacity", ...common } as const;
  },
  async run(context, input) {
    const cluster = await connect(context, input.where);
    if (input.kind === "heat") {
      const { heatText } = await import("../capacity/heat-text.ts");
      const map = await cluster.heat(input.table, input.minutes);
      return context.print(input.json ? jsonText(map) : heatText(map, context.colour));
    }
    const { capacityText } = await import("../capacity/capacity-text.ts");
    const report = await cluster.capacity();
    context.print(input.json ? jsonText(report) : capacityText(report));
  },
});

export const cost = defineCommand({
  name: "cost",
  summary: "Estimate what the traffic would cost on DynamoDB",
  details: "It shows the cost so far and for a month, on demand and provisioned, in both table classes.",
  flags: { ...jsonFlag, ...whereFlags },
  examples: [["azimuth cost", "Show the cost of each table and index"]],
  parse: ({ flags }) => ({ kind: "cost", json: flags.json === true, where: parseWhere(flags) }),
  async run(context, { json, where }) {
    const { costReport } = await import("@azimuth/operator/cost/cost-report.ts");
    const { costText } = await import("../cost/cost-text.ts");
    const cluster = await connect(context, where);
    const [usage, { partitions }] = await Promise.all([cluster.capacity(), cluster.status()]);
    const report = costReport(usage, partitions, context.now());
    context.print(json ? jsonText(report) : costText(report));
  },
});

function parseTail(flags: { readonly follow?: boolean | undefined; readonly tail?: string | undefined }) {
  const follow = flags.follow === true;
  const tailDefault = follow ? followTailDefault : undefined;
  return { follow, tail: flags.tail === undefined ? tailDefault : parseWholeNumber("tail", flags.tail, 0, tailMax) };
}

async function connect(context: CommandContext, where: Where) {
  return (await import("../cluster/cluster-client.ts")).connect(context, where);
}
