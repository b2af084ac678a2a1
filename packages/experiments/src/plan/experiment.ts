// An experiment, as `plan-experiment.ts` derives it from a drill file. It is plain data, so that each run can be sent
// to another process.
import type { Assertion, KvOptions, LoadSpec, NodeStep } from "@azimuth/drills/spec/drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { MeasureName } from "../measures.ts";
import type { ClusterSettings } from "./cluster-settings.ts";

export interface Experiment<Settings extends AnyPoint = Point> {
  readonly name: string;
  readonly description: string;
  /** The varied fields. The variants of a file count as one, named "variant". */
  readonly variables: readonly string[];
  /** The measures that the file asks for. */
  readonly measures: readonly MeasureName[] | undefined;
  readonly points: readonly Settings[];
  readonly repeat: number;
  /** The seed of the first repeat. Each further one has the next number. */
  readonly seed: number;
}

/** One combination of the variables' values. */
export interface AnyPoint {
  /** The value of each variable, as written in the file. */
  readonly values: readonly string[];
}

/** A point of a simulated cluster. */
export interface Point extends AnyPoint {
  readonly cluster: ClusterSettings;
  readonly load: (LoadSpec & { readonly kv: KvOptions }) | undefined;
  /** The times of the steps count from the end of the steady state. */
  readonly faults: readonly { readonly atMs: number; readonly fault: FaultSpec; readonly isOptional?: boolean }[];
  readonly nodeSteps: readonly NodeStep[];
  readonly steadyMs: number;
  /** The duration of the load: the steady state, the steps and the recovery. */
  readonly durationMs: number;
  readonly assertions: readonly SimulatedAssertion[];
}

export type SimulatedAssertion = Extract<Assertion, { readonly kind: "errors" | "latency" }>;

export interface PlannedRun {
  /** The position of its point. */
  readonly point: number;
  /** The number of its repeat, from 1. */
  readonly repeat: number;
  readonly seed: number;
}

/** Lists the runs by repeat, so that an interrupted experiment has all its points as early as possible. */
export function runsOf({ points, repeat, seed }: Experiment<AnyPoint>): readonly PlannedRun[] {
  return Array.from({ length: repeat }, (_, round) =>
    points.map((_point, point) => ({ point, repeat: round + 1, seed: seed + round }))).flat();
}
