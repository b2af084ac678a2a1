// The commands with which an operator asks the control plane for permission to stop processes, and gives it back. The
// control plane's leader decides them (packages/control-plane/src/stops).

export interface AskToStopCommand {
  readonly operation: "AskToStop";
  /** The names of the nodes and routers that would be down at the same time. */
  readonly nodes: readonly string[];
  readonly routers: readonly string[];
  /** The identity of the operation. A repeated command of the same holder renews its permission. */
  readonly holder: string;
  /** Whether the answer is only shown, and nothing is recorded. */
  readonly isDryRun?: boolean;
  /** Present if the holder will ask again after a refusal, so that the status lists it as waiting. */
  readonly waitsAs?: Pick<WaitingOperation, "operation" | "target">;
  /** When the question reached the leader, by its monotonic clock. The leader sets it, and ignores older reports. */
  readonly askedAt?: number;
}

export interface ReleaseStopCommand {
  readonly operation: "ReleaseStop";
  readonly holder: string;
  readonly names: readonly string[];
}

/** A planned operation whose next step is not safe now. */
export interface WaitingOperation {
  readonly operation: "stop" | "restart" | "drain" | "rebalance" | "shift";
  /** A process or a zone. */
  readonly target: string;
  /** One or more sentences: what the step would harm, and what would make it safe. */
  readonly reason: string;
}
