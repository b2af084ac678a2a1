// The history of the scenario `calls`: its samples with their references, and what it could not try. The problems are
// a pure function of it (judge-calls.ts), and calls-file.ts saves it.
import type { CallStack } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceResult, Unresponsive } from "@azimuth/zonal-service/instances/instance.ts";
import type { FaultName } from "../../spec/call-fault-names.ts";
import type { IgnoreRule } from "../../spec/ignore-rules.ts";
import type { NoVerdict } from "../no-verdict.ts";
import type { Sample, SeenCall, Step } from "./sample.ts";

export interface CallsHistory extends CallsSettings, CallOrigins {
  readonly kind: "calls";
  readonly version: 1;
  readonly seed: number;
  /** Milliseconds since 1970. */
  readonly began: number;
  readonly durationMs: number;
  /** The name of the service, or else its command. */
  readonly service: string;
  readonly isInCompose: boolean;
  readonly trials: readonly FaultTrial[];
  /** The number of trials without a finding that exceeded the limit of the history's size. */
  readonly omittedTrials: number;
  readonly lateWrites: readonly LateWriteTrial[];
  readonly progress: CallsProgress;
  /** The share of the time in which Azimuth was stalled, and the calls without a fault that timed out in it. */
  readonly machine: { readonly stalledPercent: number; readonly timeouts: number };
  /** The first instance whose command has kept running, but which has not returned to rotation. */
  readonly lostInstance?: LostInstance | undefined;
  /** A sentence if someone else has injected a fault, or has changed the service's tables. */
  readonly interference?: string | undefined;
  readonly isStopped: boolean;
}

export type LostInstance = Unresponsive & Pick<InstanceResult, "name" | "output">;

export interface CallsSettings {
  /** How long users wait for a response. */
  readonly timeoutMs: number;
  readonly ignore: readonly IgnoreRule[];
}

/** What was tried, and what was not. */
export interface CallsProgress {
  /** The number of faults that were injected and judged, without the confirming runs. */
  readonly runs: number;
  /** That number plus the faults that were not tried, or had no clear result. Histories up to 0.6 lack it. */
  readonly planned?: number | undefined;
  readonly routes: readonly CheckedRoute[];
  /** A sentence for each thing that was not tried. */
  readonly untried: readonly string[];
  /** A clause if the run has ended before its last fault. */
  readonly stopReason?: string | undefined;
  /** The operations that any program has called. Absent unless every route has worked. */
  readonly operations?: readonly string[] | undefined;
  /** Whether any of those calls was an eventually consistent read. */
  readonly hasEventualReads?: boolean | undefined;
  readonly gap?: NoVerdict | undefined;
}

/** The paths through the code that make calls. They tell the line of a route from that of a wrapper. */
export interface CallOrigins {
  readonly origins: readonly { readonly signature: string; readonly shape: string; readonly stack: CallStack }[];
  /** The signatures that have occurred apart from a request. */
  readonly background: readonly string[];
}

export type NamedStep = Pick<Step, "route" | "label" | "isRead" | "hasExpectedContent">;

/** One fault at one call of one step. */
export interface FaultTrial {
  readonly step: NamedStep;
  readonly fault: FaultName;
  /** The other request of a race, if the references have both orders. */
  readonly rival?: Rival | undefined;
  /** Whether the user had already sent the request once, in the sample and in its references. */
  readonly isSecond?: boolean | undefined;
  /** The call without its fault. */
  readonly example: SeenCall;
  readonly sample: Sample;
  /** The earlier samples without a fault. For a race, each has the two requests in turn. */
  readonly references: readonly Sample[];
  /** What the run did next. It is absent if the sample had no finding then. */
  readonly followUp?: FollowUp | undefined;
}

export interface Rival {
  /**
   * It is an equal request, one with other values, another step of the user, or the same step of another user. In a
   * claim, that user sends a value of the first one.
   */
  readonly kind: "copy" | "values" | "step" | "user" | "claim";
  readonly route: string;
  /** Present if it deletes an item that an earlier step has created under a generated id. */
  readonly createdWith?: Creation | undefined;
}

export interface Creation {
  readonly route: string;
  readonly table: string;
  readonly attributes: readonly string[];
}

export type FollowUp =
  /** The requests without a fault were then wrong at all instances, so there was no second run. */
  | { readonly kind: "spoiled" }
  | {
      readonly kind: "compared";
      /** The second run. It is the first sample if the finding was already confirmed, or if `references` explain it. */
      readonly sample: Sample;
      /** The later samples without a fault. */
      readonly references: readonly Sample[];
      /** Whether the next request at the same instance was wrong too. */
      readonly isLasting: boolean;
    };

/** The samples of a step that writes nothing before its response, each with the writes that carried its values. */
export interface LateWriteTrial {
  readonly step: NamedStep;
  readonly requests: readonly { readonly sample: Sample; readonly writes: readonly SeenCall[] }[];
  /** The signatures of the writes that also follow an earlier step of the journey. */
  readonly ofEarlierSteps: readonly string[];
  /** The signatures of the calls whose delay did not delay the response. */
  readonly unawaited: readonly string[];
}

export interface CheckedRoute {
  readonly route: string;
  /** The number of its calls that got a fault, with those of its `verify`. */
  readonly calls: number;
  /** Present if it is ignored, only ever got a redirect that it does not expect, or reads without a call. */
  readonly exception?: "ignored" | "redirected" | "no calls";
  /** Present if it posts a form that always got a page with status 200, and wrote nothing. */
  readonly mayBeRejected?: true;
  /** The calls that got no fault, because a loop makes them late or because only some requests make them. */
  readonly omitted?: readonly string[];
  /** Present if its SDK did not retry a write whose response was lost. */
  readonly lacksRetry?: true;
  /** Present if its responses are too deep, or their lists too long, to be compared whole. */
  readonly isPartial?: true;
  /** Whether it writes, before or after its response. */
  readonly writes: boolean;
  readonly hasComparedResponses: boolean;
  readonly hasComparedItems: boolean;
  /** Whether each of its faults was tried and had a clear result. */
  readonly isComplete: boolean;
}
