// What a storage node is created with: its injected dependencies and its configuration.
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import type { Enforcement } from "@azimuth/capacity/enforcement.ts";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Member } from "@azimuth/foundation/members.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { Tracer } from "@azimuth/foundation/tracing/tracer.ts";
import type { RootKey } from "@azimuth/cluster/control/commands.ts";
import type { Throughput } from "@azimuth/model/table.ts";
import type { ReplicationLimits } from "@azimuth/replication/limits.ts";
import type { Transport } from "@azimuth/rpc/transport.ts";
import type { Disk } from "@azimuth/storage/disk.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { Files } from "@azimuth/storage/files.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import type { PlacementConfig } from "../control.ts";
import type { HousekeepingPeriods } from "../housekeeping.ts";
import type { ScrubConfig } from "../scrub/scrubber.ts";
import type { EventJournal } from "@azimuth/cluster/events/event-journal.ts";

export interface StorageNodeDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Metrics;
  /** Absent: requests are not traced. */
  readonly tracer?: Tracer | undefined;
  /** Absent: no events are recorded. */
  readonly journal?: EventJournal | undefined;
  readonly engine: Engine;
  readonly files: Files;
  readonly logStore: LogStore;
  readonly transport: Transport;
  /** Measures free space. If absent, there is always space. */
  readonly disk?: Disk | undefined;
  /** Where tables are archived. Absent: there are no backups, and no point-in-time recovery. */
  readonly archive?: ObjectStore | undefined;
  /** The active faults, for `index-lag`, `shift` and `pause-masking`. Others are injected into the dependencies. */
  readonly faults?: ActiveFaults | undefined;
  /** In a simulation, returns the bytes that a partition is declared to hold besides its items. */
  readonly declaredBytesOf?: ((partition: number) => number) | undefined;
  /** Is called if the node finds at its start that it was removed from the cluster, so that its data is obsolete. */
  readonly onRemoved?: (() => void) | undefined;
}

export interface StorageNodeConfig extends HousekeepingPeriods, ScrubConfig {
  /** Whether the node has a cluster key. */
  readonly isEncrypted?: boolean;
  readonly cluster: string;
  readonly name: string;
  readonly zone: string;
  /** host:port under which other processes reach its gRPC listener. */
  readonly advertise: string;
  readonly members: readonly Member[];
  readonly accountId: string;
  /** The root access key that the operator has configured. */
  readonly rootKey?: RootKey | undefined;
  /** The root access key of a new cluster, if there is no `rootKey`. An existing cluster keeps its own. */
  readonly initialKey?: RootKey | undefined;
  /** Replication timing and control-plane settings; the defaults where absent. */
  readonly replication?: Partial<ReplicationLimits> | undefined;
  readonly placement?: PlacementConfig | undefined;
  readonly nodeDeadAfterMs?: number | undefined;
  readonly partitionsPerTable?: number | undefined;
  /** Partitions with more bytes of items are split; 10 GB, as DynamoDB does, when absent. */
  readonly partitionBytesMax?: number | undefined;
  /** Whether capacity is enforced for tables without their own setting; "count" when absent. */
  readonly capacity?: Enforcement | undefined;
  /** The units per second that one partition may serve; DynamoDB's when absent. */
  readonly partitionUnits?: Throughput | undefined;
  /** How long a partition must be hot before it is split. */
  readonly heatWindowMs?: number | undefined;
  /** Whether the leaders of a busy cluster go to one zone, which costs less where the nodes share a machine. */
  readonly colocatesLeaders?: boolean | undefined;
  /** Whether leaders leave this node while it is degraded, and messages avoid broken links; true when absent. */
  readonly maskGrayFailures?: boolean | undefined;
  /** The minimum time between two changes of a table's TTL; none if undefined. */
  readonly ttlUpdateIntervalMs?: number | undefined;
}
