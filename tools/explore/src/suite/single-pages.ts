// Decides what a short or empty page shows about a call site of a test suite: that it returns one page and its cursor
// to its caller, or that it needs every page and does not ask for them. A test that expects a single page to be full
// says nothing against the application. The only evidence is the calls.
import { stackText, type CallSites } from "../calls/call-sites.ts";
import { requestIdentity, type Call } from "@azimuth/problems/calls/call.ts";
import { causeOf } from "../faults/fault-catalog.ts";
import { hasOneItem, isFiltered, isUnbounded, startsAtCursor } from "@azimuth/problems/faults/pages.ts";
import type { Injected } from "./run.ts";
import type { TestRun } from "./test-runs.ts";

export interface PageContext {
  readonly sites: CallSites;
  /** The stacks of the application through which some test asks for the next page. */
  readonly pagingSites: ReadonlySet<string>;
}

/** Returns the stacks through which a test, and not a loop of the application, asks for the next page. */
export function sitesPagedByCaller(calls: readonly Call[], sites: CallSites): ReadonlySet<string> {
  const isByCaller = (call: Call, previous: Call | undefined): boolean =>
    startsAtCursor(call) &&
    (previous === undefined || sites.testLines(call) === "" || sites.testLines(call) !== sites.testLines(previous));
  return new Set(
    [...Map.groupBy(calls, (call) => sites.siteOf(call).id).values()]
      .flatMap((own) => own.filter((call, at) => isByCaller(call, own[at - 1])))
      .map((call) => callerOf(call, sites)),
  );
}

/** One caller of a shared helper may return the cursor while another drops it. */
function callerOf(call: Call, sites: CallSites): string {
  return `${sites.siteOf(call).id} ${sites.applicationLines(call)}`;
}

export function returnsPage(context: PageContext, { kind, call, planned }: Injected, run: TestRun): boolean {
  const { sites } = context;
  const next = run.calls.find((other) => other.index > call.index && other.nameInTest.shape === call.nameInTest.shape);
  if (next !== undefined && startsAtCursor(next) && sites.testLines(next) === sites.testLines(call)) return false;
  // This page lacks no item, so the test can only have noticed its cursor.
  if (kind === "short-page" && hasOneItem(planned.call) && run.status !== "passed") return true;
  return isPagedByCaller(context, call) || ("Limit" in call.request && !isFiltered(call));
}

/** Returns whether a test has sent a cursor back through the call's stack, which shows that it returns its cursor. */
export function isPagedByCaller({ sites, pagingSites }: PageContext, call: Call): boolean {
  return pagingSites.has(callerOf(call, sites));
}

/** A test with weak assertions passes although the application never asked for the rest of the result. */
export function leavesPageUnread({ kind, call }: Injected, { calls }: TestRun): boolean {
  return causeOf(kind) === "short-page" && !calls.some((other) => other.index > call.index && startsAtCursor(other));
}

/** A read of everything that stops at its first page is wrong once the items have 1 MB, whatever the test asserts. */
export function ignoresCursor(context: PageContext, fault: Injected, run: TestRun): boolean {
  const {
    call,
    planned: { site },
  } = fault;
  if (site.frame === undefined || context.sites.isInTestFile(call) || !isUnbounded(call)) return false;
  // A loop that deletes what it reads needs no cursor.
  const startsAgain = run.calls.some((other) => other.index > call.index && stackText(other) === stackText(call));
  return !startsAgain && leavesPageUnread(fault, run) && !returnsPage(context, fault, run);
}

export function repeatsRequest({ call }: Injected, { calls }: TestRun): boolean {
  const next = calls.find(({ index }) => index > call.index);
  return next !== undefined && requestIdentity(next) === requestIdentity(call);
}

/** Whether the application reads a short page again, without its cursor, more often than in any clean run. */
export function rereadsPage(fault: Injected, run: TestRun): boolean {
  const { kind, call, planned } = fault;
  if (kind !== "short-page" || !repeatsRequest(fault, run)) return false;
  const count = ({ calls }: TestRun): number =>
    calls.filter((other) => other.nameInTest.shape === call.nameInTest.shape && !startsAtCursor(other)).length;
  return planned.test.references.every((clean) => count(run) > count(clean));
}
