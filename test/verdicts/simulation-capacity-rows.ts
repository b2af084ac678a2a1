// The rows of the capacity model. Damage is planted in the intervals of a run without throttling, whose thirds stand
// for the times of a cell. The second bug keeps the load from reaching its total.
import type { CapacityPoint } from "@azimuth/experiments/capacity-plan/plan-capacity.ts";
import { measureModel } from "@azimuth/experiments/capacity-report/measure-model.ts";
import { conclude } from "@azimuth/experiments/run/judge-run.ts";
import { checkBound } from "@azimuth/runs/measures/bounds.ts";
import type { capacityMeasures } from "@azimuth/runs/measures/capacity-measures.ts";
import { measureModelRecord } from "@azimuth/runs/measures/measure-record.ts";
import type { ModelPeriod, ModelRecord } from "@azimuth/runs/record/model-record.ts";
import { simulationOf } from "../../tools/experiments/test/simulate.ts";
import type { Cell, Expected, Offered } from "./matrix.ts";
import { judgedOf } from "./simulation-damage.ts";

const text = `name: model
model: capacity
table: { name: Orders, key: [id], itemSize: 1KB, indexes: { ByCustomer: { key: [customer] } } }
keys: { id: unique, customer: unique }
load: [{ put: 1000 }, { get: 1000 }]
duration: 30min
`;

async function pointWith(assertion: string): Promise<CapacityPoint> {
  return (await simulationOf(`${text}assertions: [{ ${assertion} }]`)).experiment.points[0] as CapacityPoint;
}

const { series } = measureModel(await pointWith("throttledPercent: 0%"), 1);
const whole: ModelRecord = {
  periods: series,
  worstPeriods: series,
  seconds: 1_800,
  completedAt: 1_800,
  tableClass: "STANDARD",
  regions: 1,
};

type Change = (period: ModelPeriod, cell: Cell) => ModelPeriod;

/** A key gets one request in a million. */
const throttling: Change = (period, { extent }) => {
  const share = { key: 1e-6, partition: 0.25, all: 1 }[extent];
  const changed = ({ offered }: ModelPeriod["read"]) => ({
    offered,
    throttled: offered * share,
    served: offered * (1 - share),
  });
  return { ...period, read: changed(period.read), write: changed(period.write) };
};

const growth: Change = (period, { extent }) => {
  const factor = { key: 10, partition: 20, all: 30 }[extent];
  return {
    ...period,
    resources: period.resources.map((resource) => ({
      ...resource,
      bytes: resource.bytes * factor,
      partitions: resource.partitions * factor,
      consumed: { ...resource.consumed, writeUnits: resource.consumed.writeUnits * factor },
    })),
  };
};

function damaged(change: Change, cell: Cell): ModelRecord {
  const isSelected = ({ second }: ModelPeriod): boolean =>
    cell.time === "always" || ["before", "during", "after"][Math.floor(second / 600)] === cell.time;
  const periods = whole.periods.map((period) => (isSelected(period) ? change(period, cell) : period));
  return { ...whole, periods, worstPeriods: periods, completedAt: 3_600 };
}

async function rowOf(assertion: string, change: Change, expected: (cell: Cell) => Expected): Promise<Offered> {
  const { assertions = [] } = await pointWith(assertion);
  return {
    expected,
    async run(cell) {
      // A load that stops early has not grown.
      const isStopped = cell?.company === "second bug";
      const record = cell === undefined || (isStopped && change === growth) ? whole : damaged(change, cell);
      const measured = measureModelRecord(isStopped ? { ...record, completedAt: Infinity } : record);
      return judgedOf(conclude(assertions.map((bound) => checkBound(bound, measured))));
    },
  };
}

const always = (): Expected => "failed";
const atEnd = ({ time }: Cell): Expected => (time === "after" || time === "always" ? "failed" : "passed");
const beyondKey = ({ extent }: Cell): Expected => (extent === "key" ? "passed" : "failed");
const ifComplete = (expected: (cell: Cell) => Expected) => (cell: Cell) =>
  cell.company === "second bug" ? "not passed" : expected(cell);

export const capacityRows: Readonly<Record<keyof typeof capacityMeasures, Offered>> = {
  throttledPercent: await rowOf("throttledPercent: 0%", throttling, always),
  readThrottledPercent: await rowOf("readThrottledPercent: 0%", throttling, always),
  writeThrottledPercent: await rowOf("writeThrottledPercent: 0%", throttling, always),
  worstThrottledPercent: await rowOf("worstThrottledPercent: 0%", throttling, always),
  possibleThrottledPercent: await rowOf("possibleThrottledPercent: 0%", throttling, always),
  finalThrottledPercent: await rowOf("finalThrottledPercent: 0%", throttling, atEnd),
  throttledMs: await rowOf("throttledMs: 0s", throttling, beyondKey),
  servedPerSecond: await rowOf("servedPerSecond: 1950", throttling, beyondKey),
  completionMs: await rowOf("completionMs: 45min", throttling, always),
  partitions: await rowOf("partitions: 20", growth, ifComplete(atEnd)),
  indexPartitions: await rowOf("indexPartitions: 20", growth, ifComplete(atEnd)),
  costDollars: await rowOf("costDollars: 4", growth, ifComplete(always)),
  storageDollars: await rowOf("storageDollars: 2", growth, ifComplete(atEnd)),
};
