// Decides what follows from a run in which the command failed or was killed. The decision is a pure function of the
// faults and the calls; what the command printed plays no part.
import { requestIdentity, type Call } from "../calls/call.ts";
import { faultCatalog } from "../faults/fault-catalog.ts";
import type { InjectedFault } from "./inject.ts";

/** "legal": no call failed. "retried": each call that failed was sent again and answered. */
export type FailureCause = "legal" | "retried" | "error";

export interface FailureFacts {
  readonly cause: FailureCause;
  readonly isTestSuite: boolean;
  readonly hasChanges: boolean;
  /** Whether the command can start a second time on the same data. */
  readonly canRunAgain: boolean;
}

/** "inspect" searches the data for half-done work, and "rerun" runs the command again on it. */
export type FailureDecision = "finding" | "clean-failure" | "inspect" | "rerun";

export function decideFailure({ cause, isTestSuite, hasChanges, canRunAgain }: FailureFacts): FailureDecision {
  if (cause === "legal") return "finding";
  if (cause === "retried") return canRunAgain ? "rerun" : "finding";
  if (!hasChanges || isTestSuite) return "clean-failure";
  return canRunAgain ? "rerun" : "inspect";
}

export function failureCause(faults: readonly InjectedFault[], calls: readonly Call[]): FailureCause {
  const failing = faults.filter(({ kind }) => faultCatalog[kind].visibility !== "response");
  if (failing.length === 0) return "legal";
  return failing.every((fault) => wasRetried(fault, calls)) ? "retried" : "error";
}

/** Whether the SDK or the program itself sent the call again and received a response. */
function wasRetried({ kind, call }: InjectedFault, calls: readonly Call[]): boolean {
  if (kind === "failover" || (kind === "lost-response" && call.hasResponse)) return true;
  // An equal read may come from another worker or another test, so only a write counts as the program's own retry.
  const next = calls.find(({ index, access }) => index > call.index && access === "write");
  return next !== undefined && next.hasResponse && requestIdentity(next) === requestIdentity(call);
}
