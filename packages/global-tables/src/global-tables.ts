// The background work of global tables in one router: membership and settings (membership/), eventually consistent
// replication (eventual/) and the journals of strongly consistent tables (strong/). A router has it only if its cluster
// has several regions.
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import type { GlobalTablesDeps } from "./global-tables-deps.ts";
import { Membership } from "./membership/membership.ts";

export interface GlobalTables {
  /** The parts, which the router starts and stops with its own. */
  readonly parts: readonly Lifecycle[];
  readonly membership: Pick<Membership, "inspect">;
}

export function createGlobalTables(deps: GlobalTablesDeps): GlobalTables {
  const nothingPending = async (): Promise<boolean> => true;
  const membership = new Membership(deps, {
    eventual: { isBackfilled: nothingPending, isDelivered: nothingPending },
    strong: { isCaughtUp: nothingPending },
  });
  return { parts: [membership], membership };
}
