// Performs one run of an experiment on virtual time, and records it. The point and the seed determine everything.
//
//   start → warm-up → load (steady state, steps, recovery) → remaining copies of replicas → final check
//
// The start and the final check have the default machines, so that a cluster which cannot work with the experiment's
// machines is measured as unavailable, and is still checked.
import { KvLoad, type KvCheck, type KvRequest } from "@azimuth/drills/run/load/kv.ts";
import { arrivalTimes } from "@azimuth/drills/run/load/kv-distributions.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import { machineDefaults } from "../plan/cluster-settings.ts";
import type { Point } from "../plan/experiment.ts";
import { healingMsMax } from "../plan/limits.ts";
import { ClusterWatch, type Sample } from "./cluster-watch.ts";
import { FaultEvidence } from "./fault-evidence.ts";
import { inspectControlPlane } from "./inspect-groups.ts";
import type { RunRecord } from "./run-record.ts";
import { holds, SimulatedCluster } from "./simulated-cluster.ts";
import { StepRunner } from "./step-runner.ts";

/** The warm-up has a random length of once to twice this, so that steps meet the cluster's timers at any phase. */
const warmUpMs = 500;
const sliceMs = 250;
/** The control plane begins the next move within this time. */
const movePauseMs = 5_000;
const nothingChecked: KvCheck = { checkedKeys: 0, lostKeys: 0, unreadKeys: 0, staleStrongReads: 0 };

/** `progress` receives the virtual time since the start of the load. Throws if the cluster violates an invariant. */
export async function performRun(point: Point, seed: number, progress?: (ms: number) => void): Promise<RunRecord> {
  const random = createSeededRandom(seed);
  const cluster = new SimulatedCluster(point.cluster, random);
  const { world, machines } = cluster;
  await cluster.start({ hasLoad: point.load !== undefined });
  machines.settings = point.cluster;
  await world.advance(Math.round(world.now() + warmUpMs * (1 + random.next())));

  const began = world.now();
  const evidence = new FaultEvidence(world, point);
  const advanceWhile = async (condition: () => boolean, until: number): Promise<void> => {
    while (world.now() < until && condition()) {
      await world.advance(Math.min(until, world.now() + sliceMs));
      evidence.read();
      progress?.(world.now() - began);
    }
  };
  const hasSteps = point.faults.length + point.nodeSteps.length > 0;
  const [measuredFrom, loadEnded] = [began + (hasSteps ? point.steadyMs : 0), began + point.durationMs];
  const watch = new ClusterWatch(cluster);
  const steps = new StepRunner(cluster, watch, evidence, random.split("steps"));
  const traffic = startTraffic(cluster, point, random.split("load"));
  await advanceWhile(() => true, measuredFrom);
  machines.takeUsage();
  steps.start(point);
  await world.advance(measuredFrom);
  await advanceWhile(() => true, loadEnded);
  const usage = machines.takeUsage();
  steps.stop();
  const isHealing = watchHealing(cluster, watch, point);
  await advanceWhile(() => isHealing() || traffic.pending > 0, loadEnded + healingMsMax);
  watch.stop();

  const times = { began, measuredFrom, loadEnded, ended: world.now() };
  const { samples, events, failoversMs, awaitsLeader } = watch;
  const record = {
    times, samples, events, failoversMs, awaitsLeader, usage,
    requests: traffic.requests, steps: steps.spans,
    partitionByKey: locateKeys(cluster, traffic.requests),
    hasControlQuorum: inspectControlPlane(cluster)?.hasQuorum === true,
    replicaCounts: countReplicas(cluster, watch),
    ...await checkWrites(cluster, watch, { steps, load: traffic.load }),
  };
  // A request that a fault held until the end of the load has its record only now.
  evidence.read();
  const untested = evidence.untested.map((description) => `The step "${description}" affected no request.`);
  return { ...record, stepProblems: [...steps.problems, ...untested] };
}

/** Begins each request at its time, however many earlier ones are waiting. */
function startTraffic(cluster: SimulatedCluster, { load: spec, durationMs }: Point, random: Random) {
  const { world, clock } = cluster;
  const load = spec && new KvLoad({ clock, random }, spec.kv);
  const traffic = { load, requests: [] as KvRequest[], pending: 0 };
  if (spec === undefined || load === undefined) return traffic;
  const client = cluster.client("kv", spec.timeoutMs);
  const [began, times] = [world.now(), arrivalTimes(spec.kv.rate, random.split("arrivals"))];
  const scheduleNext = (): void => {
    const next = times.next();
    if (next.done === true || next.value >= durationMs) return;
    world.time.at(began + next.value, () => {
      traffic.pending++;
      load.request(client).then((request) => {
        traffic.pending--;
        traffic.requests.push(request);
      }, (error: Error) => (world.failure ??= error));
      scheduleNext();
    });
  };
  scheduleNext();
  return traffic;
}

/** Returns a function that tells whether the cluster may still elect leaders, or restore or move replicas. */
function watchHealing({ world, settings }: SimulatedCluster, watch: ClusterWatch, point: Point): () => boolean {
  let progressAt = world.now();
  let lastProgress = "";
  return () => {
    const { underReplicated, movedBytes } = watch.samples.at(-1) as Sample;
    const moving = watch.groups.filter(({ record }) => record.replacing !== undefined).length;
    const progress = `${underReplicated} ${movedBytes} ${moving}`;
    if (progress !== lastProgress) [progressAt, lastProgress] = [world.now(), progress];
    const idleMs = world.now() - progressAt;
    // A new leader of the control plane waits for the whole failure timeout again.
    const repairMs = settings.failureTimeout + 4 * settings.electionTimeout + 2 * movePauseMs;
    if (underReplicated + moving > 0 || watch.awaitsLeader) return idleMs < repairMs;
    return (point.nodeSteps.length > 0 || movedBytes > 0) && idleMs < movePauseMs;
  };
}

function locateKeys(cluster: SimulatedCluster, requests: readonly KvRequest[]): RunRecord["partitionByKey"] {
  const partitions = cluster.partitions();
  const keys = [...new Set(requests.map(({ key }) => key))];
  return new Map(keys.map((key) => [key, partitions.find(holds(key))?.partition]));
}

function countReplicas({ world, operator }: SimulatedCluster, { groups }: ClusterWatch): readonly number[] {
  const replicasByNode = Map.groupBy(groups.flatMap(({ connected }) => connected), ({ node }) => node);
  return operator.map().nodes.filter(({ name, state, retired }) => state !== "draining" && !retired && world.isUp(name))
    .map(({ name }) => replicasByNode.get(name)?.length ?? 0);
}

/** Reads back every written key, except in the partitions of which the steps have destroyed a majority. */
async function checkWrites(
  cluster: SimulatedCluster, watch: ClusterWatch, { steps, load }: { steps: StepRunner; load: KvLoad | undefined },
): Promise<Pick<RunRecord, "check" | "destroyedItems">> {
  const { world, machines, operator } = cluster;
  for (const { life } of world.nodes.values()) life?.node.checkInvariants();
  if (load === undefined) return { check: nothingChecked, destroyedItems: 0 };
  machines.settings = machineDefaults;
  const damaged = operator.map().nodes.filter(({ name }) => steps.damagedNodes.has(name)).map(({ number }) => number);
  const destroyed = watch.groups.filter(({ hasQuorum }) => !hasQuorum).map(({ record }) => record)
    .filter(({ voters }) =>
      2 * voters.filter((voter) => damaged.includes(nodeOfReplica(voter))).length >= voters.length);
  const written = load.writtenKeys();
  const keys = written.filter((key) => !destroyed.some(holds(key)));
  await world.advance(Math.max(world.now(), machines.idleAt));
  const check = await within(world, Infinity, load.check(cluster.client("check"), keys), "the check did not end");
  return { check, destroyedItems: written.length - keys.length };
}
