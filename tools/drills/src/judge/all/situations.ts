// Tells whether a scenario has brought about the situations that it declares as its evidence, and whether the scenario
// `calls` shows beforehand that it cannot.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { requestKindOf } from "@azimuth/runs/record/recorded-request.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { backendNamesOf } from "@azimuth/zonal-service/programs.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { History } from "../../evidence/history.ts";
import type { ServiceRecord } from "../../evidence/service-record.ts";
import { wasApplied, type Call } from "../../evidence/traffic/calls.ts";
import { wasResponseLost } from "../../evidence/traffic/injected-effects.ts";
import { writing } from "../../evidence/traffic/traffic.ts";
import { findUntestedStart } from "../../measure/judge-starts.ts";
import { durationOf } from "../../measure/raised-latency.ts";
import { overlaps } from "../../measure/routes/impairments.ts";
import { wasIdle } from "../../measure/users/idle-links.ts";
import type { Drill } from "../../spec/drill.ts";
import { scenarioOf, type Scenario, type Situation } from "../../spec/scenarios.ts";
import { hasVerification } from "../../spec/service-drill.ts";
import { aftermathMs, staleMsMax, waitedShareMin } from "../../spec/thresholds.ts";
import type { CallsResult } from "../calls/calls-result.ts";

interface ScenarioRun extends Pick<History, "drill" | "times" | "faults"> {
  readonly service: ServiceRecord;
  readonly dependency: string | undefined;
  /** The application's calls, and their attempts. */
  readonly calls: readonly Call[];
  readonly records: readonly RequestRecord[];
  /** The time of the faults, the requests in it, and whether any of those failed. */
  readonly span: Timed;
  readonly requests: readonly UserRequest[];
  readonly wasNoticed: boolean;
}

/** Each returns a clause if its situation did not occur. */
const findLackBySituation: Readonly<Record<Situation, (run: ScenarioRun) => string | undefined>> = {
  "lost write"({ records }) {
    const hasLostWrite = records.some((each) => isAppliedWrite(each) && wasResponseLost(each));
    return hasLostWrite ? undefined : "no write lost its response";
  },
  "throttled call"({ calls, wasNoticed }) {
    const outlastedRetries = calls.some(({ attempts }) => injectedEffect(attempts.at(-1) as RequestRecord));
    return wasNoticed || outlastedRetries ? undefined : "retries hid all throttling from the service";
  },
  "read after write"({ records, span }) {
    return hasReadAfterWrite(records, span) ? undefined : "nothing was read after its write";
  },
  timeout({ requests, span }) {
    const waitedOut = requests.some((each) => each.status > 0 && durationOf(each) >= waitedShareMin * durationOf(span));
    return waitedOut ? "the fault ended before the service or its users gave up" : undefined;
  },
  start: ({ drill, service, faults }) => findUntestedStart({ drill, record: service, faults }),
  "used dependency"(run) {
    // A refused connection leaves no record, and a reconnection needs no request.
    const steady = { began: run.times.began, ended: run.times.faultsBegan };
    return !run.wasNoticed && wasUnused(run, steady) ? `no request used ${run.dependency}` : undefined;
  },
  "use during delay": (run) => findUnusedIn(run, run.span),
  // A silent link drops what is sent, so that shows only when TCP repeats it afterwards.
  "use during silence": (run) => findUnusedIn(run, { ...run.span, ended: run.span.ended + aftermathMs }),
  "open connection"({ service, times, wasNoticed }) {
    const wasReset = service.periods.some(({ state, began }) => state === "disconnected" && began >= times.began);
    // The reset of a connection that is opened during the fault shows only in a failed request.
    return wasReset || wasNoticed ? undefined : "no connection was open";
  },
};

/** Returns a clause if the evidence is missing. `calls` are those of the application. */
export function findMissingEvidence(
  { drill, service, times, faults }: History,
  calls: readonly Call[],
): string | undefined {
  const scenario = scenarioOf(drill);
  if (scenario === undefined || service === undefined) return undefined;
  const span = { began: times.faultsBegan, ended: times.faultsEnded };
  const requests = service.requests.filter((request) => overlaps(request, span));
  const run = {
    drill,
    service,
    times,
    faults,
    dependency: scenario.dependency,
    calls,
    span,
    requests,
    records: calls.flatMap(({ attempts }) => attempts),
    wasNoticed: requests.some(({ failure }) => failure !== null),
  };
  return scenario.evidence.flatMap((situation) => findLackBySituation[situation](run) ?? [])[0];
}

/** Returns a clause if `calls` has seen all routes and workers, and none makes a call that the fault acts on. */
export function findMissingCall(
  { needsCall, verifiesEachWrite }: Scenario,
  drill: Drill,
  earlier: readonly { readonly calls?: CallsResult }[],
): string | undefined {
  const { operations = [], hasEventualReads } = earlier.find(({ calls }) => calls)?.calls ?? {};
  // A verification at another instance also finds a stale cache, which needs no call.
  if (operations.length === 0 || (verifiesEachWrite && hasVerification(drill))) return undefined;
  const hasBatch = operations.some((each) => each.startsWith("Batch"));
  if (needsCall === "batch" && !hasBatch) return "no program sends a batch";
  return needsCall === "eventual read" && !hasEventualReads ? "no read is eventually consistent" : undefined;
}

function findUnusedIn(run: ScenarioRun, span: Timed): string | undefined {
  return !run.wasNoticed && wasUnused(run, span) ? `no request used ${run.dependency} during the fault` : undefined;
}

function wasUnused({ dependency: name, drill, service }: ScenarioRun, span: Timed): boolean {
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
    const { operation, tables, keys, input = "" } = record;
    const items = tables.flatMap((table) => keys.map((key) => `${table} ${key}`));
    const targets = operation.includes("GetItem") ? items : tables;
    const isRead = requestKindOf(operation, () => input) === "read";
    if (isRead && record.ended >= began && targets.some((each) => written.has(each))) return true;
    if (isAppliedWrite(record)) for (const each of [...tables, ...items]) written.add(each);
  }
  return false;
}
