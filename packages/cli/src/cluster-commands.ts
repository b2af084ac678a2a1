// Carries out `azimuth start`, `stop`, `reset` and `env` on the local cluster and prints the results. `npm start`,
// `npm run stop` and `npm run reset` are the first three. Every printed command works when it is pasted.
import { existsSync, readdirSync } from "node:fs";
import { authorityFile } from "@azimuth/foundation/tls/real-certificates.ts";
import { makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { clientEnvironment } from "./client-environment.ts";
import type { ClusterCommand } from "./command-line.ts";
import { resolvePaths } from "@azimuth/local-cluster/resolve-paths.ts";
import { keyFileOf } from "@azimuth/local-cluster/local-key.ts";
import { startLocalCluster, stopLocalCluster, type StartedCluster } from "@azimuth/local-cluster/local-cluster.ts";
import {
  credentialsFile, deleteLocalCluster, hasArchives, readCredentials, readLocalCluster, tlsFolder,
} from "@azimuth/local-cluster/local-files.ts";
import { localHost, otherEndpointsOf, type LocalPorts } from "@azimuth/local-cluster/local-plan.ts";
import { explainFileError } from "@azimuth/local-cluster/start-failure.ts";
import { savedOptions } from "@azimuth/local-cluster/saved-options.ts";
import { dataDirectory, type Invocation } from "./invocation.ts";
import { unappliedVariables, unappliedOptions } from "@azimuth/local-cluster/unapplied-options.ts";

export interface ClusterDeps {
  readonly invocation: Invocation;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly print: (text: string) => void;
  /** One more line for the person, which is no part of the output. */
  readonly tell: (sentence: string) => void;
  /** Undefined when there is no terminal at which a person could answer. */
  readonly ask: ((question: string) => Promise<string>) | undefined;
  /** Milliseconds. */
  readonly now: () => number;
}

/** The exit code. */
export async function runClusterCommand(deps: ClusterDeps, command: ClusterCommand): Promise<number> {
  const directory = dataDirectory(deps.invocation, command.data);
  try {
    return await runIn(directory, deps, command);
  } catch (error) {
    throw explainFileError(error, directory);
  }
}

async function runIn(directory: string, deps: ClusterDeps, command: ClusterCommand): Promise<number> {
  if (command.kind === "start-cluster") return start(deps, directory, command.wishes);
  if (command.kind === "reset-cluster") return reset(deps, directory, command.yes);
  if (command.kind === "environment") return environment(deps, directory, command.allServices === true);
  const stopped = await stopLocalCluster(directory);
  deps.print(stopped === undefined ? "Azimuth does not run.\n" : `Stopped ${stopped.join(", ")}. The data stays.\n`);
  return 0;
}

/** Only what a shell is to evaluate is printed; whether the cluster runs at the moment makes no difference. */
function environment({ invocation, print, tell }: ClusterDeps, directory: string, allServices: boolean): number {
  const cluster = readLocalCluster(directory);
  const credentials = readCredentials(directory);
  if (cluster === undefined || (cluster.auth && credentials === undefined)) {
    tell(`No cluster was started here; \`${invocation.line("start", directory)}\` does it.`);
    return 1;
  }
  print(clientEnvironment({ ...cluster, credentials: cluster.auth ? credentials : undefined }, { allServices }));
  return 0;
}

async function start(deps: ClusterDeps, directory: string, typed: ClusterOptions): Promise<number> {
  const { invocation, now, print, tell } = deps;
  const wishes = resolvePaths(typed, invocation.folder);
  const began = now();
  const before = readLocalCluster(directory)?.ports;
  const started = await startLocalCluster({ directory, ...wishes, tell });
  const seconds = ((now() - began) / 1000).toFixed(1);
  const stopLine = invocation.line("stop", directory);
  const news = started.alreadyRan ? alreadyRuns(started, stopLine) : welcome(started, { seconds, wishes, before });
  print(`${news}\n${facts(started, directory, deps)}`);
  if (started.silent.length > 0) tell(`Not answering yet: ${started.silent.join(", ")}. Clients are served without.`);
  const unmet = !started.alreadyRan ? []
    : [...unappliedOptions(wishes, started.cluster), ...unappliedVariables(deps.environment, started.cluster)];
  if (unmet.length > 0) {
    tell(`It runs without ${unmet.join(", ")}: to change that, first \`${stopLine}\`, then start it again.`);
  }
  return 0;
}

function alreadyRuns({ repaired }: StartedCluster, stopLine: string): string {
  const changes = repaired.length === 0 ? "nothing was changed" : `this was started again: ${repaired.join(", ")}`;
  return `Azimuth already runs; ${changes} (\`${stopLine}\` ends it).`;
}

function welcome(
  { cluster, killedOrphans }: StartedCluster,
  { seconds, wishes, before }: {
    readonly seconds: string; readonly wishes: ClusterOptions; readonly before: LocalPorts | undefined;
  },
): string {
  const lines = [`Azimuth runs: ${cluster.nodes.length} storage nodes in 3 zones (${seconds} s).`];
  const compare = (what: string, asked: number | undefined, wished: number, got: number): void => {
    if (asked === undefined && got !== wished) lines.push(`Port ${wished} is taken, so ${what} is elsewhere.`);
  };
  compare("the endpoint", wishes.port, before?.endpoint ?? 8000, cluster.ports.endpoint);
  compare("the console", wishes.consolePort, before?.console ?? 8080, cluster.ports.console);
  if (killedOrphans.length > 0) {
    lines.push(`Ended first, left over from a start whose agent died: ${killedOrphans.join(", ")}.`);
  }
  return lines.join("\n");
}

function facts({ cluster, credentials }: StartedCluster, directory: string, { invocation }: ClusterDeps): string {
  const ownCertificate = cluster.inherited?.certificate;
  const login = cluster.inherited?.hasLogin ? "   asks for your own login, AZIMUTH_LOGIN"
    : cluster.tls?.isStrict || cluster.shared ? `   login ${makeLogin(tlsFolder(directory))}` : "";
  const keyId = credentials?.accessKeyId ?? "any";
  const secret = credentials?.secretAccessKey ?? "any";
  const file = invocation.shown(credentialsFile(directory));
  const strict = cluster.strictSignatures ? "  signatures  are good once, and only for this address and region\n" : "";
  const keys = cluster.auth
    ? `  access key  ${keyId}\n  secret key  ${secret}\n  both in     ${file}\n${strict}`
    : "  access key  none: AUTHENTICATION IS OFF, whoever reaches the port may do anything\n";
  const line = (words: string): string => invocation.line(words, directory);
  const keyFile = keyFileOf(directory);
  const encrypted = keyFile === undefined ? "" : `  encrypted   with the key in ${keyFile}\n`;
  const trusted = ownCertificate ? `your own certificate, ${ownCertificate}`
    : `${invocation.shown(authorityFile(tlsFolder(directory)))}   is the authority to trust`;
  const openPorts = cluster.tls?.isStrict === true ? ""
    : "  other ports take calls from this machine, also to stop nodes or for the root key,\n" +
      "              without a certificate; to close them, stop it and start with --strict-tls\n";
  const others = otherEndpointsOf(cluster.ports).map((url) => `\n              ${url}`);
  for (const [id, port] of Object.entries(savedOptions(cluster).vpcEndpoints ?? {})) {
    others.push(`\n              http://${localHost}:${port}   ${id}`);
  }
  return `
  endpoint    ${cluster.endpoint}   region ${cluster.region}${others.join("")}
  console     ${cluster.console}${login}
${keys}${encrypted}  for HTTPS   ${trusted}
${openPorts}
Try it:

  eval "$(${line("env")})"
  aws dynamodb list-tables --endpoint-url ${cluster.endpoint}

Break it:     ${line("kill az-2")}
Look at it:   ${line("status")}
Mend it:      ${line("restart az-2")}
Stop it:      ${line("stop")}
Delete it:    ${line("reset")}     (stops it first)
`;
}

async function reset(deps: ClusterDeps, directory: string, yes: boolean): Promise<number> {
  const say = (sentence: string, code: number): number => {
    deps.print(`${sentence}\n`);
    return code;
  };
  if (!existsSync(directory)) return say("There is nothing to delete.", 0);
  if (readLocalCluster(directory) === undefined && readdirSync(directory).length > 0) {
    return say(`${directory} is not a cluster's directory, so it is left alone.`, 1);
  }
  const archived = hasArchives(directory);
  const plan = readLocalCluster(directory);
  const bucket = plan && savedOptions(plan).archive;
  if (bucket !== undefined) say(`Backups in the bucket ${bucket} stay, but only this cluster can restore them.`, 0);
  if (!yes) {
    if (deps.ask === undefined) {
      say("Pass --yes to delete without being asked.", 1);
      return say("Nothing was deleted.", 1);
    }
    const what = `all its data in ${directory}${archived ? ", backups included" : ""}`;
    const answer = await deps.ask(`Stop the cluster and delete ${what}? [y/N] `);
    if (!/^y(es)?$/i.test(answer.trim())) return say("Nothing was deleted.", 1);
  }
  await stopLocalCluster(directory);
  const others = deleteLocalCluster(directory);
  const rest = others.length === 0 ? "" : ` What was not the cluster's is still there: ${others.join(", ")}.`;
  return say(`Deleted ${directory}: tables, items, ${archived ? "backups, " : ""}credentials and logs.${rest}`, 0);
}

