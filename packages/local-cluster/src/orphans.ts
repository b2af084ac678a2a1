// Finds and kills the processes of a local cluster that go on running although their host agent was killed. They
// hold the cluster's ports and data directories, so `azimuth start` and `azimuth stop` end them first when no agent
// answers (local-cluster.ts). The system may have given a recorded pid to another program since. So a process is
// killed only if its command line is the one it was started with.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { LocalCluster } from "./local-plan.ts";
import { agentName, forgetPids, recordedPids } from "./local-files.ts";

const pollMs = 10;

/** Names of the processes that were ended; they are gone when it returns. */
export async function killOrphans(directory: string, cluster: LocalCluster): Promise<readonly string[]> {
  const ended: string[] = [];
  for (const { name, pid } of recordedPids(directory)) {
    // A hung agent holds its port; what marks it as this cluster's is the plan that it was given.
    const words = name === agentName
      ? ["--manifest", join(directory, "cluster.json")]
      : cluster.processes.find((process) => process.name === name)?.arguments;
    const isOurs = (): boolean => words !== undefined && commandLineOf(pid).includes(words.join(" "));
    if (!isOurs()) continue;
    process.kill(pid, "SIGKILL");
    while (holdsPorts(pid)) await wait(pollMs);
    ended.push(name);
  }
  forgetPids(directory);
  return ended;
}

/** A process that is ending has lost its command line before it gives back its ports. */
function holdsPorts(pid: number): boolean {
  if (!existsSync("/proc/self/stat")) return commandLineOf(pid) !== "";
  try {
    const state = /^\d+ \(.*\) (\w)/s.exec(readFileSync(`/proc/${pid}/stat`, "utf8"))?.[1];
    return state !== "Z" && state !== "X";
  } catch {
    return false;
  }
}

/** Empty when there is no such process, or only its exit code is left of it. */
export function commandLineOf(pid: number): string {
  const path = `/proc/${pid}/cmdline`;
  if (existsSync("/proc/self/cmdline")) return existsSync(path) ? readFileSync(path, "utf8").split("\0").join(" ") : "";
  const query = `(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CommandLine`;
  const [command, ...words] = process.platform === "win32"
    ? ["powershell.exe", "-NoProfile", "-Command", query]
    : ["ps", "-ww", "-o", "command=", "-p", String(pid)];
  // Windows tells it with the quotes around words that have spaces.
  return (spawnSync(command, words, { encoding: "utf8", windowsHide: true }).stdout ?? "").replaceAll('"', "");
}
