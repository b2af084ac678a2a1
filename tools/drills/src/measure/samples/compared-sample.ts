// Compares one sample of the scenario `calls` that had a fault with samples without one. The rules get the result.
// Nothing in it depends on a duration.
import { lastOutcome } from "@azimuth/problems/calls/call.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { FaultTrial } from "../../evidence/samples/calls-history.ts";
import { isAcknowledged, lastOf, type Answer, type Sample, type SeenCall } from "../../evidence/samples/sample.ts";
import type { Difference } from "../routes/differences.ts";
import { compareItems, type ItemComparison } from "./compare-items.ts";
import { compareOrders, type OrderComparison } from "./compare-orders.ts";
import { compareResponses } from "./compare-responses.ts";

export interface ComparedSample extends Omit<FaultTrial, "followUp"> {
  /** For example "POST /orders". */
  readonly route: string;
  /** The name of the service that got the request; undefined if the drill has only one. */
  readonly service: string | undefined;
  /** How long users wait for a response. */
  readonly timeoutMs: number;
  /** The first call that had the fault. */
  readonly faulty: SeenCall;
  /** Whether the fault is a successful response that DynamoDB may give at any time, such as a short page. */
  readonly isLegalResponse: boolean;
  /** The response to the attempt with the fault, and that to the user's last attempt. */
  readonly first: Answer;
  readonly last: Answer;
  /** Whether the first attempt failed, so that the user has sent the request again, without a fault. */
  readonly isRepeated: boolean;
  /** Present if the request has changed other data than usual. */
  readonly items: ItemComparison | undefined;
  /** Present if a race with a `rival` has ended like neither order. */
  readonly orders: OrderComparison | undefined;
  /** The differences of the last response, if that is a success. */
  readonly differences: readonly Difference[];
}

/** Returns undefined if the fault met no call. */
export function compareSample(trial: FaultTrial, timeoutMs: number): ComparedSample | undefined {
  const { step, sample, references, fault, rival } = trial;
  const faulty = sample.calls.find(({ hasFault }) => hasFault);
  if (faulty === undefined) return undefined;
  const [[first], last] = [sample.attempts, lastOf(sample)];
  const hasSucceeded = last.failure === null && last.status < 500;
  const isLegalResponse = fault === "stale-read" || fault === "short-page" || fault === "partial-batch";
  const orders = rival === undefined || rival.kind === "user" ? undefined : compareOrders(trial);
  return {
    ...trial,
    route: step.route,
    service: serviceNameOf(first.instance ?? ""),
    timeoutMs,
    faulty,
    first,
    last,
    isLegalResponse,
    isRepeated: sample.attempts.length > 1,
    orders,
    items: rival ? orders?.items : compareItems(references, sample),
    differences: hasSucceeded && !rival ? compareResponses(references, sample, { isLegalResponse }) : [],
  };
}

/** Returns the differences of the response to the attempt with the fault. */
export function firstDifferencesOf({ references, sample, first }: ComparedSample): readonly Difference[] {
  return compareResponses(references, { ...sample, attempts: [first] });
}

/** Whether the request got no response although its instance kept running. */
export function isUnanswered({ sample }: ComparedSample): boolean {
  return sample.hasHung === true && sample.crash === undefined;
}

/** Whether the program itself, and not its SDK, has repeated the call with the fault. */
export function hasRepeatedCall({ sample }: ComparedSample): boolean {
  return sample.calls.filter(({ hasFault }) => hasFault).length > 1;
}

/** Whether the call with the fault has failed for the program, after the SDK's retries. */
export function hasFailedCall({ faulty }: ComparedSample): boolean {
  const outcome = lastOutcome(faulty.call);
  return outcome === "error" || outcome === "lost";
}

/** Returns how many of the two requests of a race were acknowledged, and how many are if they come in turn. */
export function countSuccesses({ sample, references }: ComparedSample): Readonly<Record<"found" | "usual", number>> {
  const countOf = (own: Sample): number =>
    [lastOf(own), own.rival].filter((each) => each !== undefined && isAcknowledged(each)).length;
  return { found: countOf(sample), usual: Math.max(...references.map(countOf)) };
}

/** Returns the items of a race if an amount in them is wrong, and no refused request explains that. */
export function raceDamageOf(compared: ComparedSample): ItemComparison | undefined {
  const { found, usual } = countSuccesses(compared);
  return compared.items?.isInAmount === true && found >= usual ? compared.items : undefined;
}

/** Returns whether a list of the response has more rows than usual, and nothing is missing. */
export function hasSurplusRows({ differences }: ComparedSample): boolean {
  return (
    differences.some(({ kind, isUsuallyList }) => kind === "value" && isUsuallyList) &&
    differences.every(({ kind }) => kind !== "loss")
  );
}
