// Answers questions about a fault from the properties that the catalog declares for it, so that no other file needs a
// list of kinds. The functions also take the steps of a drill that are not in the catalog, and the faults in the record
// of a later version. Those have no properties, and every answer about them is "no".
import type { FaultProperties } from "./fault-definition.ts";
import { findCatalogEntry } from "./legacy-names.ts";

/** A fault with its parameters, or any other step of a drill. */
export interface AnyFault {
  readonly kind: string;
}

/** Returns the properties of the fault's kind, as its parameters change them, or none if it is not in the catalog. */
export function propertiesOf(fault: AnyFault): Partial<FaultProperties> {
  const entry = findCatalogEntry(fault.kind);
  if (entry === undefined) return {};
  const { affects, delays, outage, duration, parameters } = entry;
  const properties = { affects, delays, outage, duration };
  for (const [name, value] of Object.entries(fault)) {
    const parameter = parameters[name];
    if (parameter?.type !== "choice") continue;
    Object.assign(properties, parameter.choices.find((choice) => choice.name === value)?.properties);
  }
  return properties;
}

/** Returns whether the fault makes a process unavailable, to some others or to all. */
export function isOutage(fault: AnyFault): boolean {
  return (propertiesOf(fault).outage ?? null) !== null;
}

/** Returns whether the fault is an outage before which a node cannot hand over its leaderships. */
export function isAbruptOutage(fault: AnyFault): boolean {
  return isOutage(fault) && propertiesOf(fault).outage !== "shutdown";
}

/** Returns whether the host agent ends or freezes the process as the fault begins. */
export function stopsProcess(fault: AnyFault): boolean {
  return isOutage(fault) && findCatalogEntry(fault.kind)?.injectedBy === "host-agent";
}

/** Returns whether the process stays stopped until the fault ends. */
export function keepsProcessDown(fault: AnyFault): boolean {
  return stopsProcess(fault) && !isInstant(fault);
}

/** Returns whether the process exits as the fault begins, and so loses what it has in memory. */
export function terminatesProcess(fault: AnyFault): boolean {
  return stopsProcess(fault) && propertiesOf(fault).outage !== "freeze";
}

/** Returns whether the fault stops the routers among its targets too. */
export function stopsRouters(fault: AnyFault): boolean {
  const eligible = findCatalogEntry(fault.kind)?.eligible ?? [];
  return stopsProcess(fault) && (eligible === "any" || eligible.includes("request-router"));
}

/** Returns whether the fault has no duration, so that nothing ends it. */
export function isInstant(fault: AnyFault): boolean {
  return propertiesOf(fault).duration === "none";
}

/** Returns whether the fault slows down the disk I/O of these requests. */
export function delaysDisk(fault: AnyFault, requests: "reads" | "writes"): boolean {
  const { affects, delays } = propertiesOf(fault);
  return delays === "disk" && (affects === requests || affects === "all");
}

/** Returns whether the fault's share, or its time and its jitter, are zero. A ramp only scales them. */
export function doesNothing(
  fault: AnyFault & { readonly percent?: number; readonly ms?: number; readonly jitterMs?: number },
): boolean {
  const { affects, delays } = propertiesOf(fault);
  // A fault that gives its requests an error ignores `ms`.
  const usesTime = affects !== "selected" || delays !== null;
  const { percent, ms, jitterMs = 0 } = fault;
  return affects !== undefined && (percent === 0 || (usesTime && ms === 0 && jitterMs === 0));
}

/** Returns whether the fault only makes reads return outdated items, so that a read that fails does not test it. */
export function needsResult(fault: AnyFault): boolean {
  const { affects } = propertiesOf(fault);
  return affects === "eventual-reads" || affects === "index-reads";
}

/** Returns the longest delay that the fault adds, or undefined if it adds none or sets no limit. */
export function delayMsOf(fault: AnyFault & { readonly ms?: number; readonly jitterMs?: number }): number | undefined {
  const { ms, jitterMs = 0 } = fault;
  return ms === undefined || (propertiesOf(fault).delays ?? null) === null ? undefined : ms + jitterMs;
}
