// The vocabulary of faults: what can be broken in a cluster, where, how badly and for how long. The command line, the
// console, drill files and `startCluster()` all describe a fault by these names and send it as JSON to the host agents,
// which carry it out. Durations are in milliseconds and shares in percent, as their names say.

/** Strikes whole processes: nodes, routers, or all of a zone. */
export interface ProcessFault {
  readonly kind: "kill" | "pause" | "stop" | "restart";
  readonly target: string;
}

/** Strikes what passes between the target and `from`; all others when that is left out. */
export type NetworkFault =
  | {
    readonly kind: "cut";
    readonly target: string;
    readonly from?: string;
    /** The target hears the others, but they do not hear it. */
    readonly oneWay?: boolean;
  }
  | {
    readonly kind: "delay";
    readonly target: string;
    readonly from?: string;
    readonly ms: number;
    /** Each message takes up to so much longer or shorter. */
    readonly jitterMs?: number;
  }
  /** As TCP shows lost packets: the connection stalls until they were sent again, and breaks when too many are lost. */
  | { readonly kind: "loss"; readonly target: string; readonly from?: string; readonly percent: number };

/** Strikes the disks of nodes. */
export type DiskFault =
  /** Each sync takes so much longer. */
  | { readonly kind: "slow-disk"; readonly target: string; readonly ms: number }
  | { readonly kind: "full-disk"; readonly target: string }
  /** The next sync fails, which ends the process. */
  | { readonly kind: "failed-sync"; readonly target: string };

/** Strikes the wall clock of nodes and routers. */
export type ClockFault =
  /** Jumps by so much, back when negative, and returns at the end. */
  | { readonly kind: "clock-jump"; readonly target: string; readonly ms: number }
  /** Runs faster by so many percent, or slower. */
  | { readonly kind: "clock-drift"; readonly target: string; readonly percent: number };

/** Instead of the answer that a request would have had. */
export const disturbances = [
  "late", "InternalServerError", "ThrottlingException", "ProvisionedThroughputExceededException",
  /** Some parts of a batch are handed back as unprocessed. */
  "partly",
  /** It is carried out, and the connection breaks instead of an answer. */
  "lost",
] as const;

/** Strikes what applications see. The target is a router; all of them when it is left out. */
export type ServiceFault =
  | {
    readonly kind: "answers";
    readonly target?: string;
    readonly disturbance: (typeof disturbances)[number];
    /** The share of the requests concerned; 100 when it is left out. */
    readonly percent?: number;
    /** How late, for "late". */
    readonly ms?: number;
    readonly operation?: string;
    readonly table?: string;
    /** Requests for items whose partition key begins so. */
    readonly keyPrefix?: string;
    /** Only the nth of the calls concerned, counted from 1. An SDK's retry belongs to its call and is not counted. */
    readonly nth?: number;
    /** Only this many calls, beginning with `nth`. */
    readonly times?: number;
    /** The first this many attempts of each chosen call; one if only `nth` or `times` is given. */
    readonly attempts?: number;
    /** Makes the choice by `percent` repeatable: the same sequence of requests gets the same faults. */
    readonly seed?: number;
  }
  /** Eventually consistent reads are answered as by a replica that lags by a second. */
  | { readonly kind: "stale-reads"; readonly target?: string }
  /** Changes reach global indexes so much later. The target is a node; all of them when it is left out. */
  | { readonly kind: "index-lag"; readonly target?: string; readonly ms: number };

export type Fault = ProcessFault | NetworkFault | DiskFault | ClockFault | ServiceFault;
export type FaultKind = Fault["kind"];

/** A fault as it is asked for. A target is a process, a zone, or "leader of TABLE". */
export type FaultSpec = Fault & {
  /** It ends by itself after so long. */
  readonly forMs?: number;
};

/** A fault as it is listed while it lasts. */
export interface CurrentFault {
  readonly id: string;
  readonly fault: Fault;
  /** Names of the processes that it strikes. */
  readonly processes: readonly string[];
  /** Milliseconds since 1970. */
  readonly since: number;
  /** When it ends by itself; null: when it is healed. */
  readonly until: number | null;
}
