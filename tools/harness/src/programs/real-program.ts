// Runs a user's program as a child process in a process tree of its own, so that one signal reaches everything that
// the program started. Output is captured up to a limit; beyond it the start is dropped.
import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { guardByGroup, guardByTree } from "../guard/real-connection-table.ts";
import { hooksFolder } from "../guard/real-hooks.ts";
import { markerVariable } from "./descendants.ts";
import { commandText, type ProgramExit, type ProgramSpec, type RunningProgram } from "./program.ts";
import { spawnArguments } from "./real-executables.ts";
import { isWindows, trackTree, treeProblem, watchUntilExit } from "./real-process-tree.ts";
import { withGradleScript } from "./runner-settings.ts";

const outputCharactersMax = 1 << 20;
/** A background process may keep the pipes open after the program's exit. Its output is awaited this long. */
const drainMs = 200;

export function startRealProgram(spec: ProgramSpec): RunningProgram {
  if (treeProblem !== undefined) return notStarted(treeProblem);
  const { isInteractive = false, sparesDaemons = false, onOutput } = spec;
  const input = isInteractive ? "inherit" : onOutput === undefined ? "ignore" : "pipe";
  const marker = randomUUID();
  // On Windows a detached process would get a console window of its own.
  const child = spawnMarked(spec, marker, { detached: !isWindows, stdio: [input, "pipe", "pipe"] });
  child.stdin?.on("error", () => undefined);
  const tree = child.pid === undefined ? undefined : trackTree(child, child.pid, { marker, sparesDaemons });
  if (child.pid !== undefined && tree === undefined && child.kill()) {
    return notStarted("Windows refused a job object, without which the program could not be stopped");
  }
  const { pid } = child;
  if (pid !== undefined && tree !== undefined) {
    guardByGroup.set(pid, spec.environment["AZIMUTH_GUARD"]);
    guardByTree.set(tree, spec.environment["AZIMUTH_GUARD"]);
    child.once("exit", () => {
      guardByGroup.delete(pid);
      guardByTree.delete(tree);
    });
  }
  /** Windows reports a killed process as one that exited with a code. */
  let killedBy: string | undefined;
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
  const exit = new Promise<ProgramExit>((resolve) => {
    child.once("error", (error) => {
      resolve({ code: 127, signal: null, stdout: "", output: `${startErrorText(child, error)}\n` });
    });
    child.once("exit", (code, signal) => {
      const finish = (): void => {
        clearTimeout(timer);
        tree?.hasMembers();
        resolve({ ...end, ...captured });
      };
      const end = killedBy === undefined || code === 0 ? { code, signal } : { code: null, signal: killedBy };
      const timer = setTimeout(finish, drainMs);
      child.once("close", finish);
    });
  });
  return {
    exit,
    readOutput: () => captured.output,
    hasMembers: () => tree?.hasMembers() ?? false,
    write: (text) => void child.stdin?.write(text),
    signal(signal) {
      if (isWindows && (signal === "SIGSTOP" || signal === "SIGCONT")) return;
      if (isWindows) killedBy ??= signal;
      tree?.signal(signal);
    },
  };
}

function notStarted(reason: string): RunningProgram {
  return { exit: Promise.resolve({ code: 127, signal: null, stdout: "", output: `${reason}\n` }), signal() {} };
}

/** Starts a user's program in this process's group, for a caller that handles its streams and signals itself. */
export function spawnProgram(spec: ProgramSpec, options: Pick<SpawnOptions, "stdio">): ChildProcess {
  const marker = randomUUID();
  const child = spawnMarked(spec, marker, options);
  watchUntilExit(child, marker);
  return child;
}

function spawnMarked(spec: ProgramSpec, marker: string, options: SpawnOptions): ChildProcess {
  const command = withGradleScript(spec.command, join(hooksFolder, "gradle", "rerun-tests.gradle"), isWindows);
  const place = { ...options, cwd: spec.folder, env: { ...spec.environment, [markerVariable]: marker } };
  if (typeof command === "string") return spawn(command, { ...place, shell: true });
  const { file, words, windowsVerbatimArguments } = spawnArguments(command, spec.folder, spec.environment);
  return spawn(file, words, { ...place, windowsVerbatimArguments });
}

export function startErrorText({ spawnfile }: ChildProcess, { code, message }: NodeJS.ErrnoException): string {
  const reason = code === "ENOENT" ? "command not found" : code === "EACCES" ? "permission denied" : message;
  return `${commandText([spawnfile])}: ${reason}`;
}

function appended(captured: string, text: string): string {
  const all = captured + text;
  return all.length > 2 * outputCharactersMax ? all.slice(-outputCharactersMax) : all;
}
