// Turns an experiment template of the AWS Fault Injection Service into a drill. FIS itself checks only alarms, so the
// drill adds the assertions that any application should meet.
import { isServiceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import { nameOf } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import {
  describeStepFault,
  isCatalogFault,
  lastEndMs,
  skippedByUser,
  type AlarmAssertion,
  type Drill,
  type DrillStep,
  type SkippedAction,
} from "../drill.ts";
import { translateAction } from "./action-faults.ts";
import { translateForInstances } from "./instance-actions.ts";
import {
  alarmNameOf,
  parseFisTemplate,
  splitList,
  TemplateError,
  type FisAction,
  type FisTemplate,
} from "./template.ts";
import { readTemplateDocument, type TemplateFileOptions } from "./template-file.ts";
import { otherRegion, zoneCount, zoneMergedWith, zonesOf, type Translated } from "./translation.ts";

export interface TemplateOptions extends TemplateFileOptions {
  /** The names of the actions and alarms that the user leaves out. */
  readonly skip?: readonly string[] | undefined;
  /** Whether the drill starts a service in the zones, on which the actions on machines can act. */
  readonly hasInstances?: boolean | undefined;
}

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
export function readFisTemplate(text: string, fileName: string, options: TemplateOptions = {}): Drill | undefined {
  const document = readTemplateDocument(text, fileName, options);
  return document && drillOfTemplate(parseFisTemplate(document.members), document.logicalId ?? fileName, options);
}

function drillOfTemplate(template: FisTemplate, fileName: string, options: TemplateOptions): Drill {
  const { translated, skipped, untested, differences, alarms } = translateAll(template, options);
  if (translated.length === 0) {
    const reasons = [...untested, ...skipped].map(({ name, reason }) => `${name}: ${reason}`).join("; ");
    throw new TemplateError(`no action of the template can be run${reasons === "" ? "" : ` (${reasons})`}`);
  }
  const namesRegion = translated.some(({ fault }) => fault.target === otherRegion);
  const pausesReplication = translated.some(({ fault }) => fault.kind === "pause-replication");
  return {
    name: template.name ?? fileName,
    description: template.description,
    steadyMs,
    recoveryMs,
    load: { name: namesRegion || pausesReplication ? "orders" : "shop", perSecond, timeoutMs },
    // A step on the second region already implies two regions, and lets the drill use more.
    ...(pausesReplication && !namesRegion && { regions: 2 }),
    steps: mergeSteps(translated),
    assertions: [{ kind: "recovery", msMax: recoveredWithinMs }, { kind: "findings", max: 0 }, ...alarms],
    serviceAssertions: [{ kind: "findings", max: 0 }, ...alarms],
    template: { skipped, untested, differences, skipsEmptyTargets: template.skipsEmptyTargets },
  };
}

function translateAll(template: FisTemplate, { skip = [], hasInstances = false }: TemplateOptions) {
  const translated: DrillStep[] = [];
  const skipped: SkippedAction[] = [];
  const untested: SkippedAction[] = [];
  const differences: string[] = [];
  const alarms: AlarmAssertion[] = template.alarms.map((name) => ({ kind: "alarm", name }));
  for (const action of template.actions.filter(({ actionId }) => actionId !== "aws:fis:wait")) {
    const { name, actionId } = action;
    if (actionId === "aws:cloudwatch:assert-alarm-state" && !skip.includes(name)) {
      alarms.push(...alarmStateAssertions(action));
      continue;
    }
    const translation = skip.includes(name)
      ? { skipped: skippedByUser }
      : hasInstances
        ? translateForInstances(action, translateAction(action))
        : translateAction(action);
    if ("skipped" in translation) skipped.push({ name, actionId, reason: translation.skipped });
    else if ("untested" in translation) untested.push({ name, actionId, reason: translation.untested });
    else translated.push(...stepsOf(action, translation));
    if (!("faults" in translation)) continue;
    if (translation.unknownParameter !== undefined) {
      untested.push({ name, actionId, reason: `its parameter "${translation.unknownParameter}" is unknown` });
    }
    if (translation.differences?.length) {
      differences.push(`The action ${name} is approximated: ${translation.differences.join("; ")}.`);
    }
  }
  untested.push(
    ...onMergedZones(template.actions.filter(({ name }) => translated.some(({ action }) => action === name))),
  );
  const names = [...template.actions, ...alarms].map(({ name }) => name);
  const unknown = skip.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw new TemplateError(`--skip ${unknown} names no action or alarm; there are ${names.join(", ")}`);
  }
  for (const { name } of alarms) {
    if (skip.includes(name)) differences.push(`The alarm ${name} is skipped: ${skippedByUser}.`);
  }
  return { translated, skipped, untested, differences, alarms: alarms.filter(({ name }) => !skip.includes(name)) };
}

/** Returns the actions whose zone the drill cannot tell from another, so that the loss of both would be that of one. */
function onMergedZones(actions: readonly FisAction[]): readonly SkippedAction[] {
  const namedBy = ({ target }: FisAction): readonly string[] =>
    target === undefined || zonesOf(target.zones).length === zoneCount ? [] : target.zones;
  const all = actions.flatMap(namedBy);
  return actions.flatMap((action) => {
    const zone = namedBy(action).find((each) => zoneMergedWith(each, all) !== undefined);
    if (zone === undefined) return [];
    const reason = `${zone} and ${zoneMergedWith(zone, all)} are one zone here; name two of the first three zones`;
    return { name: action.name, actionId: action.actionId, reason };
  });
}

/** Returns the time scale at which a template runs unless the user chooses one. */
export function defaultTimeScale({ steps }: Drill): number {
  return Math.min(1, Math.max(1 / 60, faultsMsMin / lastEndMs(steps)));
}

function stepsOf(action: FisAction, translation: Translated): readonly DrillStep[] {
  const { differences: _notes, unknownParameter: _name, isInstant = false, ...rest } = translation;
  const { faults, forMs = action.durationMs, ...targets } = rest;
  if (forMs === 0 && !isInstant) throw new TemplateError(`the action "${action.name}" needs the parameter "duration"`);
  return faults.map((fault) => {
    if (isServiceFault(fault)) {
      return { atMs: action.atMs, fault: isInstant ? fault : { ...fault, forMs }, action: action.name };
    }
    const parsed = parseFault(isInstant ? fault : { ...fault, forMs });
    if (parsed.kind === "valid") return { atMs: action.atMs, fault: parsed.spec, action: action.name, ...targets };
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
    const position = merged.findLastIndex(
      (earlier) =>
        idOf(earlier) === idOf(step) && endOf(earlier) > startOf(step) && targetsOf(earlier) === targetsOf(step),
    );
    const earlier = merged[position];
    if (earlier === undefined) {
      merged.push(step);
      continue;
    }
    if (describeStepFault(earlier.fault) !== describeStepFault(step.fault)) {
      throw new TemplateError(
        `two actions overlap, but only one of these can hold at a time: ` +
          `"${describeStepFault(earlier.fault)}" and "${describeStepFault(step.fault)}"`,
      );
    }
    const forMs = Math.max(endOf(earlier), endOf(step)) - startOf(earlier);
    merged[position] = { ...earlier, fault: { ...earlier.fault, forMs } };
  }
  const isPowerless = (step: DrillStep): boolean =>
    step.fault.kind !== "shift" &&
    merged.some(
      (other) =>
        other !== step &&
        other.fault.kind === "kill" &&
        other.fault.target === step.fault.target &&
        startOf(other) <= startOf(step) &&
        endOf(other) >= endOf(step),
    );
  return merged.filter((step) => !isPowerless(step));
}

function idOf({ fault }: DrillStep): string {
  return isCatalogFault(fault) ? nameOf(fault) : describeStepFault(fault);
}

function targetsOf({ tableTags, tableNames, tableShare, preferredRegion }: DrillStep): string {
  return JSON.stringify([tableTags, tableNames, tableShare, preferredRegion]);
}

function startOf({ atMs = 0 }: DrillStep): number {
  return atMs;
}

function endOf(step: DrillStep): number {
  return startOf(step) + (step.fault.forMs ?? 0);
}

function alarmStateAssertions({ name, atMs, parameters }: FisAction): readonly AlarmAssertion[] {
  const [arns, states] = [splitList(parameters["alarmArns"]), splitList(parameters["alarmStates"])];
  if (arns.length === 0 || states.length === 0 || states.some((state) => !alarmStates.includes(state))) {
    throw new TemplateError(`the action "${name}" needs "alarmArns", and "alarmStates" of ${alarmStates.join(", ")}`);
  }
  return arns.map((arn) => ({ kind: "alarm-state", name: alarmNameOf(arn), states, atMs }));
}
