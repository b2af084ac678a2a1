// What a step of the benchmark is, and what it works with.
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "./cluster.ts";
import type { Options } from "./options.ts";
import type { Probe } from "./probe.ts";

export interface Step {
  /** The free disk space that it needs, as a multiple of the data. */
  readonly space: number;
  /** Establishes what the step needs, before any measurement. */
  prepare?(run: Run): Promise<void>;
  /** Does the timed work. It returns its duration in milliseconds if that is less than the whole call's. */
  perform(run: Run): Promise<number | void>;
  verify?(run: Run): Promise<void>;
}

/** What a data folder contains. It is saved there for the next run. */
export interface State {
  readonly megabytes: number;
  /** The table of large items; undefined between its deletion and its restore. */
  table: string | undefined;
  /** Each item's last acknowledged version; 0 if it is not loaded yet. */
  versions: number[];
  isSplit: boolean;
  backup?: { readonly arn: string; readonly versions: readonly number[] };
}

export interface Run extends ClusterRun {
  readonly options: Options;
  readonly folder: string;
  readonly probe: Probe;
  readonly state: State;
}

/** What the operations on a table need. */
export interface ClusterRun {
  readonly cluster: Cluster;
  /** Aborted when the step is over, out of time or interrupted. */
  readonly signal: AbortSignal;
  /** The errors of the step's failed requests. */
  readonly failures: string[];
  /** The findings that are printed with the step's result. */
  readonly notes: string[];
}

const pollMs = 400;
const attemptsMax = 60;

export async function until({ signal }: ClusterRun, isDone: () => Promise<boolean>): Promise<void> {
  while (!(await isDone())) await wait(pollMs, undefined, { signal });
}

/** Sends a request. Each failure is counted, and the request is then repeated, so that the step can complete. */
export async function request<Reply>({ signal, failures }: ClusterRun, send: () => Promise<Reply>): Promise<Reply> {
  for (let attempt = 1; ; attempt++) {
    signal.throwIfAborted();
    try {
      return await send();
    } catch (error) {
      failures.push(String(error));
      if (attempt === attemptsMax) throw error;
      await wait(pollMs);
    }
  }
}

export async function inParallel(count: number, work: (worker: number) => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, worker) => work(worker)));
}
