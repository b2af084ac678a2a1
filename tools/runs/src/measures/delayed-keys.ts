// Finds the keys whose calls waited because a fault delayed their responses. A random share of the requests also meets
// one key several times in a row, so a series of delays must pass the same test as a series of failures. Other slow
// calls do not count, because a large query or a busy machine makes no key unavailable.
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { selectsKeys } from "@azimuth/faults/key-filter.ts";
import type { Period, StepSpan } from "../record/run-record.ts";
import { durationOf } from "./arithmetic.ts";
import { outageMsMin } from "./outage-thresholds.ts";
import { findUnavailableKeys, type KeyAttempt, type KeyOutage } from "./unavailable-keys.ts";
import { findUnservedPeriods, type UnservedPeriod } from "./unserved-periods.ts";

export interface DelayableAttempt extends KeyAttempt {
  /** Whether it succeeded only after an injected delay. */
  readonly isDelayed: boolean;
}

export type Wait = UnservedPeriod<DelayableAttempt>;

export interface DelayedKeys {
  readonly outages: readonly (KeyOutage & Wait)[];
  /** All periods in which a key had a delayed attempt and no success, also those that chance can explain. */
  readonly waits: readonly Wait[];
}

export type KeyEffects = Pick<StepSpan, "delaysResponses" | "selectsKeys">;

export function keyEffectsOf(fault: Parameters<typeof selectsKeys>[0]): KeyEffects {
  return { delaysResponses: propertiesOf(fault).delays === "responses", selectsKeys: selectsKeys(fault) };
}

/** A client cannot see which responses a fault has delayed, so each slow one counts while such a fault is active. */
export function mayBeDelayed(attempt: Period, steps: readonly StepSpan[]): boolean {
  return (
    durationOf(attempt) >= outageMsMin &&
    steps.some(
      ({ delaysResponses, began, ended }) => delaysResponses && began <= attempt.ended && ended >= attempt.began,
    )
  );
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
function findWaits(attempts: readonly DelayableAttempt[]): readonly Wait[] {
  return findUnservedPeriods(attempts, () => false).filter(
    (period) => durationOf(period) >= outageMsMin && period.requests.some(({ isDelayed }) => isDelayed),
  );
}
