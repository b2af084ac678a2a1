// Decides which periods without a success are outages. Random errors also fail several calls in a row, and between two
// rare calls nothing is known, so a period needs either calls that waited through it or too many failures for chance.
import { findUnservedPeriods, splitAtIdleTime, type UnservedPeriod } from "@azimuth/runs/measures/unserved-periods.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import {
  aftermathMs,
  doubtfulOutageChanceMax,
  outageAttemptsMin,
  outageChanceMax,
  outageEdgeShare,
  outageMsMin,
  outageNeighbours,
  outageMarginFactor,
} from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { Times } from "../users/instance-activity.ts";
import { isAffected, type Access } from "./table-accesses.ts";

type Unserved = UnservedPeriod<Access>;

export interface OutagePeriod extends Unserved {
  /** Whether the calls were too few to tell. */
  readonly isDoubtful: boolean;
}

/** `groups` divide the accesses of a table, for example by partition. Each is in the order of their starts. */
export function findOutagePeriods(
  groups: readonly (readonly Access[])[],
  { isWholeTable }: { readonly isWholeTable: boolean },
): readonly OutagePeriod[] {
  const errors = new RandomErrors(groups);
  const judge = (period: Unserved): readonly OutagePeriod[] => {
    if (durationOf(period) < outageMsMin) return [];
    const chance = errors.chanceOf(period);
    const waits = waitsIn(period, isWholeTable);
    const hasWaited = 2 * waits.reduce((sum, wait) => sum + durationOf(wait), 0) > durationOf(period);
    const parts = splitAtIdleTime(period);
    const isBeyondChance = chance <= outageChanceMax && errors.highestChanceOf(period) <= outageChanceMax;
    if (parts === undefined && (isBeyondChance || hasWaited)) return [{ ...period, isDoubtful: false }];
    const certain = parts?.flatMap(judge) ?? waits.map((wait) => ({ ...wait, isDoubtful: false }));
    const isDoubtful = isWholeTable || chance <= doubtfulOutageChanceMax || errors.isSuspect(period);
    return isDoubtful ? [...certain, { ...period, isDoubtful }] : certain;
  };
  return groups
    .filter((group) => group.some(isAffected))
    .flatMap((group) => findUnservedPeriods(group, isAffected))
    .flatMap(judge);
}

/**
 * Returns the periods between two successes of a group in which a call failed during the faults. Nothing shows that
 * the group was available in them, so they are the upper bounds of its outages.
 */
export function findPossibleOutages(
  group: readonly Access[],
  faults: Timed,
  counts: (failed: Access) => boolean,
): readonly OutagePeriod[] {
  const failed = group.filter((access) => !access.hasSucceeded && overlap(access, faults) && counts(access));
  if (failed.length === 0) return [];
  const served = group.filter(({ hasSucceeded }) => hasSucceeded).sort((one, other) => one.ended - other.ended);
  const ends = new Times(served.map(({ ended }) => ended));
  return [...Map.groupBy(failed, ({ began }) => ends.countUntil(began))].flatMap(([position, requests]) => {
    const [before, after] = [served[position - 1], served[position]];
    // A move to another region takes its time from the first failure, however long the group was idle before.
    if (after !== undefined && after.region !== requests[0]?.region) return [];
    const began = Math.max(faults.began, before?.ended ?? -Infinity);
    const ended = Math.min(faults.ended, after?.ended ?? Infinity);
    return ended - began < outageMsMin ? [] : [{ began, ended, requests, isDoubtful: true }];
  });
}

export function overlap(one: Timed, other: Timed): boolean {
  return one.began <= other.ended && one.ended >= other.began;
}

/** Leaves out the start and the end of an outage, because partitions fail and return at slightly different times. */
export function middleOf(period: Timed): Timed {
  const edgeMs = Math.min(aftermathMs, outageEdgeShare * durationOf(period));
  return { began: period.began + edgeMs, ended: period.ended - edgeMs };
}

/**
 * Estimates the rate of random errors as the share of the unaffected accesses that follow an affected one of their
 * group. An outage adds only one such recovery, however many accesses it fails.
 */
class RandomErrors {
  /** The starts of the unaffected accesses, in order. */
  readonly #starts: readonly number[];
  readonly #unaffected: Times;
  readonly #recoveries: Times;
  readonly #affectedStarts: readonly number[];
  readonly #affected: Times;
  readonly #affectedAttempts: Times;
  readonly #successes: Times;
  /** The unaffected accesses that follow or precede an affected one of their group. */
  readonly #adjacent: Times;

  constructor(groups: readonly (readonly Access[])[]) {
    const startsOf = (selects: (access: Access, at: number, group: readonly Access[]) => boolean): readonly number[] =>
      groups
        .flatMap((group) => group.filter(selects))
        .map(({ began }) => began)
        .sort((one, other) => one - other);
    const besideAffected = (...offsets: readonly number[]): Times =>
      new Times(
        startsOf(
          (access, at, group) =>
            !isAffected(access) && offsets.some((offset) => isAffected(group[at + offset] ?? access)),
        ),
      );
    this.#starts = startsOf((access) => !isAffected(access));
    this.#unaffected = new Times(this.#starts);
    this.#recoveries = besideAffected(-1);
    this.#affectedStarts = startsOf(isAffected);
    this.#affected = new Times(this.#affectedStarts);
    this.#affectedAttempts = new Times(groups.flat().flatMap(({ began, affected }) => affected.map(() => began)));
    this.#successes = new Times(startsOf(({ hasSucceeded }) => hasSucceeded));
    this.#adjacent = besideAffected(-1, 1);
  }

  /** Returns how many series with as many failed attempts the whole run would have by chance. */
  chanceOf(period: Unserved): number {
    const middle = middleOf(period);
    const [first, last] = [this.#unaffected.countUntil(middle.began), this.#unaffected.countUntil(middle.ended)];
    // The errors may begin or end at any time, so the highest of several estimates counts.
    const rates = outageNeighbours
      .flatMap((count) => [
        { ...middle, began: this.#starts[first - 1 - count] ?? -Infinity },
        { ...middle, ended: this.#starts[last - 1 + count] ?? Infinity },
      ])
      .map((span) => (this.#recoveries.countIn(span) + 0.5) / (this.#unaffected.countIn(span) + 1));
    return this.#chanceAt(Math.max(...rates), period);
  }

  /**
   * Does the same with a high estimate from the successes between the nearby failures. Frequent errors leave so few
   * successes that those before and after the fault would outweigh them.
   */
  highestChanceOf(period: Unserved): number {
    const marginMs = outageMarginFactor * durationOf(period);
    const span = {
      began: this.#affectedStarts[this.#affected.countUntil(period.began - marginMs)] ?? period.began,
      ended: this.#affectedStarts[this.#affected.countUntil(period.ended + marginMs) - 1] ?? period.ended,
    };
    const rate = this.#adjacent.countIn(span) / (this.#unaffected.countIn(span) + 0.5);
    // The rate cannot exceed the share of all attempts that failed, which includes the series itself.
    const failures = this.#affectedAttempts.countIn(span) + 1;
    return this.#chanceAt(Math.min(rate, failures / (failures + this.#successes.countIn(span))), period);
  }

  #chanceAt(rate: number, period: Unserved): number {
    const { length } = period.requests.flatMap(({ affected }) => affected).filter(({ began }) => began <= period.ended);
    return length < outageAttemptsMin ? 1 : Math.max(1, this.#recoveries.countUntil(Infinity)) * rate ** (length - 1);
  }

  /** Tells whether several calls failed, and nothing in the other groups looked random meanwhile. */
  isSuspect(period: Unserved): boolean {
    return (
      period.requests.filter(isAffected).length >= outageAttemptsMin && this.#recoveries.countIn(middleOf(period)) === 0
    );
  }
}

/**
 * Returns the parts of a period in which some attempt was waiting. While other calls succeed, one that waits in vain
 * may only have met a broken router or connection, and does not count.
 */
function waitsIn({ ended, requests }: Unserved, isWholeTable: boolean): readonly Unserved[] {
  const waits = requests.flatMap((access) =>
    (isWholeTable ? access.affected : [access.wait ?? []].flat()).map((wait) => ({
      ...access,
      began: wait.began,
      ended: Math.min(ended, wait.ended),
    })),
  );
  return findUnservedPeriods(
    waits.filter((wait) => durationOf(wait) >= outageMsMin),
    () => false,
  );
}
