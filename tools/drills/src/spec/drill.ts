// A drill is a chaos experiment: it states assertions, injects faults under load, and ends with a verdict. Drill files
// (YAML) are parsed into this form, which the runner, the reports and the console use.
import { definitionOf, describeFault } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import type { ClusterSpec } from "@azimuth/runs/cluster/cluster-settings.ts";
import { describeNodeStep, type NodeChange, type PlannedStart } from "@azimuth/runs/cluster/node-steps.ts";
import type { LoadSpec } from "@azimuth/runs/loads/load-spec.ts";
import type { MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import type { Bound } from "@azimuth/runs/measures/bounds.ts";
import type { SimulatedStep } from "@azimuth/runs/script/client-steps.ts";
import { appliesTo, repeatDefault, type Sweep } from "@azimuth/runs/sweep/plan-runs.ts";
import { isServiceFault, type ServiceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import type { ServiceSpec, TrafficSpec } from "@azimuth/zonal-service/spec.ts";
import type { IgnoreRule } from "./ignore-rules.ts";

export interface Drill {
  readonly name: string;
  /** A description for readers, in a sentence or two. */
  readonly description: string;
  /** A built-in load; undefined if the traffic comes from the user's application. */
  readonly load: LoadSpec | undefined;
  /** The settings of the drill's own cluster, which is temporary or simulated. */
  readonly cluster?: ClusterSpec | undefined;
  /** A shell command that runs before the load or the application. */
  readonly setup?: string | undefined;
  /** The application, which the drill starts and stops. A drill has either this or `load`. */
  readonly run?: CommandLine | undefined;
  /** An HTTP service whose users decide the verdict. It replaces `load` and `run`, and needs `traffic`. */
  readonly service?: ServiceSpec | undefined;
  readonly traffic?: TrafficSpec | undefined;
  /** Whether the application is a job that may exit with 0 before the drill ends. */
  readonly mayExit?: boolean | undefined;
  /**
   * Whether it is one of the scenarios of `azimuth drill all`. Its recovery then ends as soon as users have recovered.
   */
  readonly isScenario?: true;
  /** Whether it is a run of a comparison, a limit or a check of a simulation, which need no fault. */
  readonly isMeasurement?: true;
  /** The seed of probabilistic faults and of the built-in load; random by default. */
  readonly seed?: number | undefined;
  /** The lowest time scale at which the faults still last long enough for the assertions to fail. */
  readonly minTimeScale?: number | undefined;
  /** The findings (detected bugs of the application) that are left out of the verdict. */
  readonly ignore?: readonly IgnoreRule[] | undefined;
  /** The regions that the drill needs: their number or their names. By default it uses all that the cluster has. */
  readonly regions?: number | readonly string[] | undefined;
  /** The mode of the global tables that the drill creates; "eventual" by default. */
  readonly consistency?: "eventual" | "strong" | undefined;
  /** The application's tables that get a replica in each region after the setup. */
  readonly globalTables?: readonly string[] | undefined;
  /** How long the steady state is measured before the first step. */
  readonly steadyMs: number;
  readonly steps: readonly DrillStep[];
  /** The random faults, and the faults of a script's clients. */
  readonly simulatedSteps?: readonly SimulatedStep[] | undefined;
  /** How long the traffic is watched after the last fault has ended. */
  readonly recoveryMs: number;
  readonly assertions: readonly Assertion[];
  /** The assertions that replace `assertions` if the drill is given a service (spec/service-drill.ts). */
  readonly serviceAssertions?: readonly Assertion[] | undefined;
  /** In `drill all`, the names of the assertions in the user's file that the scenarios do not apply. */
  readonly omittedAssertions?: readonly string[] | undefined;
  /** In a run of a variant, its variables for the application and the commands of assertions, each as NAME=VALUE. */
  readonly env?: readonly string[] | undefined;
  /** The alternatives that are compared. */
  readonly variants?: readonly Variant[] | undefined;
  /** The fields that `vary` sweeps. Each combination of their values is then one of `variants`. */
  readonly varied?: readonly string[] | undefined;
  readonly fieldWords?: Sweep["fieldWords"];
  /** The measures that the reports show first. */
  readonly measures?: readonly MeasureName[] | undefined;
  /** The measure against which the plots draw the others, instead of a varied field. */
  readonly xAxis?: MeasureName | undefined;
  /** How often each variant, or the drill itself, is run. */
  readonly repeat?: number | undefined;
  /** Present if the drill was read from an experiment template of the AWS Fault Injection Service. */
  readonly template?: {
    /** The actions that are known not to affect DynamoDB, or that the user has left out. */
    readonly skipped: readonly SkippedAction[];
    /** The actions that may affect DynamoDB, but cannot be run. The drill cannot pass with one. */
    readonly untested?: readonly SkippedAction[];
    /** A sentence for each way in which the drill differs from the template. */
    readonly differences?: readonly string[];
    /** Whether a step whose target matches nothing is left out. Otherwise the drill has no verdict. */
    readonly skipsEmptyTargets: boolean;
    /** The factor by which its times were multiplied. */
    readonly timeScale?: number;
  };
}

/** One alternative of a comparison. It takes from the drill what it does not have itself. */
export interface Variant extends Partial<
  Pick<Drill, "env" | "load" | "run" | "service" | "traffic" | "steps" | "simulatedSteps" | "cluster">
> {
  readonly name: string;
  /** Its value of each of the drill's `varied` fields, as written in the file. */
  readonly values?: readonly string[];
}

/** An action of a template that has no equivalent here. */
export interface SkippedAction {
  readonly name: string;
  readonly actionId: string;
  /** A clause, such as "its scope is s3". */
  readonly reason: string;
}

export const skippedByUser = "--skip names it";
export const emptyActionNoteEnd = "was not run, because the cluster has none of its targets.";

/** A command of the user's that causes a fault, such as the drain of a Kubernetes node. */
export interface CommandFault {
  readonly kind: "command";
  readonly command: string;
  /** The command that ends the fault. It also runs if the drill is stopped early. */
  readonly undo?: string | undefined;
  readonly target?: undefined;
  readonly forMs?: number;
}

export type StepFault = FaultSpec | ServiceFault | CommandFault | NodeChange;

export interface DrillStep {
  /** The start, counted from the end of the steady state. If undefined, the step follows the previous one. */
  readonly atMs: number | undefined;
  readonly fault: StepFault;
  /** Set if the step is skipped on a cluster of one region. */
  readonly needsRegions?: true;
  /** Set if the step is skipped unless the drill starts a service in the zones. */
  readonly needsInstances?: true;
  /** In a template, restricts the fault to the global tables that have these tags. */
  readonly tableTags?: Readonly<Record<string, string>>;
  /** In a template, restricts the fault to the global tables of these names. */
  readonly tableNames?: readonly string[];
  /** In a template, restricts the fault to a random sample of those tables. */
  readonly tableShare?: { readonly count: number } | { readonly percent: number };
  /** In a template, the name of the action. */
  readonly action?: string;
  /** In a template, the region that replaces the fault's target if the cluster has it. */
  readonly preferredRegion?: string;
  /** Whether the drill can have a verdict although the step affected no request. */
  readonly isOptional?: boolean;
  /** Whether instances are replaced during the fault, whose duration then counts from their start. */
  readonly replaces?: boolean;
}

/** A condition that must hold for the drill to pass. */
export type Assertion =
  /** At most this percentage of calls fails after retries. */
  | { readonly kind: "errors"; readonly percentMax: number }
  /** The given percentile of the calls' latency, measured over the whole drill. */
  | { readonly kind: "latency"; readonly percentile: number; readonly msMax: number }
  /** No table with traffic goes longer than this without a successful call. */
  | { readonly kind: "outage"; readonly msMax: number }
  /** The limit on the time from the end of the last fault until calls succeed as before. */
  | { readonly kind: "recovery"; readonly msMax: number }
  /** The detectors report at most this many certain findings, or warnings. */
  | { readonly kind: "findings" | "warnings"; readonly max: number }
  | Bound
  | ResilienceAssertion
  | UserAssertion
  /** Last-writer-wins discards at most this many acknowledged writes. */
  | { readonly kind: "discarded"; readonly writesMax: number }
  /** Every acknowledged write reaches all other replicas within this time. */
  | { readonly kind: "replicationLag"; readonly msMax: number }
  /** A CloudWatch alarm must not fire. If it does, the faults end. */
  | { readonly kind: "alarm"; readonly name: string }
  /** A CloudWatch alarm must be in one of these states at a time that is counted like a step's. */
  | { readonly kind: "alarm-state"; readonly name: string; readonly states: readonly string[]; readonly atMs: number }
  /** A PartiQL statement must return these rows. */
  | { readonly kind: "query"; readonly statement: string; readonly rows: readonly unknown[] }
  /** A shell command must exit with 0, while the application runs or when it has stopped (run-commands.ts). */
  | { readonly kind: "command"; readonly command: string; readonly when?: "running" | "stopped" };

/** The conditions on the requests of a service's users. measure/users/users-summary.ts defines the measurements. */
export type UserAssertion = {
  /** The only route that it concerns. */
  readonly route?: string | undefined;
  /** It concerns only the requests that arrive at least this long after the first fault began. */
  readonly fromMs?: number | undefined;
} & (
  | { readonly kind: "userErrors" | "userTimeouts"; readonly percentMax: number }
  | { readonly kind: "userLatency"; readonly percentile: number; readonly msMax: number }
  | { readonly kind: "userOutage"; readonly msMax: number }
  | { readonly kind: "userRecovery"; readonly msMax: number }
  /** An optional one is left out, with a note, if no request of the traffic can be traced or verified. */
  | { readonly kind: "lost"; readonly requestsMax: number; readonly isOptional?: true }
  | { readonly kind: "noHealthyInstance"; readonly requestsMax: number }
  | { readonly kind: "crashes"; readonly max: number }
);

export type ResilienceAssertion =
  /** Retries multiply the requests during the faults by at most this factor. */
  | { readonly kind: "amplification"; readonly factorMax: number }
  /** The limit on the wait for a silent endpoint, or on the time after the last fault with a raised call rate. */
  | { readonly kind: "timeout" | "backlog"; readonly msMax: number };

/** Whether the drill consists of runs on clusters of their own, whose results are compared. */
export function isComparison(drill: Drill): boolean {
  return (drill.variants ?? drill.repeat ?? drill.simulatedSteps) !== undefined || hasOwnCluster(drill);
}

/** Whether the drill configures its cluster or destroys a node. The cluster then consists of separate processes. */
export function hasOwnCluster(drill: Drill): boolean {
  return drill.cluster !== undefined || nodeChangesIn(drill).some(({ change }) => change === "lose");
}

/** Returns the `node` steps. */
export function nodeChangesIn({ steps }: Pick<Drill, "steps">): readonly NodeChange[] {
  return steps.map(({ fault }) => fault).filter((fault) => fault.kind === "node");
}

/** Returns the variants. A drill that is only repeated has one, of its own name. */
export function variantsOf(drill: Drill): readonly Variant[] {
  return drill.variants ?? [{ name: drill.name }];
}

/** Returns whether the traffic is Azimuth's own, so that the drill tests only the cluster. */
export function hasBuiltInLoad({ load }: Pick<Drill, "load">): boolean {
  return load !== undefined && load.script === undefined;
}

/** Returns the drill of a single run of the variant. */
export function drillOfVariant({ variants, repeat: _repeat, ...drill }: Drill, variant: Variant): Drill {
  const { name, env, load, run, service, traffic, cluster, simulatedSteps, steps = drill.steps } = variant;
  const applies = (assertion: Assertion): boolean =>
    !isBound(assertion) || appliesTo(assertion, drill.varied ?? ["variant"], variant.values ?? [name]);
  return {
    ...drill,
    steps,
    ...(env && { env }),
    ...((load ?? run) !== undefined && { load, run }),
    ...(service && { service }),
    ...(traffic && { traffic }),
    ...(cluster && { cluster }),
    ...(variant.steps && (drill.simulatedSteps ?? simulatedSteps) && { simulatedSteps }),
    assertions: drill.assertions.filter(applies),
    ...(drill.serviceAssertions && { serviceAssertions: drill.serviceAssertions.filter(applies) }),
    name: variants === undefined ? drill.name : `${drill.name}: ${name}`,
  };
}

/** Returns the varied fields, and their values in each variant. */
export function sweepOf({ varied, variants, fieldWords }: Drill): Sweep {
  if (variants === undefined) return { variables: [], points: [{ values: [] }] };
  const points = variants.map(({ name, values = [name] }) => ({ values }));
  return { variables: varied ?? ["variant"], ...(fieldWords && { fieldWords }), points };
}

/** Returns how often each variant runs on real processes. */
export function repeatOf({ repeat, variants }: Drill): number {
  return repeat ?? (variants === undefined ? 1 : repeatDefault);
}

/** Returns the measures that the drill lists or bounds. */
export function namedMeasures({ measures = [], xAxis, assertions }: Drill): readonly MeasureName[] {
  return [...new Set([measures, xAxis ?? [], assertions.filter(isBound).map(({ measure }) => measure)].flat())];
}

/** Whether the verdict has measures. */
export function isMeasured(drill: Drill): boolean {
  return (drill.measures ?? drill.load?.script) !== undefined || drill.assertions.some(isBound);
}

export function isBound(assertion: Assertion): assertion is Bound {
  return assertion.kind === "measure";
}

/** Whether the drill gives its own limit for this kind of assertion, by name or by a bound on the measure. */
export function hasLimit(assertions: readonly Assertion[], kind: Assertion["kind"]): boolean {
  return assertions.some((each) =>
    isBound(each)
      ? each.measure === measureByKind[kind]
      : each.kind === kind && !(isUserAssertion(each) && each.route !== undefined),
  );
}

const measureByKind: Partial<Record<Assertion["kind"], MeasureName>> = {
  findings: "findings",
  userErrors: "userFailedPercent",
  userOutage: "userOutageMs",
  userRecovery: "userRecoveryMs",
};

/** Whether the assertion is a check that the user has written, and not a limit on a measurement. */
export function isCustomAssertion({ kind }: Assertion): boolean {
  return kind === "query" || kind === "command";
}

/** Whether the fault is one of the catalog, which a cluster can inject. */
export function isCatalogFault(fault: StepFault): fault is FaultSpec {
  return isInstanceFault(fault) && !isServiceFault(fault);
}

/** Whether Azimuth injects the fault, into the cluster or into a service. */
export function isInstanceFault(fault: StepFault): fault is FaultSpec | ServiceFault {
  return fault.kind !== "command" && fault.kind !== "node";
}

/** Returns one sentence without its full stop, such as "az-2 is killed". */
export function describeStepFault(fault: StepFault): string {
  if (fault.kind === "command") return `\`${fault.command}\` is applied`;
  if (fault.kind === "node") return describeNodeStep(fault);
  if (!isServiceFault(fault)) return describeFault(fault);
  const { kind, target } = fault;
  return {
    terminate: `${target} is terminated`,
    disconnect: `${target} resets its connections`,
    refuse: `${target} refuses connections`,
    reboot: `${target} is down for a restart`,
  }[kind];
}

/** Returns when the last fault ends, counted from the end of the steady state. Operations count as instant. */
export function lastEndMs(steps: readonly DrillStep[]): number {
  let [last, before] = [0, 0];
  for (const { atMs = before, fault } of steps) {
    before = atMs + (fault.forMs ?? 0);
    last = Math.max(last, before);
  }
  return last;
}

/** The time that a simulated restart gets, with its catch-up, before the next step begins. */
const restartStepMs = 3_300;

interface UntimedStep {
  readonly atMs: number | undefined;
  readonly fault?: StepFault;
  readonly forMs?: number;
}

/** Gives each step of a simulation its start and its end. */
export function withStartTimes<Step extends UntimedStep>(
  steps: readonly Step[],
): readonly (Step & PlannedStart & { readonly endMs: number })[] {
  let [endMs, nodeSteps] = [0, 0];
  let awaited: number | undefined;
  return steps.map((step) => {
    const { atMs = endMs, fault } = step;
    endMs = atMs + (fault?.kind === "restart" ? restartStepMs : (fault?.forMs ?? step.forMs ?? 0));
    const follows = step.atMs === undefined && fault !== undefined ? awaited : undefined;
    awaited = fault?.kind === "node" ? nodeSteps++ : follows;
    return { ...step, atMs, endMs, ...(follows !== undefined && { follows }) };
  });
}

export type AlarmAssertion = Extract<Assertion, { readonly kind: "alarm" | "alarm-state" }>;

export function isAlarmAssertion(assertion: Assertion): assertion is AlarmAssertion {
  return assertion.kind === "alarm" || assertion.kind === "alarm-state";
}

const userKinds: readonly string[] = [
  "userErrors",
  "userTimeouts",
  "userLatency",
  "userOutage",
  "userRecovery",
  "lost",
  "noHealthyInstance",
  "crashes",
];

export function isUserAssertion(assertion: Assertion): assertion is UserAssertion {
  return userKinds.includes(assertion.kind);
}

/**
 * Adapts a step to a cluster of one region. Returns undefined for a step with `if: regions`. The target "region 1"
 * becomes the whole cluster, if it can.
 */
export function inOneRegion(step: DrillStep): DrillStep | undefined {
  if (step.needsRegions === true) return undefined;
  if (!isCatalogFault(step.fault)) return step;
  const { target, ...everywhere } = step.fault;
  const isWhole = target === "region 1" && definitionOf(step.fault.kind).parameters["target"]?.required !== true;
  return isWhole ? { ...step, fault: everywhere as FaultSpec } : step;
}
