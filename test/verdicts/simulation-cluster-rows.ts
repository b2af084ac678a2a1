// The damage inside a simulated cluster, for the measures of its partitions and nodes. It has no single keys.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { SimulatedRun } from "@azimuth/experiments/run/run-result.ts";
import type { Sample } from "@azimuth/runs/record/run-record.ts";
import { allCells, type Cell } from "./matrix.ts";
import { failsIn, healing, hidden, periodOf, randomErrors, type Damage, type Row } from "./simulation-damage.ts";

const cells = allCells.filter(({ extent }) => extent !== "key");
/** The cells of a measure that has only one value for the run. */
const timeless = cells.filter(({ time }) => time === "always");

function countOf({ extent }: Cell): number {
  return extent === "all" ? 3 : 1;
}

function withPartitions(record: SimulatedRun, changes: Partial<SimulatedRun["partitions"]>): SimulatedRun {
  return { ...record, partitions: { ...record.partitions, ...changes } };
}

function withEvents(record: SimulatedRun, changes: Partial<SimulatedRun["events"]>): SimulatedRun {
  return { ...record, events: { ...record.events, ...changes } };
}

function atEnd(record: SimulatedRun, changes: Partial<Sample>): SimulatedRun {
  const { samples } = record.partitions;
  return withPartitions(record, { samples: samples.with(-1, { ...samples.at(-1)!, ...changes }) });
}

/** With the second bug, the state never ends. */
export function partitionsIn(state: "withoutQuorum" | "underReplicated"): Row {
  return {
    cells,
    damage: (record, cell) =>
      withPartitions(record, {
        samples: record.partitions.samples.map((sample) =>
          periodOf(record, cell).has(sample.at) ? { ...sample, [state]: countOf(cell) } : sample,
        ),
      }),
    secondBug: (record, cell) => atEnd(record, { [state]: countOf(cell) }),
    expected: failsIn("run"),
  };
}

/** Adds ten events for each of the cell's partitions, at the end of its period. */
function adding(event: object): Damage {
  return (record, cell) => {
    const at = periodOf(record, cell).until - 1;
    const added = Array.from({ length: 10 * countOf(cell) }, () => ({ ...event, at }) as ClusterEvent);
    return withEvents(record, { list: [...record.events.list, ...added].sort((one, other) => one.at - other.at) });
  };
}

/** With the second bug, no election succeeds. */
export const elections: Row = {
  cells,
  damage: adding({ kind: "election" }),
  secondBug: (record) => withEvents(record, { list: [], awaitsLeader: true }),
  expected: hidden(failsIn("measured")),
};

export const slowFailovers = ofWholeRun(
  (record, count) => withEvents(record, { failoversMs: [...record.events.failoversMs, ...Array(count).fill(5_000)] }),
  { base: healing, secondBug: (record) => withEvents(record, { awaitsLeader: true }) },
);

/** The second bug of all moves: they stop early, and leave a replica missing. */
const stalledMoves: Pick<Row, "base" | "secondBug" | "expected"> = {
  base: healing,
  secondBug(record) {
    const early = { kind: "move", to: "node-4", at: record.times.measuredFrom + 1 } as ClusterEvent;
    return atEnd(withEvents(record, { list: [early] }), { underReplicated: 1, movedBytes: 1 });
  },
  expected: hidden(failsIn("measured")),
};

export const manyMoves: Row = { ...stalledMoves, cells, damage: adding({ kind: "move", to: "node-4" }) };
export const largeMoves = ofWholeRun((record, count) => atEnd(record, { movedBytes: count * 1e9 }), stalledMoves);
export const lateMoves = ofWholeRun((record, count) => {
  const late = { kind: "move", to: "node-4", at: record.times.measuredFrom + count * 60_000 } as ClusterEvent;
  return withEvents(record, { list: [...record.events.list, late] });
}, stalledMoves);

export const destroyedItems = ofWholeRun((record, count) => ({ ...record, destroyedItems: count }));
export const splits = ofWholeRun((record, count) => atEnd(record, { partitions: 3 + count }));
export const crowdedNode = ofWholeRun((record, count) => withPartitions(record, { replicaCounts: [3 + count, 3, 2] }));
export const chattyZones = ofWholeRun((record, count) => ({
  ...record,
  machines: { ...record.machines!, crossZoneBytes: count * 1e9 },
}));
export const busyNode = ofWholeRun((record, count) => ({
  ...record,
  machines: { ...record.machines!, workMsByNode: new Map(record.machines!.workMsByNode).set("node-1", count * 2_000) },
}));

/** The cell's partitions had only two working replicas when the step chose its node. */
export const riskyPlacement = ofWholeRun((record, count) =>
  withPartitions(record, {
    randomFailures: record.partitions.randomFailures!.map((failure) => ({
      ...failure,
      placement: failure.placement.map((nodes, position) => (position < count ? nodes.slice(1) : nodes)),
    })),
  }),
);

function ofWholeRun(damage: (record: SimulatedRun, count: number) => SimulatedRun, others?: Partial<Row>): Row {
  return {
    cells: timeless,
    damage: (record, cell) => damage(record, countOf(cell)),
    secondBug: randomErrors,
    expected: () => "failed",
    ...others,
  };
}
