// Runs `azimuth start`, `stop`, `reset` and `env` on the local cluster and prints the results. `npm start`, `npm run
// stop` and `npm run reset` are the first three. Every command that is printed can be pasted as it is.
import { authorityFile } from "@azimuth/foundation/tls/real-tls-folder.ts";
import { makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import { collectStatus } from "@azimuth/operator/collect-status.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { allNodesOf } from "@azimuth/operator/regions/region-sources.ts";
import {
  clientEnvironment,
  clientVariables,
  hasOtherEmulator,
  powerShellEnvironment,
  type ClientCluster,
} from "./client-environment.ts";
import { CommandError } from "./command-error.ts";
import { jsonText, type CommandContext } from "./context.ts";
import { connect } from "./cluster/cluster-client.ts";
import { callersWithoutKey, consoleLink } from "./cluster/console-access.ts";
import { generatedGuestLogin, machineAddresses, sharingText } from "./cluster/shared-addresses.ts";
import { isInCompose, remoteService } from "./find-service.ts";
import { evaluationLine, type Shell } from "./shell.ts";
import { resolvePaths } from "@azimuth/local-cluster/resolve-paths.ts";
import { isClusterDirectory, isVacant } from "@azimuth/local-cluster/directory-claim.ts";
import { deleteLocalCluster, hasArchives } from "@azimuth/local-cluster/directory-layout.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { keyFileOf } from "@azimuth/local-cluster/local-key.ts";
import { startLocalCluster, stopLocalCluster, type StartedCluster } from "@azimuth/local-cluster/local-cluster.ts";
import {
  credentialsFile,
  readCredentials,
  readLastPlan,
  readLocalCluster,
  tlsFolder,
} from "@azimuth/local-cluster/local-files.ts";
import { localHost, otherEndpointsOf, type LocalPorts } from "@azimuth/local-cluster/local-plan.ts";
import { explainFileError } from "@azimuth/local-cluster/start-failure.ts";
import { savedOptions } from "@azimuth/local-cluster/saved-options.ts";
import { dataDirectory } from "./invocation.ts";
import { unappliedVariables, unappliedOptions } from "@azimuth/local-cluster/unapplied-options.ts";

interface StartCommand {
  readonly kind: "start-cluster";
  readonly options: ClusterOptions;
  readonly json: boolean;
}

interface EnvCommand {
  readonly kind: "environment";
  readonly allServices: boolean;
  readonly shell?: Shell;
  readonly json: boolean;
}

/** A command for the local cluster whose directory is `data`. */
export type ClusterCommand = { readonly data: string | undefined } & (
  | StartCommand
  | EnvCommand
  | { readonly kind: "stop-cluster" }
  | { readonly kind: "reset-cluster"; readonly yes: boolean }
);

const statusMs = 1_000;
const keptNamesMax = 5;

/** Returns the exit code. */
export async function runClusterCommand(context: CommandContext, command: ClusterCommand): Promise<number> {
  const directory = dataDirectory(context.invocation, command.data);
  try {
    return await runIn(directory, context, command);
  } catch (error) {
    throw explainFileError(error, directory);
  }
}

async function runIn(directory: string, context: CommandContext, command: ClusterCommand): Promise<number> {
  if (isInCompose(context.environment) && command.data === undefined) return runInCompose(context, command);
  if (command.kind === "start-cluster") return start(context, directory, command);
  if (command.kind === "reset-cluster") return reset(context, directory, command.yes);
  if (command.kind === "environment") return environment(context, directory, command);
  const stopped = await stopLocalCluster(directory);
  const data = readLocalCluster(directory)?.inMemory === true ? "The data was in memory and is gone." : "Data is kept.";
  context.print(stopped === undefined ? "Azimuth is not running.\n" : `Stopped ${stopped.join(", ")}. ${data}\n`);
  return 0;
}

/** The service `azimuth` of a Compose project has no local cluster, and Docker starts and stops the project's. */
async function runInCompose(context: CommandContext, command: ClusterCommand): Promise<number> {
  if (command.kind !== "environment") {
    const words = { "start-cluster": "up -d --wait", "stop-cluster": "stop", "reset-cluster": "down -v" }[command.kind];
    throw new CommandError(`Compose runs this cluster: use \`docker compose ${words}\`.`);
  }
  const { endpoint } = await connect(context, { console: undefined, data: undefined }).status();
  const service = remoteService(context.environment);
  return printEnvironment(context, { ...service, endpoint: endpoint ?? service.endpoint }, command);
}

/** Prints only what a shell should evaluate. The cluster need not be running. */
function environment(context: CommandContext, directory: string, command: EnvCommand): number {
  const { invocation } = context;
  const cluster = readLocalCluster(directory);
  const credentials = readCredentials(directory);
  if (cluster === undefined || (cluster.auth && credentials === undefined)) {
    throw new CommandError(`No cluster was started here; \`${invocation.line("start", directory)}\` starts one.`);
  }
  return printEnvironment(context, { ...cluster, credentials: cluster.auth ? credentials : undefined }, command);
}

function printEnvironment(context: CommandContext, client: ClientCluster, command: EnvCommand): number {
  const { invocation, print } = context;
  const allServices = command.allServices || !hasOtherEmulator(context.environment);
  const script = (command.shell ?? invocation.shell) === "sh" ? clientEnvironment : powerShellEnvironment;
  print(command.json ? jsonText(clientVariables(client, { allServices })) : script(client, command));
  return 0;
}

async function start(context: CommandContext, directory: string, command: StartCommand): Promise<number> {
  const { invocation, now, print, warn } = context;
  const options = resolvePaths(command.options, invocation.folder);
  const began = now();
  const before = readLastPlan(directory)?.ports;
  const started = await startLocalCluster({ directory, ...options, notify: warn });
  const seconds = ((now() - began) / 1000).toFixed(1);
  const stopLine = invocation.line("stop", directory);
  const headline = started.alreadyRan
    ? alreadyRunning(started, stopLine)
    : startedText(started, { seconds, options, before });
  if (command.json) print(jsonText(summaryJson(started, directory)));
  else print(`${headline}\n${summaryText(started, directory, context)}${await nextSteps(started, directory, context)}`);
  if (started.silent.length > 0) warn(`Not responding yet: ${started.silent.join(", ")}. Clients are served.`);
  const unapplied = !started.alreadyRan
    ? []
    : [
        ...unappliedOptions(options, started.cluster),
        ...unappliedVariables(context.environment, started.cluster, started.credentials),
      ];
  if (unapplied.length > 0) {
    warn(`It is running without ${unapplied.join(", ")}: to apply that, run \`${stopLine}\` and start it again.`);
  }
  return 0;
}

function alreadyRunning({ repaired }: StartedCluster, stopLine: string): string {
  const changes = repaired.length === 0 ? "nothing was changed" : `restarted ${repaired.join(", ")}`;
  return `Azimuth is already running; ${changes} (\`${stopLine}\` stops it).`;
}

function startedText(
  { cluster, killedOrphans }: StartedCluster,
  {
    seconds,
    options,
    before,
  }: {
    readonly seconds: string;
    readonly options: ClusterOptions;
    readonly before: LocalPorts | undefined;
  },
): string {
  const mode = `${cluster.singleProcess ? ", in one process" : ""}${cluster.inMemory ? ", in memory" : ""}`;
  const size =
    cluster.regions === undefined
      ? `${cluster.nodes.length} storage nodes in 3 zones`
      : `${allNodesOf(cluster).length} storage nodes in ${cluster.regions.length} regions of 3 zones`;
  const lines = [`Azimuth is running: ${size}${mode} (${seconds} s).`];
  const checkPort = (what: string, given: number | undefined, preferred: number, actual: number): void => {
    if (given === undefined && actual !== preferred) lines.push(`Port ${preferred} is taken, so ${what} uses another.`);
  };
  checkPort("the endpoint", options.port, before?.endpoint ?? 8000, cluster.ports.endpoint);
  checkPort("the console", options.consolePort, before?.console ?? 8080, cluster.ports.console);
  if (killedOrphans.length > 0) {
    lines.push(`Killed orphaned processes of an earlier start: ${killedOrphans.join(", ")}.`);
  }
  return lines.join("\n");
}

function summaryJson({ cluster, credentials, alreadyRan }: StartedCluster, directory: string): object {
  const { endpoint, region, regions, console } = cluster;
  const endpoints = [endpoint, ...otherEndpointsOf(cluster.ports)];
  return {
    endpoint,
    endpoints,
    region,
    regions,
    console,
    credentials: credentials ?? null,
    directory,
    wasRunning: alreadyRan,
    ...(cluster.shared && { addresses: machineAddresses(), guestLogin: generatedGuestLogin(cluster, directory) }),
  };
}

function summaryText(
  { cluster, credentials }: StartedCluster,
  directory: string,
  { invocation }: CommandContext,
): string {
  const ownCertificate = cluster.inherited?.certificate;
  const login = cluster.inherited?.hasLogin
    ? "   requires your own login, AZIMUTH_LOGIN"
    : cluster.tls?.isStrict || cluster.shared
      ? `   login ${makeLogin(tlsFolder(directory))}`
      : "";
  const keyId = credentials?.accessKeyId ?? "any";
  const secret = credentials?.secretAccessKey ?? "any";
  const file = invocation.shown(credentialsFile(directory));
  const strict = cluster.strictSignatures ? "  signatures  are valid once, only for this address and region\n" : "";
  const keys = cluster.auth
    ? `  access key  ${keyId}\n  secret key  ${secret}\n  stored in   ${file}\n${strict}`
    : `  access key  none: AUTHENTICATION IS OFF, ${callersWithoutKey(cluster.shared)}\n`;
  const keyFile = keyFileOf(directory);
  const encrypted = keyFile === undefined ? "" : `  encrypted   with the key in ${keyFile}\n`;
  const trusted = ownCertificate
    ? `your own certificate, ${ownCertificate}`
    : `${invocation.shown(authorityFile(tlsFolder(directory)))}   is the CA certificate to trust`;
  const link = consoleLink(cluster, directory);
  const [first, ...further] = (cluster.regions ?? []).map(({ name, endpoint }) => `${endpoint}   only ${name}`);
  const others = [first ?? [], otherEndpointsOf(cluster.ports), further].flat().map((url) => `\n              ${url}`);
  const served = first === undefined ? `region ${cluster.region}` : "all regions, by the region in the signature";
  for (const [id, port] of Object.entries(savedOptions(cluster).vpcEndpoints ?? {})) {
    others.push(`\n              http://${localHost}:${port}   ${id}`);
  }
  return `
  endpoint    ${cluster.endpoint}   ${served}${others.join("")}
  console     ${link}${login}
  lab         ${link}/lab/   lessons and challenges
  metrics     ${cluster.console}/metrics/all   for Prometheus
${keys}${encrypted}  for HTTPS   ${trusted}
${sharingText(cluster, directory)}`;
}

async function nextSteps(
  { cluster }: StartedCluster,
  directory: string,
  { invocation, now }: CommandContext,
): Promise<string> {
  const line = (words: string): string => invocation.line(words, directory);
  const { nodes } = await collectStatus(fetchJsonOf(directory), { ...cluster, timeoutMs: statusMs }, now());
  // The loss of a zone without a leader would cause no election.
  const zone = nodes.toSorted((one, other) => other.leading - one.leading)[0]?.zone ?? "az-1";
  return `
Open the console for a tour of the router, the ring, Raft and splits. Or try it here:

  ${evaluationLine(invocation.shell, line("env"))}
  aws dynamodb list-tables --endpoint-url ${cluster.endpoint}
  ${line("explain --last")}

Break it:     ${line(`kill ${zone}`)}     (causes an election)
Inspect it:   ${line("status")}
Repair it:    ${line(`restart ${zone}`)}
Stop it:      ${line("stop")}
Delete it:    ${line("reset")}     (stops it first)
`;
}

async function reset(context: CommandContext, directory: string, yes: boolean): Promise<number> {
  const say = (message: string, code: number): number => {
    context.print(`${message}\n`);
    return code;
  };
  if (isVacant(directory)) return say("There is nothing to delete.", 0);
  if (!isClusterDirectory(directory)) return say(`${directory} is not a cluster's directory, so it is left alone.`, 1);
  const archived = hasArchives(directory);
  const plan = readLastPlan(directory);
  const bucket = plan && savedOptions(plan).archive;
  if (bucket !== undefined) say(`Backups in the bucket ${bucket} remain; \`azimuth recover\` reads them.`, 0);
  if (!yes) {
    if (context.ask === undefined) {
      say("Pass --yes to delete without being asked.", 1);
      return say("Nothing was deleted.", 1);
    }
    const what = `all its data in ${directory}${archived ? ", backups included" : ""}`;
    const reply = await context.ask(`Stop the cluster and delete ${what}? [y/N] `);
    if (!/^y(es)?$/i.test(reply.trim())) return say("Nothing was deleted.", 1);
  }
  await stopLocalCluster(directory);
  const others = deleteLocalCluster(directory);
  const backups = archived ? "backups, " : "";
  const deleted = `${directory}: tables, items, ${backups}the console's history, credentials and logs.`;
  if (others.length === 0) return say(`Deleted ${deleted}`, 0);
  const more = others.length > keptNamesMax ? ` and ${others.length - keptNamesMax} more` : "";
  const kept = `${others.slice(0, keptNamesMax).join(", ")}${more}`;
  return say(`Deleted the cluster in ${deleted} Your other files were kept: ${kept}.`, 0);
}
