// Runs a user's program as a child process in its own process group, so that one signal reaches everything that the
// program started. Output is captured up to a limit; beyond it the start is dropped.
import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { join } from "node:path";
import { hooksFolder } from "../guard/real-hooks.ts";
import { commandText, type ProgramExit, type ProgramSpec, type RunningProgram } from "./program.ts";
import { withGradleScript } from "./runner-settings.ts";

const outputCharactersMax = 1 << 20;
/** A background process may keep the pipes open after the program's exit. Its output is awaited this long. */
const drainMs = 200;

/** Process groups that may still have members. They are killed if this process exits first. */
const groups = new Set<number>();

export function startRealProgram(spec: ProgramSpec): RunningProgram {
  const { isInteractive = false, onOutput } = spec;
  const input = isInteractive ? "inherit" : onOutput === undefined ? "ignore" : "pipe";
  const child = spawnProgram(spec, { detached: true, stdio: [input, "pipe", "pipe"] });
  child.stdin?.on("error", () => undefined);
  const captured = { stdout: "", output: "" };
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    captured.stdout = appended(captured.stdout, text);
    captured.output = appended(captured.output, text);
    if (isInteractive) process.stdout.write(text);
    onOutput?.(text, "stdout");
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    captured.output = appended(captured.output, text);
    if (isInteractive) process.stderr.write(text);
    onOutput?.(text, "stderr");
  });
  const { pid } = child;
  if (pid !== undefined) track(pid);
  const exit = new Promise<ProgramExit>((resolve) => {
    child.once("error", (error) => {
      resolve({ code: 127, signal: null, stdout: "", output: `${startErrorText(child, error)}\n` });
    });
    child.once("exit", (code, signal) => {
      const finish = (): void => {
        clearTimeout(timer);
        if (pid !== undefined && !signalGroup(pid, 0)) groups.delete(pid);
        resolve({ code, signal, ...captured });
      };
      const timer = setTimeout(finish, drainMs);
      child.once("close", finish);
    });
  });
  return {
    exit,
    write: (text) => void child.stdin?.write(text),
    signal(signal) {
      if (pid === undefined || !groups.has(pid)) return;
      if (!signalGroup(pid, signal) || signal === "SIGKILL") groups.delete(pid);
    },
  };
}

/** Starts a user's program, for a caller that handles its streams and signals itself. */
export function spawnProgram(spec: ProgramSpec, options: Pick<SpawnOptions, "detached" | "stdio">): ChildProcess {
  const command = withGradleScript(spec.command, join(hooksFolder, "gradle", "rerun-tests.gradle"));
  const shell = typeof command === "string";
  const [file = "", ...words] = shell ? [command] : command;
  return spawn(file, words, { ...options, shell, cwd: spec.folder, env: { ...spec.environment } });
}

export function startErrorText({ spawnfile }: ChildProcess, { code, message }: NodeJS.ErrnoException): string {
  const reason = code === "ENOENT" ? "command not found" : code === "EACCES" ? "permission denied" : message;
  return `${commandText([spawnfile])}: ${reason}`;
}

function appended(captured: string, text: string): string {
  const all = captured + text;
  return all.length > 2 * outputCharactersMax ? all.slice(-outputCharactersMax) : all;
}

function track(pid: number): void {
  if (!process.listeners("exit").includes(killAll)) process.on("exit", killAll);
  groups.add(pid);
}

function killAll(): void {
  for (const pid of groups) signalGroup(pid, "SIGKILL");
}

/** Returns false if the group has no member left. */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
