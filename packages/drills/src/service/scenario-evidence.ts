// Tells whether a scenario of `azimuth drill all` brought about the situation that it is meant to test. Its fault may
// affect many calls without doing so, as when only the responses of reads are lost.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { backendNamesOf } from "@azimuth/zonal-service/programs.ts";
import type { Drill, StepFault } from "../drill.ts";
import { injectedEffect } from "../legacy-names.ts";
import { findUntestedStart } from "../starts/judge-starts.ts";
import { aftermathMs, staleMsMax, waitedShareMin } from "../thresholds.ts";
import { wasResponseLost } from "../traffic/injected-effects.ts";
import { writing } from "../traffic/traffic.ts";
import { overlaps } from "../users/checks/impairments.ts";
import { wasIdle } from "../users/idle-links.ts";
import type { ServiceRecord } from "../users/measure-users.ts";
import { isThrottled, wasApplied, type Call } from "../verdict/calls.ts";
import { reading } from "../verdict/fault-effects.ts";
import type { History } from "../verdict/history.ts";
import { durationOf, type Timed } from "../verdict/raised-latency.ts";

/** Returns a clause if the evidence is missing. `calls` are those of the application. */
export function findMissingEvidence(
  { drill, service, times, faults }: History, calls: readonly Call[],
): string | undefined {
  const fault = drill.steps[0]?.fault;
  if (!drill.isScenario || service === undefined || fault === undefined) return undefined;
  const span = { began: times.faultsBegan, ended: times.faultsEnded };
  const records = calls.flatMap(({ attempts }) => attempts);
  const requests = service.requests.filter((request) => overlaps(request, span));
  const isUnnoticed = requests.every(({ failure }) => failure === null);
  // A refused connection leaves no record, and a reconnection needs no request.
  const steady = { began: times.began, ended: times.faultsBegan };
  if (/^(reboot|refuse)$/.test(fault.kind) && isUnnoticed && wasUnused(fault.target, { drill, service }, steady)) {
    return `no request used ${fault.target}`;
  }
  if (drill.steps[0]?.replaces === true) return findUntestedStart({ drill, record: service, faults });
  const effect = fault.kind === "answers" ? injectedEffect(fault) : null;
  if (effect === "lost" && !records.some((each) => isAppliedWrite(each) && wasResponseLost(each))) {
    return "no write lost its response";
  }
  if (isThrottled(effect) && isUnnoticed &&
    !calls.some(({ attempts }) => injectedEffect(attempts.at(-1) as RequestRecord))) {
    return "retries hid all throttling from the service";
  }
  if (fault.kind === "stale-reads" && !hasReadAfterWrite(records, span)) return "nothing was read after its write";
  // The reset of a connection that is opened during the fault shows only in a failed request.
  if (fault.kind === "disconnect" && isUnnoticed &&
    !service.periods.some(({ state, began }) => state === "disconnected" && began >= times.began)) {
    return "no connection was open";
  }
  if ((fault.kind === "cut" || fault.kind === "delay") && isUnnoticed) {
    // A silent link drops what is sent, so that shows only when TCP repeats it afterwards.
    const ended = span.ended + (fault.kind === "cut" ? aftermathMs : 0);
    if (wasUnused(fault.target, { drill, service }, { ...span, ended })) {
      return `no request used ${fault.target} during the fault`;
    }
  }
  if (!isSilence(fault, drill)) return undefined;
  return requests.some((each) => each.status > 0 && durationOf(each) >= waitedShareMin * durationOf(span))
    ? "the fault ended before the service or its users gave up" : undefined;
}

/** Whether the fault leaves calls without a response, in a drill that tests the service's timeouts. */
export function isSilence(fault: StepFault, { assertions }: Drill): boolean {
  return (fault.kind === "cut" || (fault.kind === "endpoint" && fault.effect === "silent")) &&
    assertions.some(({ kind }) => kind === "userTimeouts");
}

/** Whether it is a scenario whose fault may fail the requests of all instances. */
export function isOutageScenario(drill: Drill): boolean {
  const fault = drill.steps[0]?.fault;
  if (!drill.isScenario || fault === undefined) return false;
  return isSilence(fault, drill) || fault.kind === "refuse" || fault.kind === "reboot" ||
    (fault.kind === "answers" && fault.target === undefined);
}

/** Returns false unless `name` is that of a backend. */
function wasUnused(
  name: string | undefined, { drill, service }: { drill: Drill; service: ServiceRecord }, span: Timed,
): boolean {
  const { periods, requests, calls, serviceCalls = [] } = service;
  const backend = drill.service?.backends?.find((each) => each.name === name);
  if (backend === undefined) return false;
  if (backend.protocol === undefined) {
    const own = [...requests, ...calls].filter(({ instance }) => serviceNameOf(instance ?? "") === name);
    return ![...own, ...serviceCalls.filter((call) => call.name === name)].some((each) => overlaps(each, span));
  }
  const workers = backendNamesOf(drill.service, "none");
  const links = periods.filter(({ state, peer = "" }) => state === "connected" && serviceNameOf(peer) === name);
  // A worker polls also without work, so it counts only where no other program is a client.
  const serving = links.filter(({ instance }) => !workers.includes(serviceNameOf(instance) ?? ""));
  return (serving.length > 0 ? serving : links).every((link) => wasIdle(periods, link, span));
}

function isAppliedWrite(record: RequestRecord): boolean {
  return writing.test(record.operation) && wasApplied(record);
}

/** A query or a scan may return any item of its table. */
function hasReadAfterWrite(records: readonly RequestRecord[], { began, ended }: Timed): boolean {
  const written = new Set<string>();
  for (const record of records.filter((each) => overlaps(each, { began: began - staleMsMax, ended }))) {
    const { operation, tables, keys } = record;
    const items = tables.flatMap((table) => keys.map((key) => `${table} ${key}`));
    const targets = operation.includes("GetItem") ? items : tables;
    const isRead = reading.test(operation) || operation === "TransactGetItems";
    if (isRead && record.ended >= began && targets.some((each) => written.has(each))) return true;
    if (isAppliedWrite(record)) for (const each of [...tables, ...items]) written.add(each);
  }
  return false;
}
