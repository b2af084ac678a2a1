// The part of a drill's history that concerns its service: requests, calls, instances, and the items at the end.
import type { Item } from "@azimuth/harness/data/item.ts";
import type {
  InstancePeriod,
  RelayedCall,
  ServiceCall,
  UserRequest,
  VerifyingRead,
} from "@azimuth/zonal-service/evidence.ts";
import type { InstanceResult } from "@azimuth/zonal-service/instances/instance.ts";
import type { MachineLoad, Overload } from "@azimuth/zonal-service/machine-load.ts";
import type { Timed } from "./drill-times.ts";
import type { TableDescription } from "./traffic/table-definitions.ts";

/** All that a drill has recorded about its service. */
export interface ServiceRecord {
  readonly machine: MachineLoad;
  /** The last output of the program that sent the traffic; null without one. */
  readonly trafficOutput: string | null;
  /** The number of arrivals that were not sent, because the machine was stalled. */
  readonly skipped: number;
  readonly requests: readonly UserRequest[];
  readonly calls: readonly RelayedCall[];
  readonly serviceCalls?: readonly ServiceCall[] | undefined;
  readonly periods: readonly InstancePeriod[];
  /** Those of the service that gets the traffic come first. */
  readonly instances: readonly InstanceResult[];
  readonly reads: readonly VerifyingRead[];
  /** Whether the acknowledged requests were verified after the recovery. */
  readonly isVerified: boolean;
  /** Null if the items were not read, as in a drill without a fault. */
  readonly stored: ItemsRecord | null;
  readonly deploymentNotes?: readonly string[] | undefined;
  /** Present if the refusal of an outside host may have caused a failure. */
  readonly hasSuspectRefusal?: true;
  readonly overloads: readonly Overload[];
  /** The times in which the drill's process kept requests or calls waiting. Histories of 0.4 lack them. */
  readonly delays?: readonly Overload[];
  /** A clause for each reason why the traffic does not cover the whole drill. */
  readonly gaps: readonly string[];
}

/** What was read from DynamoDB for the check of items. */
export interface ItemsRecord extends StoredItems {
  readonly descriptions: readonly TableDescription[];
  /** The periods whose writes are recorded nowhere. */
  readonly blindSpans: readonly Timed[];
}

/** The traced items, as they were read after the traffic had ended. */
export interface StoredItems {
  readonly items: readonly StoredItem[];
  /** The writes that began before this time, in milliseconds since 1970, are those whose items were read. */
  readonly readAt: number;
  /** False if a worker was still making progress when the time for it was up. */
  readonly isSettled: boolean;
  /** Present if a queue may deliver a message again after the time for which the drill has waited. */
  readonly mayRedeliver?: true;
}

export interface StoredItem extends ItemAddress {
  /** Null if there is no such item. */
  readonly item: Item | null;
}

/** The replicas of a global table hold one item, so the region is not part of its identity. */
export interface ItemAddress {
  readonly table: string;
  /** The key in canonical JSON. */
  readonly key: string;
  readonly region?: string | undefined;
}
