// Resolves the places that faults name (a process, a zone or a region) to processes, and finds the other side of a
// network fault. Only routers talk to other regions, so a network fault between regions is injected into the target's
// routers, with the names of regions as its other side.
import { regionOf, splitQualifiedName } from "@azimuth/regions/region-names.ts";
import { allNodesOf, regionNamesOf, type RegionalMembers } from "./region-sources.ts";

export interface ClusterProcess {
  readonly name: string;
  readonly zone: string | null;
  /** Empty in a cluster of one region. */
  readonly region: string;
  readonly kind: "storage-node" | "request-router";
}

export interface NetworkSides {
  /** The processes that inject the fault. */
  readonly processes: readonly string[];
  /** The processes and regions on the other side. */
  readonly peers: readonly string[];
}

/** Returns the nodes and routers of a place, or all of them. */
export function processesIn(sources: RegionalMembers, place?: string): readonly ClusterProcess[] {
  const regions = regionNamesOf(sources);
  const all = (
    [
      ["storage-node", allNodesOf(sources)],
      ["request-router", sources.routers],
    ] as const
  ).flatMap(([kind, members]) =>
    members.map(({ name, zone }) => ({ name, zone, kind, region: regionOf(regions, name) })),
  );
  return all.filter(({ name, zone, region }) => place === undefined || [name, zone, region].includes(place));
}

/** Removes the first region's name from a place such as `us-east-1/az-2`, because its processes do not have it. */
export function canonicalPlace(sources: Pick<RegionalMembers, "regions">, place: string): string {
  const { region, name } = splitQualifiedName(place);
  return region !== undefined && region === regionNamesOf(sources)[0] ? name : place;
}

/** A place with its processes. */
export interface Side {
  readonly place: string | undefined;
  readonly processes: readonly ClusterProcess[];
}

/** Returns the two sides of a network fault, or an error message. `from.place` is undefined for all others. */
export function networkSides(sources: RegionalMembers, target: Side, from: Side): NetworkSides | string {
  const regions = regionNamesOf(sources);
  const own = target.processes[0]?.region;
  const routers = target.processes.filter(({ kind }) => kind === "request-router");
  const otherRegions =
    routers.length === 0 ? [] : regions.filter((region) => region !== own && (from.place ?? region) === region);
  const isRegion = regions.includes(target.place ?? "");
  const inside = isRegion
    ? []
    : from.processes.filter((one) => one.region === own && !target.processes.some(({ name }) => name === one.name));
  const peers = [...inside.map(({ name }) => name), ...otherRegions];
  if (peers.length > 0) return { processes: (isRegion ? routers : target.processes).map(({ name }) => name), peers };
  const isAcross = from.processes.some(({ region }) => region !== own);
  if (isAcross) return `${target.place} has no connection to ${from.place}: between regions, name two regions.`;
  return from.processes.length === 0
    ? `No process outside ${target.place} is named ${from.place}.`
    : `Both ends of the link are in ${target.place}. Name another zone or process as the other end.`;
}
