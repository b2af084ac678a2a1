// Executes the command once with the faults of a plan, and reports which of them took effect. It also decides when the
// command counts as hung: the limit runs from the last effect of a fault, and is extended while a lease that the
// command has written is about to expire.
import { nameText, type Call } from "../calls/call.ts";
import type { AppliedTolerance, ToleranceName } from "../compare/tolerances.ts";
import type { ExploreFaultKind } from "../explore-types.ts";
import { faultCatalog, type RunPlan } from "../faults/fault-catalog.ts";
import type { FaultContext, FaultDefinition } from "../faults/fault.ts";
import { msUntilDeadline, serialSchedule } from "../faults/scheduling.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import type { Session } from "../sandbox/session.ts";
import { serialOrder, type Profile } from "./baseline.ts";
import type { Runner } from "./runner.ts";

export interface InjectOptions {
  readonly profile: Pick<Profile, "mode" | "naming" | "pace" | "concurrency">;
  /** Returns how long the command may go on after its fault. `last` is its latest call. */
  readonly hangAfterMs: (last: Call | undefined) => number;
  /** False: the limit is not extended for a lease. */
  readonly waitsForLeases?: boolean;
  readonly isInteractive?: boolean;
  /** Replaces the injection of the catalog, for the run that a fault's run is compared with. */
  readonly inject?: FaultDefinition["inject"];
}

export interface InjectedFault {
  readonly kind: ExploreFaultKind;
  readonly call: Call;
}

export interface Injection {
  readonly execution: Execution;
  readonly faults: readonly InjectedFault[];
  /** Why a fault of the plan had no effect; undefined if all had. */
  readonly untested: string | undefined;
  readonly tolerances: readonly AppliedTolerance[];
}

export const callNotMade = "the run did not make this call";
/** A program may wait this long for a lease without counting as hung. */
const leaseMsMax = 120_000;
/** With exponential back-off and jitter, the next pause can be this many times the longest one so far. */
const backOffGrowth = 4;

export async function executePlan(runner: Runner, plan: RunPlan, options: InjectOptions): Promise<Injection> {
  const { clock, sandbox } = runner;
  const { profile, hangAfterMs, isInteractive = false } = options;
  const { waitsForLeases = runner.settings.timeoutMs === undefined } = options;
  const states = plan.faults.map(({ kind, target }) =>
    ({ kind, target: nameText(target), call: undefined as Call | undefined, reason: callNotMade }));
  const tolerated = new Set<ToleranceName>();
  let [lastEffect, backOffMs] = [-Infinity, 0];
  let leaseEnd: number | undefined;
  const contextOf = (state: (typeof states)[number], session: Session, kill: () => void): FaultContext => ({
    clock, session, kill, pace: profile.pace,
    database: sandbox.database, tracker: sandbox.tracker, cluster: sandbox.cluster,
    isTarget: ({ names }) => nameText(names.name) === state.target || nameText(names.schema) === state.target,
    injected(call, attempt) {
      if (state.call !== undefined) backOffMs = Math.max(backOffMs, clock.now() - lastEffect);
      state.call ??= call;
      lastEffect = clock.now();
      if (attempt !== undefined) call.attempts[call.attempts.length - 1] = attempt;
    },
    skipped: (reason) => void (state.reason = reason),
    tolerated: (name) => void tolerated.add(name),
  });
  try {
    const execution = await runner.execute(profile.mode, {
      isInteractive,
      prepare(session, kill) {
        session.interceptors = [
          ...(plan.isSerial ? [serialSchedule(clock, session, serialOrder(profile, 0))] : []),
          ...states.map((state) =>
            (options.inject ?? faultCatalog[state.kind].inject)(contextOf(state, session, kill))),
        ];
      },
      deadline({ log: { calls } }, began) {
        const limit = Math.max(began, lastEffect) + backOffGrowth * backOffMs + hangAfterMs(calls.at(-1));
        if (clock.now() < limit || !waitsForLeases) return limit;
        const leaseMs = leaseEnd === undefined ? msUntilDeadline(calls, clock.wallNow(), leaseMsMax) : 0;
        return (leaseEnd ??= leaseMs === 0 ? limit : clock.now() + leaseMs + hangAfterMs(calls.at(-1)));
      },
    });
    return {
      execution,
      faults: states.flatMap(({ kind, call }) => (call === undefined ? [] : [{ kind, call }])),
      untested: states.find(({ call }) => call === undefined)?.reason,
      tolerances: [...tolerated].map((name) => ({ name })),
    };
  } finally {
    if (plan.faults.some(({ kind }) => kind === "failover")) await sandbox.cluster.heal();
  }
}
