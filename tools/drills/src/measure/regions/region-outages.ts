// Finds the periods in which faults had stopped all routers of a region. Such a region records nothing, so the calls
// that were sent to it are missing from the request log, and their failures must not go unnoticed.
import { stopsRouters } from "@azimuth/faults/fault-properties.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { regionOfRouter, type RegionLayout } from "../../evidence/region-access.ts";
import type { Silence } from "../../evidence/traffic/segments.ts";

export type RegionOutage = Silence & { readonly region: string };

export function findRegionOutages(faults: readonly LoggedFault[], layout: RegionLayout): readonly RegionOutage[] {
  const stops = faults.filter(({ spec }) => stopsRouters(spec));
  return [...Map.groupBy(layout.routers, (router) => regionOfRouter(layout, router))].flatMap(([region, routers]) => {
    const outages: RegionOutage[] = [];
    for (const { began } of stops) {
      // A restart lists no processes.
      const endOf = (router: string): number =>
        Math.max(
          began,
          ...stops
            .filter((stop) => stop.began <= began && (stop.processes.includes(router) || stop.spec.target === region))
            .map(({ ended }) => ended),
        );
      const ended = Math.min(...routers.map(endOf));
      const since = Math.max(began, outages.at(-1)?.ended ?? began);
      if (ended > since) outages.push({ region, began: since, ended });
    }
    return outages;
  });
}
