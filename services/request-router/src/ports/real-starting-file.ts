// Holds back the ports of a router or the gateway while the start of a local cluster creates the tables of --tables.
// A script that waits for the port would otherwise get a ResourceNotFoundException, which no SDK retries. The start
// deletes a file when the tables exist.
import { existsSync } from "node:fs";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

const pollMs = 20;

/** Calls `open` once the file is gone. Returns undefined if that was at once, and otherwise the wait. */
export function openWhenStarted(clock: Clock, startingFile: string | undefined, open: () => void): Timer | undefined {
  if (!startingFile || !existsSync(startingFile)) return void open();
  const wait = clock.every(pollMs, () => {
    if (existsSync(startingFile)) return;
    wait.cancel();
    open();
  });
  return wait;
}
