// The ProcessHost of a service that has an operating-system process to itself.
import { wholeProcess } from "@azimuth/foundation/scope/process-scope.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createStandardOutput } from "@azimuth/foundation/logging/real-log-output.ts";
import type { ProcessHost } from "./process-host.ts";

export function createRealProcessHost(): ProcessHost {
  return {
    arguments: process.argv.slice(2),
    environment: process.env,
    scope: wholeProcess,
    clock: createRealClock(),
    write: createStandardOutput().write,
    exit(code, errorLine) {
      if (errorLine !== undefined) process.stderr.write(`${errorLine}\n`);
      process.exit(code);
    },
    onStop: (listener) => void process.on("SIGTERM", listener).on("SIGINT", listener),
    onUncaught: (listener) => void process.on("uncaughtException", listener),
  };
}
