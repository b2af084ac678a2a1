// Stage 6, report: describes a confirmed failure of a test as a finding at its call site.
import { digest } from "@azimuth/harness/data/item.ts";
import { anchorOf, type CallSites } from "../calls/call-sites.ts";
import { lastOutcome, type Frame } from "@azimuth/problems/calls/call.ts";
import type { ExploreFinding, ExploreSymptom } from "../explore-types.ts";
import { causeOf, faultCatalog } from "../faults/fault-catalog.ts";
import type { Problem } from "../search/evaluation.ts";
import { describeFinding, effectKey } from "../search/finding.ts";
import { unnoticedText } from "../search/findings.ts";
import type { TestComparison } from "./compare.ts";
import type { Injected } from "./run.ts";
import { leavesPageUnread, rereadsPage } from "./single-pages.ts";

export interface DescribeContext {
  readonly sites: CallSites;
  /** Returns no lines if the file cannot be read. They only give a finding its key. */
  sourceLines(file: string): readonly string[];
  isAccepted(key: string): boolean;
}

const effectByRule: Readonly<Record<string, string>> = {
  "hidden-write-error": "A write fails, and its error does not reach the test.",
  "conflict-as-refusal": "A conflict with another transaction gets the same answer as a false condition.",
};

const cursorFix = "If the function returns the cursor to its caller, add a test that sends it back.";
const resultFix = "If the application reports the failure in its result, make the test check that result.";

export function describeTestFinding(
  context: DescribeContext,
  comparison: TestComparison,
  symptom: ExploreSymptom,
): ExploreFinding {
  const { test, run, faults, items, decision } = comparison;
  const last = faults.at(-1) as Injected;
  const result = symptom === "hang" ? "violation" : "difference";
  const omitsWrite =
    last.kind === "stale-read" &&
    symptom !== "hang" &&
    !run.writes.some(({ call }) => call.index > last.call.index && !context.sites.isByTest(call));
  const effect = rereadsPage(last, run)
    ? "The same page is read again, because its cursor is not sent."
    : omitsWrite
      ? "After a stale read the application omits a write, and goes on."
      : (effectByRule[decision.rule ?? ""] ?? effectText(last, symptom, leavesPageUnread(last, run)));
  const summary = `${effect}${run.status === "passed" ? unnoticedText : ""}`;
  const problem: Problem = { result, symptom, summary, items: symptom === "output-differs" ? [] : items };
  const targets = faults.map(({ kind, planned }) => ({ kind, target: planned.call.nameInTest }));
  const plan = { faults: targets, isSerial: false };
  // Without an adapter the message is the output of the whole suite, most of which a clean run has too.
  const usual = new Set(test.message.split("\n").map(withoutDigits));
  const unusual = run.message.split("\n").filter((line) => test.id !== "" || !usual.has(withoutDigits(line)));
  const execution = { calls: run.calls, output: run.status === "passed" ? "" : unusual.join("\n") };
  const { frame, id } = last.planned.site;
  const keyAt = (place: Frame | undefined, seen = symptom): string => {
    const anchor = place ? anchorOf(place, context.sourceLines(place.file)) : id;
    return digest(JSON.stringify([anchor, last.call.operation, causeOf(last.kind), seen]), 10);
  };
  // Whoever has accepted the damage that an ignored cursor does has accepted the ignored cursor too.
  const symptoms =
    decision.rule === "ignored-cursor" ? ([symptom, "command-failed", "data-differs"] as const) : [symptom];
  // Which frame is the call site depends on the tests that run. A search of one fault at a time has other keys.
  const keys = [
    ...[frame, ...context.sites.applicationFrames(last.call)].flatMap((at) => symptoms.map((seen) => keyAt(at, seen))),
    ...(["name", "schema"] as const).map((naming) =>
      effectKey(
        faults,
        run.status === "passed" ? problem : { ...problem, symptom: "command-failed", items: [] },
        naming,
      ),
    ),
  ];
  const finding = describeFinding(plan, { execution, faults }, problem, { naming: "schema", sites: context.sites });
  const mayReturnCursor = last.kind === "short-page" && leavesPageUnread(last, run) && !rereadsPage(last, run);
  const mayReturnFailure = decision.rule === "hidden-write-error" || (omitsWrite && run.status === "failed");
  return {
    ...finding,
    fix: [finding.fix, mayReturnCursor && cursorFix, mayReturnFailure && resultFix].filter(Boolean).join(" "),
    key: keyAt(frame),
    isAccepted: result === "difference" && keys.some(context.isAccepted),
    tests: [test.id || run.name].filter((name) => name !== ""),
  };
}

function withoutDigits(line: string): string {
  return line.replaceAll(/\d/g, "");
}

function effectText({ kind, call }: Injected, symptom: ExploreSymptom, isPageUnread: boolean): string {
  if (symptom === "hang") return "The test never ends.";
  if (symptom === "not-recoverable") {
    return `${kind === "kill" ? "A crash after" : "An error at"} this write leaves the work half done.`;
  }
  const isData = symptom === "data-differs";
  switch (causeOf(kind)) {
    case "partial-batch":
      return isData ? "Unprocessed items are dropped." : "A partial batch gives another result.";
    case "short-page":
      if (symptom === "output-differs") return "Only the first page is read, which ends at 1 MB.";
      if (isPageUnread) return `The next page is never read, so the ${isData ? "data" : "result"} is incomplete.`;
      return `The ${isData ? "data" : "result"} changes when the items arrive in several pages.`;
    case "lost-response":
      if (isData) return "A retried write leaves other data than a single one.";
      return lastOutcome(call) === "ok"
        ? "A retried write gives another result than a single one."
        : "A write that was applied is reported as a failure.";
    case "stale-read":
      return "A stale read changes what the application writes.";
    case "early-expiry":
    case "expired-item":
      return "An expired item is used as if it were valid.";
    case "hold":
      return "Concurrent calls in another order give a wrong result.";
    default:
      if (faultCatalog[kind].visibility !== "error") {
        return `A legal response leads to ${isData ? "other data" : "a failure"}.`;
      }
      return isData ? "A failed call leaves other data." : "The test fails although the failed call was retried.";
  }
}
