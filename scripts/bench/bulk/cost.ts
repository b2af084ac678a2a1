// Measures the CPU time of a job. It begins and ends with idle servers, so it includes the flushes and compactions that
// the job causes, and none of an earlier job's.
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "../full-size/cluster.ts";
import { Peaks } from "../full-size/resources.ts";
import { cpuMicrosecondsOfEndedChildren } from "../processes.ts";

export interface Cost {
  /** The job's duration, without the wait for idle servers. */
  readonly seconds: number;
  readonly serverCpuSeconds: number;
  /** The CPU time of the job's `azimuth` commands, including their start. */
  readonly commandCpuSeconds: number;
  /** The largest resident set of any process; absent for etcd. */
  readonly residentBytes?: number;
}

const sampleMs = 200;
/** Servers are idle when they use less than this share of a core for so long. */
const [idleShare, idleMs] = [0.15, 500];
const idleWaitMsMax = 60_000;

/** `cpuSeconds` returns the servers' total so far. */
export async function measureCost(cpuSeconds: () => number, job: () => Promise<unknown>): Promise<Cost> {
  const [before, commandsBefore] = [await untilIdle(cpuSeconds), cpuMicrosecondsOfEndedChildren()];
  const began = performance.now();
  await job();
  const seconds = (performance.now() - began) / 1000;
  const commandCpuSeconds = (cpuMicrosecondsOfEndedChildren() - commandsBefore) / 1e6;
  return { seconds, serverCpuSeconds: (await untilIdle(cpuSeconds)) - before, commandCpuSeconds };
}

/** Samples the processes throughout, because one may be killed. */
export async function measureClusterCost(cluster: Cluster, job: () => Promise<unknown>): Promise<Cost> {
  const peaks = new Peaks();
  const cpuSeconds = (): number => {
    peaks.sampleProcesses(cluster);
    const { client: _client, command: _command, ...servers } = peaks.cpuSeconds;
    return Object.values(servers).reduce((sum, each) => sum + each, 0);
  };
  const timer = setInterval(cpuSeconds, sampleMs);
  try {
    return { ...(await measureCost(cpuSeconds, job)), residentBytes: peaks.residentBytes };
  } finally {
    clearInterval(timer);
  }
}

/** Returns the CPU time at which the servers became idle. */
async function untilIdle(cpuSeconds: () => number): Promise<number> {
  const deadline = performance.now() + idleWaitMsMax;
  for (;;) {
    const before = cpuSeconds();
    await wait(idleMs);
    const after = cpuSeconds();
    if (after - before < (idleShare * idleMs) / 1000 || performance.now() > deadline) return after;
  }
}
