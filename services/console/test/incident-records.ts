// Synthetic records of incidents on a cluster of six nodes and three routers.
import type { CauseName } from "../src/incident/causes.ts";
import type { Action, HiddenFault, IncidentRecord } from "../src/incident/incident-record.ts";
import { placesOf } from "../src/incident/places.ts";

export const members = (kind: string, length: number) =>
  Array.from({ length }, (_, at) => ({ name: `${kind}-${at + 1}`, zone: `az-${(at % 3) + 1}`, http: "" }));
export const places = placesOf({ nodes: members("node", 6), routers: members("router", 3) });

export const fault = (cause: CauseName, ...where: string[]): HiddenFault => ({
  cause,
  where,
  sentence: "",
  began: 20_000,
  ended: null,
});
export const answer = (cause: CauseName, ...where: string[]) => ({ cause, where, at: 50_000 });
export const action = (name: Action["name"], place: string | null, second: number): Action => ({
  name,
  place,
  at: second * 1_000,
  ended: second * 1_000 + 500,
  error: null,
});

/** Returns a record of 120 s, in which attempts fail in the given ranges of seconds. */
export function recordOf(fields: Partial<IncidentRecord>, ...failing: (readonly [number, number])[]): IncidentRecord {
  const seconds = Array.from({ length: 120 }, (_, at) => {
    const failed = failing.some(([from, to]) => at >= from && at < to) ? 2 : 0;
    return { from: at * 1_000, attempts: 10, totalMs: 100, failed, failedMs: 10 * failed };
  });
  return {
    id: "",
    name: "a",
    description: "",
    seed: 1,
    places,
    began: 0,
    ended: 120_000,
    isCleanedUp: true,
    seconds,
    notes: [],
    faults: [],
    declarations: [],
    answers: [],
    hints: [],
    actions: [],
    alerts: [],
    ...fields,
  };
}

/** Gives the attempts in a range of seconds a mean latency. */
export function slowed(record: IncidentRecord, ms: number, from: number, to: number, every = 1): IncidentRecord {
  const isSlow = (at: number): boolean => at >= from && at < to && (at - from) % every === 0;
  return {
    ...record,
    seconds: record.seconds.map((each, at) => (isSlow(at) ? { ...each, totalMs: ms * each.attempts } : each)),
  };
}
