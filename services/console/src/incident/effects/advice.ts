// Finds the mitigations that the runbook advises for a fault of an incident. Advice says nothing about their effect.
import { calmMs } from "../client-impact.ts";
import { causes } from "../causes.ts";
import type { Action, HiddenFault, IncidentRecord } from "../incident-record.ts";
import { mitigations, type MitigationName } from "../mitigations.ts";
import { everywhere, processesAt } from "../places.ts";

export type Advice = Pick<Action, "name" | "place">;
type Situation = Pick<IncidentRecord, "faults" | "places">;

const stoppingCauses: readonly HiddenFault["cause"][] = ["dead", "hung", "power-loss", "isolated"];

/** Returns each mitigation of the fault's cause that this cluster allows, at the fault's own place if possible. */
export function adviceFor({ places }: Pick<Situation, "places">, fault: HiddenFault): readonly Advice[] {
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

/** Returns whether another fault had stopped a whole other zone when this one began. Its repair comes first. */
export function isBesideLostZone({ faults, places }: Situation, fault: HiddenFault): boolean {
  const nodesOf = ({ where }: HiddenFault) => where.flatMap((place) => processesAt(places, place, "nodes"));
  const stopped = faults
    .filter(({ cause }) => stoppingCauses.includes(cause))
    .filter(({ began, ended }) => began <= fault.began + calmMs && fault.began <= (ended ?? Infinity))
    .flatMap(nodesOf);
  return places
    .filter(({ kind }) => kind === "zone")
    .map(({ name }) => processesAt(places, name, "nodes"))
    .filter((nodes) => nodes.length > 0 && !nodes.some((node) => nodesOf(fault).includes(node)))
    .some((nodes) => nodes.every((node) => stopped.includes(node)));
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
