// Finds the keys whose calls waited because a fault delayed their responses. A random share of the requests also meets
// one key several times in a row, so a series of delays must pass the same test as a series of failures. Other slow
// calls do not count, because a large query or a busy machine makes no key unavailable.
import { findUnavailableKeys, type KeyAttempt, type KeyOutage } from "@azimuth/runs/measures/unavailable-keys.ts";
import { findUnservedPeriods } from "@azimuth/runs/measures/unserved-periods.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { outageMsMin } from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { resultOf, type Waiting } from "./table-accesses.ts";

export interface DelayableAttempt extends KeyAttempt {
  /** Whether it succeeded only after an injected delay. */
  readonly isDelayed: boolean;
}

export interface DelayedKeys {
  readonly outages: readonly (KeyOutage & Waiting)[];
  /** All periods in which a key had a delayed attempt and no success, also those that chance can explain. */
  readonly waits: readonly (Timed & Waiting)[];
}

export function findDelayedKeys(attempts: readonly DelayableAttempt[]): DelayedKeys {
  if (!attempts.some(({ isDelayed }) => isDelayed)) return { outages: [], waits: [] };
  const uses = attempts.flatMap((attempt) => attempt.keys.map(({ key }) => ({ key, attempt })));
  const waitsByKey = new Map(
    [...Map.groupBy(uses, ({ key }) => key)].map(([key, own]) => [key, findWaits(own.map(({ attempt }) => attempt))]),
  );
  const { outages: series } = findUnavailableKeys(
    attempts.map((attempt) => (attempt.isDelayed ? { ...attempt, hasSucceeded: false } : attempt)),
  );
  return {
    // Each late success ends an outage, however long the series is.
    outages: series.flatMap(({ key, began, ended, isDoubtful }) =>
      (waitsByKey.get(key) ?? [])
        .filter((wait) => wait.began >= began && wait.began < ended)
        .map((wait) => ({ ...wait, key, isDoubtful, bounds: wait })),
    ),
    waits: [...waitsByKey.values()].flat(),
  };
}

/** `attempts` are those of one key. */
function findWaits(attempts: readonly DelayableAttempt[]): DelayedKeys["waits"] {
  return findUnservedPeriods(attempts, () => false)
    .filter((period) => durationOf(period) >= outageMsMin && period.requests.some(({ isDelayed }) => isDelayed))
    .map(({ began, ended, requests }) => ({ began, ended, ...resultOf(requests) }));
}
