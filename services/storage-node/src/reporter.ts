// Reports this node's replicas and their status to the control plane (Raft group 0): every half second, and immediately
// when one is created or destroyed. The autoadmin, which plans placement and splits, knows the nodes only by these
// reports, so they also list the partitions that have grown too large, with the point at which to split them. All nodes
// of the control plane get the reports, so that its next leader has them too.
import { healthRanks } from "@azimuth/replication/health/health-rank.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { groupReportOf, type LinkReport, type NodeReport } from "@azimuth/cluster/control/node-report.ts";
import { ReportDeltaEncoder } from "@azimuth/cluster/control/report-changes.ts";
import { isInDispute } from "@azimuth/model/archives/clock-disputes.ts";
import { hasLiveRecovery } from "@azimuth/control-plane/decide/archives/clock-shifts.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { SplitBlocker } from "@azimuth/placement/boundary.ts";
import type { NodeReplicationHost } from "@azimuth/replication/replication-host.ts";
import type { Identity } from "./identity.ts";
import type { Replicas } from "./replicas/replicas.ts";
import type { IdleReports } from "./replicas/idle-reports.ts";

export const reportPeriodMs = 500;

/** The eventually consistent reads of a replica. The other replicas learn of them, because all share one limit. */
export type ReadRate = { readonly node: number; readonly group: number; readonly unitsPerSecond: number };
export const readRateTopic = "read-rate";

const sessionBytes = 8;
/**
 * A node with more active replicas sends only the periodic reports. After the loss of a node, each of a thousand
 * elections would cause one, and their cost would delay the remaining elections.
 */
const activeReplicasMax = 200;

export interface ReporterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: NodeReplicationHost;
  readonly idleReports: IdleReports;
  /** Partitions with more bytes than this are split. */
  readonly partitionBytesMax: number;
  /** Whether the node records events, for which a report gives the cause of a split. */
  readonly hasEvents: boolean;
  /** Called with each report for every partition that cannot split. A follower can be hot from its own reads. */
  readonly cannotSplit?: ((partition: number, blocker: SplitBlocker) => void) | undefined;
  identity(): Identity;
  tables(): Iterable<TableDefinition>;
  lacksSpace?(): boolean;
  spareBytes?(): number | undefined;
  relayedLinks?(): NonNullable<LinkReport["relayed"]>;
  /** Returns the nodes that may have been heard only through a relay that is no longer used. */
  unprovenLinks?(): readonly number[];
  isMasking?(): boolean;
  isShifted?(): boolean;
  /** Returns undefined while the replicas are being opened. */
  replicas(): Replicas | undefined;
  /** Advances index backfills, streams, archiving and restores. Called before each report. */
  followTables(): void;
  send(report: NodeReport): void;
  sendReadRate(node: number, rate: ReadRate): void;
}

export interface Reporter {
  /** Sends a report at the end of this event-loop turn, unless many replicas are active. */
  soon(): void;
  /** Sends a report with the unchanged replicas too, at the end of this turn. */
  reportAll(): void;
  start(): Timer;
}

export function createReporter(deps: ReporterDeps): Reporter {
  const { clock, host, idleReports } = deps;
  const session = toHex(deps.random.bytes(sessionBytes));
  const deltaEncoder = new ReportDeltaEncoder();
  let sequence = 0;
  let scheduled = false;
  /** The number of replicas whose groups were not quiet at the last report. */
  let activeCount = 0;

  const shareReadRate = (group: number, voters: readonly number[], unitsPerSecond: number | undefined): void => {
    if (unitsPerSecond === undefined) return;
    const rate = { node: deps.identity().number, group, unitsPerSecond };
    for (const node of voters.map(nodeOfReplica)) if (node !== rate.node) deps.sendReadRate(node, rate);
  };

  const buildReport = (group: number, partition: Partition | undefined, isDamaged: boolean) => {
    const status = host.status(group);
    if (status === undefined) return undefined;
    if (!status.quiet) activeCount++;
    shareReadRate(group, status.config.voters, partition?.sharedReads?.measure());
    const splitAt = partition?.splitPoint(deps.partitionBytesMax);
    const more = {
      splitAt,
      splitRests: partition?.splitRests,
      splitBlocker: partition?.splitBlocker,
      splitCause: deps.hasEvents && splitAt !== undefined ? partition?.splitCause : undefined,
      stream: partition?.stream,
      archived: partition?.archived,
      preparesSplit: partition?.preparesSplit,
      copiesItems: partition?.copiesItems,
    };
    if (more.splitBlocker !== undefined) deps.cannotSplit?.(group, more.splitBlocker);
    const built = groupReportOf(status, isDamaged, partition?.statistics, more, partition?.metered);
    if (partition !== undefined) idleReports.maybeKeep(partition, built);
    return built;
  };

  const report = (): void => {
    const replicas = deps.replicas();
    if (replicas === undefined) return;
    idleReports.review();
    deps.followTables();
    // A node that can store nothing is as good as down. Its silence keeps the control plane from waiting for it, and
    // eventually has its replicas replaced.
    if (host.health()?.rank === healthRanks.stalled && deps.isMasking?.() === true) return;
    const damaged = new Set(host.closedReplicas().map(({ group }) => group));
    activeCount = 0;
    const groups = host
      .groups()
      .map((group) => idleReports.reportOf(group) ?? buildReport(group, replicas.get(group), damaged.has(group)))
      .filter((each) => each !== undefined);
    const { number: node, incarnation } = deps.identity();
    const health = healthOf(deps);
    const disputedTimes = host.agreedClock.dispute(() =>
      [...deps.tables()].filter(hasLiveRecovery).every(({ recovery }) => isInDispute(recovery)),
    );
    const times = { wallTime: host.agreedClock.wallNow(), ...(disputedTimes && { disputedTimes }) };
    deps.send(deltaEncoder.thin({ node, incarnation, session, sequence: ++sequence, ...times, groups, ...health }));
  };

  const schedule = (): void => {
    if (scheduled) return;
    scheduled = true;
    clock.defer(() => {
      scheduled = false;
      report();
    });
  };

  return {
    soon() {
      if (activeCount <= activeReplicasMax) schedule();
    },
    reportAll() {
      deltaEncoder.forget();
      schedule();
    },
    start: () => clock.every(reportPeriodMs, report),
  };
}

/** This much space takes all the replicas that can move to a node at once. */
const ampleBytes = 2 ** 38;

function healthOf(deps: ReporterDeps): Partial<NodeReport> {
  const { host } = deps;
  const { isDiskSlow = false, slowPeers: slow = [] } = host.slowParts() ?? {};
  const relayed = deps.relayedLinks?.() ?? [];
  const unproven = deps.unprovenLinks?.() ?? [];
  const heard = host.heardNodes().filter((node) => !unproven.includes(node));
  const spareBytes = deps.spareBytes?.() ?? Infinity;
  return {
    ...host.health(),
    ...(deps.lacksSpace?.() === true && { lacksSpace: true }),
    ...(spareBytes < ampleBytes && { spareBytes }),
    ...(deps.isShifted?.() === true && { isShifted: true }),
    ...(isDiskSlow && { hasSlowDisk: true }),
    links: { heard, ...(slow.length > 0 && { slow }), ...(relayed.length > 0 && { relayed }) },
  };
}
