// Finds the problem behind a failed assertion about users, from the commonest cause among the requests that made it
// fail. Several assertions and scenarios usually lead to the same problem.
import { durationText } from "@azimuth/harness/duration.ts";
import { deadConnectionFix } from "@azimuth/problems/advice/client-settings.ts";
import { isOwnError, type UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { exampleOf } from "../users/describe-causes.ts";
import type { CauseGroup } from "../users/find-causes.ts";
import { timeoutFailures, withoutHealthyInstance } from "../users/user-assertions.ts";
import type { Cause } from "../users/users-summary.ts";
import type { AssertionResult } from "../verdict/assertion-result.ts";
import {
  diagnoseDatabaseHang, diagnoseDependencyHang, lackOfCapacity, limitMsOf, repeatsCalls,
} from "./diagnose-hang.ts";
import { diagnoseAbsence, diagnoseCrash, diagnoseEarlyHealth, diagnoseHealthCheck } from "./diagnose-instances.ts";
import { diagnoseBrokenStart, diagnoseLostState } from "./diagnose-starts.ts";
import { callerOf, impairedBackendOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import { causes } from "./diagnoses.ts";
import type { Diagnosis } from "./problem-kinds.ts";

export interface DiagnosedFailure {
  readonly diagnosis: Diagnosis;
  /** What users saw, as a sentence. */
  readonly message: string;
  readonly requests: readonly UserRequest[];
}

interface Failure {
  readonly evidence: ProblemEvidence;
  readonly assertion: AssertionResult;
  readonly requests: readonly UserRequest[];
  readonly group: CauseGroup | undefined;
}

const connectionCauses: readonly (Cause | undefined)[] = ["dead connection", "no reconnection"];
const exitCauses: readonly (Cause | undefined)[] = ["crash", "broken connection", "no healthy instance", "failover"];

export function diagnoseFailure(evidence: ProblemEvidence, assertion: AssertionResult): DiagnosedFailure {
  const groups = groupsBehind(evidence, assertion);
  if (assertion.kind === "noHealthyInstance" && groups.length === 0) return diagnoseFailingOpen(evidence);
  const requests = groups.flatMap(({ members }) => members).sort((one, other) => one.began - other.began);
  const [largest] = groups.toSorted((one, other) => other.members.length - one.members.length);
  // A retry storm is what fills a queue.
  const group = (assertion.kind !== "userTimeouts" && groups.find(({ cause }) => cause === "retry storm")) || largest;
  const failure = { evidence, assertion, requests, group };
  const diagnosis = diagnose(failure);
  return { diagnosis, message: messageOf(failure, diagnosis), requests };
}

function diagnoseFailingOpen(evidence: ProblemEvidence): DiagnosedFailure {
  const { context, record: { periods }, checkedInstances } = evidence;
  const requests = withoutHealthyInstance(context.requests, { periods, checkedInstances });
  const crash = diagnoseCrash(evidence);
  return {
    // The assertion about crashes describes a crash better, and the occurrence with more requests is shown.
    diagnosis: crash ?? diagnoseHealthCheck(evidence), requests: crash === undefined ? requests : [],
    message: `${requests.length} requests found no healthy instance. This load balancer then uses all instances, ` +
      "but Kubernetes would use none.",
  };
}

/** Returns the groups with only those requests that count against the assertion. */
function groupsBehind(
  { groups, context: { times } }: ProblemEvidence, { kind }: AssertionResult,
): readonly CauseGroup[] {
  const having = (counts: (request: UserRequest, cause: Cause) => boolean): readonly CauseGroup[] => groups
    .map((group) => ({ ...group, members: group.members.filter((request) => counts(request, group.cause)) }))
    .filter(({ members }) => members.length > 0);
  const firstOf = (...choices: readonly (readonly CauseGroup[])[]) => choices.find(({ length }) => length > 0) ?? [];
  switch (kind) {
    case "crashes":
      return having((_, cause) => cause === "crash");
    case "noHealthyInstance":
      return having(({ failure }) => failure === "no instance");
    case "userTimeouts":
      return having(({ failure, began }) =>
        timeoutFailures.includes(failure) && began >= times.faultsBegan && began < times.faultsEnded);
    case "userRecovery":
      return firstOf(having(({ began }) => began >= (times.faultsEnded + times.ended) / 2),
        having(({ began }) => began >= times.faultsEnded));
    default:
      // A dead instance fails some users of any service, so another cause comes first.
      return firstOf(having(({ failure }, cause) => cause !== "dead instance" &&
        (failure === null) === (kind === "userLatency")), groups);
  }
}

function diagnose(failure: Failure): Diagnosis {
  const { evidence, assertion: { kind }, requests, group } = failure;
  const isAbsence = kind === "userRecovery" && Boolean(evidence.users.absent?.length);
  const mayHaveCrashed = kind === "crashes" || isAbsence || exitCauses.includes(group?.cause);
  // An instance with a backlog or without its connection fails its health check as a consequence.
  const isOwnAbsence = isAbsence && group?.cause !== "retry storm" && !connectionCauses.includes(group?.cause);
  return (mayHaveCrashed ? diagnoseCrash(evidence) : undefined) ??
    (kind === "userRecovery" ? diagnoseBrokenStart(evidence, requests) : undefined) ??
    diagnoseEarlyHealth(evidence, requests) ??
    diagnoseWaiting(failure) ?? (isOwnAbsence ? diagnoseAbsence(evidence) : diagnoseCause(failure));
}

/** A fault on calls takes no capacity away, so a queue then consists of requests that wait behind those calls. */
function diagnoseWaiting(failure: Failure): Diagnosis | undefined {
  const { evidence, requests, group } = failure;
  const { cause, source } = group ?? {};
  const haveWaited = isMost(requests, (each) => each.failure === null || timeoutFailures.includes(each.failure));
  if (!haveWaited || cause === "retry storm" || connectionCauses.includes(cause)) return undefined;
  const isOnCalls = evidence.faults.every(({ spec }) => spec.kind === "answers" || spec.kind === "endpoint");
  const isUnreachable = cause === "dead dependency" || cause === "dead instance" || cause === "slow network";
  const dependency = impairedBackendOf(evidence) ?? (isUnreachable && !isOnCalls ? source?.service : undefined);
  if (dependency !== undefined) return diagnoseDependencyHang(evidence, dependency);
  if (isOnCalls && evidence.users.recoveryMs === null && repeatsCalls(evidence, requests)) {
    const detail = "The service repeated its calls during the fault, and requests still waited when it was over.";
    return { ...retryStorm(failure, evidence.drill.service?.name), detail };
  }
  return isOnCalls || cause === "slow calls" || cause === "failed calls" ? diagnoseDatabaseHang(evidence, requests)
    : undefined;
}

function diagnoseCause(failure: Failure): Diagnosis {
  const { evidence, assertion, group, requests } = failure;
  const service = group?.source?.service ?? evidence.drill.service?.name;
  const common = { subject: [service], places: [{ service }], detail: group && evidence.describe(group) };
  switch (group?.cause) {
    case "no healthy instance":
      return { ...diagnoseHealthCheck(evidence), detail: common.detail };
    case "dead connection": case "no reconnection": case "dead dependency":
      return { ...diagnoseDependency(evidence, group.cause, service ?? ""), detail: common.detail };
    case "retry storm":
      return { ...common, ...retryStorm(failure, service) };
    case "queue":
      return { ...common, ...lackOfCapacity(service) };
    case "failover":
      return { ...common, kind: "single-instance",
        fix: "Let every instance serve by itself, or shorten the time until another one takes over." };
    case "dead instance": case "slow network":
      return { ...common, kind: "slow-removal", fix: "Let the load balancer check more often or remove an instance " +
        "after fewer failures (`service.balancer`), or shift traffic away from an impaired zone." };
    case "large headers":
      return { ...common, kind: "large-headers", fix: "Send fewer or smaller cookies and headers." };
    case "failed calls": case "slow calls": case "rejected calls": case "stale reads":
      return { ...common, kind: "failed-calls", places: usualPlacesOf(failure), fix: callFixes[group.cause] };
    default:
      return assertion.kind === "userRecovery" && isMost(requests, isOwnError) ? lastingErrors(failure, service) : {
        ...common, kind: "unexplained", subject: [service, assertion.kind], fix: "No DynamoDB call and no listed " +
          "service explains it. Read the instances' output in the scenario's report for the time of these requests.",
      };
  }
}

const callFixes = {
  "failed calls": "Let the SDK retry these calls with backoff, or serve the request without them.",
  "slow calls": "These calls were slow, but none outlasted its user. Make fewer of them in turn, or lower the rate.",
  "rejected calls": "Handle that error. If the retry of an applied write causes it, make the write idempotent.",
  "stale reads": "Set `ConsistentRead` to true for what was just written, or use the result of the write itself.",
} as const;

function retryStorm(failure: Failure, service: string | undefined): Diagnosis {
  return {
    kind: "retry-storm", subject: [service], places: usualPlacesOf(failure),
    fix: "The service starts work again while earlier attempts still wait. Leave retries to the SDK, or cancel an " +
      "attempt before the next begins.",
  };
}

function lastingErrors(failure: Failure, service: string | undefined): Diagnosis {
  const { evidence: { context: { calls } }, requests } = failure;
  const skipsCalls = isMost(requests, (each) => calls.callsOf(each).length < calls.usualCallsOf(each).length);
  return diagnoseLostState(failure.evidence, requests) ?? {
    ...causes.lastingErrors(service), places: usualPlacesOf(failure),
    detail: `${exampleOf(requests)}, ${skipsCalls ? "without its usual DynamoDB calls" : "although no call failed"}.`,
  };
}

function diagnoseDependency(evidence: ProblemEvidence, cause: Cause, dependency: string): Diagnosis {
  const { service, client } = callerOf(evidence, dependency);
  const common =
    { dependency, subject: [service, dependency], places: [{ service, operation: `calls to ${dependency}` }] };
  if (cause === "dead connection") {
    return { ...common, kind: "dead-connection", fix: deadConnectionFix({ dependency, client }, limitMsOf(evidence)) };
  }
  if (cause === "no reconnection") {
    return { ...common, kind: "no-reconnection", fix: `Open a new connection to ${dependency} after a connection ` +
      "error, or use a pool that replaces broken connections." };
  }
  const { protocol, failoverMs, zones, isRegional } =
    evidence.drill.service?.backends?.find(({ name }) => name === dependency) ?? {};
  const redundancy = protocol !== "tcp" ? (zones?.length === 1 ? " Otherwise run it in more `zones`." : "")
    : failoverMs !== undefined || isRegional ? ""
    : " Otherwise give it a standby, and state its `failover` time in the drill.";
  return { ...common, kind: "essential-dependency",
    fix: `Catch the errors of ${dependency}, and serve without it if you can.${redundancy}` };
}

function usualPlacesOf({ evidence: { context: { calls } }, requests }: Failure): Diagnosis["places"] {
  return [...new Set(requests.flatMap((each) => calls.usualCallsOf(each).slice(0, 1)))]
    .map((call) => calls.placeOf(call));
}

function messageOf(failure: Failure, diagnosis: Diagnosis): string {
  const { evidence: { users, context: { times } }, assertion, requests } = failure;
  const { kind, name, actual } = assertion;
  const isAbsence = diagnosis.kind === "absent-instance" || (diagnosis.kind === "broken-start" && users.absent?.[0]);
  if (kind === "crashes" || isAbsence) return `${actual}.`;
  if (kind === "userTimeouts") return `${requests.length} requests got no response in time.`;
  if (kind === "noHealthyInstance") return `${requests.length} requests found no healthy instance.`;
  return kind !== "userRecovery" ? `The service missed the limit "${name}": ${actual}.`
    : `Users had not recovered ${durationText(users.recoveryMs ?? times.ended - times.faultsEnded)} after the fault.`;
}
