// The background work of global tables in one router: membership and settings (membership/), eventually consistent
// replication (eventual/) and the journals of strongly consistent tables (strong/). A router has it only if its cluster
// has several regions.
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import type { GlobalTablesDeps } from "./global-tables-deps.ts";

export interface GlobalTables {
  /** The parts, which the router starts and stops with its own. */
  readonly parts: readonly Lifecycle[];
}

export function createGlobalTables(_deps: GlobalTablesDeps): GlobalTables {
  return { parts: [] };
}
