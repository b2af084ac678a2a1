// Finds the mitigations that the runbook advises for a fault of an incident. Advice says nothing about their effect.
import { causes } from "../causes.ts";
import type { Action, HiddenFault, IncidentRecord } from "../incident-record.ts";
import { mitigations, type MitigationName } from "../mitigations.ts";
import { everywhere, processesAt } from "../places.ts";

export type Advice = Pick<Action, "name" | "place">;
type Situation = Pick<IncidentRecord, "places">;

/** Returns each mitigation of the fault's cause that this cluster allows, at the fault's own place if possible. */
export function adviceFor({ places }: Situation, fault: HiddenFault): readonly Advice[] {
  const { scope, mitigations: names } = causes[fault.cause];
  const affected = fault.where.flatMap((each) => processesAt(places, each, scope));
  const applies = (name: MitigationName, place: string): boolean => {
    const zone = places.find((each) => each.name === place)?.zone ?? place;
    // Replicas stay in their zone, so they need a healthy node there.
    if (name === "drain" && processesAt(places, zone, "nodes").every((node) => affected.includes(node))) return false;
    if (fault.where.includes(place)) return true;
    return processesAt(places, place, name === "shift" ? "routers" : "processes").some((each) =>
      affected.includes(each),
    );
  };
  return names.flatMap((name): readonly Advice[] => {
    const kinds: readonly string[] = mitigations[name].at;
    if (kinds.length === 0) return [{ name, place: null }];
    const all = places.filter(({ kind }) => kinds.includes(kind)).map((place) => place.name);
    const place = [...all.filter((each) => fault.where.includes(each)), ...all].find((each) => applies(name, each));
    return place === undefined ? [] : [{ name, place }];
  });
}

/** Returns a sentence for each mitigation that only the size of the cluster rules out. */
export function largerRemedies({ places }: Situation, { cause, where }: HiddenFault): readonly string[] {
  const { scope, mitigations: names } = causes[cause];
  const isAtNode = places.some(({ name, kind }) => kind === "node" && where.includes(name));
  const canShift =
    names.includes("shift") &&
    scope === "routers" &&
    !where.includes(everywhere) &&
    places.every(({ kind, zone }) => kind !== "router" || zone === null);
  return [
    ...(names.includes("drain") && isAtNode
      ? ["With a second healthy node in the zone, as in Docker Compose, it advises a drain."]
      : []),
    ...(canShift ? ["With a router in each zone, as in Docker Compose, it advises a shift."] : []),
  ];
}
