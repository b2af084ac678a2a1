// What the scenario `calls` sends, and what it records of one request with its repetitions.
import type { Change } from "@azimuth/harness/data/database.ts";
import { canonical } from "@azimuth/harness/data/item.ts";
import type { Call } from "@azimuth/problems/calls/call.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { outcomeText, type HttpOutcome } from "@azimuth/zonal-service/traffic/exchange.ts";
import type { Values } from "@azimuth/zonal-service/traffic/placeholders.ts";
import { hasGraphqlErrors, hasJsonRpcError } from "@azimuth/zonal-service/traffic/responses.ts";
import type { SendOptions } from "@azimuth/zonal-service/traffic/session.ts";

/** One request of the traffic, or its `verify`. */
export interface Step {
  readonly route: string;
  /** The words for it in a report. They differ from the route for a verification. */
  readonly label: string;
  readonly isRead: boolean;
  /** Whether the traffic states its status or its redirect. */
  readonly hasExpectedStatus: boolean;
  /** Whether the traffic states with `contains` what a success is. Histories up to 0.6 lack it. */
  readonly hasExpectedContent?: boolean | undefined;
  /** Whether it posts a form, and nothing in the traffic tells an accepted one from a rejected one. */
  readonly isUncheckedForm?: boolean;
  /** Whether it is a step of a journey, whose user keeps values and cookies for the next. */
  readonly isInJourney: boolean;
  /** The instances that can get it. */
  readonly instances: readonly string[];
  /** The steps that a user must send before it. */
  readonly earlier: readonly Step[];
  /** The placeholders that it uses, those with fresh values that no earlier step uses, and those that it saves. */
  readonly neededNames: readonly string[];
  readonly ownNames: readonly string[];
  readonly savedNames: readonly string[];
  verification?: Step | undefined;
  /** Begins with fresh values. */
  begin(): Visit;
}

/** One user's way to a step. A step that is sent again has the same values. */
export interface Visit {
  /** Goes on to the step, and returns the placeholder for each of the user's values so far. */
  reach(step: Step): Promise<ReadonlyMap<string, string>>;
  send(step: Step, options: SendOptions & { readonly mayLogIn: boolean }): Promise<Answer>;
  values(): Values;
  /**
   * Prepares any step as a request that leaves the user unchanged. The `varied` names get their values from `source`,
   * or else new ones.
   */
  copy(
    step: Step,
    varied: readonly string[],
    source?: Values,
  ): {
    readonly placeholders: ReadonlyMap<string, string>;
    readonly send: (options: SendOptions) => Promise<Answer>;
  };
}

/** How two different requests were sent for comparison: in turn, or at once but at two instances. */
export type Order = "rival first" | "rival last" | "two instances";

const rivalPrefix = "{other ";

export function rivalPlaceholder(placeholder: string): string {
  return placeholder.replace("{", rivalPrefix);
}

export function isRivalPlaceholder(placeholder: string): boolean {
  return placeholder.startsWith(rivalPrefix);
}

export function ownPlaceholder(placeholder: string): string {
  return placeholder.replace(rivalPrefix, "{");
}

export interface Answer
  extends
    Pick<UserRequest, "began" | "ended" | "instance" | "status" | "failure" | "isIdempotent" | "returned">,
    Pick<UserRequest, "lacksRedirect" | "idempotencyHeader">,
    Pick<HttpOutcome, "headers" | "body" | "isCut"> {
  /** The masked start of the body of a failure. Histories lack it. */
  readonly excerpt?: string | undefined;
  /** Whether it unexpectedly asks the user to log in. */
  readonly isLoggedOut?: boolean;
}

export interface Sample {
  /** Its start and its first response, by the monotonic clock like the times of its calls. */
  readonly began: number;
  readonly responded: number;
  /** The first attempt, and the user's repetitions. */
  readonly attempts: readonly [Answer, ...Answer[]];
  /** The last attempt of the other request of a race. */
  readonly rival?: Answer | undefined;
  readonly order?: Order | undefined;
  readonly verification?: Answer | undefined;
  /** The request's own calls, and those among them that had ended before its first response. */
  readonly calls: readonly SeenCall[];
  readonly awaited: readonly SeenCall[];
  /** The user's values before the request, and their placeholders. */
  readonly values: readonly string[];
  readonly placeholders: ReadonlyMap<string, string>;
  /** The instance that exited, with its output. */
  readonly crash?: { readonly name: string; readonly output: string } | undefined;
  /** Whether the first attempt got no response in a time that this machine's speed does not explain. */
  readonly hasHung?: boolean;
}

export function lastOf({ attempts }: Pick<Sample, "attempts">): Answer {
  return attempts.at(-1) as Answer;
}

export function answerText(answer: Answer): string {
  const { failure, status, body, lacksRedirect } = answer;
  if (failure === "missing value") return `HTTP ${status} without a value that a later request needs`;
  if (failure !== "wrong content" || lacksRedirect) return outcomeText(answer);
  return `HTTP ${status} ${hasErrors(body) ? "with errors in its body" : "without the expected content"}`;
}

function hasErrors(body: string): boolean {
  return hasGraphqlErrors(body) || hasJsonRpcError(body);
}

export function cleanFailureText(answer: Answer): string {
  const quote = answer.failure === "status" && answer.excerpt ? ` (${answer.excerpt})` : "";
  return `got ${answerText(answer)} without a fault${quote}`;
}

export function isAcknowledged({ failure, status }: Answer): boolean {
  return failure === null && status < 400;
}

/** Whether the response reports no error, but lacks a text or a value that the step expects. */
export function lacksOnlyContent({ failure, body, lacksRedirect }: Answer): boolean {
  return (failure === "missing value" || failure === "wrong content") && !lacksRedirect && !hasErrors(body);
}

/** Whether the response blames the request, so that no client tries again. */
export function isRefusal({ status }: Answer): boolean {
  return status >= 400 && status < 500 && !temporaryStatuses.includes(status);
}

export function writesOf({ calls }: Pick<Sample, "calls">): readonly SeenCall[] {
  return calls.filter(({ call }) => call.access === "write");
}

export function carries({ call }: SeenCall, values: readonly string[]): boolean {
  const text = JSON.stringify(call.request);
  return values.some((value) => text.includes(value));
}

export function itemIdOf({ table, key }: Pick<Change, "table" | "key">): string {
  return `${table.name} ${canonical(key)}`;
}

export interface SeenCall {
  readonly call: Call;
  readonly instance: string;
  /** Its User-Agent. */
  readonly client: string;
  /** Its shape and its stack, which the calls of one path through the code share. */
  readonly signature: string;
  /** The changes of all its attempts, and the number of attempts that the cluster has executed. */
  readonly changes: Change[];
  executed: number;
  hasUnknownChanges?: true;
  hasFault?: true;
  /** Whether the second of two different requests has made it. */
  isRival?: true;
  /** Whether an attempt failed, or its SDK gave it up, for a reason other than a fault. */
  hasOtherFailure?: true;
}

export function keysOf({ call }: SeenCall): string {
  return (
    call.items
      ?.map(({ table, key }) => `${table} ${canonical(key)}`)
      .sort()
      .join() ?? ""
  );
}

export function callText({ call: { operation, tableNames } }: SeenCall): string {
  return `${operation} on ${tableNames.toSorted().join(", ")}`;
}

/** These statuses tell a client that another attempt may succeed. */
export const temporaryStatuses: readonly number[] = [408, 409, 412, 423, 424, 425, 429, 499];
