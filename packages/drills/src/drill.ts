// A drill: an experiment with a cluster that says beforehand what must hold, breaks something under load, and ends with
// a verdict. Drill files (YAML) are read into this form, and the runner, the reports and the console all work from it.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { CommandLine } from "@azimuth/operator/programs/program.ts";
import type { IgnoreRule } from "./findings/group-findings.ts";

export interface Drill {
  readonly name: string;
  /** For people, in a sentence or two. */
  readonly description: string;
  /** A built-in load; undefined: the traffic is the application's own. */
  readonly load: { readonly name: string; readonly perSecond: number } | undefined;
  /** A shell command that runs before the load or the application. */
  readonly setup?: string | undefined;
  /** The application, which the drill starts and stops. A drill has either this or `load`. */
  readonly run?: CommandLine | undefined;
  /** The application is a job that may exit with 0 before the drill ends. */
  readonly mayExit?: boolean | undefined;
  /** Seeds the faults that choose requests by chance, and the built-in load; a random one if it is left out. */
  readonly seed?: number | undefined;
  readonly ignore?: readonly IgnoreRule[] | undefined;
  /** How long the traffic is watched before the first step, to know what is normal. */
  readonly steadyMs: number;
  readonly steps: readonly DrillStep[];
  /** How long it is watched after the last fault has ended. */
  readonly recoveryMs: number;
  readonly assertions: readonly Assertion[];
}

export interface DrillStep {
  /** From the end of the steady time; undefined: when the step before it has ended. */
  readonly atMs: number | undefined;
  readonly fault: FaultSpec;
}

/** What the drill's author says will hold. */
export type Assertion =
  /** Of all calls, after their retries, at most so many percent fail for good. */
  | { readonly kind: "errors"; readonly percentMax: number }
  /** The given percentile of the calls' latency, measured over the whole drill. */
  | { readonly kind: "latency"; readonly percentile: number; readonly msMax: number }
  /** No table is without a successful call for longer, while there were calls for it. */
  | { readonly kind: "outage"; readonly msMax: number }
  /** From the end of the last fault until calls succeed as before. */
  | { readonly kind: "recovery"; readonly msMax: number }
  /** The detectors report at most this many certain findings, or warnings. */
  | { readonly kind: "findings" | "warnings"; readonly max: number }
  /** A PartiQL statement whose rows are these. */
  | { readonly kind: "query"; readonly statement: string; readonly rows: readonly unknown[] }
  /** A command that ends with 0. */
  | { readonly kind: "command"; readonly command: string };

/** When the last of the faults will have ended, from the end of the steady time; restarts take their own time. */
export function lastEndMs(steps: readonly DrillStep[]): number {
  let [last, before] = [0, 0];
  for (const { atMs = before, fault } of steps) {
    before = atMs + (fault.forMs ?? 0);
    last = Math.max(last, before);
  }
  return last;
}
