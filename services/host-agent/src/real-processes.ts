// Starts and signals the real processes of a host, as child processes of the host agent (the interface is
// processes.ts). Output goes straight to a file descriptor, not through the agent, so that a process survives its
// agent and a full pipe never stalls it. Only the error output of a process without a log file passes through here on
// its way to the agent's own, so that its last error line can be reported.
import { spawn, type ChildProcess } from "node:child_process";
import { closeSync, fstatSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { openPrivateLog } from "@azimuth/foundation/logging/real-log-output.ts";
import { outputFileVariable } from "@azimuth/foundation/logging/real-log-rotation.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import { outputTailBytesMax, lastErrorLineIn } from "./last-stderr-line.ts";
import type { ProcessExit, Processes, ProcessHandle, ProcessSpec } from "./processes.ts";
import { damageDirectory } from "./real-node-disk.ts";

/** How long to wait for stderr to close after an exit. A child of the process may hold the pipe open. */
const stderrCloseMs = 200;

interface Child {
  readonly process: ChildProcess;
  /** Returns its last error line, after it has exited. */
  lastErrorLine(): Promise<string | null>;
}

export function createRealProcesses(): Processes {
  return { canPause: process.platform !== "win32", start, damageDisk: damageDirectory };
}

function start(spec: ProcessSpec, exited: (exit: ProcessExit) => void): ProcessHandle {
  try {
    return follow(spec, spawnChild(spec), exited);
  } catch (error) {
    // The log file cannot be opened, or the system cannot create another process.
    const failure = (error as Error).message;
    queueMicrotask(() => exited({ code: null, signal: null, failure }));
    return { pid: undefined, signal: () => false };
  }
}

function spawnChild(spec: ProcessSpec): Child {
  const { logFile } = spec;
  const env = { ...process.env, ...spec.environment };
  const channel = spec.clientPorts === undefined ? [] : (["ipc"] as const);
  if (logFile === undefined) {
    const child = spawn(spec.command, [...spec.arguments], {
      stdio: ["ignore", "inherit", "pipe", ...channel],
      env,
      windowsHide: true,
    });
    return { process: child, lastErrorLine: followStderr(child) };
  }
  const output = openPrivateLog(logFile);
  try {
    const { size } = fstatSync(output);
    const child = spawn(spec.command, [...spec.arguments], {
      stdio: ["ignore", output, output, ...channel],
      env: { ...env, [outputFileVariable]: logFile },
      windowsHide: true,
    });
    return { process: child, lastErrorLine: async () => lastErrorLineIn(readEnd(logFile, size)) };
  } finally {
    closeSync(output);
  }
}

/** Forwards a child's stderr and keeps its tail. The returned function finds the last error line in it. */
function followStderr(child: ChildProcess): () => Promise<string | null> {
  const { stderr } = child;
  let end = "";
  const closed = new Promise<void>((resolve) => stderr?.once("close", () => resolve()));
  stderr?.on("data", (chunk: Buffer) => {
    process.stderr.write(chunk);
    end = (end + chunk.toString("utf8")).slice(-outputTailBytesMax);
  });
  return async () => {
    const limit = new Promise<void>((resolve) => setTimeout(resolve, stderrCloseMs).unref());
    await Promise.race([closed, limit]);
    return lastErrorLineIn(end);
  };
}

/** Returns the tail of what was written to a file after the offset `start`, or since it was rotated. */
function readEnd(path: string, start: number): string {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const from = Math.max(size < start ? 0 : start, size - outputTailBytesMax);
    const bytes = Buffer.alloc(outputTailBytesMax);
    return bytes.toString("utf8", 0, readSync(file, bytes, 0, bytes.length, from));
  } finally {
    closeSync(file);
  }
}

function follow(spec: ProcessSpec, started: Child, exited: (exit: ProcessExit) => void): ProcessHandle {
  const child = started.process;
  let gone = false;
  let failure: string | undefined;
  const finish = (exit: ProcessExit): void => {
    if (gone) return;
    gone = true;
    if (spec.pidFile !== undefined) removePid(spec.pidFile);
    const notify = (lastErrorLine: string | null): void => exited({ ...exit, lastErrorLine });
    // An unreadable log must not prevent the exit from being reported.
    void started.lastErrorLine().then(notify, () => notify(null));
  };
  child.once("exit", (code, signal) => finish({ code, signal, ...(failure === undefined ? {} : { failure }) }));
  child.once("error", (error) => {
    if (child.pid === undefined) finish({ code: null, signal: null, failure: error.message });
  });
  try {
    if (spec.pidFile !== undefined && child.pid !== undefined) writePid(spec.pidFile, child.pid);
  } catch (error) {
    // Without a pid file, a later start could not find the process if this agent died.
    failure = (error as Error).message;
    child.kill("SIGKILL");
  }
  return {
    pid: child.pid,
    signal: (signal) => !gone && child.kill(signal),
    ...(child.connected && { channel: child }),
  };
}

function writePid(path: string, pid: number): void {
  makeFolders(dirname(path));
  writeFileSync(path, `${pid}\n`);
}

function removePid(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // A stale pid file is harmless: an agent that is killed leaves such files too.
  }
}
