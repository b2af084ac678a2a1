// Turns a drill into an experiment for `azimuth simulate`. Everything that makes it impossible or too large is found
// here, before the first run.
import { drillOfVariant, repeatDefault, variantsOf } from "@azimuth/drills/run/plan-runs.ts";
import { withStartTimes, type Assertion, type Drill, type Variant } from "@azimuth/drills/spec/drill.ts";
import { measureNames, type MeasureName } from "../measures.ts";
import { checkTargets, simulatedFault } from "./check-steps.ts";
import { settingsOf } from "./cluster-settings.ts";
import type { Experiment, Point, SimulatedAssertion } from "./experiment.ts";
import { ExperimentError } from "./experiment-error.ts";
import { checkExperimentSize, checkPointSize, estimateCpuSeconds } from "./limits.ts";

const realFields = ["setup", "run", "service", "traffic", "env", "regions", "globalTables", "template"] as const;

/** Throws an ExperimentError. */
export function planExperiment(drill: Drill): Experiment {
  const { name, description, varied, variants, repeat = repeatDefault, seed = 1 } = drill;
  const experiment = {
    name, description, repeat, seed,
    variables: varied ?? (variants === undefined ? [] : ["variant"]),
    measures: drill.measures && checkMeasures(drill.measures, measureNames),
    points: variantsOf(drill).map((variant) => planPoint(drill, variant)),
  };
  checkExperimentSize(experiment, estimateCpuSeconds(experiment));
  return experiment;
}

export function checkMeasures(names: readonly string[], known: readonly MeasureName[]): readonly MeasureName[] {
  const unknown = names.find((name) => !known.includes(name as MeasureName));
  if (unknown === undefined) return [...new Set(names as readonly MeasureName[])];
  throw new ExperimentError(`there is no measure "${unknown}"; there are ${known.join(", ")}`);
}

function planPoint(whole: Drill, variant: Variant): Point {
  const drill = drillOfVariant(whole, variant);
  const realField = realFields.find((field) => drill[field] !== undefined);
  if (realField !== undefined) {
    throw new ExperimentError(`"${realField}" needs a real cluster, which \`azimuth drill run\` starts`);
  }
  if (drill.consistency !== undefined) throw new ExperimentError('the "consistency" of reads belongs in "load"');
  const { steadyMs, recoveryMs, nodeSteps = [] } = drill;
  const load = kvLoadOf(drill);
  const cluster = settingsOf(drill.cluster);
  const steps = withStartTimes(drill.steps.filter((step) => !step.needsRegions && !step.needsInstances));
  const faults = steps.map((step) =>
    ({ atMs: step.atMs, fault: simulatedFault(step), ...(step.isOptional === true && { isOptional: true }) }));
  checkTargets(cluster, faults.map(({ fault }) => fault), nodeSteps);
  const stepsMs = Math.max(0, ...steps.map(({ endMs }) => endMs), ...nodeSteps.map(({ atMs }) => atMs));
  const durationMs = steadyMs + stepsMs + recoveryMs;
  if (durationMs === 0) throw new ExperimentError('the run has no duration; raise "steady" or "recovery"');
  const rampMs = load?.kv.rate.at(-1)?.atMs ?? 0;
  if (rampMs > durationMs) {
    throw new ExperimentError(
      `the ramp lasts ${rampMs / 1_000} s, but the run only ${durationMs / 1_000} s; raise "steady" or "recovery"`);
  }
  const values = whole.variants === undefined ? [] : variant.values ?? [variant.name];
  const assertions = drill.assertions.map(checkAssertion);
  const point = { values, cluster, load, faults, nodeSteps, steadyMs, durationMs, assertions };
  checkPointSize(point);
  return point;
}

function kvLoadOf({ load }: Drill): Point["load"] {
  if (load === undefined) return undefined;
  if (load.kv !== undefined) return { ...load, kv: load.kv };
  throw new ExperimentError(`a simulation has only the load kv, such as "load: { kv: 50 }", and not ${load.name}`);
}

function checkAssertion(assertion: Assertion): SimulatedAssertion {
  if (assertion.kind === "errors" || assertion.kind === "latency") return assertion;
  throw new ExperimentError(`a simulation checks the assertions errors and latency, but not ${assertion.kind}`);
}
