// Starts, stops and measures the benchmark's processes, each by its pid. CPU time is what the kernel has counted for a
// process and all its threads, read from /proc.
import { spawn, type ChildProcess } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { setTimeout as wait } from "node:timers/promises";

/** The unit of /proc/PID/stat (USER_HZ), which is 100 per second on every Linux platform. */
const ticksPerSecond = 100;
const stopTimeoutMs = 5000;

/** Returns the total user and system time of these processes, in microseconds. */
export function cpuMicroseconds(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + microsecondsInStat(pid, 11), 0);
}

/** Returns the same for the children of this process that have ended. */
export function cpuMicrosecondsOfEndedChildren(): number {
  return microsecondsInStat(process.pid, 13);
}

/** Adds a user time and the system time that follows it. Fields count from 0 after the name, which may have spaces. */
function microsecondsInStat(pid: number, field: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return ((Number(fields[field]) + Number(fields[field + 1])) / ticksPerSecond) * 1e6;
}

/**
 * Like `cpuMicroseconds`, but with nanosecond resolution, for short turns. Threads that have exited are missing, so
 * take differences only for processes whose threads persist.
 */
export function cpuMicrosecondsOfThreads(pids: readonly number[]): number {
  let nanoseconds = 0;
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      nanoseconds += Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
    }
  }
  return nanoseconds / 1000;
}

/** Returns a process's proportional set size: pages that several processes use, such as Node's code, are divided. */
export function memoryMegabytes(pid: number): number {
  return Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1]) / 1024;
}

export interface Child {
  readonly pid: number;
  /** Returns the end of the process's output, for error messages. */
  output(): string;
  readonly process: ChildProcess;
  stop(): Promise<void>;
}

export function startChild(command: string, words: readonly string[], cwd?: string): Child {
  const child = spawn(command, [...words], { cwd, stdio: ["ignore", "pipe", "pipe"], detached: true });
  let output = "";
  const keep = (chunk: Buffer): void => {
    output = (output + chunk.toString()).slice(-4000);
  };
  child.stdout.on("data", keep);
  child.stderr.on("data", keep);
  if (child.pid === undefined) throw new Error(`${command} cannot be started`);
  return { pid: child.pid, output: () => output, process: child, stop: () => stopChild(child) };
}

export async function stopChild(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const gone = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  child.kill("SIGTERM");
  const killTimer = setTimeout(() => child.kill("SIGKILL"), stopTimeoutMs);
  await gone;
  clearTimeout(killTimer);
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const listening = (): Promise<Server> =>
    new Promise((resolve, reject) => {
      const server = createServer();
      server.once("error", reject);
      server.listen(0, "127.0.0.1", () => resolve(server));
    });
  const servers = await Promise.all(Array.from({ length: count }, listening));
  const ports = servers.map((server) => (server.address() as { port: number }).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** Repeats `attempt` until it returns true or the time is up. An exception counts as false. */
export async function untilReady(what: string, timeoutMs: number, attempt: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  while (performance.now() < deadline) {
    try {
      if (await attempt()) return;
    } catch (error) {
      last = error;
    }
    await wait(50);
  }
  const reason = last instanceof Error ? last.message : "no reason";
  throw new Error(`${what} was not ready within ${timeoutMs / 1000} s: ${reason}`);
}
