// Explains a run without faults that failed or made no call, from what the guard and the proxy saw.
import { diagnose } from "@azimuth/harness/guard/diagnosis.ts";
import type { GuardEvents } from "@azimuth/harness/guard/guard.ts";
import type { Call } from "../calls/call.ts";

interface Observed {
  readonly code: number | null;
  readonly calls: readonly Call[];
  readonly events: GuardEvents;
}

const commandNotFound = 127;

/** Returns sentences that name each cause and the flag that removes it. */
export function causesOf({ code, calls, events }: Observed): readonly string[] {
  if (code === commandNotFound) return [];
  return diagnose({
    hasFailed: code !== 0, events, tableFlags: "--tables FILE or --setup COMMAND",
    calls: calls.map(({ operation, tableNames, response, attempts }) =>
      ({ operation, tables: tableNames, error: response === undefined ? attempts.at(-1) : null })),
  });
}
