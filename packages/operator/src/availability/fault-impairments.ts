// Finds the injected faults with which routers fail or delay requests. A probe cannot observe them: it would use up a
// fault that counts calls, change a seeded selection, and miss a fault that is limited to a user's table.
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import type { CurrentFault, Fault } from "@azimuth/faults/fault.ts";
import { describeFault, isResponseFault } from "@azimuth/faults/fault-names.ts";
import { namesKeys, withKeysHidden } from "@azimuth/faults/key-filter.ts";
import { rampLevel, rampOf } from "@azimuth/faults/ramp.ts";
import { failing, unknown, type Impairment } from "./impairment.ts";

type RequestFault = Extract<Fault, { readonly kind: "responses" | "endpoint" }>;

/** These spare open connections, or the clients that ignore checksums. */
const selectiveEffects = ["no-new-connections", "wrong-crc32"];

/** `routers` are the names of those that get requests. */
export function faultImpairments(
  faults: readonly CurrentFault[],
  routers: readonly string[],
  at: number,
): readonly Impairment[] {
  const failingRouters = new Set<string>();
  return faults.flatMap((active): readonly Impairment[] => {
    const { fault, processes } = active;
    if (!isResponseFault(fault)) return [];
    const percent = (fault.percent ?? 100) * strengthOf(active, at);
    if (percent === 0 || !routers.some((name) => processes.includes(name))) return [];
    const { effect } = fault;
    // The console's guest login reads this too.
    const cause = `a fault is active (${describeFault(withKeysHidden(fault))})`;
    // A fault for a number of calls stays active when it is used up, so only the traffic can show its effect.
    if ((fault.nth ?? fault.times) !== undefined) return [unknown(cause)];
    if (effect === "partial") return [{ state: "delayed", effect: "some batches are processed only in part", cause }];
    if (propertiesOf(fault).delays === "responses") {
      const isTotal = percent === 100 && matchesAll(fault) && routers.every((name) => processes.includes(name));
      return [{ state: "delayed", effect: `${isTotal ? "" : "some "}responses are delayed`, cause }];
    }
    if (percent === 100 && matchesAll(fault) && !selectiveEffects.includes(effect)) {
      for (const name of processes) failingRouters.add(name);
    }
    return [failing({ isTotal: routers.every((name) => failingRouters.has(name)) }, cause)];
  });
}

/** Returns the fraction of its full strength that a fault has at that time. */
export function strengthOf({ fault, since, until }: CurrentFault, at: number): number {
  return rampLevel(rampOf(fault) ?? {}, { since, ...(until !== null && { until }) }, at);
}

function matchesAll(fault: RequestFault): boolean {
  return (fault.operation ?? fault.table ?? fault.caller ?? fault.attempts) === undefined && !namesKeys(fault);
}
