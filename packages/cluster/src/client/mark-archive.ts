// Finds a timestamp that is at or after every acknowledged write to a table, for a restore or an export of its latest
// state. No clock can give one, because all the clocks in reach may be behind. So each partition logs a mark, as for a
// backup, and reports the timestamp that it has reached.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { RestoreTableCommand } from "@azimuth/model/backup.ts";
import type { ControlClient, ControlResult } from "../control/control-client.ts";
import { failureOf, pause, promised } from "./outcomes.ts";

interface MarkDeps {
  readonly clock: Clock;
  readonly controlClient: ControlClient;
}

interface MarkOptions {
  readonly trace: string;
  /** In Clock.now time. */
  readonly deadline: number;
}

const pollMsMin = 5;
const pollMsMax = 100;

/**
 * Returns undefined if the table cannot be restored, or if the control plane's leader runs version 0.8. Throws an
 * InternalServerError at the deadline.
 */
export async function markArchive(
  { clock, controlClient }: MarkDeps,
  name: string,
  { trace, deadline }: MarkOptions,
): Promise<number | undefined> {
  let mark = 0;
  for (let pollMs = pollMsMin; clock.now() < deadline; pollMs = Math.min(2 * pollMs, pollMsMax)) {
    const command = { operation: "ArchiveMoment", name, mark } as const;
    const options = { trace, deadlineMs: Math.max(1, deadline - clock.now()), isIdempotent: true };
    const result = await promised<ControlResult>((done) => controlClient.send(command, options, done));
    if (result.status !== "ok" && mark > 0) break;
    if (result.status !== "ok") throw failureOf({ kind: "unavailable", reason: result.reason });
    const { marked } = result.outcome;
    if (marked === undefined || marked.time !== undefined) return marked?.time;
    mark = marked.mark;
    await pause(clock, pollMs);
  }
  throw failureOf({ kind: "unavailable", reason: "not all partitions of the table have reported their latest write" });
}

/** Adds that timestamp to the source of a restore to the latest time. */
export async function markedSource(
  deps: MarkDeps,
  source: RestoreTableCommand["source"],
  options: MarkOptions,
): Promise<RestoreTableCommand["source"]> {
  if ("backup" in source || source.time !== undefined) return source;
  return { ...source, timestampMin: await markArchive(deps, source.table, options) };
}
