// Formats the lines of the bulk benchmark: each job's CPU time, and its ratio to etcd's load or to a restore.
import type { Cost } from "./cost.ts";
import type { Job } from "./jobs.ts";

const titles = ["seconds", "CPU s", "command's", "per 100,000", "largest MB"];

export function heading(rows: number): string {
  return `\n${line(`${rows.toLocaleString("en")} rows`, titles)}`;
}

/** `costByName` has the jobs that were measured with the same rows. */
export function costLine(
  { name, relativeTo, aim }: Pick<Job, "name" | "relativeTo" | "aim">,
  rows: number,
  costByName: ReadonlyMap<string, Cost>,
): string {
  const cost = costByName.get(name)!;
  const figures = line(name, [
    ...[cost.seconds, cpuOf(cost), cost.commandCpuSeconds, (cpuOf(cost) * 100_000) / rows].map((each) =>
      each.toFixed(1),
    ),
    cost.residentBytes === undefined ? "" : (cost.residentBytes / 2 ** 20).toFixed(0),
  ]);
  const base = relativeTo && costByName.get(relativeTo);
  if (base === undefined) return figures.trimEnd();
  const ratio = cpuOf(cost) / cpuOf(base);
  const verdict = aim === undefined ? "" : `; the aim of ${aim} is ${ratio <= aim ? "met" : "missed"}`;
  return `${figures}  ${ratio.toFixed(2)} times ${relativeTo}${verdict}`;
}

function cpuOf({ serverCpuSeconds, commandCpuSeconds }: Cost): number {
  return serverCpuSeconds + commandCpuSeconds;
}

function line(title: string, cells: readonly string[]): string {
  return title.padEnd(38) + cells.map((cell) => cell.padStart(12)).join("");
}
