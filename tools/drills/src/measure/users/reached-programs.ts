// Tells which programs of `services` were in use, and which the faults reached. A fault on a program that nothing calls
// has tested nothing.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { programsOf } from "@azimuth/zonal-service/programs.ts";
import type { ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { ServiceRecord } from "../../evidence/service-record.ts";
import { replacementsOf } from "../judge-starts.ts";

export interface Reach {
  /** The backends that were called or made calls, and the workers. */
  readonly used: readonly string[];
  readonly unused: readonly string[];
  readonly spared: readonly string[];
  /** Whether any program called another. */
  readonly hasCalls: boolean;
}

export function findReach(
  service: ServiceSpec | undefined,
  { requests, periods, calls, serviceCalls = [] }: ServiceRecord,
  faults: readonly LoggedFault[],
): Reach | undefined {
  if (service?.backends === undefined) return undefined;
  const called = new Set([
    ...new Set(serviceCalls.map(({ name }) => name)),
    ...periods.filter(({ state }) => state === "connected").map(({ peer = "" }) => serviceNameOf(peer)),
  ]);
  const callers = [...new Set(calls.map(({ instance }) => instance))];
  const served = new Set(requests.flatMap(({ instance }) => instance ?? []));
  // A worker may serve HTTP only for its health check.
  const active = new Set([...callers, ...served, ...serviceCalls.map(({ caller }) => caller)].map(serviceNameOf));
  const reached = new Set(
    faults
      .flatMap(({ spec, instances = [] }) =>
        isResponseFault(spec) ? callers.filter((name) => (spec.caller ?? name) === name) : instances,
      )
      .concat(replacementsOf({ faults }).map(({ instance }) => instance))
      .map(serviceNameOf),
  );
  const namesOf = (programs: readonly ServiceSpec[] = []): readonly string[] => programs.map(({ name = "" }) => name);
  const { used, unused } = Object.groupBy(service.backends, ({ name, protocol }) =>
    protocol === "none" || called.has(name) || active.has(name) ? "used" : "unused",
  );
  return {
    used: namesOf(used),
    unused: namesOf(unused),
    hasCalls: called.size > 0,
    spared: namesOf(programsOf(service)).filter((name) => !reached.has(name)),
  };
}

export function unusedText(name: string): string {
  return `No program called ${name} at the address that the drill gave it, so its faults tested nothing.`;
}
