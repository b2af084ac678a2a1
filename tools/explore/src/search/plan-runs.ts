// Decides which faults are tried at which calls, and in which order. A loop makes many calls of one shape (the same
// request with other values); its first, second and last call come early, and at most `occurrencesMax` of them are
// tried.
import { isItemCall, nameText, requestIdentity, type Call } from "@azimuth/problems/calls/call.ts";
import type { ExploreFaultKind } from "../explore-types.ts";
import { faultCatalog, faultKinds, persistentForms, type PlannedFault } from "../faults/fault-catalog.ts";
import { handlerCallsMax, secondFaults } from "../faults/pairs.ts";
import type { RacePlan, RaceTarget } from "../races/plan-races.ts";
import type { Baseline } from "./baseline.ts";
import type { Injection } from "./inject.ts";
import type { Turn } from "./run-order.ts";

export interface PlannedRun extends Turn {
  readonly faults: readonly PlannedFault[];
  /** The call of the sample run (a run without faults) that the first fault is for. */
  readonly call: Call;
  /** Why the run is left out. */
  readonly omitted?: string;
  /** The invocation of a race. The run of its first target stands for all of them. */
  readonly race?: RacePlan;
}

export const occurrencesMax = 12;
/** A failover takes seconds, and the router hides it from the program in the same way at every call. */
const failoversMax = 2;
const ordinaryRuns = 3;
/** These faults rarely find what the others do not, so each shape receives them once, at the end. */
const lastResorts: readonly ExploreFaultKind[] = ["throttling", "failover"];

const rounds = { urgent: 0, first: 1, otherShapes: 2, pairs: 3, ends: 4, lastResorts: 5, rest: 6 } as const;

export function planRuns(
  baseline: Baseline,
  kinds: readonly ExploreFaultKind[],
  suspects: readonly PlannedFault[] = [],
): readonly PlannedRun[] {
  const {
    naming,
    concurrency,
    isSerial,
    isTestSuite,
    sample: {
      execution: { calls, copies },
    },
  } = baseline.profile;
  const isSelected = (kind: ExploreFaultKind): boolean =>
    kinds.includes(kind) || kinds.includes(persistentForms[kind] ?? kind);
  // Unless a test suite marks its fixtures, the tables that it creates count as fixtures.
  const hasOwnTables = !isTestSuite || calls.some(({ isExempt, operation }) => isExempt && operation === "CreateTable");
  const candidates = calls
    .filter(({ isExempt, origin }) => !isExempt && !(origin.isFixture && isTestSuite))
    .filter((call) => isItemCall(call) || hasOwnTables);
  const isSuspect = (kind: ExploreFaultKind, { names }: Call): boolean =>
    suspects.some((fault) => fault.kind === kind && nameText(fault.target) === nameText(names[naming]));
  const runs = faultKinds
    .filter((kind) => isSelected(kind) && isUseful(baseline, kind))
    .flatMap((kind) => {
      const targets = candidates.filter(
        (call) =>
          faultCatalog[kind].appliesTo(call, calls) &&
          (kind !== "interleave" || call.index < copies.firstCalls) &&
          (kind !== "hold" || concurrency.shapes.has(call.names[naming].shape)),
      );
      // Several lines may send one shape, and each of them needs a fault.
      const bySite = Map.groupBy(targets, (call) => baseline.profile.sites.siteOf(call).id);
      const firsts = new Set([...bySite.values()].map(([call]) => call));
      const groups = [...Map.groupBy(targets, ({ names }) => names[naming].shape).values()];
      return groups.slice(0, kind === "failover" ? failoversMax : Infinity).flatMap((same, shape) =>
        (lastResorts.includes(kind) ? same.slice(0, 1) : same).map((call, at): PlannedRun => ({
          faults: [{ kind, target: call.names[naming] }],
          call,
          ...turnOf(kind, isSuspect(kind, call) ? rounds.urgent : roundOf(kind, shape, at, same.length)),
          ...(isSampled(at, same.length) || firsts.has(call)
            ? {}
            : { omitted: `${occurrencesMax} other calls of this shape are tried` }),
        })),
      );
    });
  // The reference runs of a concurrent program are serial, so its ordinary runs are checked too.
  const ordinary = Array.from({ length: isSerial && kinds.includes("hold") ? ordinaryRuns : 0 }, (): PlannedRun => ({
    faults: [],
    call: calls.find(isItemCall) as Call,
    ...turnOf("hold", rounds.urgent),
  }));
  return [...breadthFirst(runs, baseline), ...ordinary];
}

/** Moves the earliest run of each call site into the first round, because a site without a fault forbids a pass. */
function breadthFirst(runs: readonly PlannedRun[], { profile: { sites } }: Baseline): readonly PlannedRun[] {
  const ordered = runs
    .filter(({ omitted }) => omitted === undefined)
    .sort((one, other) => one.priority - other.priority);
  const kindOf = ({ faults }: PlannedRun): ExploreFaultKind => faults[0]?.kind ?? "hold";
  const firsts = new Set([...Map.groupBy(ordered, ({ call }) => sites.siteOf(call).id).values()].map(([run]) => run));
  return runs.map((run) =>
    firsts.has(run)
      ? { ...run, stage: "site", priority: Math.min(run.priority, turnOf(kindOf(run), rounds.first).priority) }
      : run,
  );
}

export function planRaceRun({ profile }: Baseline, race: RacePlan, { kind, write }: RaceTarget): PlannedRun {
  return { faults: [{ kind, target: write.names[profile.naming] }], call: write, race, stage: "race", priority: 0 };
}

/**
 * Plans what follows from the single fault of `run`: its persistent form if the program itself has retried the call,
 * and second faults at the calls of the error handling.
 */
export function planFollowing(
  baseline: Baseline,
  kinds: readonly ExploreFaultKind[],
  run: PlannedRun,
  { execution: { calls }, faults }: Injection,
): readonly PlannedRun[] {
  const [[first, second], [fault]] = [run.faults, faults];
  if (first === undefined || second !== undefined || fault === undefined) return [];
  const { naming } = baseline.profile;
  const shapeOf = ({ names }: Call): string => names[naming].shape;
  const isAlike = (call: Call): boolean => shapeOf(call) === first.target.shape;
  const after = calls.slice(fault.call.index + 1).filter(isItemCall);
  // A program's own retry has the shape of the failed call. It shifts the occurrences, so it does not look new.
  const retry = after.slice(0, handlerCallsMax).find(isAlike);
  const handlers = after.filter((call) => baseline.isNew(call)).map((call) => (isAlike(call) ? (retry ?? call) : call));
  const useful = kinds.filter((kind) => isUseful(baseline, kind));
  const pairs = secondFaults(first.kind, useful, { calls, handlers }, shapeOf).map(([kind, call]) => ({
    faults: [first, { kind, target: call.names[naming] }],
    call: run.call,
    ...turnOf(kind, rounds.pairs),
  }));
  const kind = persistentForms[first.kind];
  const isRetried = after
    .filter(isAlike)
    .some((call) => baseline.isNew(call) || requestIdentity(call) === requestIdentity(fault.call));
  if (kind === undefined || !isRetried) return pairs;
  const turn = turnOf(kind, run.stage === "repeat" ? rounds.lastResorts : rounds.first);
  return [{ faults: [{ kind, target: first.target }], call: run.call, ...turn }, ...pairs];
}

/** Runs with the same key differ only in the occurrences of their calls. */
export function shapeKey({ faults }: Pick<PlannedRun, "faults">): string {
  return faults.map(({ kind, target }) => `${kind} ${nameText({ ...target, occurrence: 0 })}`).join("+");
}

export function isUseful({ profile }: Baseline, kind: ExploreFaultKind): boolean {
  if (profile.copies > 1 || kind === "interleave") return profile.copies > 1 && kind === "interleave";
  if (kind === "kill" && profile.hasService) return true;
  // A killed test runner reports nothing, and a suite creates its data anew in every run.
  return !(profile.isTestSuite && (kind === "kill" || kind === "throttling" || kind === "partial-batches"));
}

/** Each kind has one turn before any has a second. Races come before that, because they would blur other results. */
function roundOf(kind: ExploreFaultKind, shape: number, at: number, count: number): number {
  if (lastResorts.includes(kind)) return rounds.lastResorts;
  const isSpecific = faultKinds.indexOf(kind) < faultKinds.indexOf("lost-response");
  if (kind === "hold" && at <= 1) return rounds.urgent;
  if (shape === 0 && at === 0) return rounds.first;
  if (at === 0 || (isSpecific && at === 1)) return rounds.otherShapes;
  return at === 1 || at === count - 1 ? rounds.ends : rounds.rest;
}

function turnOf(kind: ExploreFaultKind, round: number): Turn {
  const stage = round === rounds.urgent ? "site" : round <= rounds.pairs ? "kind" : "repeat";
  return { stage, priority: round * faultKinds.length + faultKinds.indexOf(kind) };
}

/** Picks the first two positions, the last, and others at even distances. */
function isSampled(at: number, count: number): boolean {
  if (count <= occurrencesMax || at <= 1) return true;
  const step = (count - 2) / (occurrencesMax - 2);
  return Math.floor((at - 1) / step + 1e-9) > Math.floor((at - 2) / step + 1e-9);
}
