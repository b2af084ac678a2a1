// Looks up a parsed fault in the catalog: its id, its one-line description, its eligible processes and its default
// duration.
import type { FaultDefinition } from "./fault-definition.ts";
import type { CurrentFault, Fault, FaultKind, FaultSpec } from "./fault.ts";
import { findCatalogEntry, legacyEffect, legacyKind } from "./legacy-names.ts";
import { describeRamp } from "./ramp.ts";

export function definitionOf(kind: FaultKind): FaultDefinition<Fault> & { readonly name: string } {
  return findCatalogEntry(kind) as ReturnType<typeof definitionOf>;
}

/** Returns whether the fault can be injected into a process of this kind, such as "storage-node". */
export function isEligible(kind: FaultKind, processKind: string): boolean {
  const { eligible } = definitionOf(kind);
  return eligible === "any" || eligible.some((one) => one === processKind);
}

/** Returns whether the fault lies between its target and other processes. */
export function isNetworkFault(kind: string): boolean {
  return findCatalogEntry(kind)?.parameters["from"] !== undefined && !isReplicationFault(kind);
}

/** Returns whether the fault's target and other side are regions. The routers of all regions get such a fault. */
export function isReplicationFault(kind: string): boolean {
  return findCatalogEntry(kind)?.category === "Replication";
}

/**
 * Returns the fault's id. It omits the intensity, so the same fault with another intensity replaces the first. Ids are
 * sent and stored, so they have the legacy names.
 */
export function nameOf(fault: Fault): string {
  const [first, ...rest] = identifyingWords(fault);
  // The first word of a response fault is its effect.
  const own = first !== undefined && fault.kind === "responses" ? legacyEffect(first) : first;
  return [legacyKind(fault.kind), fault.target ?? "all", own ?? [], rest].flat().join(" ");
}

/** Returns the fault's id with standard names, for display. */
export function standardNameOf(fault: Fault): string {
  return [fault.kind, fault.target ?? "all", ...identifyingWords(fault)].join(" ");
}

function identifyingWords(fault: Fault): readonly string[] {
  return (definitionOf(fault.kind).identify?.(fault) ?? []).filter((word) => word !== undefined);
}

/** Returns one sentence without its full stop, such as "az-2 is cut off from az-1". */
export function describeFault(fault: Fault): string {
  return `${definitionOf(fault.kind).describe(fault)}${describeRamp(fault)}`;
}

/** Merges the lists of several host agents (one supervisor per machine). One fault can affect processes of each. */
export function mergeFaults(lists: readonly (readonly CurrentFault[])[]): readonly CurrentFault[] {
  const merged = new Map<string, CurrentFault>();
  for (const fault of lists.flat()) {
    const known = merged.get(fault.id);
    merged.set(
      fault.id,
      known === undefined
        ? fault
        : {
            ...known,
            processes: [...new Set([...known.processes, ...fault.processes])].toSorted(),
            since: Math.min(known.since, fault.since),
            until: known.until === null || fault.until === null ? null : Math.max(known.until, fault.until),
          },
    );
  }
  return [...merged.values()].toSorted((left, right) => left.since - right.since);
}

/** A fault with the start that an earlier poll gave it. */
export interface PolledFault extends CurrentFault {
  /** The start according to the last poll. */
  readonly reportedSince: number;
}

/**
 * Keeps the start that a fault had in the previous poll. Each agent has its own start for its part of a fault, so the
 * merged start changes when a poll finds more or fewer parts, and the fault would look like a second one.
 */
export function withKnownStart(fault: CurrentFault, previous: readonly PolledFault[]): PolledFault {
  const known = previous.find(
    ({ id, reportedSince, processes }) =>
      id === fault.id && (reportedSince === fault.since || processes.length !== fault.processes.length),
  );
  return { ...fault, since: known?.since ?? fault.since, reportedSince: fault.since };
}

export type RequestFault = Extract<FaultSpec, { readonly kind: "responses" | "endpoint" | "stale-reads" }>;

export function isRequestFault(fault: FaultSpec): fault is RequestFault {
  return isResponseFault(fault) || fault.kind === "stale-reads";
}

/** Returns whether the fault delays, replaces or drops a router's responses to the requests that match its filter. */
export function isResponseFault<Any extends { readonly kind: string }>(
  fault: Any,
): fault is Extract<Any, { readonly kind: "responses" | "endpoint" }> {
  return fault.kind === "responses" || fault.kind === "endpoint";
}
