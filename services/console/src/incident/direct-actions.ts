// Finds the mitigations that did not pass through the console. The commands of a local cluster call its host agent and
// its nodes directly, and the debrief must judge those actions too.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import type { Action, IncidentRecord } from "./incident-record.ts";

/** The error of the estimate of an agent's clock. */
const clockErrorMs = 1_000;

export interface ClusterActivity {
  readonly now: number;
  /** The active and the ended faults of the agents, which include shifts and restarts. */
  readonly faults: readonly (Pick<CurrentFault, "fault" | "since"> & { readonly ended?: number })[];
  /** The names of the nodes that are being drained. An incident begins without any. */
  readonly draining: readonly string[];
}

/** Adds the actions that the record lacks, in the order of their times. */
export function noteDirectActions(record: IncidentRecord, { now, faults, draining }: ClusterActivity): void {
  const found = [
    ...faults.flatMap(({ fault: { kind: name, target }, since: at, ended = at }): Action[] => {
      if (name !== "shift" && name !== "restart") return [];
      return [{ name, place: target ?? null, at, ended: name === "restart" ? ended : at, error: null }];
    }),
    ...draining.map((place): Action => ({ name: "drain", place, at: now, ended: now, error: null })),
  ];
  for (const action of found) {
    if (action.at < record.began || action.at >= (record.ended ?? Infinity)) continue;
    if (record.actions.some((known) => isSame(known, action))) continue;
    const next = record.actions.findIndex(({ at }) => at > action.at);
    record.actions.splice(next === -1 ? record.actions.length : next, 0, action);
  }
}

/** A shift and a drain last, whereas a place can be restarted many times, and under another name. */
function isSame(known: Action, found: Action): boolean {
  if (known.name !== found.name || known.isRefused) return false;
  if (found.name !== "restart") return known.place === found.place;
  return found.at >= known.at - clockErrorMs && found.at <= (known.ended ?? Infinity) + clockErrorMs;
}
