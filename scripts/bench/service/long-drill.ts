// bench --long-drill: the time from the end of a drill to its verdict, and the peak memory of the command with its
// cluster, for a drill of the example shop and for one that is ten times as long.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { root } from "../../source-files.ts";
import { memoryMegabytes, startChild } from "../processes.ts";

interface Judged {
  readonly seconds: number;
  readonly megabytes: number;
}

export async function measureLongDrill(directory: string, say: (sentence: string) => void): Promise<void> {
  const usual = await runShop(directory, 1, say);
  const long = await runShop(directory, 10, say);
  say(`ten times the length: ${(long.seconds / usual.seconds).toFixed(1)} times the time to judge, ` +
    `${(long.megabytes / usual.megabytes).toFixed(2)} times the memory`);
}

async function runShop(directory: string, factor: number, say: (sentence: string) => void): Promise<Judged> {
  const file = join(directory, "long.yaml");
  writeFileSync(file, `name: long\nsteady: ${5 * factor}s\nrecovery: ${10 * factor}s\n` +
    `steps: [{ fault: kill, target: az-2, for: ${10 * factor}s }]\nassertions: [findings: 0]\n`);
  process.chdir(root);
  const child = startChild(process.execPath, [
    "packages/cli/src/main.ts", "run", "--drill", file, "--service-from", "examples/shop/shop.yaml",
    "--env", "SHOP_CAPACITY=1000", "--reports", directory,
  ]).process;
  let megabytes = 0;
  const sampling = setInterval(() => {
    if (child.exitCode === null) megabytes = Math.max(megabytes, memoryMegabytes(child.pid as number) || 0);
  }, 200);
  await once(child, "exit").finally(() => clearInterval(sampling));
  const { outcome, events, users } = JSON.parse(readFileSync(join(directory, "long.json"), "utf8")) as DrillVerdict;
  const timeOf = (phase: string): number =>
    events.find(({ event }) => event.kind === "phase" && event.phase === phase)?.at ?? NaN;
  const seconds = (timeOf("done") - timeOf("judging")) / 1_000;
  say(`${25 * factor} s, ${users?.requests} requests, ${outcome}: ${seconds.toFixed(1)} s to judge, ` +
    `${megabytes.toFixed(0)} MB`);
  return { seconds, megabytes };
}
