// The measures of what happens inside a cluster: elections, quorums, moves of replicas, and the load of its nodes.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { Evidence, PartitionHistory, RunRecord, Sample, Schedule } from "../record/run-record.ts";
import { durationOf, maxOf, meanOf, periodsOf, ratioOf, sumOf } from "./arithmetic.ts";
import { defineMeasure, never } from "./measure.ts";

export const clusterMeasures = {
  failoverMs: defineMeasure({
    label: "time to a new leader",
    unit: "ms",
    period: "measured",
    needs: ["events"],
    meaning: "the mean time to elect a partition's new leader, counted from the last step that affected the old one",
    of: ({ events }) => (events.awaitsLeader ? never : (events.keptLeadersMs ?? meanOf(events.failoversMs))),
    isLowerBound: ({ events }) => !events.awaitsLeader && Number.isFinite(events.keptLeadersMs),
  }),
  elections: defineMeasure({
    label: "elections",
    unit: "number",
    period: "measured",
    needs: ["events"],
    meaning: "the number of elections and leadership transfers",
    of: (record) => eventsOf(record).filter(({ kind, cause }) => kind === "election" && cause !== "new-group").length,
    doubtOf: ({ events }) => (events.awaitsLeader ? "a partition never got a new leader" : undefined),
  }),
  noQuorumMs: defineMeasure({
    label: "time without a quorum",
    unit: "ms",
    period: "run",
    needs: ["partitions"],
    meaning: "the time for which some partition had no majority of running, connected replicas",
    of: ({ partitions }) => sumOf(durationsOf(partitions, "withoutQuorum")),
    doubtOf: lackOfSteps,
  }),
  noQuorumPercent: defineMeasure({
    label: "partitions without a quorum",
    unit: "percent",
    period: "run",
    needs: ["partitions"],
    meaning:
      "the largest share of partitions without a quorum at one time. A majority of replicas that reach each " +
      "other is a quorum, even if the routers cannot reach it",
    of: ({ partitions }) => maxOf(partitions.samples.map((sample) => (100 * sample.withoutQuorum) / sample.partitions)),
    doubtOf: lackOfSteps,
  }),
  quorumLossPercent: defineMeasure({
    label: "runs that lost a quorum",
    unit: "percent",
    period: "run",
    needs: ["partitions"],
    usesMean: true,
    isShareOfRuns: true,
    meaning: "the share of runs in which some partition had no quorum",
    of: ({ partitions }) => (durationsOf(partitions, "withoutQuorum").length > 0 ? 100 : 0),
    doubtOf: lackOfSteps,
  }),
  destroyedItems: defineMeasure({
    label: "items destroyed",
    unit: "number",
    period: "end",
    needs: ["destroyedItems"],
    meaning: "the number of written items in partitions that lost a majority of their replicas permanently",
    of: ({ destroyedItems }) => destroyedItems,
    doubtOf: lackOfSteps,
  }),
  fullReplicationMs: defineMeasure({
    label: "time to full replication",
    unit: "ms",
    period: "run",
    needs: ["partitions"],
    meaning: "the longest time from the loss of a replica until all partitions had all their replicas, up to date",
    of: ({ partitions }) => maxOf(durationsOf(partitions, "underReplicated")) ?? 0,
    doubtOf: lackOfSteps,
  }),
  rebalanceMs: defineMeasure({
    label: "time until replicas had moved",
    unit: "ms",
    period: "measured",
    needs: ["events"],
    meaning: "the time from the first step until the last move",
    of(record) {
      const last = movesOf(record).at(-1);
      return last === undefined ? null : last.at - (record.steps[0] ?? record.times).began;
    },
    doubtOf: unfinishedRepair,
  }),
  movedBytes: defineMeasure({
    label: "data moved",
    unit: "bytes",
    period: "run",
    needs: ["partitions", "machines"],
    meaning: "the size of all snapshots, with the declared data",
    of: ({ partitions }) => lastOf(partitions).movedBytes,
    doubtOf: unfinishedRepair,
  }),
  movedReplicas: defineMeasure({
    label: "replicas moved",
    unit: "number",
    period: "measured",
    needs: ["events"],
    meaning: "the number of replicas that were created on another node",
    of: (record) => movesOf(record).length,
    doubtOf: unfinishedRepair,
  }),
  movedPercent: defineMeasure({
    label: "share of replicas moved",
    unit: "percent",
    mayExceed100: true,
    period: "measured",
    needs: ["events", "partitions"],
    meaning: "the moved replicas as a share of all replicas",
    of(record) {
      const { partitions } = record;
      return ratioOf(100 * movesOf(record).length, lastOf(partitions).partitions * partitions.replicas);
    },
    doubtOf: unfinishedRepair,
  }),
  replicaBalance: defineMeasure({
    label: "imbalance of replicas",
    unit: "number",
    period: "end",
    needs: ["partitions"],
    meaning: "the final replicas of the fullest node, over the mean",
    of: ({ partitions: { replicaCounts } }) => ratioOf(maxOf(replicaCounts) ?? 0, meanOf(replicaCounts) ?? 0),
  }),
  loadBalance: defineMeasure({
    label: "imbalance of load",
    unit: "number",
    period: "measured",
    needs: ["requests", "partitions", "machines"],
    meaning: "the work of the busiest node, over the mean",
    of({ requests, partitions, machines }) {
      const workMs = [...machines.workMsByNode.values()];
      const nodes = Math.max(partitions.replicaCounts.length, workMs.length);
      return requests.length === 0 ? null : ratioOf((maxOf(workMs) ?? 0) * nodes, sumOf(workMs));
    },
  }),
  busiestNodePercent: defineMeasure({
    label: "load of the busiest node",
    unit: "percent",
    mayExceed100: true,
    period: "measured",
    needs: ["machines"],
    meaning: "the admitted work of the busiest node, over its capacity",
    of: ({ machines, times }) =>
      ratioOf(100 * Math.max(0, ...machines.workMsByNode.values()), times.loadEnded - times.measuredFrom),
  }),
  crossZoneBytes: defineMeasure({
    label: "traffic between zones",
    unit: "bytes",
    period: "measured",
    needs: ["machines"],
    meaning: "the size of the messages between zones while the load ran",
    of: ({ machines }) => machines.crossZoneBytes,
  }),
  partitions: defineMeasure({
    label: "partitions",
    unit: "number",
    period: "end",
    needs: ["partitions"],
    meaning: "the number of partitions at the end, after all splits",
    of: ({ partitions }) => lastOf(partitions).partitions,
    ofModel: ({ periods }) => periods.at(-1)?.resources[0]?.partitions ?? null,
    growsWithLoad: true,
  }),
};

function lackOfSteps({ steps }: Schedule): string | undefined {
  return steps.length === 0 ? "the run had no fault or operation" : undefined;
}

function unfinishedRepair({ partitions }: RunRecord): string | undefined {
  return partitions && lastOf(partitions).underReplicated > 0 ? "a lost replica was never replaced" : undefined;
}

function eventsOf({ events, times }: Schedule & Pick<Evidence, "events">): readonly ClusterEvent[] {
  return events.list.filter(({ at }) => at >= times.measuredFrom);
}

function movesOf(record: Schedule & Pick<Evidence, "events">): readonly ClusterEvent[] {
  return eventsOf(record).filter((event) => event.kind === "move" && event.to !== null);
}

/** Returns the length of each period in which some partition was in the state. */
function durationsOf(history: PartitionHistory, state: "withoutQuorum" | "underReplicated"): readonly number[] {
  if (lastOf(history)[state] > 0) return [never];
  return periodsOf(history.samples, (sample) => sample[state] > 0).map(durationOf);
}

function lastOf({ samples }: PartitionHistory): Sample {
  return samples.at(-1) as Sample;
}
