// Translates an experiment's file for `azimuth drill run`, which runs it on real processes. The database's settings
// become start options. Those of the model are ignored with a warning, unless the file compares their values. Anything
// else that only a simulation has is refused by name.
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import type { ClusterSpec } from "@azimuth/drills/spec/cluster-spec.ts";
import { perSecondMax } from "@azimuth/drills/spec/file/drill-file.ts";
import { clusterOptions, type ClusterOptions } from "@azimuth/operator/options.ts";
import { machineDefaults, settingsOf } from "./cluster-settings.ts";
import { ExperimentError } from "./experiment-error.ts";
import { parseTarget } from "./targets.ts";

const modelledFields = [...Object.keys(machineDefaults), "partitionSize", "tableSize"] as (keyof ClusterSpec)[];
/** The fields that have their default in every real cluster. */
const fixedFields = [
  "zones", "replicas", "placement", "ringPoints", "electionJitter", "heartbeatInterval", "concurrentRepairs",
  "snapshotRate",
] as const;

/** Checks the drills of all variants, and returns the warning about ignored fields. Throws an ExperimentError. */
export function checkForRealCluster(drills: readonly Drill[]): string | undefined {
  const ignored = modelledFields.filter((name) => drills.some(({ cluster }) => cluster?.[name] !== undefined));
  const compared = ignored.find((name) => new Set(drills.map(({ cluster }) => cluster?.[name])).size > 1);
  const refused = compared === undefined ? drills.map(findSimulatedPart).find(Boolean) : `cluster.${compared}`;
  if (refused !== undefined) throw new ExperimentError(`only \`azimuth simulate\` has ${refused}`);
  if (ignored.length === 0) return undefined;
  return `A real cluster ignores ${ignored.map((name) => `cluster.${name}`).join(", ")}, which only a simulation has.`;
}

function findSimulatedPart(drill: Drill): string | undefined {
  const { cluster = {}, load, steps, nodeSteps: [nodeStep] = [] } = drill;
  const usual = settingsOf();
  const fixed = fixedFields.find((name) => cluster[name] !== undefined && cluster[name] !== usual[name]);
  if (fixed !== undefined) return `this value of cluster.${fixed}`;
  if (nodeStep !== undefined) return `the step "node: ${nodeStep.change}"`;
  if ((load?.perSecond ?? 0) > perSecondMax) return `a load.kv above ${perSecondMax}`;
  const target = steps.map(({ fault }) => fault.target)
    .find((text) => ["follower", "control-leader", "random"].includes(parseTarget(text).kind));
  if (target !== undefined) return `the target "${target}"`;
  for (const field of ["nodesPerZone", "routers"] as const) {
    const option = clusterOptions.find(({ name }) => name === field);
    if (option?.type === "integer" && (cluster[field] ?? 0) > option.max) return `cluster.${field} above ${option.max}`;
  }
  return undefined;
}

/** Returns the start options for the drill's `cluster`, or none if it has none. */
export function startOptionsOf({ cluster }: Drill): ClusterOptions {
  if (cluster === undefined) return {};
  const settings = settingsOf(cluster);
  return {
    singleProcess: false,
    leaders: "spread",
    nodesPerZone: settings.nodesPerZone,
    // A drill's load has one endpoint, so further routers would be idle.
    ...(cluster.routers !== undefined && { routers: cluster.routers }),
    partitionsPerTable: settings.partitions,
    capacity: settings.capacity,
    partitionUnits: `${settings.partitionReads},${settings.partitionWrites}`,
    partitionMb: Math.round(settings.splitSize / 2 ** 20),
    heatSeconds: Math.round(settings.splitAfter / 1_000),
    electionTimeoutMs: Math.round(settings.electionTimeout),
    nodeDeadAfterMs: Math.round(settings.failureTimeout),
    timeLimitMs: Math.round(settings.routerTimeout),
    maskGrayFailures: settings.maskGrayFailures,
    loadShedding: settings.loadShedding,
  };
}
