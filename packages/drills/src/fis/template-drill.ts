// Turns an experiment template of the AWS Fault Injection Service into a drill. FIS itself checks only alarms, so the
// drill adds the assertions that any application should meet.
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { lastEndMs, type Assertion, type Drill, type DrillStep, type SkippedAction } from "../drill.ts";
import { translateAction } from "./action-faults.ts";
import {
  alarmNameOf, parseFisTemplate, splitList, TemplateError, type FisAction, type FisTemplate,
} from "./template.ts";

const alarmStates = ["OK", "ALARM", "INSUFFICIENT_DATA"];
const steadyMs = 5_000;
const recoveryMs = 15_000;
const recoveredWithinMs = 10_000;
const perSecond = 20;
const timeoutMs = 2_000;
/** By default a minute takes a second, but the faults of a short template are not compressed below this time. */
const faultsMsMin = 10_000;

/**
 * Returns the drill with the template's own durations, or undefined if the text is not a template. `fileName` names a
 * drill whose template has no Name tag. Throws a TemplateError.
 */
export function readFisTemplate(text: string, fileName: string): Drill | undefined {
  const template = parseFisTemplate(text);
  return template && drillOfTemplate(template, fileName);
}

function drillOfTemplate(template: FisTemplate, fileName: string): Drill {
  const translated: DrillStep[] = [];
  const skipped: SkippedAction[] = [];
  const alarms: Assertion[] = template.alarms.map((name) => ({ kind: "alarm", name }));
  for (const action of template.actions.filter(({ actionId }) => actionId !== "aws:fis:wait")) {
    if (action.actionId === "aws:cloudwatch:assert-alarm-state") {
      alarms.push(...alarmStateAssertions(action));
      continue;
    }
    const steps = stepsOf(action);
    if (typeof steps === "string") skipped.push({ name: action.name, actionId: action.actionId, reason: steps });
    else translated.push(...steps);
  }
  if (translated.length === 0) {
    const reasons = skipped.map(({ name, reason }) => `${name}: ${reason}`).join("; ");
    throw new TemplateError(`no action of the template can be run${reasons === "" ? "" : ` (${reasons})`}`);
  }
  const namesRegion = translated.some(({ preferredRegion }) => preferredRegion !== undefined);
  const pausesReplication = translated.some(({ fault }) => fault.kind === "pause-replication");
  return {
    name: template.name ?? fileName, description: template.description, steadyMs, recoveryMs,
    load: { name: namesRegion || pausesReplication ? "orders" : "shop", perSecond, timeoutMs },
    // A step on the second region already implies two regions, and lets the drill use more.
    ...(pausesReplication && !namesRegion && { regions: 2 }),
    steps: mergeSteps(translated),
    assertions: [{ kind: "recovery", msMax: recoveredWithinMs }, { kind: "findings", max: 0 }, ...alarms],
    template: { skipped, skipsEmptyTargets: template.skipsEmptyTargets },
  };
}

/** Returns the time scale at which a template runs unless the user chooses one. */
export function defaultTimeScale({ steps }: Drill): number {
  return Math.min(1, Math.max(1 / 60, faultsMsMin / lastEndMs(steps)));
}

/** Returns the reason if the action is skipped. */
function stepsOf(action: FisAction): readonly DrillStep[] | string {
  const translation = translateAction(action);
  if ("skipped" in translation) return translation.skipped;
  if (action.durationMs === 0) throw new TemplateError(`the action "${action.name}" needs the parameter "duration"`);
  const { faults, ...targets } = translation;
  return faults.map((fault) => {
    const parsed = parseFault({ ...fault, forMs: action.durationMs });
    if (parsed.kind === "valid") return { atMs: action.atMs, fault: parsed.spec, ...targets };
    throw new TemplateError(`the action "${action.name}" cannot be run: ${parsed.message.replace(/\.$/, "")}`);
  });
}

/**
 * A scenario has one action for each kind of compute resource, and these give the same fault. Equal faults that overlap
 * become one, and a network fault of a zone that has no power is left out. `steps` are ordered by their start.
 */
function mergeSteps(steps: readonly DrillStep[]): readonly DrillStep[] {
  const merged: DrillStep[] = [];
  for (const step of steps) {
    const position = merged.findLastIndex((earlier) => nameOf(earlier.fault) === nameOf(step.fault) &&
      endOf(earlier) > startOf(step) && JSON.stringify(earlier.tableTags) === JSON.stringify(step.tableTags) &&
      earlier.preferredRegion === step.preferredRegion);
    const earlier = merged[position];
    if (earlier === undefined) {
      merged.push(step);
      continue;
    }
    if (describeFault(earlier.fault) !== describeFault(step.fault)) {
      throw new TemplateError(`two actions overlap, but only one of these can hold at a time: ` +
        `"${describeFault(earlier.fault)}" and "${describeFault(step.fault)}"`);
    }
    const forMs = Math.max(endOf(earlier), endOf(step)) - startOf(earlier);
    merged[position] = { ...earlier, fault: { ...earlier.fault, forMs } };
  }
  const isPowerless = (step: DrillStep): boolean => merged.some((other) => other !== step &&
    other.fault.kind === "kill" && other.fault.target === step.fault.target &&
    startOf(other) <= startOf(step) && endOf(other) >= endOf(step));
  return merged.filter((step) => !isPowerless(step));
}

function startOf({ atMs = 0 }: DrillStep): number {
  return atMs;
}

function endOf(step: DrillStep): number {
  return startOf(step) + (step.fault.forMs ?? 0);
}

function alarmStateAssertions({ name, atMs, parameters }: FisAction): readonly Assertion[] {
  const [arns, states] = [splitList(parameters["alarmArns"]), splitList(parameters["alarmStates"])];
  if (arns.length === 0 || states.length === 0 || states.some((state) => !alarmStates.includes(state))) {
    throw new TemplateError(`the action "${name}" needs "alarmArns", and "alarmStates" of ${alarmStates.join(", ")}`);
  }
  return arns.map((arn) => ({ kind: "alarm-state", name: alarmNameOf(arn), states, atMs }));
}
