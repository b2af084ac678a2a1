// The background work in a process's response to GET /status, and its words in `azimuth status` and the console. Jobs
// are counted by kind, so the response stays small with any number of partitions.
import type { JobKind } from "@azimuth/foundation/background/job-kinds.ts";
import type { JobStatus, WaitCause } from "@azimuth/foundation/background/scheduler.ts";
import { shortListText } from "@azimuth/foundation/text/words.ts";
import { fieldOf, listAt, numberAt, stringAt, textsAt } from "../json-fields.ts";

export interface BackgroundWork {
  readonly kind: string;
  /** The tables and indexes of the jobs. */
  readonly tables: readonly string[];
  readonly running: number;
  /** The other jobs, by what they wait for. */
  readonly waiting: Readonly<Partial<Record<WaitCause, number>>>;
  /** The memory that the jobs have reserved. */
  readonly bytes: number;
}

/** The work, with the same in words. */
export type BackgroundView = BackgroundWork & { readonly text: string };

/** Jobs of these kinds run all the time in a healthy cluster, so only the longer ones are shown. */
const routineKinds: readonly JobKind[] = ["scrub", "change-archiving", "expiry"];
const routineMsMax = 1000;
const tablesNamedMax = 3;
const wordsByCause: Readonly<Record<WaitCause, string>> = {
  slot: "a slot",
  memory: "memory",
  archive: "the archive",
  index: "an index",
};

export function summarizeJobs(
  jobs: readonly JobStatus[],
  tableOf: (group: number) => string | null = () => null,
): readonly BackgroundWork[] {
  const shown = jobs.filter(({ kind, ageMs }) => ageMs > routineMsMax || !routineKinds.includes(kind));
  return Array.from(
    Map.groupBy(shown, ({ kind }) => kind),
    ([kind, own]) => {
      const waiting: Partial<Record<WaitCause, number>> = {};
      for (const { waitsFor } of own) if (waitsFor !== undefined) waiting[waitsFor] = (waiting[waitsFor] ?? 0) + 1;
      return {
        kind,
        tables: [...new Set(own.flatMap(({ group }) => (group === undefined ? [] : (tableOf(group) ?? []))))].sort(),
        running: own.filter(({ waitsFor }) => waitsFor === undefined).length,
        waiting,
        bytes: own.reduce((sum, { bytes }) => sum + bytes, 0),
      };
    },
  );
}

/** Takes a process's response to GET /status. */
export function backgroundIn(process: string, body: unknown): { readonly background?: readonly BackgroundView[] } {
  const background = listAt(body, "background").map((work): BackgroundView => {
    const kind = stringAt(work, "kind") ?? "";
    const tables = textsAt(work, "tables", "name");
    const running = numberAt(work, "running") ?? 0;
    const waits = Object.entries(wordsByCause)
      .map(([cause, words]) => ({ cause, words, count: numberAt(fieldOf(work, "waiting"), cause) ?? 0 }))
      .filter(({ count }) => count > 0);
    const counts = [
      ...(running > 0 ? [`${running} running`] : []),
      ...waits.map(({ count, words }) => `${count} waiting for ${words}`),
    ];
    const subject = tables.length === 0 ? kind : `${kind} of ${shortListText(tables, tablesNamedMax)}`;
    return {
      kind,
      tables,
      running,
      waiting: Object.fromEntries(waits.map(({ cause, count }) => [cause, count])),
      bytes: numberAt(work, "bytes") ?? 0,
      text: `${process}: ${subject}: ${counts.join(", ")}`,
    };
  });
  return background.length === 0 ? {} : { background };
}
