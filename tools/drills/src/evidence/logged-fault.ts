// A fault as a drill's history has it, whether the drill has injected it or has only seen it.
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { Interruption } from "@azimuth/operator/agent-commands.ts";
import type { OperationCourse } from "@azimuth/operator/operations/operation.ts";
import type { StepFault } from "../spec/drill.ts";
import type { Replacement } from "./replacement.ts";

export interface LoggedFault {
  /** A description, for example "az-2 is killed". */
  readonly fault: string;
  /** The fault as it was injected. For an outside fault, an injected one with the same effect. */
  readonly spec: StepFault;
  /** The cluster's processes that it affected, and the instances of the drill's service. */
  readonly processes: readonly string[];
  readonly instances?: readonly string[];
  /** Present for a step with `replace`. */
  readonly replacements?: readonly Replacement[];
  /** When the fault had certainly begun, if Azimuth injected it. */
  readonly injectedAt?: number;
  /** Milliseconds since 1970, by this process's clock. */
  readonly began: number;
  /** When the fault was last known to be active. */
  readonly ended: number;
  /** When the fault had certainly ended. */
  readonly until: number;
  /** Present if something other than the drill ended the fault of a step early, wholly or in part. */
  readonly interruption?: Interruption;
  /** Whether the fault was injected by something other than a step, such as a button, a command or a test. */
  readonly isByHand?: boolean;
  /** Whether it is a fault by hand in a drill that expects none. */
  readonly isUnplanned?: boolean;
  /** Whether the drill can have a verdict although the fault affected no request. */
  readonly isOptional?: boolean;
  /** The name of the template's action that the fault comes from. */
  readonly action?: string | undefined;
  /** Present for an operation, whose `spec` is a `node` step. */
  readonly operation?: OperationResult;
  /** Present if Azimuth did not inject the fault. */
  readonly outside?: Pick<OutsideFault, "cause" | "hasRestarted" | "zone"> & { readonly hasEnded: boolean };
}

/** How an operation has gone. Its state is "running" or "waiting" if the drill ended first. */
export interface OperationResult extends Pick<OperationCourse, "state" | "reason"> {
  readonly waits: readonly { readonly began: number; readonly ended: number; readonly reason: string }[];
  /** Whether it did not finish only because a later step of the drill undid it. */
  readonly isUndoneByStep?: true;
}

/** A clause for each cause of an early end. */
export const interruptionText: Readonly<Record<Interruption["cause"], string>> = {
  healed: "someone healed it",
  replaced: "someone injected it again",
  started: "someone started or resumed one of its processes",
  expired: "its lease at a host agent expired",
};
