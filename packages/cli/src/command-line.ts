// Parses the words after `azimuth` into a command, or into one sentence that says what is wrong with them, and has
// the help text. It prints and starts nothing, so tests can check a command line without running it.
import { parseArgs } from "node:util";
import { FlagError } from "@azimuth/foundation/flags.ts";
import { heatMinutes } from "@azimuth/operator/heat/heat-map.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { parseClusterOptions } from "@azimuth/operator/options/parse-options.ts";
import { tokenBeginningWith } from "@azimuth/placement/token.ts";
import { accessFlags, accessVerbs, parseAccessCommand, type AccessCommand } from "./access/access-command-line.ts";
import { drillFlags, parseDrillCommand, type DrillCommand } from "./drills/drill-command-line.ts";
import { commandOf, parseExploreCommand, type ExploreCommand } from "./explore/explore-command-line.ts";
import {
  faultFlags, faultVerbs, joinNegativeNumbers, parseFaultCommand, type FaultCommand,
} from "./faults/fault-command-line.ts";
import { nodeFlags, nodeFlagsOf, nodeVerbs, parseNodeCommand, type NodeCommand } from "./nodes/node-command-line.ts";
import {
  parseReplicateCommand, replicateFlags, type ReplicateCommand,
} from "./consumers/replicate-command-line.ts";
import { startFlags } from "./start-flags.ts";
import {
  parseTransferCommand, transferFlags, transferVerbs, type TransferCommand,
} from "./transfer/transfer-command-line.ts";
import type { Where } from "./where.ts";

export type TargetAction = "kill" | "restart" | "pause" | "resume" | "start" | "stop" | "cut" | "heal";

export type Command =
  | { readonly kind: "help" }
  | AccessCommand
  | ClusterCommand
  | DrillCommand
  | ExploreCommand
  | FaultCommand
  | NodeCommand
  | TransferCommand
  | ReplicateCommand
  | { readonly kind: "status"; readonly json: boolean; readonly where: Where }
  | { readonly kind: "capacity"; readonly json: boolean; readonly where: Where }
  | {
    /** What the partitions of a table served over time. */
    readonly kind: "heat";
    readonly table: string;
    readonly minutes: number | undefined;
    readonly json: boolean;
    readonly where: Where;
  }
  | { readonly kind: "cost"; readonly json: boolean; readonly where: Where }
  | {
    readonly kind: "act";
    readonly action: TargetAction;
    readonly targets: readonly string[];
    /** The other side of a cut, if not all others. */
    readonly from: string | undefined;
    readonly where: Where;
  }
  | {
    readonly kind: "split";
    readonly partition: number;
    /** First token of the second half. */
    readonly at: string | undefined;
    readonly where: Where;
  }
  | { readonly kind: "mistake"; readonly message: string };

/** Commands on the local cluster as a whole; `data` is its directory. */
export type ClusterCommand =
  | { readonly kind: "start-cluster"; readonly data: string | undefined; readonly wishes: ClusterOptions }
  | { readonly kind: "stop-cluster"; readonly data: string | undefined }
  | { readonly kind: "environment"; readonly data: string | undefined; readonly allServices?: true }
  | {
    readonly kind: "reset-cluster";
    readonly data: string | undefined;
    /** Without asking. */
    readonly yes: boolean;
  };

const actions: readonly string[] =
  ["kill", "restart", "pause", "resume", "start", "stop", "cut", "heal"] satisfies TargetAction[];

const clusterVerbs: readonly string[] = ["start", "stop", "reset", "env"];

/** Flags that go with one verb only. */
const flagsOf: Readonly<Record<string, readonly string[]>> = {
  ...nodeFlagsOf, split: ["at"], capacity: ["heat", "minutes"], reset: ["yes"], drill: Object.keys(drillFlags),
  start: Object.keys(startFlags), trail: Object.keys(accessFlags), env: ["all-services"],
};

export const helpText = `azimuth: runs a cluster on this machine, breaks it, and tells what your application saw.

  azimuth start [FLAGS]          starts the cluster, or says that it runs; its data is in ./data
  azimuth stop                   stops it; the data stays
  azimuth reset [--yes]          stops it and deletes the data, after asking
  azimuth env                    for eval "$(azimuth env)": points the shell's AWS tools at it
  azimuth env --all-services     the same for every AWS service, so that no call reaches the real AWS

  azimuth status [--json]        zones, nodes, routers, partitions, leaders
  azimuth kill TARGET…           cuts the power: SIGKILL
  azimuth restart TARGET…        starts it again, whatever state it is in
  azimuth pause TARGET…          a hang: SIGSTOP
  azimuth resume TARGET…         ends the hang: SIGCONT
  azimuth stop TARGET…           a polite end: SIGTERM, leaders move first
  azimuth start TARGET…          starts what does not run
  azimuth cut TARGET… [--from TARGET]
                                 cuts the network: it neither hears nor reaches the others, or those of --from
  azimuth heal TARGET… [--from TARGET]
                                 joins it again; without a target it ends every fault and starts what does not run
  azimuth faults [--json]        what is broken now, and until when
  azimuth FAULT TARGET… [--for 30s] [--from TARGET]
                                 breaks something else, for ten minutes unless --for is given:
                                   delay --ms 50 [--jitter-ms 10]    loss --percent 5    cut --one-way
                                   slow-disk --ms 100    full-disk    failed-sync
                                   clock-jump --ms -5000    clock-drift --percent 10    index-lag --ms 500
                                   stale-reads    answers --disturbance lost [--percent 5] [--ms 200]
                                     [--operation PutItem] [--table Orders] [--key-prefix a]
                                     [--nth 3] [--times 2] [--attempts 2] [--seed 7]
                                 --for goes with kill, pause, stop and cut, too
  azimuth capacity [--json]      what tables have used, and what was throttled or would have been
  azimuth capacity --heat TABLE [--minutes 60]
                                 what each of its partitions served over time, and where they were split
  azimuth cost [--json]          what the traffic would have cost on DynamoDB, so far and in a month
  azimuth split PARTITION [--at TOKEN]
                                 makes two of a partition, in the middle of its tokens or before TOKEN
  azimuth encrypt --key-file FILE
                                 encrypts the data of a running cluster, node by node, while clients are served
  azimuth add-node --zone az-1   starts one more storage node there; copies move to it
  azimuth drain NODE [--undo]    moves everything off a node, to other nodes, while clients are served
  azimuth remove-node NODE       takes a node that was drained out of the cluster, with its process and its data

  azimuth export TABLE FILE      writes a table to FILE: .csv, .jsonl or .json, also with .gz or .zst; - is the output
  azimuth import FILE TABLE [--key Id[:S][,Sort:N]]
                                 puts the items of FILE into a table; --key makes the table
                                 more flags of both are in docs/guides/import-export.md
  azimuth replicate TABLE --to URL_OR_DIR [--once]
                                 keeps a copy of a table at another endpoint, or in the local cluster of DIR

  azimuth explain-access [USER_OR_ROLE OPERATION TABLE_OR_JSON [aws:KEY=VALUE…]] [--json]
                                 which statement decides that request; alone: why the latest ones were denied
  azimuth trail [--items] [--user NAME] [--event CreateTable] [--resource NAME] [--last 20] [--json]
                                 who called what, from where, and the answer; --items: the calls on items
  azimuth certificate            prints a certificate of the cluster with its key, for curl and Prometheus
  azimuth replace-root-key       makes a new root access key; the old one and all sessions end

  azimuth explore [FLAGS] -- COMMAND…
                                 runs your program with one fault at each call, and reports what breaks;
                                 azimuth explore --help lists the flags

  azimuth drill list             experiments with a verdict: the ready ones
  azimuth drill run FILE         runs one, ready or your own: load, faults, what your application saw, reports
                                 in ./drill-reports (or --reports DIR); ends with 0, 1 (failed) or 2 (no verdict)
  azimuth drill run FILE [--setup COMMAND] [--may-exit] [--seed 7] -- COMMAND…
                                 runs it with your application in place of the built-in load
  azimuth drill new NAME         writes NAME.yaml, to begin a drill of your own with

TARGET is a node (node-2), a router (router-1) or a zone (az-2), and for faults also "leader of Orders", the
node that leads a table. PARTITION is a number, a GROUP of the status; TOKEN is 16 hexadecimal digits or the
first of them.

  --console URL    a cluster elsewhere, by its console: http://127.0.0.1:8080 for docker-compose
                   (or the variable AZIMUTH_CONSOLE)
  --data DIR       a local cluster's directory, if it is not ./data

FLAGS of a start:
  --port 8000 --console-port 8080    ports, which must be free
  --nodes-per-zone 1                 storage nodes in each of the three zones
  --routers 1                        request routers, each with a port of its own
  --no-auth                          lets in every request, whoever signs it
  --shared                           other machines reach the endpoint, and the console with a login
  --strict-tls                       only the endpoint and the console answer without a certificate, and the
                                     console asks for a login; remembered until --no-strict-tls
  --strict-signatures                a signed request is good once, and only for this address and region, with the
                                     root key too; slows equal calls of boto3 and the AWS CLI; remembered until
                                     --no-strict-signatures
  --vpc-endpoint vpce-ID=PORT        one more port, which policies know by aws:SourceVpce; may be repeated
  --region us-east-1                 the region in ARNs
  --account-id 000000000000          the account in the ARNs of a new cluster
  --partition-mb 10240               splits partitions that hold more
  --partitions-per-table 1           how many partitions a new table begins with
  --ttl-sweep-ms 60000               how often expired items are looked for
  --ttl-update-interval-ms 0         how long a table's time to live stays as it was set
  --no-table-wait                    shows tables as CREATING, like the service, instead of waiting a moment
  --no-record                        notes nothing of the requests that pass
  --reads real                       how old eventually consistent reads may be: kind, real or worst (--reads-seed 1)
  --capacity count                   enforce refuses what is more than a table or a partition may serve
  --partition-units 3000,1000        read and write units that one partition serves in a second
  --heat-seconds 60                  splits a partition that has been too busy for so long
  --recognise-retries                carries out a call once, however often an SDK repeats it, unlike the service
  --time-limit-ms 5000               how long a request is tried before it fails
  --function NAME=FILE_OR_URL        what event source mappings can call; may be repeated
  --destination NAME=FILE_OR_URL     takes what a function did not take; may be repeated
  --function-seconds 60              a call that takes longer has failed
  --bucket NAME=DIR                  a folder that exports and imports name as a bucket; may be repeated
  --s3-endpoint URL                  where the other buckets are
  --archive NAME                     the bucket for backups and point-in-time recovery, instead of data/archive
  --key-file FILE                    encrypts a new cluster with the key in FILE, which is made if it is missing
  --log-level info                   debug, info, warn or error
`;

export function isClusterCommand(command: Command): command is ClusterCommand {
  return ["start-cluster", "stop-cluster", "reset-cluster", "environment"].includes(command.kind);
}

export function parseCommandLine(words: readonly string[]): Command {
  const dashes = words.includes("--") ? words.indexOf("--") : words.length;
  const [own, program] = [words.slice(0, dashes), words.slice(dashes + 1)];
  if (words[0] === "explore") return orMistake(parseExploreCommand(own.slice(1), program));
  const command = parseWords(own);
  if (command.kind === "run-drill" && program.length > 0) return { ...command, run: commandOf(program) };
  return program.length === 0 ? command : parseWords(words);
}

function parseWords(words: readonly string[]): Command {
  let parsed;
  try {
    parsed = parseArgs({ args: [...joinNegativeNumbers(words)], allowPositionals: true, options: {
      console: { type: "string" }, data: { type: "string" }, json: { type: "boolean" }, at: { type: "string" },
      heat: { type: "string" }, minutes: { type: "string" },
      ...faultFlags, ...nodeFlags, ...transferFlags, ...replicateFlags, ...accessFlags,
      from: { type: "string" }, ...drillFlags, "all-services": { type: "boolean" },
      yes: { type: "boolean", short: "y" }, help: { type: "boolean", short: "h" }, ...startFlags,
    } });
  } catch (error) {
    return mistake((error as Error).message.split(". ")[0] ?? "");
  }
  const { values, positionals: [verb, ...targets] } = parsed;
  if (values.help === true || verb === "help") return { kind: "help" };
  if (verb === undefined) {
    const others = ["status", "capacity", "cost", ...actions].join(", ");
    return mistake(`Say what to do: start, stop, reset, env, ${others}, split or drill`);
  }
  if (values.console !== undefined && !/^https?:\/\/[^/]+\/?$/.test(values.console)) {
    return mistake(`--console must be a URL like http://127.0.0.1:8080, not ${values.console}`);
  }
  if (values.console !== undefined && values.data !== undefined) return mistake("Give --console or --data, not both");
  const isCluster = clusterVerbs.includes(verb) && targets.length === 0;
  for (const [owner, flags] of Object.entries(flagsOf)) {
    const flag = flags.find((name) => name in values && !(verb === "encrypt" && name === "key-file"));
    const isTaken = verb === owner && (isCluster || !clusterVerbs.includes(owner));
    if (flag !== undefined && !isTaken) {
      return mistake(`--${flag} goes with ${owner}, not with ${[verb, ...targets].join(" ")}`);
    }
  }
  const where: Where = { console: values.console?.replace(/\/$/, ""), data: values.data };
  const fault = parseFaultCommand(verb, targets, { values, where });
  if (fault !== undefined) return orMistake(fault);
  const node = parseNodeCommand(verb, targets, { values, where });
  if (node !== undefined) return orMistake(node);
  const transfer = parseTransferCommand(verb, targets, { values, where });
  if (transfer !== undefined) return orMistake(transfer);
  const replicate = parseReplicateCommand(verb, targets, { values, where });
  if (replicate !== undefined) return orMistake(replicate);
  if (isCluster) return clusterCommand(verb, values);
  if (verb === "status" || verb === "capacity" || verb === "cost") {
    if (targets.length > 0) return mistake(`${verb} takes no target; it shows everything`);
    const json = values.json === true;
    if (values.heat !== undefined) return heatCommand(values.heat, values.minutes, { json, where });
    return values.minutes === undefined ? { kind: verb, json, where } : mistake("--minutes goes with --heat TABLE");
  }
  if (accessVerbs.includes(verb)) return orMistake(parseAccessCommand(verb, targets, { values, where }));
  if (verb === "split") return splitCommand(targets, values.at, where);
  if (verb === "drill") return orMistake(parseDrillCommand(targets, values, where));
  if (verb === "reset") return mistake("reset takes no target; it deletes the whole cluster");
  if (verb === "env") return mistake("env takes no target; it is about the whole cluster");
  if (!actions.includes(verb)) {
    const verbs = new Set([
      "status", "capacity", "cost", ...actions, ...faultVerbs, "faults", "reset", "env", "split", ...nodeVerbs,
      ...transferVerbs, "replicate", ...accessVerbs, "drill", "explore",
    ]);
    return mistake(`There is no command ${verb}; there are ${[...verbs].join(", ")}`);
  }
  if (targets.length === 0) return mistake(`Say what to ${verb}: a node (node-1) or a zone (az-1)`);
  if (values.from !== undefined && verb !== "cut" && verb !== "heal") return mistake("--from goes with cut and heal");
  return { kind: "act", action: verb as TargetAction, targets, from: values.from, where };
}

function clusterCommand(
  verb: string, values: Readonly<Record<string, string | boolean | string[] | undefined>>,
): Command {
  const data = values["data"] as string | undefined;
  if (values["console"] !== undefined) return mistake(`${verb} without a target goes with no --console`);
  if (verb === "stop") return { kind: "stop-cluster", data };
  if (verb === "env") return { kind: "environment", data, ...(values["all-services"] ? { allServices: true } : {}) };
  if (verb === "reset") return { kind: "reset-cluster", data, yes: values["yes"] === true };
  try {
    return { kind: "start-cluster", data, wishes: parseClusterOptions(values) };
  } catch (error) {
    if (error instanceof FlagError) return mistake(error.message);
    throw error;
  }
}

function heatCommand(
  table: string, minutes: string | undefined, { json, where }: { readonly json: boolean; readonly where: Where },
): Command {
  const wished = minutes === undefined ? undefined : Number(minutes);
  if (wished !== undefined && !heatMinutes.includes(wished)) {
    return mistake(`--minutes is one of ${heatMinutes.join(", ")}, not ${minutes}`);
  }
  return { kind: "heat", table, minutes: wished, json, where };
}

function splitCommand(targets: readonly string[], digits: string | undefined, where: Where): Command {
  const [partition = "", ...more] = targets;
  if (!/^\d{1,15}$/.test(partition) || more.length > 0) {
    return mistake("Say which partition to split: one number from the GROUP column of the status");
  }
  const at = digits === undefined ? undefined : tokenBeginningWith(digits);
  if (digits !== undefined && at === undefined) return mistake(`--at takes 1 to 16 hexadecimal digits, not ${digits}`);
  return { kind: "split", partition: Number(partition), at, where };
}

function orMistake(parsed: Command | string): Command {
  return typeof parsed === "string" ? mistake(parsed) : parsed;
}

function mistake(message: string): Command {
  return { kind: "mistake", message: message.endsWith(".") ? message : `${message}.` };
}
