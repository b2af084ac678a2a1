// Tells whether the faults account for a difference. Consecutive requests of one instance that have the difference form
// a run. A fault's effect may last, as in a cache or a dead worker, so only the start of a run needs a fault. A
// difference that also begins in calm times may be the service's usual behaviour, and then counts only if it is much
// more frequent in the requests that met a fault.
import {
  concentrationChanceMax,
  concentrationFactorMin,
  doubtfulConcentrationChanceMax,
  othersPerCalmRun,
} from "../../spec/thresholds.ts";

export interface Run<Member> {
  readonly first: Member;
  readonly members: readonly Member[];
  /** Whether the instance never returned to the usual. */
  readonly isLasting: boolean;
}

/** A sample with its position among those of its instance, and their number. */
export interface Placed {
  readonly instance: string | null;
  readonly position: number;
  readonly length: number;
}

/** `samples` are in the order in which they began. */
export function placed<Sample>(
  samples: readonly Sample[],
  instanceOf: (sample: Sample) => string | null,
): readonly (Sample & Placed)[] {
  return [...Map.groupBy(samples, instanceOf)].flatMap(([instance, own]) =>
    own.map((sample, position) => ({ ...sample, instance, position, length: own.length })),
  );
}

/** `members` are those results of `placed` that have the difference, in its order. */
export function runsOf<Member extends Placed>(members: readonly Member[]): readonly Run<Member>[] {
  const runs: { readonly first: Member; readonly members: Member[] }[] = [];
  for (const member of members) {
    const last = runs.at(-1);
    const before = last?.members.at(-1);
    if (before?.instance === member.instance && before.position + 1 === member.position) last?.members.push(member);
    else runs.push({ first: member, members: [member] });
  }
  return runs.map((run) => ({ ...run, isLasting: run.first.position + run.members.length === run.first.length }));
}

/** Returns the runs that began under a fault, or none if the difference is as usual without one. */
export function runsUnderFaults<Member>(
  runs: readonly Run<Member>[],
  isCalm: (first: Member) => boolean,
): readonly Run<Member>[] {
  const impaired = runs.filter(({ first }) => !isCalm(first));
  return othersPerCalmRun * (runs.length - impaired.length) > impaired.length ? [] : impaired;
}

export interface Concentration<Member> {
  readonly result: "certain" | "doubtful" | "none";
  /** The members that met a fault. */
  readonly exposed: readonly Member[];
}

/** Returns a test for whether some of `all` met a fault too often for chance. `tests` is how many sets get the test. */
export function concentrationTestOf<Sample>(all: readonly Sample[], isExposed: (sample: Sample) => boolean) {
  let share: number | undefined;
  return <Member extends Sample>(members: readonly Member[], tests = 1): Concentration<Member> => {
    const exposed = members.filter(isExposed);
    if (exposed.length === 0) return { result: "none", exposed };
    share ??= all.filter(isExposed).length / all.length;
    const isFrequent =
      exposed.length * (1 - share) > concentrationFactorMin * (members.length - exposed.length) * share;
    const chance = isFrequent ? tests * chanceOfAtLeast(exposed.length, members.length, share) : 1;
    if (chance <= concentrationChanceMax) return { result: "certain", exposed };
    return { result: chance <= doubtfulConcentrationChanceMax ? "doubtful" : "none", exposed };
  };
}

/** Returns the upper tail of the binomial distribution. `chance` is between 0 and 1, exclusively. */
function chanceOfAtLeast(hits: number, trials: number, chance: number): number {
  let [logTerm, sum] = [trials * Math.log1p(-chance), 0];
  for (let count = 1; count <= trials; count++) {
    logTerm += Math.log(((trials - count + 1) * chance) / (count * (1 - chance)));
    if (count >= hits) sum += Math.exp(logTerm);
  }
  return sum;
}
