// Finds the keys that were unavailable while other keys of their partition were served. Random errors also fail one key
// several times in a row, and every key gives them another chance, so a series of failures counts only if the errors
// of the other keys at that time cannot explain it. Drills, simulations and the users of a service share this measure.
// It takes O(n log n) time and O(n) memory in the number of keys that the attempts name.
import type { Period } from "../record/run-record.ts";
import { durationOf } from "./arithmetic.ts";
import {
  doubtfulOutageChanceMax,
  outageAttemptsMin,
  outageChanceMax,
  outageMsMin,
  recoveredShareMin,
  scatteredGapMsMax,
} from "./outage-thresholds.ts";
import { Times } from "./times.ts";
import { findUnservedPeriods, splitAtIdleTime, type UnservedPeriod } from "./unserved-periods.ts";

export interface KeyAttempt extends Period {
  /** The keys that it has failed or served, each once. */
  readonly keys: readonly { readonly key: string; readonly partition: string }[];
  /** A fault may give only one operation random errors. */
  readonly operation: string;
  readonly hasSucceeded: boolean;
}

export interface KeyOutage extends Period {
  readonly key: string;
  /** Whether the attempts were too few to tell. */
  readonly isDoubtful: boolean;
  /** The time between the successes before and after it, which may be infinite. */
  readonly bounds: Period;
}

export interface UnavailableKeys {
  readonly outages: readonly KeyOutage[];
  /**
   * The periods in which attempts kept failing, and hardly any of their keys succeeded again, and those in which one
   * key only failed. Keys that get few calls cannot show whether they are unavailable, or have met random errors.
   */
  readonly unretried: readonly Period[];
}

/** One attempt's use of one key. */
interface Use extends Period {
  readonly attempt: KeyAttempt;
  readonly key: string;
  readonly partition: string;
  readonly hasSucceeded: boolean;
  previous?: Use | undefined;
  next?: Use;
}

export function findUnavailableKeys(attempts: readonly KeyAttempt[]): UnavailableKeys {
  if (!attempts.some(hasFailed)) return { outages: [], unretried: [] };
  const uses = usesOf(attempts);
  const errors = new RandomErrors(attempts, uses);
  const failing = new Set(uses.filter(hasFailed).map(({ key }) => key));
  const byKey = Map.groupBy(
    uses.filter(({ key }) => failing.has(key)),
    ({ key }) => key,
  );
  const byPartition = Map.groupBy(uses.filter(hasFailed), ({ partition }) => partition);
  return {
    outages: [...byKey.values()].flatMap((own) => findOutagesOfKey(own, errors)),
    unretried: [
      ...[...byPartition.values()].flatMap((own) => findUnretried(own, errors)),
      ...[...byKey.values()].flatMap((own) => findUnservedPeriods(own).flatMap(failingPartsOf)),
    ],
  };
}

/** Returns the uses in the order of their starts, each linked to its neighbours of the same key. */
function usesOf(attempts: readonly KeyAttempt[]): readonly Use[] {
  const lastByKey = new Map<string, Use>();
  return attempts
    .toSorted((one, other) => one.began - other.began)
    .flatMap((attempt) =>
      attempt.keys.map(({ key, partition }) => {
        const { began, ended, hasSucceeded } = attempt;
        const use: Use = { attempt, key, partition, began, ended, hasSucceeded, previous: lastByKey.get(key) };
        if (use.previous !== undefined) use.previous.next = use;
        lastByKey.set(key, use);
        return use;
      }),
    );
}

function findOutagesOfKey(uses: readonly Use[], errors: RandomErrors): readonly KeyOutage[] {
  // A fault may also give only this key random errors.
  const amid = uses.slice(uses.findIndex(hasFailed), uses.findLastIndex(hasFailed));
  const ownRate = amid.filter(isRecovery).length / (amid.filter((use) => use.hasSucceeded).length + 1);
  const judge = (period: UnservedPeriod<Use>): readonly KeyOutage[] => {
    const failures = period.requests.filter(hasFailed);
    const [first, last] = [failures[0], failures.at(-1)];
    if (first === undefined || last === undefined || first === last || durationOf(period) < outageMsMin) return [];
    const { length } = errors.separateOf(failures);
    if (length < 2 || !errors.wasServed(first.partition, period)) return [];
    const chance = errors.chanceOf(period, failures, { length, ownRate });
    if (chance > doubtfulOutageChanceMax) return [];
    const parts = splitAtIdleTime(period);
    const isDoubtful = parts !== undefined || chance > outageChanceMax || length < outageAttemptsMin;
    const bounds = {
      began: Math.min(period.began, first.previous?.ended ?? -Infinity),
      ended: Math.max(period.ended, last.next?.began ?? Infinity),
    };
    const { began, ended } = period;
    return [{ key: first.key, began, ended, bounds, isDoubtful }, ...(parts?.flatMap(judge) ?? [])];
  };
  return findUnservedPeriods(uses).flatMap(judge);
}

/** Leaves out the time without calls between two failures. */
function failingPartsOf(period: UnservedPeriod<Use>): readonly Period[] {
  const { began, ended, requests } = period;
  if (durationOf(period) < outageMsMin || !requests.some(hasFailed)) return [];
  return splitAtIdleTime(period)?.flatMap(failingPartsOf) ?? [{ began, ended }];
}

/** `failures` are those of one partition. */
function findUnretried(failures: readonly Use[], errors: RandomErrors): readonly Period[] {
  const series: Use[][] = [];
  for (const use of failures) {
    const open = series.at(-1);
    if (open !== undefined && use.began - (open.at(-1) as Use).began <= scatteredGapMsMax) open.push(use);
    else series.push([use]);
  }
  return series.flatMap((own) => {
    const [{ began, partition }, { ended }] = [own[0] as Use, own.at(-1) as Use];
    const starts = own.filter(({ previous }) => previous?.hasSucceeded !== false);
    const recovered = own.filter(({ next }) => next?.hasSucceeded === true && next.began < ended);
    const amidSuccesses = starts.filter((use, at) =>
      errors.wasServed(partition, { began: starts[at - 1]?.ended ?? -Infinity, ended: use.ended }),
    );
    const isRandom = recovered.length >= recoveredShareMin * starts.length;
    return isRandom || amidSuccesses.length < outageAttemptsMin ? [] : [{ began, ended }];
  });
}

/** The starts of failures and the ends of successes. Silent attempts all end together, with their fault. */
class Results {
  readonly failed: Times;
  readonly succeeded: Times;

  constructor(attempts: readonly (Period & { readonly hasSucceeded: boolean })[]) {
    this.failed = new Times(attempts.filter(hasFailed).map(({ began }) => began));
    this.succeeded = endsOf(attempts.filter(({ hasSucceeded }) => hasSucceeded));
  }
}

/** Estimates the rate of random errors at any time. */
class RandomErrors {
  readonly #all: Results;
  /** The attempts whose keys all succeeded before and after them. An outage of several attempts has none of these. */
  readonly #enclosed: Results;
  readonly #byPartition: ReadonlyMap<string, Results>;
  /** For each operation in each partition, the successes, and those of them that follow a failure of their key. */
  readonly #byOperation: ReadonlyMap<string, Readonly<Record<"succeeded" | "recovered", Times>>>;
  /** The number of series of failures, each of which could have become a long one. */
  readonly #series: number;

  constructor(attempts: readonly KeyAttempt[], uses: readonly Use[]) {
    const exposed = new Set(
      uses.filter(({ previous, next }) => !previous?.hasSucceeded || !next?.hasSucceeded).map((use) => use.attempt),
    );
    const successes = uses.filter(({ hasSucceeded }) => hasSucceeded);
    this.#all = new Results(attempts);
    this.#enclosed = new Results(attempts.filter((attempt) => attempt.keys.length > 0 && !exposed.has(attempt)));
    this.#byPartition = new Map(
      [...Map.groupBy(uses, ({ partition }) => partition)].map(([name, own]) => [name, new Results(own)]),
    );
    this.#byOperation = new Map(
      [...Map.groupBy(successes, operationOf)].map(([name, own]) => [
        name,
        { succeeded: endsOf(own), recovered: endsOf(own.filter(isRecovery)) },
      ]),
    );
    this.#series = new Set(
      uses.filter((use) => hasFailed(use) && use.previous?.hasSucceeded !== false).map(({ attempt }) => attempt),
    ).size;
  }

  wasServed(partition: string, period: Period): boolean {
    return (this.#byPartition.get(partition) as Results).succeeded.countIn(period) > 0;
  }

  /** Keeps one of the failures that fell into the same outage of the table or of their partition. */
  separateOf(failures: readonly Use[]): readonly Use[] {
    let position = 0;
    return failures.filter(({ partition, began }, at) => {
      const since = { began: (failures[position] as Use).began, ended: began };
      const haveOthersFailed = (this.#byPartition.get(partition) as Results).failed.countIn(since) > at - position;
      const isSeparate =
        at === 0 || this.wasServed(partition, since) || (!haveOthersFailed && this.#all.succeeded.countIn(since) > 0);
      if (isSeparate) position = at;
      return isSeparate;
    });
  }

  /** Returns how many series of this `length` the whole run would have by chance. */
  chanceOf(period: Period, failures: readonly Use[], { length, ownRate }: { length: number; ownRate: number }): number {
    const [first, further] = [failures[0] as Use, length - 1];
    const chanceAmong = ({ failed, succeeded }: Results, own: number): number =>
      chanceOfFailures(further, Math.max(0, failed.countIn(period) - own), succeeded.countIn(period));
    const similar = this.#byOperation.get(operationOf(first));
    const rate =
      similar === undefined ? 0 : similar.recovered.countIn(period) / (similar.succeeded.countIn(period) + 1);
    // The better of two estimates is taken, which doubles the chance.
    const ofOthers =
      2 *
      Math.min(
        chanceAmong(this.#all, failures.filter(({ began }) => began > period.began).length),
        chanceAmong(this.#enclosed, 0),
      );
    return this.#series * Math.max(ofOthers, Math.max(rate, ownRate) ** further);
  }
}

/** Returns the chance of `count` failures in a row after a sample of attempts, by Laplace's rule of succession. */
function chanceOfFailures(count: number, failed: number, succeeded: number): number {
  let chance = 1;
  for (let more = 0; more < count; more++) chance *= (failed + more + 1) / (failed + succeeded + more + 2);
  return chance;
}

function hasFailed({ hasSucceeded }: Pick<Use, "hasSucceeded">): boolean {
  return !hasSucceeded;
}

function isRecovery({ hasSucceeded, previous }: Use): boolean {
  return hasSucceeded && previous?.hasSucceeded === false;
}

function operationOf({ partition, attempt }: Use): string {
  return `${partition} ${attempt.operation}`;
}

function endsOf(periods: readonly Period[]): Times {
  return new Times(periods.map(({ ended }) => ended));
}
