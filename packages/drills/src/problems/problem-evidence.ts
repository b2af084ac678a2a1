// What the rules that name a service's problems may look at. users/judge-users.ts collects it.
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { Drill } from "../drill.ts";
import type { LoggedFault } from "../fault-log.ts";
import type { CheckContext } from "../users/checks/check-context.ts";
import type { MeasuredUsers, ServiceRecord } from "../users/measure-users.ts";
import type { DiagnosedSymptom } from "./diagnose-data.ts";

export interface ProblemEvidence extends Pick<MeasuredUsers, "users" | "groups" | "describe"> {
  readonly drill: Drill;
  readonly record: ServiceRecord;
  readonly faults: readonly LoggedFault[];
  readonly context: CheckContext;
  readonly checkedInstances: readonly string[];
  readonly symptoms: readonly DiagnosedSymptom[];
}

/** Returns the backend that the faults were aimed at, if any. */
export function impairedBackendOf({ drill, faults }: ProblemEvidence): string | undefined {
  const targets = faults.map(({ spec: { target = "" } }) => serviceNameOf(target) ?? target);
  return drill.service?.backends?.find(({ name = "" }) => targets.includes(name))?.name;
}

/** Returns a service that uses the dependency, and its client library. The one that gets the traffic comes first. */
export function callerOf(
  { drill, record: { serviceCalls = [], periods } }: ProblemEvidence, dependency: string,
): { readonly service?: string | undefined; readonly client?: string | undefined } {
  const all = [
    ...serviceCalls.filter(({ name }) => name === dependency)
      .map(({ caller, client }) => ({ instance: caller, client })),
    ...periods.filter(({ state, peer = "" }) => state === "connected" && serviceNameOf(peer) === dependency),
  ].map(({ instance, client }) => ({ service: serviceNameOf(instance), client }));
  const services = [...new Set(all.map(({ service }) => service))].sort();
  const service = services.includes(drill.service?.name) ? drill.service?.name : services[0];
  return all.find((each) => each.service === service && each.client !== undefined) ?? { service };
}

export function isMost<Each>(all: readonly Each[], predicate: (each: Each) => boolean): boolean {
  return 2 * all.filter(predicate).length > all.length;
}
