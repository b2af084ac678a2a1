// The links from a service's load balancer to the instance of each zone, and their states. Nothing here changes the
// page.
import { isNetworkFault } from "@azimuth/faults/fault-names.ts";
import type { RegionPicture, ShownZone } from "./picture.ts";
import type { Link } from "./topology.ts";

export const balancerName = "the load balancer";
const stateByInstance: Readonly<Record<string, Link["state"]>> = {
  running: "up",
  shifted: "up",
  unhealthy: "up",
  "cut off": "cut",
  "slow network": "impaired",
};

/** Returns the instances of a zone that get the users' requests. */
export function instancesOf({ instances }: ShownZone) {
  return instances.filter(({ name, isBackend }) => /((^|\/)instance|@az)-\d+$/.test(name) && !isBackend);
}

/** Returns the links, each with the position of its instance's zone. */
export function serviceLinksOf({ zones, faults }: Pick<RegionPicture, "zones" | "faults">) {
  return zones.flatMap((own, zone) =>
    instancesOf(own)
      .slice(0, 1)
      .map(({ name, state, isRemoved }) => {
        const link: Link = {
          ends: [
            { name: balancerName, members: [] },
            { name, members: [] },
          ],
          state: stateByInstance[state] ?? "down",
          faults: faults.filter(
            ({ fault }) =>
              isNetworkFault(fault.kind) && !("from" in fault) && (fault.target === name || fault.target === own.name),
          ),
        };
        return { link, zone, isRemoved };
      }),
  );
}
