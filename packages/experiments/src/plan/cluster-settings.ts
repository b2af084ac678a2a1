// Completes the `cluster` of a drill file with its defaults, and rejects combinations that cannot exist. The defaults
// of the database are its own. Those of the model come from the measurements in docs/reference/performance.md.
import { partitionCeiling } from "@azimuth/capacity/partition-meter.ts";
import { defaultAutoadminOptions } from "@azimuth/control-plane/autoadmin/observations.ts";
import type { ClusterSpec } from "@azimuth/drills/spec/cluster-spec.ts";
import { defaultZones } from "@azimuth/model/topology.ts";
import { optionDefaults } from "@azimuth/operator/options.ts";
import { controlPointsPerNode } from "@azimuth/placement/ring.ts";
import { defaultReplicationLimits, electionTimeoutMsOf } from "@azimuth/replication/limits.ts";
import { ExperimentError } from "./experiment-error.ts";

type Optional = "electionJitter" | "heartbeatInterval" | "partitionSize";

/** Times are in milliseconds, sizes in bytes, and rates in bytes per second. */
export type ClusterSettings = Required<Omit<ClusterSpec, Optional>> & Pick<ClusterSpec, Optional>;

/** The properties of the machines and their network, which a simulation models and a real cluster simply has. */
export const machineDefaults = {
  zoneLatency: 0.5,
  localLatency: 0.1,
  jitter: 0.05,
  bandwidth: 10e9 / 8,
  syncTime: 1,
  serviceTime: 0.1,
  restoreRate: 32 * 2 ** 20,
};

export type MachineSettings = Readonly<typeof machineDefaults>;

export function settingsOf(fields: ClusterSpec = {}): ClusterSettings {
  const { zones = defaultZones.length, replicas = 3, nodesPerZone = Math.ceil(replicas / zones) } = fields;
  const { partitions = zones * nodesPerZone, partitionSize = 0 } = fields;
  const settings: ClusterSettings = {
    zones, nodesPerZone, replicas, partitions,
    routers: zones,
    placement: "balanced",
    ringPoints: controlPointsPerNode,
    tableSize: partitions * partitionSize,
    capacity: optionDefaults.capacity,
    partitionReads: partitionCeiling.readUnits,
    partitionWrites: partitionCeiling.writeUnits,
    splitSize: optionDefaults.partitionMb * 2 ** 20,
    splitAfter: optionDefaults.heatSeconds * 1_000,
    electionTimeout: electionTimeoutMsOf(),
    failureTimeout: defaultAutoadminOptions.nodeDeadAfterMs,
    routerTimeout: optionDefaults.timeLimitMs,
    maskGrayFailures: true,
    loadShedding: true,
    concurrentRepairs: defaultAutoadminOptions.replacementsMax,
    snapshotRate: defaultReplicationLimits.snapshotBytesPerSecond,
    ...machineDefaults,
    ...fields,
  };
  if (zones * nodesPerZone < replicas) {
    throw new ExperimentError(`${replicas} replicas need ${replicas} nodes, but the cluster has ` +
      `${zones * nodesPerZone}; raise cluster.nodesPerZone, or omit it`);
  }
  if ((settings.heartbeatInterval ?? 0) > 0.9 * settings.electionTimeout) {
    throw new ExperimentError("cluster.heartbeatInterval can be at most 90% of cluster.electionTimeout");
  }
  return settings;
}

/**
 * Expresses Raft's times in ticks. An election timeout has ten, as on a real node, or a hundred if the file sets the
 * jitter or the heartbeat interval.
 */
export function raftTimesOf({ electionTimeout, electionJitter, heartbeatInterval }: ClusterSettings) {
  const usual = defaultReplicationLimits;
  const failoverTickMs = electionTimeout / usual.electionTimeoutTicks;
  const scale = (electionJitter ?? heartbeatInterval) === undefined ? 1 : 10;
  const tickMs = failoverTickMs / scale;
  const ticksOf = (ms: number): number => Math.round(ms / tickMs);
  return {
    tickMs, failoverTickMs,
    electionTimeoutTicks: scale * usual.electionTimeoutTicks,
    ...(electionJitter !== undefined && { electionJitterTicks: ticksOf(electionJitter) }),
    heartbeatTicks: heartbeatInterval === undefined ? scale * usual.heartbeatTicks : ticksOf(heartbeatInterval) || 1,
    quietAfterTicks: scale * usual.quietAfterTicks,
    orphanedProposalTicks: scale * usual.orphanedProposalTicks,
  };
}
