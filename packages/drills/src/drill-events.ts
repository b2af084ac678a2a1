// The events by which a running drill (run-drill.ts) reports its progress to the terminal or the console: the phase
// that it is in, what began or ended, and each second how the application's calls went.

export type DrillPhase = "preparing" | "steady" | "faults" | "recovery" | "judging" | "done";

export type DrillEvent =
  | { readonly kind: "phase"; readonly phase: DrillPhase; readonly message: string }
  /** A fault began or ended, or something could not be done. */
  | { readonly kind: "note"; readonly message: string }
  /** Every second: what the application saw in it. */
  | { readonly kind: "second"; readonly answered: number; readonly failed: number; readonly p99Ms: number | null };

export interface TimedEvent {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly event: DrillEvent;
}
