// Injects the faults of a drill's steps on schedule, and logs when each began and ended. run-drill.ts calls it between
// the steady state and the recovery, and heals whatever remains.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { rampOf } from "@azimuth/faults/ramp.ts";
import type { Drill, DrillStep } from "./drill.ts";
import type { DrillDeps } from "./drill-deps.ts";
import type { StepTimes } from "./drill-events.ts";
import type { FaultLog } from "./fault-log.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { resolveTargets, type ResolvedStep } from "./fis/resolve-targets.ts";
import type { ServiceClient } from "./load/service-client.ts";
import { withRegionNames, type RegionPlan } from "./regions/region-plan.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { TrafficReader } from "./traffic-reader.ts";

/** The parts of a running drill that its steps use. */
export interface StepContext {
  readonly deps: DrillDeps;
  readonly drill: Drill;
  readonly plan: RegionPlan;
  readonly seed: number;
  readonly checker: ServiceClient;
  readonly traffic: TrafficReader;
  readonly faults: FaultLog;
  /** Receives the times of each step, by its index. */
  readonly stepTimes: Map<number, StepTimes>;
  /** Cuts the running steps short, and cancels the others. */
  readonly ending: Ending;
  /** Reports progress. */
  emitNote(message: string): void;
  /** Reports progress, and adds the message to the verdict's notes. */
  addNote(message: string): void;
  /** Notes that a template's action is untested, because the cluster has none of its targets. */
  noteEmptyAction(action: string): void;
  /** Ends the drill without a verdict. */
  abort(reason: string): void;
}

/** A fault's effect may outlast its planned end by this much. */
const faultSlackMs = 250;
const lastReadMsMax = 500;
/** A random seed has at most six digits, so that it is easy to type. */
export const randomSeeds = 1_000_000;

/** Resolves when the last fault has ended. An undefined step is one that does not apply to this cluster. */
export async function runSteps(context: StepContext, steps: readonly (DrillStep | undefined)[]): Promise<void> {
  const { deps: { clock }, ending, checker, drill, plan, seed } = context;
  // As on AWS, all targets are resolved at the start. Later, a fault could fail the requests that this takes.
  const targets = await Promise.all(steps.map((step) =>
    step && resolveTargets(checker, { ...drill, seed }, plan, { ...step, fault: withRegionNames(step.fault, plan) })));
  const found = new Set(steps.filter((_, position) => targets[position]?.faults.length).map((step) => step?.action));
  for (const action of new Set(steps.flatMap((step) => step?.action ?? []))) {
    if (!found.has(action) && drill.template?.skipsEmptyTargets !== true) context.noteEmptyAction(action);
  }
  const began = clock.now();
  let before: Promise<void> = Promise.resolve();
  await Promise.all(steps.map((step, position) => {
    const resolved = targets[position];
    if (step === undefined || resolved === undefined) return undefined;
    const { atMs } = step;
    const ready = atMs === undefined ? before : sleep(clock, began + atMs - clock.now(), ending);
    return (before = ready.then(() => (ending.isOver ? undefined : runStep(context, step, resolved, position))));
  }));
}

async function runStep(
  context: StepContext, step: DrillStep, { faults, note, error }: ResolvedStep, position: number,
): Promise<void> {
  const began = context.deps.clock.wallNow();
  context.stepTimes.set(position, { began });
  if (note !== undefined) context.addNote(note);
  if (error !== undefined) context.abort(error);
  // A built-in load calls the other region only when its own fails.
  const isOptional = step.isOptional || (context.drill.load !== undefined && step.preferredRegion !== undefined);
  await Promise.all(faults.map((fault) =>
    inject(context, withSeed(fault, context.seed, position), { ...step, isOptional })));
  context.stepTimes.set(position, { began, ended: context.deps.clock.wallNow() });
}

/** Resolves when the fault has ended. */
async function inject(context: StepContext, spec: FaultSpec, { isOptional = false, action }: DrillStep): Promise<void> {
  const { clock } = context.deps;
  const { forMs = 0, ...fault } = spec;
  const isSingle = (fault.kind === "answers" || fault.kind === "endpoint") &&
    (fault.nth ?? fault.times) !== undefined;
  const span = isSingle ? ` (if it comes within ${durationText(forMs)})` : ` for ${durationText(forMs)}`;
  const description = `${describeFault(fault)}${forMs === 0 ? "" : span}`;
  // A killed region loses the records that have not been read, and they show what had not been replicated.
  if (context.plan.regions.includes(fault.target ?? "") && /^(kill|stop|restart)$/.test(fault.kind)) {
    await Promise.race([context.traffic.read(), sleep(clock, lastReadMsMax, context.ending)]);
  }
  const began = clock.wallNow();
  context.faults.own(nameOf(fault));
  const { hasBegun, faults, problems } = await context.deps.inject(spec);
  if (!hasBegun) return context.abort(problems.join(" "));
  const processes = faults.flatMap((begun) => begun.processes);
  const others = processes.filter((name) => name !== fault.target);
  context.emitNote(`${description}${others.length === 0 ? "" : ` (${others.join(", ")})`}.`);
  for (const problem of problems) context.addNote(problem);
  await sleep(clock, forMs - (clock.wallNow() - began), context.ending);
  const ended = clock.wallNow();
  // A sync fails at the next write, whenever that comes.
  const until = fault.kind === "failed-sync" && forMs === 0 ? Infinity : ended + faultSlackMs;
  context.faults.add({ fault: description, spec: fault, processes, began, ended, until, isOptional, action });
}

/** Seeds a probabilistic fault, unless it has a seed. `position` is the fault's index in the drill. */
export function withSeed(fault: FaultSpec, seed: number, position: number): FaultSpec {
  const isRandom = (fault.kind === "answers" || fault.kind === "endpoint") && fault.seed === undefined &&
    (fault.percent !== undefined || rampOf(fault) !== undefined);
  return isRandom ? { ...fault, seed: (seed + position * randomSeeds) % (seedMax + 1) } : fault;
}
