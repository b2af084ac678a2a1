// Places one instance of a service in each zone of each region, and finds the instances that a fault's target names.
// As with nodes, the names in a further region begin with the region: `instance-2`, `us-west-2/instance-2`.
import { defaultZones } from "@azimuth/model/topology.ts";
import { splitQualifiedName } from "@azimuth/regions/region-names.ts";

export interface Placement {
  readonly name: string;
  readonly zone: string;
  readonly region: string;
}

/** `regions` are those that get instances, in the order of failover. `firstRegion` is the cluster's first. */
export function placeInstances(regions: readonly string[], firstRegion: string): readonly Placement[] {
  return regions.flatMap((region) => defaultZones.map((zone, position) => {
    const prefix = region === firstRegion ? "" : `${region}/`;
    return { name: `${prefix}instance-${position + 1}`, zone: `${prefix}${zone}`, region };
  }));
}

/** Returns the instances of a region or a zone, or the one of that name. */
export function instancesIn(placements: readonly Placement[], place: string | undefined): readonly Placement[] {
  return placements.filter(({ name, zone, region }) =>
    [region, zone, name, `${region}/${zone}`, `${region}/${name}`].includes(place ?? ""));
}

/** Whether a target has the form of an instance's name. Its region may still be a position, as in "region 2". */
export function isInstanceName(place: string | undefined): boolean {
  return /(^|\/)instance-\d+$/.test(place ?? "");
}

/** Returns a zone's name without its region. */
export function localZone({ zone }: Placement): string {
  return splitQualifiedName(zone).name;
}
