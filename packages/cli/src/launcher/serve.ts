// Runs `azimuth serve`. Its standard output is a contract with test harnesses in other languages
// (docs/reference/launcher.md): exactly one line of JSON. All messages go to standard error. The harness holds the pipe
// to standard input, which the system closes however the harness ends.
import { fstatSync } from "node:fs";
import { isatty } from "node:tty";
import { callersWithoutKey } from "../cluster/console-access.ts";
import { addressesText } from "../cluster/shared-addresses.ts";
import type { CommandContext, Environment } from "../context.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { withGuard } from "./guarded-program.ts";
import { launchCluster, type LaunchedCluster, type LaunchRequest } from "./launch-cluster.ts";

export interface ServeCommand {
  readonly launch: LaunchRequest;
  readonly ignoreStdin: boolean;
  readonly guard?: boolean;
}

const dayMs = 86_400_000;

export async function serve(context: CommandContext, { launch, ignoreStdin, guard }: ServeCommand): Promise<void> {
  const ended = Promise.withResolvers<void>();
  // A harness that has died no longer reads, and a failed write must not prevent the clean-up.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  const removeHandlers = onInterrupt(ended.resolve);
  // A background job that reads from its terminal is suspended. A terminal that closes sends SIGHUP instead.
  const stopReading = ignoreStdin || isatty(0) ? undefined : onInputClosed(context, ended.resolve);
  const keepAlive = setInterval(() => undefined, dayMs);
  try {
    const cluster = await launchCluster(context, launch);
    const serveUntilEnd = async (guarded?: { readonly changes: Environment }): Promise<void> => {
      announce(context, cluster, launch, guarded?.changes);
      await Promise.race([ended.promise, cluster.ended]);
    };
    await (guard ? withGuard(context, { target: cluster }, serveUntilEnd) : serveUntilEnd()).finally(cluster.stop);
  } finally {
    clearInterval(keepAlive);
    stopReading?.();
    removeHandlers();
  }
}

function announce(
  { print, warn, environment }: CommandContext,
  cluster: LaunchedCluster,
  launch: LaunchRequest,
  changes: Environment | undefined,
): void {
  const { endpoint, controlUrl, region, regions, credentials, login, guestLogin, warnings } = cluster;
  if (launch.options.auth === false) {
    warn(`AUTHENTICATION IS OFF: any credentials work, and ${callersWithoutKey(launch.options.shared)}.`);
  }
  if (launch.options.shared === true) {
    const portOf = (url: string): string => new URL(url).port || "80";
    warn(addressesText({ endpoint: portOf(endpoint), console: portOf(controlUrl) }));
  }
  if (login !== undefined && login !== environment["AZIMUTH_LOGIN"]) {
    warn(`The console and the control API ask for the login ${login}; AZIMUTH_LOGIN sets another.`);
  }
  if (guestLogin !== undefined) warn(`The guest login ${guestLogin} can only watch; AZIMUTH_GUEST_LOGIN sets another.`);
  const variables = changes && Object.entries(changes).map(([name, value]) => [name, value ?? null]);
  const guarded = variables && { environment: Object.fromEntries(variables) };
  const ready = { endpoint, controlUrl, region, regions, credentials, pid: process.pid, warnings, ...guarded };
  print(`${JSON.stringify(ready)}\n`);
}

/** Returns a function that stops reading. */
function onInputClosed({ warn }: CommandContext, closed: () => void): () => void {
  if (fstatSync(0).isCharacterDevice()) {
    warn("Standard input is closed, so the cluster will stop immediately; --ignore-stdin keeps it running.");
  }
  process.stdin.once("end", closed).on("error", closed).resume();
  return () => void process.stdin.destroy();
}
