// Finds which nodes the routers reach, from the pings that the nodes report. A router that is down pings nobody, and
// one that misses most zones gets no clients, so neither holds up a step.
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { ClusterView } from "../autoadmin/observations.ts";

/** Returns the routers with clients that reach the node `from`, directly or through a relay, but not the node `to`. */
export function routersLostBy(
  view: ClusterView,
  { from, to }: { readonly from: number; readonly to: number },
): readonly string[] {
  const atTarget = routersReaching(view, to);
  if (atTarget === undefined) return [];
  return (routersReaching(view, from) ?? []).filter(
    (router) =>
      !atTarget.includes(router) &&
      coversMostZones(view, ({ number }) => routersReaching(view, number)?.includes(router) === true),
  );
}

/** Returns undefined for a node that is silent, or of version 0.8. */
function routersReaching(view: ClusterView, node: number): readonly string[] | undefined {
  const { routers, relayedRouters } = view.observations.reports.get(node)?.report ?? {};
  if (routers === undefined || view.isSilent(node)) return undefined;
  return relayedRouters === undefined ? routers : [...routers, ...relayedRouters];
}

/** Returns whether the reached nodes are in a majority of the zones, as a router's own health check requires. */
export function coversMostZones({ state }: ClusterView, isReached: (node: NodeRecord) => boolean): boolean {
  const members = [...state.nodes.values()].filter(({ retired }) => retired !== true);
  const countZones = (nodes: readonly NodeRecord[]): number => new Set(nodes.map(({ zone }) => zone)).size;
  return 2 * countZones(members.filter(isReached)) > countZones(members);
}
