// An outside fault is one that Azimuth did not inject: a deleted pod, a drained or powered-off machine, a real network
// partition. The console detects them (services/console, outside/) and serves them at GET /api/outside-faults.

/**
 * What the console has evidence for. "shutdown": the host agent reported an orderly shutdown. "no-response": neither
 * the process nor its agent responded. "restart": the agent was a new one from one poll to the next. "crash": a signal
 * that the agent did not send ended the process. "starved": a container used up a small CPU limit. "partition": running
 * processes lost their connections. "endpoint": the load balancer did not respond, although a router did.
 */
export type OutsideCause = "shutdown" | "no-response" | "restart" | "crash" | "starved" | "partition" | "endpoint";

/** Returns whether the fault's processes are down while it lasts. */
export function stopsProcesses({ cause }: Pick<OutsideFault, "cause">): boolean {
  return cause !== "starved" && cause !== "partition";
}

export interface OutsideFault {
  readonly id: string;
  readonly cause: OutsideCause;
  /** One process, or several of one zone that failed and returned together. A fault of the endpoint has none. */
  readonly processes: readonly string[];
  /** The zone, if it lost all its processes. */
  readonly zone?: string;
  /** The id of the fault with which these processes failed, and whose other processes returned before them. */
  readonly splitFrom?: string;
  /** A description without a full stop, such as "az-2 stopped responding (not injected)". */
  readonly sentence: string;
  /** The start of the shutdown, or else the last response, in milliseconds since 1970. */
  readonly since: number;
  /** The time at which its processes responded again; null until then. */
  readonly ended: number | null;
  /** Whether an agent has started again, and so has forgotten the faults that were injected through it. */
  readonly hasRestarted: boolean;
}

export interface OutsideFaults {
  /** The time on the console's clock, for comparison with the reader's. */
  readonly now: number;
  /** The active and the most recent ended faults, in the order in which they were detected. */
  readonly faults: readonly OutsideFault[];
}
