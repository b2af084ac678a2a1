// The links from a service's load balancer to the instance of each zone, and their states. Nothing here changes the
// page.
import { networkKinds } from "./topology.js";

/** @typedef {import("./picture.js").RegionPicture} Picture */
/** @typedef {import("./topology.js").Link} Link */

export const balancerName = "the load balancer";
/** @type {Record<string, Link["state"]>} */
const stateByInstance = {
  running: "up",
  shifted: "up",
  unhealthy: "up",
  "cut off": "cut",
  "slow network": "impaired",
};

/** Returns the instances of a zone that get the users' requests. @param {Picture["zones"][number]} zone */
export function instancesOf({ instances }) {
  return instances.filter(({ name, isBackend }) => /((^|\/)instance|@az)-\d+$/.test(name) && !isBackend);
}

/** `zone` is the position of the instance's zone. @param {Pick<Picture, "zones" | "faults">} picture */
export function serviceLinksOf({ zones, faults }) {
  return zones.flatMap((own, zone) =>
    instancesOf(own)
      .slice(0, 1)
      .map(({ name, state, isRemoved }) => {
        /** @type {Link} */
        const link = {
          ends: [
            { name: balancerName, members: [] },
            { name, members: [] },
          ],
          state: stateByInstance[state] ?? "down",
          faults: faults.filter(
            ({ fault }) =>
              networkKinds.includes(fault.kind) &&
              !("from" in fault) &&
              (fault.target === name || fault.target === own.name),
          ),
        };
        return { link, zone, isRemoved };
      }),
  );
}
