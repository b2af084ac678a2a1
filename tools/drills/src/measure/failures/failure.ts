// Collects what the rules need to explain a failed assertion about users: the requests that made it fail, their
// commonest cause, and what they waited for.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import type { Place } from "@azimuth/problems/problem.ts";
import { isOwnError, type UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { AssertionResult } from "../../evidence/assertion-result.ts";
import { timeoutFailures, withoutHealthyInstance, type CauseGroup } from "../users/find-causes.ts";
import type { Cause } from "../users/users-summary.ts";
import { impairedBackendOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import { measureWaits, type RequestWaits } from "./waits.ts";

export interface Failure {
  readonly evidence: ProblemEvidence;
  readonly assertion: AssertionResult;
  /** The requests that count against the assertion, and their commonest cause. */
  readonly requests: readonly UserRequest[];
  readonly cause: Cause | undefined;
  /** What the evidence shows about that cause, as sentences. */
  readonly detail: string | undefined;
  /** The service in which the failures began. */
  readonly service: string | undefined;
  /** Whether no instance was healthy, and the load balancer therefore used all. */
  readonly isFailingOpen: boolean;
  /** Whether the recovery has failed with an instance still absent. */
  readonly lacksInstance: boolean;
  /** Whether all faults acted on DynamoDB calls, and so took no capacity away. */
  readonly hasOnlyCallFaults: boolean;
  /** One of these is present if most requests waited for another program, or may have waited for DynamoDB. */
  readonly awaitedDependency?: string;
  readonly waits?: RequestWaits;
}

export function measureFailure(evidence: ProblemEvidence, assertion: AssertionResult): Failure {
  const {
    context,
    record: { periods },
    checkedInstances,
    drill,
    users,
    faults,
  } = evidence;
  const groups = groupsBehind(evidence, assertion);
  const isFailingOpen = assertion.kind === "noHealthyInstance" && groups.length === 0;
  const requests = isFailingOpen
    ? withoutHealthyInstance(context.requests, { periods, checkedInstances })
    : groups.flatMap(({ members }) => members).sort((one, other) => one.began - other.began);
  const [largest] = groups.toSorted((one, other) => other.members.length - one.members.length);
  // A retry storm is what fills a queue.
  const storm = assertion.kind === "userTimeouts" ? undefined : groups.find(({ cause }) => cause === "retry storm");
  const group = storm ?? largest;
  const failure: Failure = {
    evidence,
    assertion,
    requests,
    isFailingOpen,
    cause: group?.cause,
    detail: group && evidence.describe(group),
    service: group?.source?.service ?? drill.service?.name,
    lacksInstance: assertion.kind === "userRecovery" && Boolean(users.absent?.length),
    hasOnlyCallFaults: faults.every(({ spec }) => isResponseFault(spec)),
  };
  return group === undefined ? failure : { ...failure, ...findAwaited(failure, group) };
}

/** Whether a backlog or a lost connection explains both the waiting and an instance's failed health check. */
export function isStormOrLostConnection({ cause }: Failure): boolean {
  return cause === "retry storm" || cause === "dead connection" || cause === "no reconnection";
}

/** Whether the instances kept responding with errors of their own after the faults. */
export function hasLastingErrors({ assertion, requests }: Failure): boolean {
  return assertion.kind === "userRecovery" && isMost(requests, isOwnError);
}

/** Returns the place of the first usual call of each route that has failed. */
export function usualPlacesOf({
  evidence: {
    context: { calls },
  },
  requests,
}: Failure): readonly Place[] {
  return [...new Set(requests.flatMap((each) => calls.usualCallsOf(each).slice(0, 1)))].map((call) =>
    calls.placeOf(call),
  );
}

function findAwaited(failure: Failure, { cause, source }: CauseGroup): Pick<Failure, "awaitedDependency" | "waits"> {
  const { evidence, requests, hasOnlyCallFaults } = failure;
  const haveWaited = isMost(requests, (each) => each.failure === null || timeoutFailures.includes(each.failure));
  if (!haveWaited || isStormOrLostConnection(failure)) return {};
  const isUnreachable = cause === "dead dependency" || cause === "dead instance" || cause === "slow network";
  const unreachable = isUnreachable && !hasOnlyCallFaults ? source?.service : undefined;
  const awaitedDependency = impairedBackendOf(evidence) ?? unreachable;
  if (awaitedDependency !== undefined) return { awaitedDependency };
  // With faults only on calls, a queue consists of requests that wait behind those calls.
  const mayAwaitCalls = hasOnlyCallFaults || cause === "slow calls" || cause === "failed calls";
  return mayAwaitCalls ? { waits: measureWaits(evidence, requests) } : {};
}

/** Returns the groups with only those requests that count against the assertion. */
function groupsBehind(
  { groups, context: { times } }: ProblemEvidence,
  { kind }: AssertionResult,
): readonly CauseGroup[] {
  const having = (counts: (request: UserRequest, cause: Cause) => boolean): readonly CauseGroup[] =>
    groups
      .map((group) => ({ ...group, members: group.members.filter((request) => counts(request, group.cause)) }))
      .filter(({ members }) => members.length > 0);
  const firstOf = (...choices: readonly (readonly CauseGroup[])[]) => choices.find(({ length }) => length > 0) ?? [];
  switch (kind) {
    case "crashes":
      return having((_, cause) => cause === "crash");
    case "noHealthyInstance":
      return having(({ failure }) => failure === "no instance");
    case "userTimeouts":
      return having(
        ({ failure, began }) =>
          timeoutFailures.includes(failure) && began >= times.faultsBegan && began < times.faultsEnded,
      );
    case "userRecovery":
      return firstOf(
        having(({ began }) => began >= (times.faultsEnded + times.ended) / 2),
        having(({ began }) => began >= times.faultsEnded),
      );
    default:
      // A dead instance fails some users of any service, so another cause comes first.
      return firstOf(
        having(({ failure }, cause) => cause !== "dead instance" && (failure === null) === (kind === "userLatency")),
        groups,
      );
  }
}
