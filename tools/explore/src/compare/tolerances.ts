// The tolerances of fault search, as the report describes them: every way in which a run may differ from the clean runs
// and still be no finding. judge/rules.ts says when most apply; the comparison and the search apply the rest.

export const tolerances = {
  "random-values": "Values that differ between clean runs were not compared.",
  "varying-items": "The clean runs differ in whole items, so only their common part was compared.",
  "list-order": "The command has concurrent workers, so the order of lists was not compared.",
  "expiring-items": "Items that expire within ten seconds were not compared.",
  "higher-version": "A version was higher than in the clean runs; --exact-attribute makes that a difference.",
  "expiring-lease": "A failed DeleteItem left a lock whose timestamp is less than 15 minutes ahead.",
  "test-suite": "The command is a test suite: its output was not compared and it was not killed; --script does both.",
  "ignored-output": "Text that matches --ignore-output was not compared.",
  "long-output": "Only the end of the output was compared.",
  "line-order": "The same lines were printed in another order.",
  "added-lines": "The command printed further lines when a call failed or was repeated, and its data was correct.",
  "failed-write-output": "The command printed other lines after a write had failed, and its data was correct.",
  "noticed-expiry": "The output for an expired item differs from that for a missing one, but also from a valid one.",
  "outlasted-errors": "The command was still retrying when the errors ended, so what it does on giving up is unknown.",
  "second-run": "The command failed after a retried call, and a second run completed its work.",
  "aged-timestamps": "A second run succeeded only after the timestamps of the failed run were moved back 15 minutes.",
  "new-operation":
    "A second run is a new operation, so the data after a failure was only searched for half-done " +
    "work; a --check that states your invariant checks it fully.",
  "rejected-copy": "One copy failed after its write was rejected, so only a --check can judge the data.",
  "read-own-write":
    "A test expects an eventually consistent read to show its last write, and nothing wrong was " +
    "written. If callers rely on that, the read needs ConsistentRead.",
  "single-page": "The application returns one page at a time, and a test expects that page to be full.",
  "unread-page": "A test passed although the application skipped the next page. Check whether it needs all items.",
  "rejected-retry":
    "A test passed although the SDK's retry of an applied write failed its condition. Check that the " +
    "application does not report that as a refusal.",
  "caller-option":
    "A test asked for a condition or for the old item, and the SDK's retry changed that result. " +
    "Callers that use the option must expect this.",
  "worker-order": "Concurrent calls ended in another order, with the same totals.",
  "failed-cleanup": "A test passed although the deletions at its end had failed.",
  "handled-error":
    "A test failed after an error, but not with that error. Check that the application reports a " +
    "failure, and not an answer such as an empty result.",
  "unnoticed-error": "A test passed although a call had failed. Check that the error may be ignored.",
  "ignored-conflict":
    "A test passed although a second request made a write fail, and the write was not repeated. " +
    "Check that the application reports the conflict.",
  "same-result":
    "Two requests at once both made a write that in turn only one makes, with the same data. That is " +
    "correct unless the caller must know which one was first.",
  "double-delete":
    "Two requests at once both deleted the same item. That is correct unless the item grants " + "something only once.",
  "generated-key": "Two requests at once would overwrite each other only if they generated the same key.",
  "many-faults": "A test failed only under more than two faults at once, whose delays add up.",
  "not-repeated": "A difference did not recur when its run was repeated.",
} as const;

export type ToleranceName = keyof typeof tolerances;

/** These tolerances mean that the outcome could not be judged, so the reports list each case for review. */
export const reviewed: readonly string[] = [
  "handled-error",
  "unnoticed-error",
  "ignored-conflict",
  "rejected-retry",
  "unread-page",
] satisfies ToleranceName[];

export interface AppliedTolerance {
  readonly name: ToleranceName;
  /** The attribute or the line that it applied to. */
  readonly subject?: string | undefined;
}

export function toleranceText({ name, subject }: AppliedTolerance): string {
  return subject === undefined ? name : `${name} (${subject})`;
}
