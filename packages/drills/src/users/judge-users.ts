// The part of a drill's verdict that concerns the users of its service: the measurements, the assertions, and what the
// records cannot show. verdict/build-verdict.ts joins it with the part about DynamoDB calls.
import type { Drill } from "../drill.ts";
import type { LoggedFault } from "../fault-log.ts";
import type { AssertionResult } from "../verdict/assertion-result.ts";
import type { DrillTimes } from "../verdict/drill-times.ts";
import type { Tolerate } from "../verdict/tolerances.ts";
import { countedRequests, measureUsers, type ServiceRecord } from "./measure-users.ts";
import { withOutsidePeriods } from "./outside-periods.ts";
import { describeSlowDatabase } from "./slow-database.ts";
import { busyPercentMax, describeStalls, describeUnsent } from "./steady-users.ts";
import { checkUserAssertion, isUserAssertion } from "./user-assertions.ts";
import type { UsersSummary } from "./users-summary.ts";

export interface UsersInput {
  readonly drill: Drill;
  readonly record: ServiceRecord;
  readonly faults: readonly LoggedFault[];
  readonly times: DrillTimes;
  /** The number of the application's calls that the routers have recorded. */
  readonly routedCalls: number;
  /** Whether the drill ran to its end. */
  readonly isComplete: boolean;
  readonly tolerate: Tolerate;
}

export interface UsersJudgment {
  readonly summary: UsersSummary;
  readonly assertions: readonly AssertionResult[];
  /** For each fault, the users' requests that it affected through an instance or a command. */
  readonly touched: readonly number[];
  /** A clause for each thing that was not tested. Any of them prevents a pass. */
  readonly untested: readonly string[];
  /** Set if the machine was overloaded, so that a failure cannot be held against the service. */
  readonly why: string | undefined;
  readonly notes: readonly string[];
}

/** An instance that is down gets no requests, so those of this time before its fault count as affected. */
const beforeFaultMs = 2_000;

export function judgeUsers(given: UsersInput): UsersJudgment {
  const input = { ...given, ...withOutsidePeriods(given.record, given.faults) };
  const { drill, record, faults, times, isComplete, tolerate } = input;
  const users = measureUsers(record, times, { hasFaults: faults.length > 0, tolerate });
  const requests = countedRequests(record, times);
  const evidence = { users, requests, times, hasFaults: faults.length > 0 };
  const own = isComplete ? drill.assertions.filter(isUserAssertion) : [];
  const assertions = own.map((assertion) => checkUserAssertion(assertion, evidence));
  const failedKinds = own.filter((_, position) => assertions[position]?.result === "failed").map(({ kind }) => kind);
  // A slow machine loses no data.
  const dependsOnTime = failedKinds.length > 0 && !failedKinds.includes("lost");
  const stall = !dependsOnTime ? undefined
    : describeStalls(users.machine, requests) ?? describeSlowDatabase(record, faults, times);
  const unsent = failedKinds.length === 0 ? describeUnsent(requests) : undefined;
  const { busyPercent } = users.machine;
  const bypass = findBypass(input);
  return {
    summary: users, assertions,
    why: stall && `Users failed, but the machine was overloaded: ${stall}.`,
    touched: faults.map(({ spec, instances = [], began, until }) => requests.filter((request) =>
      request.began <= until && (spec.kind === "command" || spec.kind === "shift" ? request.ended >= began
        : instances.includes(request.instance ?? "") && request.ended >= began - beforeFaultMs)).length),
    untested: [...record.gaps, ...bypass.untested, ...(unsent === undefined ? [] : [unsent])],
    notes: [
      ...bypass.notes, ...describeLimits(drill, users, record),
      ...(dependsOnTime && busyPercent !== null && busyPercent >= busyPercentMax
        ? [`The machine's CPUs were ${Math.round(busyPercent)}% busy, so the machine may be the limit.`] : []),
    ],
  };
}

/** A service with a fixed endpoint reaches the cluster directly, where faults on an instance's link cannot act. */
function findBypass(
  { drill, record, faults, routedCalls }: UsersInput,
): Pick<UsersJudgment, "untested" | "notes"> {
  if (record.instances.length === 0 || record.calls.length > 0 || routedCalls === 0) return { untested: [], notes: [] };
  // An instance that has served no request had no reason to call DynamoDB, and the calls may be those of the setup.
  const hasServed = record.requests.some(({ failure }) =>
    failure === null || failure === "status" || failure === "missing value");
  if (!hasServed) return { untested: [], notes: [] };
  const reason = drill.service?.compose === undefined
    ? "the instances did not take their endpoint from AWS_ENDPOINT_URL_DYNAMODB or --env"
    : "the instances do not reach DynamoDB by a name of their Compose network";
  return {
    untested: faults.filter(({ spec, instances = [] }) => instances.length > 0 && /^(cut|delay|loss)$/.test(spec.kind))
      .map(({ fault }) => `the fault "${fault}" did not reach the DynamoDB calls, because ${reason}`),
    notes: [`The DynamoDB calls are not known by zone, because ${reason}.`],
  };
}

function describeLimits({ service }: Drill, users: UsersSummary, { periods }: ServiceRecord): readonly string[] {
  const { uncounted, zones } = users;
  const absent = periods.filter(({ state, ended }) => ended === Infinity && /^(killed|stopped|crashed)$/.test(state));
  return [
    ...(service?.url === undefined ? []
      : ["The service was already running, so no fault of a zone reached its instances."]),
    ...(uncounted.failed === 0 ? [] : [`${uncounted.failed} of ${uncounted.requests} requests failed during the ` +
      "warm-up or after the end, and are not counted."]),
    ...zones.filter(({ crashes }) => crashes > 0).map(({ name, crashes }) =>
      `${name} exited unasked ${crashes === 1 ? "once" : `${crashes} times`}.`),
    ...[...new Set(absent.map(({ instance }) => instance))]
      .map((name) => `${name} was not ready again when the drill ended.`),
  ];
}
