// In a checkout and in a container, bin/azimuth.js runs a command as its child. It cannot forward SIGKILL, so a drill
// would outlive the process that the user has killed, and keep its claim and its faults.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Environment } from "../context.ts";

const pollMs = 500;

/** Kills this process when its wrapper has died, until the timer is cancelled. */
export function watchWrapper(clock: Clock, environment: Environment): Timer | undefined {
  const isChild = (): boolean => environment["AZIMUTH_WRAPPER_PID"] === String(process.ppid);
  if (!isChild()) return undefined;
  return clock.every(pollMs, () => {
    if (!isChild()) process.kill(process.pid, "SIGKILL");
  });
}
