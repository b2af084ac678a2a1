// Injects the faults of a drill's steps on schedule, and logs when each began and ended. run-drill.ts calls it between
// the steady state and the recovery, and heals whatever remains.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isResponseFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { stopsRouters, terminatesProcess } from "@azimuth/faults/fault-properties.ts";
import { rampOf } from "@azimuth/faults/ramp.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { RegionPlan } from "@azimuth/runs/loads/load-spec.ts";
import type { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import type { Deployment } from "@azimuth/zonal-service/deployment.ts";
import type { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { StepTimes } from "../../evidence/drill-events.ts";
import { describeStepFault, type CommandFault, type Drill, type DrillStep, type StepFault } from "../../spec/drill.ts";
import { withRegionNames } from "../../spec/region-plan.ts";
import { byCaller, splitFault } from "../../spec/split-fault.ts";
import type { StartApplication } from "../application.ts";
import { commandMsMax, runToEnd } from "../run-commands.ts";
import type { LiveFault } from "../service/live-report.ts";
import { replaceInstances, replaceMsMax, untilServing, type ReplaceContext } from "../service/replace-instances.ts";
import { injectParts, needsPlacing, placeFault, type ClusterContext } from "./cluster-steps.ts";
import { faultSlackMs } from "./correct-faults.ts";
import type { OperationSteps } from "./operation-steps.ts";
import { resolveTargets, type ResolvedStep } from "./resolve-targets.ts";
import type { TrafficReader } from "./traffic-reader.ts";

/** The parts of a running drill that its steps use. */
export interface StepContext extends ClusterContext {
  readonly drill: Drill;
  readonly plan: RegionPlan;
  readonly seed: number;
  readonly checker: ServiceClient;
  readonly traffic: TrafficReader;
  readonly operations: OperationSteps;
  /** The drill's service and its instances, if it has one. */
  readonly deployment: Deployment | undefined;
  readonly evidence: ServiceEvidence | undefined;
  readonly placements: readonly Placement[];
  readonly startCommand: StartApplication | undefined;
  /** Receives the times of each step, by its index. */
  readonly stepTimes: Map<number, StepTimes>;
  /** Cuts the running steps short, and cancels the others. */
  readonly ending: Ending;
  /** Reports progress, and adds the message to the verdict's notes. */
  addNote(message: string): void;
  /** Notes that a template's action is untested, because the cluster has none of its targets. */
  noteEmptyAction(action: string): void;
  /** Is told when a fault has taken effect. */
  onInjected(): void;
}

const lastReadMsMax = 500;
/** A random seed has at most six digits, so that it is easy to type. */
export const randomSeeds = 1_000_000;

/** Resolves when the last fault has ended. An undefined step is one that does not apply to this cluster. */
export async function runSteps(context: StepContext, steps: readonly (DrillStep | undefined)[]): Promise<void> {
  const {
    deps: { clock },
    ending,
    checker,
    drill,
    plan,
    seed,
  } = context;
  // As on AWS, all targets are resolved at the start. Later, a fault could fail the requests that this takes.
  const targets = await Promise.all(
    steps.map(
      (step) =>
        step &&
        resolveTargets(checker, { ...drill, seed }, plan, { ...step, fault: withRegionNames(step.fault, plan) }),
    ),
  );
  const found = new Set(steps.filter((_, position) => targets[position]?.faults.length).map((step) => step?.action));
  for (const action of new Set(steps.flatMap((step) => step?.action ?? []))) {
    if (!found.has(action)) context.noteEmptyAction(action);
  }
  const began = clock.now();
  let before: Promise<void> = Promise.resolve();
  await Promise.all(
    steps.map((step, position) => {
      const resolved = targets[position];
      if (step === undefined || resolved === undefined) return undefined;
      const { atMs } = step;
      const ready = atMs === undefined ? before : sleep(clock, began + atMs - clock.now(), ending);
      return (before = ready.then(() => (ending.isOver ? undefined : runStep(context, step, resolved, position))));
    }),
  );
}

async function runStep(
  context: StepContext,
  step: DrillStep,
  { faults, note, error }: ResolvedStep,
  position: number,
): Promise<void> {
  const began = context.deps.clock.wallNow();
  context.stepTimes.set(position, { began });
  if (note !== undefined) context.addNote(note);
  if (error !== undefined) context.abort(error);
  // A built-in load calls the other region only when its own fails.
  const isOptional = step.isOptional || (context.drill.load !== undefined && step.preferredRegion !== undefined);
  await Promise.all(
    faults.flatMap((fault) => {
      if (fault.kind === "command") return runCommandStep(context, fault, step);
      if (fault.kind === "node") return context.operations.run(context, fault, () => readLastRecords(context));
      return byCaller(withSeed(fault, context.seed, position), context.placements).map((each) =>
        inject(context, each, { ...step, isOptional }),
      );
    }),
  );
  context.stepTimes.set(position, { began, ended: context.deps.clock.wallNow() });
}

/** Resolves when the fault has ended. */
async function inject(context: StepContext, given: InstanceFault, step: DrillStep): Promise<void> {
  const { clock } = context.deps;
  const { isOptional = false, action } = step;
  const { onCluster, onInstances, note, error } = splitFault(given, context.placements);
  if (error !== undefined) return context.abort(error);
  if (note !== undefined) context.addNote(note);
  const { forMs = 0, ...fault } = onCluster ?? given;
  const isSingle = isResponseFault(fault) && (fault.nth ?? fault.times) !== undefined;
  const span = isSingle ? ` (if it comes within ${durationText(forMs)})` : ` for ${durationText(forMs)}`;
  const replacing = step.replaces === true ? replaceContextOf(context) : undefined;
  const description = `${describeStepFault(fault)}${replacing ? " while instances start" : forMs === 0 ? "" : span}`;
  // A killed region loses the records that have not been read, and they show what had not been replicated.
  if (context.plan.regions.includes(fault.target ?? "") && stopsRouters(fault) && terminatesProcess(fault)) {
    await readLastRecords(context);
  }
  const held = onCluster && replacing ? { ...onCluster, forMs: forMs + replaceMsMax(replacing.service) } : onCluster;
  const placed = held && needsPlacing(context, held) ? await placeFault(context, held) : undefined;
  if (placed?.error !== undefined) return context.abort(placed.error);
  const { parts = held ? [held] : [], names = [] } = placed ?? {};
  const began = clock.wallNow();
  if (held) context.observer.watch?.noteAffected(began, names, held);
  const onService = onInstances && context.deployment?.inject(onInstances);
  const live: LiveFault = { sentence: describeStepFault(fault), since: began, ended: null };
  for (const part of parts) context.faults.own(nameOf(part));
  if (onCluster === undefined) context.faults.ofService.push(live);
  const { hasBegun, faults, problems } = await injectParts(context.deps, parts);
  const injectedAt = clock.wallNow();
  // The cluster may know a target by another name.
  const ids = faults.map(({ id }) => id);
  for (const id of ids) context.faults.own(id);
  if (!hasBegun) {
    context.abort(problems.join(" "));
    return onService?.end(context.ending);
  }
  const [processes, instances = []] = [[...new Set(faults.flatMap((each) => each.processes))], onService?.instances];
  const others = [...processes, ...instances].filter((name) => name !== fault.target);
  context.emitNote(`${description}${others.length === 0 ? "" : ` (${others.join(", ")})`}.`);
  for (const problem of problems) context.addNote(problem);
  context.onInjected();
  const replacements = replacing && (await replaceInstances(replacing, { dependency: onInstances?.target, forMs }));
  await sleep(clock, forMs - (clock.wallNow() - began), context.ending);
  const heldUntil = clock.wallNow();
  // The same fault with another duration replaces the first, which ends it and leaves all others active.
  if (onCluster && replacing) await context.deps.inject({ ...onCluster, forMs: 1 });
  await onService?.end(context.ending);
  const ended = clock.wallNow();
  live.ended = ended;
  // A sync fails at the next write, whenever that comes.
  const until = fault.kind === "failed-sync" && forMs === 0 ? Infinity : ended + faultSlackMs;
  const isCutShort = context.ending.isOver && heldUntil < began + forMs;
  context.faults.add(
    {
      fault: isCutShort ? `${describeStepFault(fault)} for ${durationText(heldUntil - began)}` : description,
      spec: fault,
      processes,
      instances,
      began,
      injectedAt,
      ended,
      until,
      isOptional,
      action,
      ...(replacements && { replacements }),
    },
    { ids, heldUntil: replacing ? heldUntil : Math.min(heldUntil, began + forMs) },
  );
  await context.observer.noteHealed(names);
  if (replacing && replacements) await untilServing(replacing, replacements);
}

/** A router that goes down takes the records that have not been read with it. */
function readLastRecords({ deps, traffic, ending }: StepContext): Promise<void> {
  return Promise.race([traffic.read(), sleep(deps.clock, lastReadMsMax, ending)]);
}

function replaceContextOf({
  deps: { clock },
  drill: { service },
  deployment,
  evidence,
  ending,
  emitNote,
}: StepContext): ReplaceContext | undefined {
  return service && deployment && evidence && { clock, service, deployment, evidence, ending, report: emitNote };
}

/** The fault lasts until its command has exited, its time is up, and `undo` has exited. */
async function runCommandStep(context: StepContext, spec: CommandFault, { isOptional = false }: DrillStep) {
  const {
    deps: { clock },
    startCommand: start,
    ending,
  } = context;
  if (start === undefined) return context.abort("Commands run only in `azimuth drill run`.");
  const { command, undo, forMs = 0 } = spec;
  const run = async (text: string, until: Ending): Promise<void> => {
    const { exitCode, output } = await runToEnd({ clock, start, ending: until }, text, commandMsMax);
    if (exitCode === 0 || until.isOver) return;
    context.abort(`The command \`${text}\` failed with exit code ${exitCode}${output === "" ? "." : `: ${output}`}`);
  };
  const began = clock.wallNow();
  const description = `${describeStepFault(spec)}${forMs === 0 ? "" : ` for ${durationText(forMs)}`}`;
  context.emitNote(`${description}.`);
  await run(command, ending);
  await sleep(clock, forMs - (clock.wallNow() - began), ending);
  if (undo !== undefined) await run(undo, new Ending());
  const ended = clock.wallNow();
  context.faults.add({ fault: description, spec, processes: [], began, ended, until: ended, isOptional });
}

/** Seeds a probabilistic fault, unless it has a seed. `position` is the fault's index in the drill. */
export function withSeed<Fault extends StepFault>(fault: Fault, seed: number, position: number): Fault {
  const isRandom =
    isResponseFault(fault) && fault.seed === undefined && (fault.percent !== undefined || rampOf(fault) !== undefined);
  return isRandom ? { ...fault, seed: (seed + position * randomSeeds) % (seedMax + 1) } : fault;
}
