// What the users of a service saw during a drill. It is the member `users` of a verdict, and of the JSON report.
// measure-users.ts computes it. Times are in milliseconds since 1970.
import type { TimeBucket } from "@azimuth/runs/report/timeline.ts";
import type { InstancePeriod } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceResult } from "@azimuth/zonal-service/instances/instance.ts";
import type { MachineLoad } from "@azimuth/zonal-service/machine-load.ts";
import type { Losses } from "../routes/count-losses.ts";
import type { LostRequest, RouteCheck, RouteFinding, Verification } from "../routes/route-finding.ts";
import type { AwaitedDependency } from "./awaited-connections.ts";

export interface UsersSummary extends UserCounts, UserRecovery {
  readonly before: UserCounts;
  readonly during: UserCounts;
  readonly after: UserCounts;
  /** One for each instance; none for a service with `url`. */
  readonly zones: readonly ZoneUsers[];
  /** The kinds of request that failed most often, or else were sent most often. */
  readonly byRequest: readonly RouteUsers[];
  /** The acknowledged requests whose responses or items differ from the steady state, and what was compared. */
  readonly findings: readonly RouteFinding[];
  readonly checks: readonly RouteCheck[];
  /** The evidence for each route. Absent in the reports of earlier versions. */
  readonly routes?: readonly RouteEvidence[];
  /** The groups of failed and slow requests, the largest first. */
  readonly causes: readonly FailureGroup[];
  /** Null if no request has `verify`, or if the drill ended early. */
  readonly verification: LostSummary | null;
  /** The losses that the verification and the items show together. Absent in the reports of earlier versions. */
  readonly losses?: Losses;
  readonly timeline: readonly TimeBucket[];
  /** The periods in which an instance was not simply running and in rotation. */
  readonly states: readonly InstancePeriod[];
  /** With `services`, the programs that no fault reached, and those that no other program called. */
  readonly spared?: readonly string[];
  readonly unused?: readonly string[];
  /** The TCP dependencies on whose dead or reset connections an instance was still waiting when the drill ended. */
  readonly awaited?: readonly AwaitedDependency[];
  /** The number of requests in progress whose connections broke when their instance was asked to exit. */
  readonly dropped?: number;
  /** The number of requests that an instance refused between SIGTERM and its deregistration. */
  readonly refusedAtStop?: number;
  /** The instances that did not return after the faults. */
  readonly absent?: readonly string[];
  /** A sentence for each way in which an Application Load Balancer would treat the service differently. */
  readonly deploymentNotes?: readonly string[] | undefined;
  /** The requests of the warm-up, and those after the end. No other figure includes them. */
  readonly uncounted: Pick<UserCounts, "requests" | "failed">;
  /** The number of arrivals that were not sent, because the machine was stalled. */
  readonly skipped: number;
  readonly machine: MachineLoad;
  /** The time in which Azimuth itself kept some request or call waiting. */
  readonly ownDelayMs?: number;
  /** The last output of the program that sent the traffic; null without one. */
  readonly trafficOutput: string | null;
}

/** The latency is that of the requests that succeeded. */
export interface UserCounts {
  readonly requests: number;
  readonly failed: number;
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
  readonly longestMs: number | null;
}

export interface RouteUsers extends UserCounts {
  readonly name: string;
  /** The number of responses with each HTTP status. The status 0 counts the requests without one. */
  readonly statuses: Readonly<Record<string, number>>;
}

export interface RouteEvidence {
  readonly route: string;
  /**
   * A "refused" route got only errors or redirects, and a "missed" one no request during the faults. An "exposed" route
   * met the faults, but its responses or its writes were not compared. The drill's rules accept an "ignored" one.
   */
  readonly state: "checked" | "exposed" | "missed" | "refused" | "ignored";
  /** The commonest status of a refused route. */
  readonly status?: number | undefined;
  /** Present if it failed, and had not succeeded again when the drill ended. */
  readonly isFailing?: true;
}

export interface UserOutage {
  readonly began: number;
  readonly ms: number;
  readonly isOngoing: boolean;
  /** Present if it is the outage of one route, or with `isOfKey` of one value that its requests sent. */
  readonly route?: string;
  readonly isOfKey?: true;
}

export interface UserRecovery {
  /** The longest period in which users failed more often than in the steady state. */
  readonly outage: UserOutage | null;
  /** The time from the end of the last fault until errors and latency were as before; null if they never were. */
  readonly recoveryMs: number | null;
}

export interface ZoneUsers extends UserCounts, UserRecovery, InstanceResult {
  /** The attempts of DynamoDB calls that the instance made, and those that failed. */
  readonly attempts: number;
  readonly failedAttempts: number;
}

export type Cause =
  | "dead instance"
  | "crash"
  | "no healthy instance"
  | "slow network"
  | "failed calls"
  | "rejected calls"
  | "slow calls"
  | "retry storm"
  | "queue"
  | "no response"
  | "broken connection"
  | "errors without failed calls"
  | "stale reads"
  | "dead dependency"
  | "dead connection"
  | "no reconnection"
  | "failover"
  | "large headers"
  | "machine"
  | "unknown";

export interface FailureGroup {
  readonly cause: Cause;
  readonly began: number;
  readonly ended: number;
  readonly failed: number;
  /** The requests that succeeded, but slowly. */
  readonly slow: number;
  readonly instances: readonly string[];
  /** The service in which the failures began, if that is another than the users'. `cause` is then that service's. */
  readonly source?: string;
  /** What the evidence shows, in a sentence or two. */
  readonly message: string;
  /** What most of the users got, for example "GET /products got HTTP 500: out of stock". */
  readonly example: string;
}

export interface LostSummary extends Omit<Verification, "lost"> {
  readonly lost: number;
  /** When and where the lost requests were acknowledged, as a sentence; null if none was lost. */
  readonly message: string | null;
  readonly examples: readonly LostRequest[];
}
