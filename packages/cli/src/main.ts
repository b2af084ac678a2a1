// The main program of `azimuth`: connects the command line to the real clock, network and file system, in a
// checkout and in the npm package.
import { createInterface } from "node:readline/promises";
import { setTimeout as wait } from "node:timers/promises";
import { FlagError } from "@azimuth/foundation/flags.ts";
import { UnusableSystemError } from "@azimuth/storage/rocksdb-binding.ts";
import { runClusterCommand } from "./cluster-commands.ts";
import { helpText, isClusterCommand, parseCommandLine, type Command } from "./command-line.ts";
import { isCheckout, root } from "@azimuth/local-cluster/installation.ts";
import { isDrillCommand } from "./drills/drill-command-line.ts";
import { exploreHelp } from "./explore/explore-command-line.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { PortTakenError } from "@azimuth/local-cluster/local-ports.ts";
import { ClusterError, UnusableDirectory } from "@azimuth/local-cluster/start-failure.ts";
import { isNodeCommand } from "./nodes/node-command-line.ts";
import { CommandError, runCommand, type CommandDeps } from "./run-command.ts";
import { dataDirectory, findInvocation } from "./invocation.ts";
import { isTransferCommand } from "./transfer/transfer-command-line.ts";

const invocation = findInvocation({
  root, isCheckout, workingDirectory: process.cwd(), environment: process.env,
});
const print = (text: string): void => void process.stdout.write(text);

const colour = process.stdout.isTTY && process.env["NO_COLOR"] === undefined;

const tell = (sentence: string): void => void process.stderr.write(`azimuth: ${sentence}\n`);

/** For words that make no sense, and for a directory that can hold no cluster. */
const mistakeCode = invocation.isNpmScript ? 1 : 2;

const command = parseCommandLine(process.argv.slice(2));
if (command.kind === "help") {
  print(helpText);
} else if (command.kind === "explore-help") {
  print(exploreHelp);
} else if (command.kind === "mistake") {
  tell(command.message);
  process.exitCode = mistakeCode;
} else {
  try {
    process.exitCode = await run(command);
  } catch (error) {
    const plainErrors = [CommandError, ClusterError, FlagError, PortTakenError, UnusableSystemError];
    const isPlain = plainErrors.some((kind) => error instanceof kind);
    tell(isPlain ? (error as Error).message : String((error as Error).stack ?? error));
    // A drill or a search that could not be run has no verdict, which differs from a failed one.
    const hasNoVerdict = command.kind === "run-drill" || command.kind === "explore";
    process.exitCode = hasNoVerdict ? 2 : error instanceof UnusableDirectory ? mistakeCode : 1;
  }
}

async function run(command: Exclude<Command, { kind: "mistake" | "help" | "explore-help" }>): Promise<number> {
  if (command.kind === "explore") {
    const { runExploreCommand } = await import("./explore/explore-command.ts");
    const columns = process.stdout.isTTY ? process.stdout.columns || 80 : undefined;
    return runExploreCommand({ invocation, print, tell, colour, columns, environment: process.env }, command);
  }
  if (isDrillCommand(command)) {
    // What only drills need is loaded only for them.
    const { runDrillCommand } = await import("./drills/drill-commands.ts");
    const isTerminal = process.stdout.isTTY;
    return runDrillCommand({ invocation, print, colour, isTerminal, environment: process.env }, command);
  }
  if (isTransferCommand(command)) {
    const { runTransferCommand } = await import("./transfer/transfer-commands.ts");
    return runTransferCommand({ invocation, print, environment: process.env }, command);
  }
  if (command.kind === "replicate-table") {
    const { runReplicateCommand } = await import("./consumers/replicate-command.ts");
    return runReplicateCommand({ invocation, print, environment: process.env }, command);
  }
  if (command.kind === "access") {
    const { runAccessCommand } = await import("./access/access-commands.ts");
    return runAccessCommand({ invocation, print, environment: process.env }, command);
  }
  if (isClusterCommand(command)) {
    const ask = process.stdin.isTTY ? askAtTerminal : undefined;
    const now = (): number => performance.now();
    return runClusterCommand({ invocation, print, tell, ask, now, environment: process.env }, command);
  }
  const deps: CommandDeps = {
    fetchJson: fetchJsonOf(dataDirectory(invocation, command.where.data)),
    print,
    now: () => Date.now(),
    colour,
    readLocalCluster: (directory) => readLocalCluster(dataDirectory(invocation, directory)),
    startLine: (directory) => invocation.line("start", dataDirectory(invocation, directory)),
    consoleFromEnvironment: process.env["AZIMUTH_CONSOLE"],
  };
  if (isNodeCommand(command)) {
    const { runNodeCommand } = await import("./nodes/node-commands.ts");
    const directory = (data: string | undefined): string => dataDirectory(invocation, data);
    const line = (words: string, data: string | undefined): string => invocation.line(words, directory(data));
    await runNodeCommand({ ...deps, wait, directory, line, folder: invocation.folder }, command);
    return 0;
  }
  await runCommand(deps, command);
  return 0;
}

async function askAtTerminal(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await terminal.question(question);
  terminal.close();
  return answer;
}
