// Measures for how long a partition accepted no writes. The time without a leader counts whether or not a write met it,
// and writes that still wait or fail afterwards prolong it. A single key that accepted no writes counts too.
import type { RecordedRequest } from "../record/recorded-request.ts";
import type { Evidence, Period, Schedule } from "../record/run-record.ts";
import { durationOf, maxOf } from "./arithmetic.ts";
import { findDelayedKeys, mayBeDelayed, type DelayableAttempt } from "./delayed-keys.ts";
import { never } from "./measure.ts";
import { findUnavailableKeys } from "./unavailable-keys.ts";
import { findUnservedPeriods } from "./unserved-periods.ts";

type Writes = Schedule & Pick<Evidence, "requests" | "partitionOf">;

export function writeOutageOf(record: Writes & Pick<Evidence, "events">): number | null {
  const {
    requests,
    partitionOf,
    events: { leaderless = [] },
    times: { measuredFrom },
  } = record;
  const writes = requests
    .filter(({ kind }) => kind === "write")
    .flatMap((request) => request.items.map((item) => ({ request, item })));
  const writesByPartition = Map.groupBy(writes, ({ item }) => partitionOf(item));
  const periods = leaderless
    .map(({ partition, began, ended }) => ({ partition, began: Math.max(began, measuredFrom), ended: ended ?? never }))
    .filter(({ began, ended }) => began < ended);
  const partitions = new Set([...writesByPartition.keys(), ...periods.map(({ partition }) => partition)]);
  const ofPartitions = [...partitions].map((partition) =>
    outageOf(
      writesByPartition.get(partition)?.map(({ request }) => request) ?? [],
      periods.filter((period) => period.partition === partition),
    ),
  );
  const attempts = attemptsOf(record);
  const ofKeys = [...findUnavailableKeys(attempts).outages, ...findDelayedKeys(attempts).outages].filter(
    ({ isDoubtful }) => !isDoubtful,
  );
  return maxOf([...ofPartitions, ...ofKeys.map(durationOf)]);
}

export function doubtOfWriteOutage(record: Writes, msMax: number): string | undefined {
  const requests = record.requests.filter(({ ended }) => ended >= record.times.measuredFrom);
  const attempts = attemptsOf({ ...record, requests });
  const [failed, delayed] = [findUnavailableKeys(attempts), findDelayedKeys(attempts)];
  const open = record.steps.some(({ selectsKeys }) => selectsKeys) ? [...failed.unretried, ...delayed.waits] : [];
  return [...failed.outages, ...delayed.outages, ...open].some((period) => durationOf(period) > msMax)
    ? "the writes were too few to tell whether a key was unavailable for longer"
    : undefined;
}

function attemptsOf({ requests, partitionOf, steps }: Writes): readonly DelayableAttempt[] {
  return requests
    .filter(({ kind }) => kind === "write")
    .flatMap(({ operation, items, attempts: own }) => {
      const itemByKey = new Map(items.map((item) => [`${item.table} ${item.key}`, item]));
      const keys = [...itemByKey].map(([key, item]) => ({ key, partition: `${item.table} ${partitionOf(item)}` }));
      return own.map(({ began, ended, outcome }) => ({
        began,
        ended,
        keys,
        operation,
        hasSucceeded: outcome === "completed",
        isDelayed: outcome === "completed" && mayBeDelayed({ began, ended }, steps),
      }));
    });
}

/** Returns the longest outage of one partition. */
export function outageOf(requests: readonly RecordedRequest[], leaderless: readonly Period[] = []): number {
  let longest = 0;
  let outage: Period | undefined;
  const periods = [...findUnservedPeriods(requests), ...leaderless];
  for (const period of periods.sort((one, other) => one.began - other.began)) {
    if (outage === undefined || period.began >= outage.ended) outage = period;
    else outage = { began: outage.began, ended: Math.max(outage.ended, period.ended) };
    longest = Math.max(longest, durationOf(outage));
  }
  return longest;
}
