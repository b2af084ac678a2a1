// The results of the checks in this folder, as a verdict has them. A route finding describes acknowledged requests of
// one route whose responses or items differ from those of the steady state.
import type { RouteFindingType } from "../../spec/ignore-rules.ts";

export interface RouteFinding {
  readonly type: RouteFindingType;
  /** "error" fails the drill. A "warning" is a difference that the evidence does not hold against the service. */
  readonly level: "error" | "warning";
  readonly route: string;
  /** The table whose items differ; null if the finding is about responses. */
  readonly table: string | null;
  /** The paths of the members or attributes that differ. */
  readonly attributes: readonly string[];
  /** The number of requests that differ, and the number that were compared. */
  readonly count: number;
  readonly of: number;
  /** What differs and what explains it, as sentences. */
  readonly message: string;
  readonly fix: string;
  /** A request of the steady state, if there is one, and one of those that differ. */
  readonly normal: ShownOperation | null;
  readonly faulty: ShownOperation;
}

/** A user's request as a report shows it. */
export interface ShownOperation {
  /** Milliseconds since 1970. */
  readonly began: number;
  /** The values that identify it. */
  readonly values: readonly string[];
  /** A line for each attempt, and for each verification, such as "instance-2 responded with HTTP 201". */
  readonly attempts: readonly string[];
  /** A line for each DynamoDB call, and for each item that it has left. */
  readonly calls: readonly string[];
  readonly items: readonly string[];
  /** The faults that were active, or had only just ended. */
  readonly faults: readonly string[];
}

/** What a check has found for one route. */
export interface RouteCheck {
  readonly route: string;
  readonly subject: "responses" | "items" | "overwritten values";
  /** The number of requests that were compared with the steady state, or that of the overwritten keys. */
  readonly checked: number;
  /** A clause for each reason why requests were not. */
  readonly unchecked: readonly string[];
  /** Present if a worker was too slow for the steady state: the length that a comparison needs. */
  readonly neededSteadyMs?: number;
  /** Present if a worker was still busy with some of the requests when their items were read. */
  readonly isUnfinished?: true;
  /** Present if the responses or the items had more members than were compared. */
  readonly isPartial?: true;
  /** Present if some requests differ in a way that may be damage. The drill cannot pass. */
  readonly undecided?: readonly Undecided[];
}

export interface Undecided {
  /** The number of acknowledged requests that may be lost. */
  readonly missing: number;
  /** A clause that says what differs, and how to get a verdict. */
  readonly reason: string;
}

export interface Verification {
  readonly acknowledged: number;
  readonly lost: readonly LostRequest[];
  /** The number of requests that are neither known to be kept nor known to be lost. */
  readonly unverified: number;
  /** What the verification of one of those got. */
  readonly problem: string | null;
}

export interface LostRequest {
  /** The name of the acknowledged request. */
  readonly name: string;
  /** When it was acknowledged, and by which instance. */
  readonly at: number;
  readonly instance: string | null;
  /** Its verification and the result, for example "GET /orders/17 got HTTP 404". */
  readonly evidence: string;
}
