// The part of a run's record that the checks of a drill have already summarized.

export interface VerdictEvidence {
  readonly calls: Phases & {
    readonly calls: number;
    readonly failed: number;
    readonly awaitingRetry?: number;
    /** The longest outage of each table, longest first. */
    readonly outages: readonly { readonly ms: number }[];
    /** The time before the end for which the traffic had stopped or collapsed. */
    readonly silentMs: number;
    /** Undefined if no request failed during the faults. */
    readonly retryFactor: number | undefined;
  };
  readonly users: Phases & {
    readonly requests: number;
    readonly failed: number;
    readonly outage: { readonly ms: number; readonly isOngoing?: boolean } | null;
    readonly verification: { readonly lost: number; readonly unverified: number } | null;
    readonly losses?: Readonly<Record<"acknowledged" | "lost" | "undecided", number>>;
  };
  readonly capacity: { readonly readUnits: number; readonly writeUnits: number };
  readonly findings: number;
  readonly checks: { readonly failed: number };
}

export interface Phases {
  readonly hasFaults: boolean;
  readonly before: PhaseLatency;
  readonly during: PhaseLatency;
  /** The time from the end of the last fault; null without a recovery. */
  readonly recoveryMs: number | null;
  /** The time for which the recovery was watched. */
  readonly watchedMs: number;
}

export interface PhaseLatency {
  /** The number of DynamoDB calls, or of users' requests, whose latency omits the failed ones. */
  readonly calls?: number;
  readonly requests?: number;
  readonly failed?: number;
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
}
