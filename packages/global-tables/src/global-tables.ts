// The background work of global tables in one router: membership and settings (membership/), eventually consistent
// replication (eventual/) and the journals of strongly consistent tables (strong/). A router has it only if its cluster
// has several regions.
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import type { EventualDeps } from "./eventual/eventual-deps.ts";
import { EventualReplication } from "./eventual/eventual-replication.ts";
import { Membership } from "./membership/membership.ts";
import { StrongTables } from "./strong/strong-tables.ts";

export interface GlobalTables {
  /** The parts, which the router starts and stops with its own. */
  readonly parts: readonly Lifecycle[];
  readonly membership: Pick<Membership, "inspect" | "rejectIfPaused">;
  readonly eventual: Pick<EventualReplication, "report">;
  readonly strong: Pick<StrongTables, "before">;
}

export function createGlobalTables(deps: EventualDeps): GlobalTables {
  const eventual = new EventualReplication(deps);
  const strong = new StrongTables(deps);
  const membership = new Membership(deps, { eventual, strong });
  return { parts: [membership, eventual, strong], membership, eventual, strong };
}
