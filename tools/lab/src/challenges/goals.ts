// The goals of a challenge, and how each is judged. Except for a design's price, a count of faults and the bounds of a
// rule, every verdict comes from runs that were played.
import { majorityDesign, type Design } from "../group/design.ts";
import { playScenario } from "../group/play-scenario.ts";
import type { Violation } from "../group/safety.ts";
import { isFault, type Scenario } from "../group/scenario.ts";
import type { BreakChallenge, DesignChallenge, GroupChallenge } from "./challenge.ts";
import { figureEightAttempts } from "./figure-eight.ts";
import { emptyLogRuns, faultRuns, latencyRuns, longLogRuns, lossRuns, type Setup } from "./planned-runs.ts";
import { refuteByValues } from "./rule-bounds.ts";
import { plannedAttempts, randomAttempts, search, variedAttempts, type Attempt } from "./search.ts";
import type { Variant } from "./variant.ts";

export interface Goal {
  readonly title: string;
  /** Whether it claims that no run goes wrong, or that the group serves clients after a loss. */
  readonly claim?: "safety" | "survival";
  /** Judges the scenario of an answer. `onRun` is called after each run. */
  judge(answer: Scenario, onRun: () => void): Judgement;
}

export interface Judgement {
  readonly isMet: boolean;
  /** What went wrong, or else what was tried. */
  readonly sentence: string;
  /** The run to show, and the time at which it goes wrong. */
  readonly shown?: { readonly scenario: Scenario; readonly at: number };
  /** What a search has found in that run. */
  readonly violated?: Violation["kind"];
}

/** The numbers of random runs. A rule gets more, because the orders of events that refute one are rarer. */
const randomRuns = { design: 300, rule: 1200, variedRule: 2400 };
/** The prices of a replica in the zone with the most replicas, in the next, and in the third. */
export const prices = [2, 3, 5] as const;
const ruleDesigns = [
  [1, 1, 1],
  [2, 2, 1],
].map(majorityDesign);

export function goalsOf(challenge: GroupChallenge, variant: Variant): readonly Goal[] {
  switch (challenge.kind) {
    case "design":
      return designGoals(challenge, variant);
    case "break":
      return breakGoals(challenge, variant);
    case "rule":
      return [ruleGoal(variant.driftPercent)];
  }
}

function designGoals({ survive, writeMs, readMs, budget }: DesignChallenge, variant: Variant): readonly Goal[] {
  return [
    safetyGoal({ driftPercent: variant.driftPercent, runs: randomRuns.design }),
    ...survive.map(survivalGoal),
    ...(writeMs === undefined ? [] : [latencyGoal("write", writeMs)]),
    ...(readMs === undefined ? [] : [latencyGoal("read", readMs)]),
    ...(budget === undefined
      ? []
      : [
          {
            title: `The replicas cost at most ${budget}`,
            judge({ design }: Scenario) {
              const cost = costOf(design);
              return { isMet: cost <= budget, sentence: `They cost ${cost}.` };
            },
          },
        ]),
  ];
}

export function costOf({ zones }: Pick<Design, "zones">): number {
  return zones.toSorted((one, other) => other - one).reduce((sum, count, rank) => sum + count * (prices[rank] ?? 0), 0);
}

const faultsTried = "with network partitions, power losses, pauses and slow disks";

function clocksOf(driftPercent: number): string {
  return driftPercent === 0 ? "" : `, also when a clock runs ${driftPercent} % slow`;
}

/** Returns the first goal of every design. */
export function safetyGoal({ driftPercent, runs }: { driftPercent: number; runs: number }): Goal {
  function* attempts(setup: Setup): Generator<Attempt> {
    yield* plannedAttempts(faultRuns(setup, driftPercent));
    yield* randomAttempts([setup], runs, { driftPercent, losesMinority: false });
  }
  return {
    title: `No write is lost, no read is stale, and the group recovers after faults${clocksOf(driftPercent)}`,
    claim: "safety",
    judge: (answer, onRun) => judgeRuns(attempts(answer), onRun, faultsTried),
  };
}

/** Returns the only goal of a rule. One search decides it, because its runs mix faults with the loss of a minority. */
function ruleGoal(driftPercent: number): Goal {
  return {
    title:
      "No write is lost, no read is stale, and the group keeps serving after faults and without a minority of its " +
      `replicas${clocksOf(driftPercent)}`,
    judge(answer, onRun) {
      const tried = `of 3 and 5 replicas ${faultsTried}, from varied logs`;
      // A run explains more than values do, so the search comes first.
      const searched = judgeRuns(ruleAttempts(answer, driftPercent), onRun, tried);
      const sentence = searched.isMet && answer.rule !== undefined ? refuteByValues(answer.rule) : undefined;
      return sentence === undefined ? searched : { isMet: false, sentence };
    },
  };
}

/** Returns the runs for a rule. Those from empty logs come first, because their counterexamples show every event. */
export function* ruleAttempts(answer: Setup, driftPercent: number): Generator<Attempt> {
  const setups = ruleDesigns.map((design) => ({ ...answer, design }));
  const faults = { driftPercent, losesMinority: true };
  for (const setup of setups) yield* plannedAttempts(faultRuns(setup, driftPercent));
  for (const setup of setups) yield* plannedAttempts(lossRuns(setup, setup.design.commitQuorum - 1));
  yield* randomAttempts(setups, randomRuns.rule, faults);
  for (const setup of setups) yield* plannedAttempts(emptyLogRuns(setup));
  for (const setup of setups) yield* figureEightAttempts(setup);
  yield* variedAttempts(setups, randomRuns.variedRule, faults);
  yield* plannedAttempts(longLogRuns(setups[0] as Setup));
}

export function survivalGoal(lost: "zone" | number): Goal {
  const what = lost === "zone" ? "any one zone" : lost === 1 ? "any one replica" : `any ${lost} replicas`;
  return {
    title: `The group keeps serving without ${what}`,
    claim: "survival",
    judge: (answer, onRun) =>
      judgeRuns(plannedAttempts(lossRuns(answer, lost)), onRun, "with each such loss and each leader"),
  };
}

function judgeRuns(attempts: Iterable<Attempt>, onRun: () => void, tried: string): Judgement {
  const { runs, finding } = search(attempts, onRun);
  if (finding === undefined) return { isMet: true, sentence: `Nothing went wrong in ${runs} runs ${tried}.` };
  const {
    scenario,
    violation: { sentence, at, kind },
  } = finding;
  return { isMet: false, sentence, shown: { scenario, at }, violated: kind };
}

/**
 * Judges all goals. Their searches are separate, so one may find a run that refutes a goal whose own search found
 * nothing. That goal is then not met either.
 */
export function judgeAll(goals: readonly Goal[], answer: Scenario, onRun: () => void): readonly Judgement[] {
  const own = goals.map(({ judge }) => judge(answer, onRun));
  const foundBy = (claim: Goal["claim"], isUnavailable: boolean): Judgement | undefined =>
    own.find(
      ({ violated }, position) =>
        goals[position]?.claim === claim && violated !== undefined && (violated === "unavailable") === isUnavailable,
    );
  return own.map((judgement, position) => {
    const { claim } = goals[position] as Goal;
    if (!judgement.isMet || claim === undefined) return judgement;
    return (claim === "safety" ? foundBy("survival", false) : foundBy("safety", true)) ?? judgement;
  });
}

function latencyGoal(kind: "write" | "read", limitMs: number): Goal {
  return {
    title: `Without faults, a ${kind} from the leader's zone takes under ${limitMs} ms`,
    judge(answer) {
      let slowestMs = 0;
      for (const scenario of latencyRuns(answer, kind)) {
        const { run } = playScenario(scenario);
        const { at = 0, end } = run.calls[0] ?? {};
        const shown = { scenario, at: end?.at ?? run.now };
        if (end === undefined || end.error !== undefined) return { isMet: false, sentence: `A ${kind} failed.`, shown };
        slowestMs = Math.max(slowestMs, end.at - at);
        if (slowestMs < limitMs) continue;
        const sentence = `A ${kind} took ${slowestMs} ms while node-${scenario.firstLeader} led.`;
        return { isMet: false, sentence, shown };
      }
      return { isMet: true, sentence: `The slowest took ${slowestMs} ms, with each replica as the leader.` };
    },
  };
}

function breakGoals({ goal, faultsMax }: BreakChallenge, { calls }: Variant): readonly Goal[] {
  const client = calls.at(-1)?.client;
  const title = goal === "lost-write" ? `${client}'s write is acknowledged and then lost` : `${client}'s read is stale`;
  const isWanted = (violation: Violation): boolean => violation.kind === goal && violation.client === client;
  return [
    {
      title,
      judge(scenario) {
        const { run, violation } = playScenario(scenario, { isWanted });
        const shown = { scenario, at: run.now };
        if (violation !== undefined) return { isMet: true, sentence: violation.sentence, shown };
        const { end, value } = run.calls.find((call) => call.client === client) ?? {};
        const error = end === undefined ? "no response" : end.error;
        const unmet =
          goal === "lost-write"
            ? "write was never acknowledged, so it does not count as lost"
            : "read returned no value, so it does not count as stale";
        const sentence =
          error !== undefined
            ? `${client}'s ${unmet}. The call failed: ${error}.`
            : goal === "lost-write"
              ? `${client}'s write was acknowledged, and no other entry was committed in its place.`
              : `${client} read ${value === 0 ? "nothing" : value}, and no later write had been acknowledged before.`;
        return { isMet: false, sentence, shown };
      },
    },
    {
      title: `The run has at most ${faultsMax === 1 ? "one fault" : `${faultsMax} faults`}`,
      judge({ steps }) {
        const { length } = steps.filter(isFault);
        return { isMet: length <= faultsMax, sentence: `It has ${length}.` };
      },
    },
  ];
}
