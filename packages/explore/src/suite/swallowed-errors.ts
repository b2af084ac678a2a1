// Collects the evidence of whether the application passed an error on to its test, or hid it.
import { partsOf } from "@azimuth/harness/data/request-parts.ts";
import type { CallSites } from "../calls/call-sites.ts";
import { isItemCall, lastOutcome, mayShareItem, type Call } from "../calls/call.ts";
import { firstCondition } from "../faults/failed-calls.ts";
import { errorFacts, type Observation } from "../judge/observation.ts";
import type { Injected } from "./run.ts";
import { wholeSuite, type TestRun } from "./test-runs.ts";

export function swallowedErrorFacts(faults: readonly Injected[], run: TestRun, sites: CallSites) {
  const { call, planned } = faults.at(-1) as Injected;
  const isWrite = call.access === "write";
  // The first call from another line of the test shows that the application has returned.
  const later = run.calls.filter((other) => other.index > call.index && isItemCall(other) &&
    sites.testLines(other) !== sites.testLines(call) && sites.testLines(call) !== "");
  const [next] = later;
  const replaces = (other: Call, item: NonNullable<Call["items"]>[number]): boolean =>
    /^(Put|Delete)Item$/.test(other.operation) && other.response !== undefined &&
    mayShareItem(other, { ...call, items: [item] });
  // Without results the message is the whole output, in which the application may have logged the error.
  const failures = run.id === wholeSuite && run.name === "" ? [] : [run];
  const facts = errorFacts(faults, { calls: run.calls, clean: planned.test.calls, failures });
  const [status, usual] = [call, planned.call].map(serviceStatusOf) as [number, number];
  return {
    ...facts, showsError: facts.showsError === undefined ? undefined : facts.showsError || status >= 500,
    acknowledgesWrite: isWrite && status === usual && status >= 200 && status < 300,
    readsWriteBack: isWrite && next?.access === "read" && sites.isByTest(next) && mayShareItem(next, call),
    hasCondition: isWrite && firstCondition(call) >= 0,
    mayDiscardErrors: call.origin.frames.some(({ file }) => file.endsWith(".go")),
    replacesWrite: isWrite && call.items?.every((item) => later.some((other) => replaces(other, item))) === true,
  } satisfies Partial<Observation>;
}

/** Whether the retry of an applied write failed its condition, and the application cannot have learnt why. */
export function hasUncheckedRejection({ kind, call }: Injected, { calls }: TestRun, sites: CallSites): boolean {
  const isRejected = kind === "lost-response" && call.response !== undefined && lastOutcome(call) === "rejected";
  const asksForItem = partsOf(call.operation, call.request)
    .some(({ members }) => members["ReturnValuesOnConditionCheckFailure"] === "ALL_OLD");
  const next = calls.find((other) => other.index > call.index && isItemCall(other));
  const readsItem = next?.access === "read" && !sites.isByTest(next) && mayShareItem(next, call) &&
    sites.testLines(next) === sites.testLines(call);
  return isRejected && !asksForItem && !readsItem;
}

/** Returns the status with which the user's service responded to the request that made the call, or NaN. */
function serviceStatusOf({ origin }: Call): number {
  const reply = origin.serviceRequest?.reply;
  return typeof reply === "object" ? reply.status : NaN;
}
