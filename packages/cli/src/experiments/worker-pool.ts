// Distributes the runs of an experiment over worker processes. A worker that dies costs only its current run.
import { spawn, type ChildProcess } from "node:child_process";
import os from "node:os";
import type { Experiment } from "@azimuth/experiments/plan/experiment.ts";
import type { WorkerMessage, WorkerTask } from "@azimuth/experiments/real-worker.ts";
import type { AnyRun } from "@azimuth/experiments/report/results.ts";
import { abortedRun } from "@azimuth/experiments/run/judge-run.ts";
import type { AnyResult } from "@azimuth/experiments/run/run-result.ts";
import type { Ending } from "@azimuth/harness/sleep.ts";
import { compileCache, programArguments } from "@azimuth/local-cluster/installation.ts";
import { planRuns, type PlannedRun } from "@azimuth/runs/sweep/plan-runs.ts";

type Point = WorkerTask["point"];

export interface PoolOptions {
  readonly jobs: number;
  /** Gives the workers the lowest priority. */
  readonly isBackground?: boolean;
  /** Abandons the runs that have not finished. */
  readonly ending: Ending;
  /** Receives the number of finished runs, and the virtual time that the oldest other one has reached. */
  onProgress(finished: number, virtualMs: number | undefined): void;
}

/** A simulation allocates many short-lived objects. Each core has a worker, so threads for collections gain nothing. */
const heapFlags = ["--min-semi-space-size=32", "--max-semi-space-size=64", "--max-old-space-size=4096"];

/** Returns one job for each core, or as many as fit into half of the memory. */
export function defaultJobs(bytesPerJob: number): number {
  // Early releases of Node 18 lack both functions.
  const cores = os.availableParallelism?.() ?? os.cpus().length;
  const memoryBytes = Math.min(os.totalmem(), process.constrainedMemory?.() || Infinity);
  return Math.max(1, Math.min(cores, Math.floor(memoryBytes / 2 / bytesPerJob)));
}

export async function performRuns(experiment: Experiment<Point>, options: PoolOptions): Promise<readonly AnyRun[]> {
  const { jobs, ending, onProgress } = options;
  const waiting = [...planRuns(experiment)];
  const finished: AnyRun[] = [];
  const virtualMsByRun = new Map<PlannedRun, number>();
  const report = (): void => onProgress(finished.length, [...virtualMsByRun.values()][0]);
  const work = async (): Promise<void> => {
    let worker: ChildProcess | undefined;
    ending.onEnd(() => worker?.kill("SIGKILL"));
    for (let run = waiting.shift(); run !== undefined && !ending.isOver; run = waiting.shift()) {
      if (worker?.connected !== true) worker = startWorker(options);
      const result = await perform(worker, { point: experiment.points[run.point] as Point, seed: run.seed }, (ms) => {
        virtualMsByRun.set(run as PlannedRun, ms);
        report();
      });
      if (ending.isOver) return;
      virtualMsByRun.delete(run);
      finished.push({ ...run, ...result });
      report();
    }
    if (worker?.connected === true) worker.disconnect();
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return finished;
}

function startWorker({ isBackground }: PoolOptions): ChildProcess {
  const worker = spawn(process.execPath, [...heapFlags, ...programArguments("simulate-worker")], {
    stdio: ["ignore", "ignore", "inherit", "ipc"], env: { ...compileCache, ...process.env }, windowsHide: true,
  });
  try {
    if (isBackground && worker.pid !== undefined) os.setPriority(worker.pid, os.constants.priority.PRIORITY_LOW);
  } catch {
    // Where priorities cannot be changed, the results are the same.
  }
  return worker;
}

function perform(worker: ChildProcess, task: WorkerTask, progress: (virtualMs: number) => void): Promise<AnyResult> {
  return new Promise((resolve) => {
    for (const event of ["message", "exit", "error"]) worker.removeAllListeners(event);
    worker.on("message", (message: WorkerMessage) =>
      (message.kind === "result" ? resolve(message.result) : progress(message.virtualMs)));
    worker.on("exit", (code, signal) => resolve(abortedRun(`its process exited with ${signal ?? `code ${code}`}`)));
    worker.on("error", (error) => resolve(abortedRun(error.message)));
    worker.send(task);
  });
}
