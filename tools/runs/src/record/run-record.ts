// The record of one run, which real processes and the simulator both fill. All measures are computed from it. An engine
// leaves out the evidence that it cannot collect. All times are milliseconds on one clock, with any origin.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { RatePoint } from "../loads/load-spec.ts";
import type { ItemKey, RecordedRequest } from "./recorded-request.ts";
import type { VerdictEvidence } from "./verdict-evidence.ts";

export type RunRecord = Schedule & { readonly [Name in keyof Evidence]?: Evidence[Name] | undefined };

/** What every record has. */
export interface Schedule {
  readonly times: {
    readonly began: number;
    /** The start of the measured period: the end of the steady state, or its start if there are no steps. */
    readonly measuredFrom: number;
    readonly loadEnded: number;
    /** When the last request had ended and no more replicas were being copied. */
    readonly ended: number;
  };
  readonly steps: readonly StepSpan[];
  /** The planned rate of the load, from `times.began`. */
  readonly rate: readonly RatePoint[];
  /** The property by which the actions of a script are divided; by default their label. */
  readonly by?: "label" | "zone" | undefined;
}

export interface Evidence extends VerdictEvidence {
  /** The requests, in the order of their ends. */
  readonly requests: readonly RecordedRequest[];
  /** The values that a script has recorded. */
  readonly values: readonly RecordedValue[];
  /** Present if the requests have their staleness. */
  readonly staleness: true;
  /** The final partition of each item of the requests. */
  readonly partitionOf: (item: ItemKey) => number | undefined;
  readonly partitions: PartitionHistory;
  readonly events: PartitionEvents;
  readonly machines: MachineUsage;
  /** The number of written items whose partitions the steps have destroyed. */
  readonly destroyedItems: number;
}

/** A noun phrase for each kind of evidence, which says what a run lacks. */
export const evidenceTexts: Readonly<Record<keyof Evidence, string>> = {
  requests: "recorded requests",
  values: "a script",
  staleness: "a load that tracks versions",
  partitionOf: "a built-in load and the cluster's status",
  partitions: "the cluster's status",
  events: "the cluster's events",
  machines: "simulated machines",
  destroyedItems: "a simulated load that tracks versions",
  calls: "recorded calls",
  users: "a service",
  capacity: "real routers that do not restart",
  findings: "a real run, or an assertion on findings",
  checks: "the verdict of a real run",
};

export interface RecordedValue {
  readonly name: string;
  readonly value: number;
  readonly at: number;
  readonly label?: string | undefined;
  readonly zone?: string | undefined;
}

export interface Period {
  readonly began: number;
  readonly ended: number;
}

/** A step that has begun. A change of nodes ends at once. */
export interface StepSpan {
  readonly description: string;
  readonly isFault: boolean;
  readonly delaysResponses?: boolean;
  /** Whether it is a fault that affects the same keys again and again. */
  readonly selectsKeys?: boolean;
  readonly began: number;
  ended: number;
}

/** What was sampled of the partitions of the load's tables. */
export interface PartitionHistory {
  /** The samples, of which there is at least one. */
  readonly samples: readonly Sample[];
  /** The number of replicas that each partition should have. */
  readonly replicas: number;
  /** The number of replicas on each node that is in service at the end. */
  readonly replicaCounts: readonly number[];
  readonly randomFailures?: readonly RandomFailure[];
}

/** The cluster just before a step stopped `count` random ones of its running `nodes`. */
export interface RandomFailure {
  readonly nodes: readonly string[];
  readonly count: number;
  /** The nodes with a working replica, for each partition. */
  readonly placement: readonly (readonly string[])[];
}

/** The numbers of partitions in each state, from a time until the next sample. */
export interface Sample {
  readonly at: number;
  readonly partitions: number;
  readonly leaderless: number;
  readonly withoutQuorum: number;
  readonly underReplicated: number;
  /** The bytes of all snapshots so far. They are known only with `machines`. */
  readonly movedBytes: number;
}

export interface PartitionEvents {
  /** The events of the load's tables, oldest first. */
  readonly list: readonly ClusterEvent[];
  /** The time to a new leader of each partition whose leader a step affected. */
  readonly failoversMs: readonly number[];
  /** Whether a partition that lost its leader to a step never got another. */
  readonly awaitsLeader: boolean;
  /** If steps affected leaders and none of those was replaced, the longest such step; Infinity if it did not end. */
  readonly keptLeadersMs?: number;
  readonly leaderless?: readonly LeaderlessPeriod[];
}

export interface LeaderlessPeriod {
  readonly partition: number;
  readonly began: number;
  /** Null if it had not ended with the run. */
  readonly ended: number | null;
}

/** The usage of the measured period, until the end of the load. */
export interface MachineUsage {
  readonly workMsByNode: ReadonlyMap<string, number>;
  readonly crossZoneBytes: number;
}
