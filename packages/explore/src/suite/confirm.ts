// Turns a suspect test into a finding, or clears it. The failure must recur with at most two faults, and must not occur
// in a control run, which has the same tests and only the delay that those faults caused.
import { sleep } from "@azimuth/harness/sleep.ts";
import type { ToleranceName } from "../compare/tolerances.ts";
import { expiringItems } from "../faults/expiry.ts";
import type { FaultDefinition } from "../faults/fault.ts";
import { shortLastPage } from "../faults/pages.ts";
import { compareData, compareTest, type CompareContext, type TestComparison } from "./compare.ts";
import type { SuiteFault } from "./plan.ts";
import { scopes, type Scope } from "./record.ts";
import { injectedFaults, type Injected, type RunRequest, type SuiteRun } from "./run.ts";
import { shrink } from "./shrink.ts";
import { repeatsRequest, rereadsPage } from "./single-pages.ts";

export interface ConfirmContext extends CompareContext {
  readonly scope: Scope;
  run(request: RunRequest): Promise<SuiteRun>;
}

export type Confirmation =
  /** The comparison has only the faults that are needed. It is a finding if its decision is still "suspect". */
  | { readonly outcome: "reduced"; readonly comparison: TestComparison }
  | { readonly outcome: "cleared"; readonly tolerance?: ToleranceName }
  /** The test passes only if more of the suite runs. */
  | { readonly outcome: "widened"; readonly scope: Scope }
  /** The test fails without a fault. */
  | { readonly outcome: "unreliable" };

const faultsMax = 2;
const delayMsMax = 5_000;

export async function confirm(context: ConfirmContext, suspect: TestComparison): Promise<Confirmation> {
  const { test } = suspect;
  const request = (faults: readonly SuiteFault[]): RunRequest =>
    ({ tests: [...faults.map((fault) => fault.test), test], scope: context.scope, faults });
  const all = suspect.faults.map(({ planned }) => planned);
  if (all.at(-1)?.kind === "early-expiry") {
    const { tests } = await context.run({ ...request(all.slice(-1)), inject: (fault) => expiringItems(fault, true) });
    const needsItem = tests.get(test.id)?.status === "failed";
    return needsItem ? await control(context, request([]), suspect) ?? { outcome: "reduced", comparison: suspect }
      : { outcome: "cleared" };
  }
  let failed: SuiteRun | undefined;
  const needed = await shrink(all, mostLikely(suspect.faults).planned, async (subset) => {
    const run = await context.run(request(subset));
    const result = compareTest(context, test, run, injectedFaults(subset, run))?.decision.result;
    const fails = result === undefined ? run.tests.get(test.id)?.status !== "passed" : result !== "passed";
    if (fails) failed = run;
    return fails;
  });
  if (needed === undefined || failed === undefined) return { outcome: "cleared", tolerance: "not-repeated" };
  if (needed.length > faultsMax) return { outcome: "cleared", tolerance: "many-faults" };
  const faults = injectedFaults(needed, failed);
  const doubt = await control(context, { ...request(needed), inject: delaying(faults) }, suspect);
  const own = doubt === undefined ? failed.tests.get(test.id) : undefined;
  const repeated = own?.status === "passed" ? faults.filter((fault) => rereadsPage(fault, own)) : [];
  for (const { planned } of repeated) if (await isPolling(context, planned)) context.pollingReads.add(planned.call);
  // The control run is a further reference, which may have shown that a value is random.
  const comparison = compareTest(context, test, failed, faults);
  return doubt ?? (comparison ? { outcome: "reduced", comparison } : { outcome: "cleared", tolerance: "not-repeated" });
}

/** The likely cause is a rejected retry or a partial batch, and otherwise the last fault before the test ended. */
export function mostLikely(faults: readonly Injected[]): Injected {
  const last = faults.at(-1) as Injected;
  return faults.filter(({ planned }) => planned.test === last.planned.test).find(({ kind, call }) =>
    kind === "partial-batch" || (kind === "lost-response" && call.attempts.at(-1) !== "ok")) ?? last;
}

/** Returns undefined if the test passes in the control run. */
export async function control(
  context: ConfirmContext, request: RunRequest, { test }: Pick<TestComparison, "test">,
): Promise<Confirmation | undefined> {
  for (const scope of scopes.slice(scopes.indexOf(context.scope))) {
    const run = (await context.run({ ...request, scope })).tests.get(test.id);
    if (run?.status !== "passed") continue;
    if (scope !== context.scope) return { outcome: "widened", scope };
    // The data may depend on which tests ran before. Masking it would hide a real difference.
    if (scope === "test" && compareData(context, test, run).items.length > 0) continue;
    test.references.push(run);
    return undefined;
  }
  return { outcome: "unreliable" };
}

/**
 * Two kinds of loop repeat a read after a short page: one waits for more items, and one fails to send the cursor. Only
 * the first also repeats it if that page has no cursor. A run that shows neither must not lead to a finding.
 */
async function isPolling(context: ConfirmContext, fault: SuiteFault): Promise<boolean> {
  const run = await context.run({ tests: [fault.test], scope: context.scope, faults: [fault], inject: shortLastPage });
  const [[injected], own] = [injectedFaults([fault], run), run.tests.get(fault.test.id)];
  return injected === undefined || own === undefined || repeatsRequest(injected, own);
}

function delaying(faults: readonly Injected[]): FaultDefinition["inject"] {
  const delays = faults.filter(({ kind }) => kind !== "hold").map(({ call }) => call.ended - call.began);
  return ({ isTarget, clock }) => async (call, next) => {
    const reply = await next();
    if (isTarget(call)) await sleep(clock, Math.min(delayMsMax, Math.max(0, ...delays)));
    return reply;
  };
}
