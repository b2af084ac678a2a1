// What the programs of this folder share: their start and end, and the mark that their health check reads.
import { rmSync, writeFileSync } from "node:fs";

/** deploy/compose/health-check waits for this file. It is on a file system that each start of a container empties. */
const readyFile = "/dev/shm/azimuth-ready";

/** Runs a program until it gets a signal. An error of its start ends it with one line. */
export async function runMain(name: string, start: () => Promise<void>): Promise<void> {
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, () => process.exit(0));
  rmSync(readyFile, { force: true });
  await start().catch((error: Error) => {
    process.stderr.write(`${name}: ${error.message}\n`);
    process.exit(2);
  });
}

export function markReady(): void {
  writeFileSync(readyFile, "");
}

export function say(message: string): void {
  process.stdout.write(`${message}\n`);
}
