// Runs `azimuth simulate` in a child process, so that the console neither loads the simulation nor waits for it. The
// command's workers have the lowest priority and leave one core free. All exit when the console does, and their
// files are in a temporary folder that lasts only as long as the command.
import { spawn, type ChildProcess } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import os from "node:os";
import { join } from "node:path";
import { makeTemporaryFolder, TemporaryFolderError } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { settingsVariable, type CommandSettings, type ExperimentProgress } from "./command-protocol.ts";
import type { CommandResult, SimulateCommand } from "./experiment-manager.ts";

const fileName = "experiment.yaml";
const errorOutputLengthMax = 4_000;

/** `signal` aborts when the console shuts down. */
export function createSimulateCommand(signal: AbortSignal, temporaryFolder = os.tmpdir()): SimulateCommand {
  return (text, onProgress) => {
    let child: ChildProcess | undefined;
    const run = async (): Promise<CommandResult> => {
      signal.throwIfAborted();
      const folder = makeTemporaryFolder("azimuth-experiment-", temporaryFolder);
      const cleanUp = (): void => {
        signal.removeEventListener("abort", cleanUp);
        // The command then kills its workers and exits.
        if (child?.connected === true) child.disconnect();
        removeFolder(folder);
      };
      signal.addEventListener("abort", cleanUp);
      try {
        writeFileSync(join(folder, fileName), text);
        child = startCommand(folder).on("message", (progress) => onProgress(progress as ExperimentProgress));
        return await resultOf(child, folder);
      } finally {
        cleanUp();
      }
    };
    return {
      result: run().catch((error: Error) => ({
        kind: "error",
        error: error instanceof TemporaryFolderError ? error.message : `The experiment cannot run: ${error.message}.`,
      })),
      // Windows has no signal that a process can handle. The callback takes the error of a closed channel.
      stop: () => void child?.send?.("stop", () => {}),
    };
  };
}

function startCommand(folder: string): ChildProcess {
  const cores = os.availableParallelism();
  const memoryBytes = Math.min(os.totalmem(), process.constrainedMemory() || Infinity);
  const settings: CommandSettings = {
    folder,
    jobsMax: Math.max(1, cores - 1),
    memoryBytesMax: memoryBytes - process.memoryUsage.rss(),
  };
  // These variables describe the command that started the cluster, and its terminal.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|AZIMUTH_|FORCE_COLOR$)/.test(name));
  return spawn(process.execPath, [...programWords(), "simulate", join(folder, fileName), "--reports", folder], {
    env: { ...Object.fromEntries(inherited), [settingsVariable]: JSON.stringify(settings) },
    cwd: os.tmpdir(),
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    windowsHide: true,
  });
}

/** Returns the arguments of `node` that start `azimuth`. In the package, this code is in dist/lib. */
function programWords(): readonly string[] {
  const isCheckout = import.meta.url.endsWith(".ts");
  if (!isCheckout) return [join(import.meta.dirname, "../../packages/cli/bin/azimuth.js")];
  const root = join(import.meta.dirname, "../../../..");
  return ["--require", join(root, "scripts/find-sources.cjs"), join(root, "packages/cli/src/main.ts")];
}

async function resultOf(child: ChildProcess, folder: string): Promise<CommandResult> {
  let errorOutput = "";
  child.stderr?.setEncoding("utf8").on("data", (part: string) => {
    errorOutput = (errorOutput + part).slice(0, errorOutputLengthMax);
  });
  await new Promise((resolve, reject) => child.on("close", resolve).on("error", reject));
  const refusal = /^azimuth: (.+)/m.exec(errorOutput)?.[1];
  if (refusal !== undefined) return { kind: "error", error: refusal.replace(join(folder, fileName), "The file") };
  // An experiment that failed or was stopped has reports too, so the exit code decides nothing.
  const reports = (await readdir(folder)).filter((file) => file !== fileName && !file.startsWith("."));
  if (reports.length === 0 || child.signalCode !== null) {
    throw new Error(`its process exited with ${child.signalCode ?? `code ${child.exitCode}`}`);
  }
  const fileByExtension = new Map<string, Uint8Array>();
  for (const file of reports) {
    fileByExtension.set(file.slice(file.indexOf(".") + 1), await readFile(join(folder, file)));
  }
  return { kind: "report", fileByExtension };
}

function removeFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 2 });
  } catch {
    // A file that is still open on Windows must not cost the result, or keep the console from shutting down.
  }
}
