// The dependencies that a router gives to all parts of its global tables.
import type { TableCatalog } from "@azimuth/cluster/client/table-catalog.ts";
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { Dispatcher } from "@azimuth/cluster/delivery/dispatch.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { SyncMap } from "@azimuth/cluster/map/map-sync.ts";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { RegionLinks } from "@azimuth/regions/region-links.ts";

export interface GlobalTablesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly faults?: ActiveFaults | undefined;
  readonly regionLinks: RegionLinks;
  readonly follower: MapFollower;
  readonly catalog: TableCatalog;
  readonly controlClient: ControlClient;
  /** The dispatcher below admission control: its requests are not metered or throttled in the router. */
  readonly dispatcher: Dispatcher;
  /** The same through admission control, for writes from other regions, which consume the table's capacity. */
  readonly meteredDispatcher: Dispatcher;
  readonly syncMap: SyncMap;
  refreshMap(done: () => void): void;
  /** Returns the ARN of a KMS key or alias; undefined if the account has no keys. Throws if a table cannot use it. */
  findTableKey(named: string): string | undefined;
  /** The router's name. */
  readonly router: string;
  readonly region: string;
  readonly accountId: string;
}
