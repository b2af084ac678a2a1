// The rules for problems in the life of an instance: its exit, its start and its health check.
import { durationText } from "@azimuth/harness/duration.ts";
import type { InstancePeriod, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { causedExitMsMax, failedCheckMsMax, firstRequests } from "../thresholds.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import { impairedBackendOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import { causes } from "./diagnoses.ts";
import type { Diagnosis } from "./problem-kinds.ts";

/** Explains the exits of the first service among `instances` that has crashed. */
export function diagnoseCrash(evidence: ProblemEvidence, instances = evidence.record.instances): Diagnosis | undefined {
  const { record: { periods }, context: { calls, impairments } } = evidence;
  const crashed = instances.find(({ crashes }) => crashes > 0);
  if (crashed === undefined) return undefined;
  const service = serviceNameOf(crashed.name);
  const exits = periods.filter(({ instance, state }) => state === "crashed" && serviceNameOf(instance) === service);
  const dependency = impairedBackendOf(evidence) ?? (exits[0] && impairments.failedDependencyIn(exits[0]));
  const failed = dependency !== undefined ? []
    : exits.flatMap((exit) => failedBefore(evidence, exit, causedExitMsMax).slice(0, 1));
  const isExplained = dependency !== undefined || failed.length > 0;
  return {
    ...causes.crash(service, dependency),
    places: failed.length > 0 ? failed.map((call) => calls.placeOf(call)) : [{ service }], output: crashed.output,
    ...(!isExplained && {
      dependency: "part of the system",
      fix: "No call failed just before the exit. Handle the error that the instance's output shows.",
    }),
  };
}

export function diagnoseAbsence({ users: { absent: [name = ""] = [] }, record }: ProblemEvidence): Diagnosis {
  const service = serviceNameOf(name);
  const { starts = 1, output } = record.instances.find((each) => each.name === name) ?? {};
  return {
    kind: "absent-instance", subject: [service], places: [{ service }], output,
    fix: starts > 1
      ? "The new process never became healthy. Let its start succeed beside the running instances and on the data " +
        "that the old process has left. If it only needs longer, raise `service.startup`."
      : "The process kept running, but its health check never passed again. Let the state that the check reports " +
        "recover after an error, or let the process exit, so that it is replaced.",
  };
}

/** Applies if most of the requests went to a new process, which served its very first ones no better. */
export function diagnoseEarlyHealth(evidence: ProblemEvidence, bad: readonly UserRequest[]): Diagnosis | undefined {
  const { record: { periods }, context: { requests }, groups, drill } = evidence;
  const unexplained = new Set(groups.filter(({ source, cause }) =>
    source === undefined && cause !== "failed calls" && cause !== "dead instance").flatMap(({ members }) => members));
  const isAfter = (start: InstancePeriod, { instance, began }: UserRequest): boolean =>
    instance === start.instance && began >= start.ended;
  const starts = periods.filter(({ state }) => state === "killed" || state === "stopped").filter((start) =>
    isMost(requests.filter((each) => isAfter(start, each)).slice(0, firstRequests), (each) => unexplained.has(each)));
  const [first] = starts;
  if (first === undefined || !isMost(bad, (each) => starts.some((start) => isAfter(start, each)))) return undefined;
  const last = requests.findLast((each) => isAfter(first, each) && unexplained.has(each)) as UserRequest;
  const { name: service, ready } = drill.service ?? {};
  return {
    kind: "early-health", subject: [service], places: [{ service, operation: `GET ${ready ?? "/"}` }],
    detail: `${first.instance} passed its health check after its start, but its requests failed or were slow for ` +
      `${durationText(last.ended - first.ended)} more.`,
    fix: `Let ${ready === undefined ? "a health check (`--ready`)" : ready} respond with 503 until the instance has ` +
      "finished its start: create the clients, make one call with each, and load what the first request needs.",
  };
}

export function diagnoseHealthCheck(evidence: ProblemEvidence): Diagnosis {
  const { record: { periods }, context: { calls }, drill } = evidence;
  const { name: service, ready = "/" } = drill.service ?? {};
  const dependency = impairedBackendOf(evidence);
  const own = periods.filter(({ state }) => state === "unhealthy")
    .flatMap((removal) => failedBefore(evidence, removal, failedCheckMsMax).slice(-1))
    .filter((call) => calls.isBackground(call));
  return {
    kind: "health-check", subject: [service, dependency], dependency,
    places: own.length > 0 ? own.map((call) => calls.placeOf(call)) : [{ service, operation: `GET ${ready}` }],
    fix: `Let ${ready} test only the instance itself. It must neither call ${dependency ?? "DynamoDB"} nor wait ` +
      "behind requests that do.",
  };
}

function failedBefore(
  { context: { calls } }: ProblemEvidence, { instance, began }: InstancePeriod, ms: number,
): readonly ProgramCall[] {
  return calls.all.filter((call) => call.instance === instance && call.hasFailed && call.ended <= began &&
    call.ended >= began - ms).sort((one, other) => one.ended - other.ended);
}
