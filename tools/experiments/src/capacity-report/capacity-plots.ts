// Chooses the capacity model's plots over time: those of one run, and those that compare the runs.
import { labelOf } from "@azimuth/runs/file/field-names.ts";
import type { Unit } from "@azimuth/runs/measures/units.ts";
import { throttledPercentOf } from "@azimuth/runs/record/model-record.ts";
import type { Period } from "@azimuth/simulation/capacity-model/types.ts";
import { measureAxis } from "../report/axes.ts";
import type { Line, Plot } from "../report/plot-svg.ts";
import { timeLinesMax } from "../report/plots.ts";
import { answeredRuns, type CapacityResults, type CapacityRun } from "./capacity-results.ts";

type ValueOfPeriod = (period: Period) => number | null | undefined;

export function runPlots(run: CapacityRun): readonly Plot[] {
  const names = run.series[0]?.resources.map(({ name }) => name) ?? [];
  const directions = (["write", "read"] as const).filter((each) =>
    run.series.some((period) => period[each].offered > 0),
  );
  const requests = directions.map((direction) =>
    plotOf(
      `${direction}s per second`,
      "requests",
      (["offered", "throttled", "served"] as const).map((name) =>
        lineOf(run, name, (period) => period[direction][name]),
      ),
    ),
  );
  const units = directions.map((direction) =>
    plotOf(
      `${direction} capacity per second`,
      "units",
      names.flatMap((name, at) =>
        (["consumed", "provisioned"] as const).map((kind) =>
          lineOf(run, `${name}, ${kind}`, ({ resources }) => resources[at]?.[kind]?.[`${direction}Units`]),
        ),
      ),
    ),
  );
  const partitions = names.map((name, at) => lineOf(run, name, ({ resources }) => resources[at]?.partitions));
  return [...requests, plotOf("partitions", "table or index", partitions), ...units];
}

export function comparisonPlots(results: CapacityResults): readonly Plot[] {
  const runs = answeredRuns(results);
  if (runs.length < 2 || runs.length > timeLinesMax) return [];
  const linesOf = (valueOf: ValueOfPeriod): readonly Line[] =>
    runs.map((run) => lineOf(run, results.points[run.point]?.values.join(", ") ?? "", valueOf));
  const legend = results.variables.map((name) => labelOf(name)).join(", ");
  return [
    plotOf(
      "throttled over time",
      legend,
      linesOf((period) => throttledPercentOf([period])),
      "percent",
    ),
    plotOf(
      "served per second",
      legend,
      linesOf(({ read, write }) => read.served + write.served),
    ),
  ];
}

function lineOf({ series }: CapacityRun, name: string, valueOf: ValueOfPeriod): Line {
  const middleMs = ({ second, seconds }: Period): number => 1_000 * (second + seconds / 2);
  return { name, values: series.map((period) => ({ x: middleMs(period), y: valueOf(period) ?? null })) };
}

function plotOf(title: string, legendTitle: string, all: readonly Line[], unit: Unit = "number"): Plot {
  const lines = all.filter(({ values }) => values.some(({ y }) => y !== null));
  const values = lines.flatMap((line) => line.values);
  return {
    title,
    legendTitle,
    lines,
    caption: "",
    isJoined: true,
    x: { ...measureAxis("ms", [0, ...values.map(({ x }) => x)]), title: "time since the start of the load" },
    y: measureAxis(unit, [0, ...values.map(({ y }) => y ?? 0)]),
  };
}
