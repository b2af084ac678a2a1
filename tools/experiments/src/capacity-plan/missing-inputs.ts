// Finds what the files leave out or the readers cannot apply, if it could change the verdict and nothing bounds it. No
// reading covers such an input, so the answer states it as a premise.
import { directionOf, indexesOf } from "@azimuth/simulation/capacity-model/source.ts";
import type { ModelIndex } from "@azimuth/simulation/capacity-model/types.ts";
import type { LoadSpec } from "../capacity-file/load-fields.ts";
import type { ResourceSpec } from "../capacity-file/table-fields.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import { countText, secondsText } from "./input-text.ts";
import { contentsOf } from "./model-table.ts";
import type { PlannedLoad, TablePlan } from "./model-traffic.ts";
import { consumedMetricOf, type Rate } from "./rate-file.ts";
import type { Condition } from "./readings.ts";
import { wasServed } from "./unfavourable-readings.ts";

/** What an all-clear assumes. Further traffic cannot end throttling, so most premises do not concern an alarm. */
export interface Premise extends Condition {
  readonly isOfAlarm?: boolean;
}

export interface MissingInputs {
  readonly premises: readonly Premise[];
  readonly inferred: readonly string[];
}

export function missingInputsOf(
  loads: readonly PlannedLoad[],
  rates: readonly Rate[],
  plan: TablePlan,
  seconds: number,
): MissingInputs {
  const incomplete = rates.flatMap(({ incompleteFile }) => incompleteFile ?? []);
  const recorded = loads.filter(({ spec, isConsumed }) => isConsumed && directionOf(spec) === "read");
  const unread =
    recorded.length === 0
      ? []
      : indexesOf(plan.table, "global").filter(({ name }) => !loads.some(({ spec }) => spec.index === name));
  const premises = [
    ...rates.flatMap(({ fileOfUnknownStatistic: file }) =>
      file === undefined ? [] : { clause: `${file} has the statistic Sum`, field: 'the load\'s "statistic"' },
    ),
    ...incomplete.map((file) => ({
      clause: `the data points that ${file} lacks have no traffic`,
      field: `all pages of ${file}`,
    })),
    ...unread.filter((index) => !hasServedReads(index, recorded, plan)).map(readsPremise),
    ...throttlePremises(rates, plan),
    ...peakPremises(loads, seconds),
    ...filePremises(plan),
  ];
  const inferred = [
    ...incomplete.map((file) => `CloudWatch says that ${file} lacks data points, so the run has only a part of it.`),
    ...unread.map(({ name }) => `The run has no reads of the index ${name}, because a table's metrics leave them out.`),
  ];
  return { premises, inferred };
}

/** Refuses a metric such as WriteThrottleEvents, unless it adds to another load or the load says what it counts. */
export function checkMetrics(loads: readonly LoadSpec[], rates: readonly Rate[]): void {
  for (const [at, load] of loads.entries()) {
    const [metric, direction] = [rates[at]?.partialMetric, directionOf(load)];
    const hasWhole = loads.some((other, place) => directionOf(other) === direction && !rates[place]?.partialMetric);
    if (hasWhole || !("file" in load.rate) || load.rate.counts !== undefined) continue;
    throw new ExperimentError(
      `${load.rate.file}: ${metric} does not count all ${direction}s; download ` +
        `${consumedMetricOf(direction)}, or give "counts: requests" in the load`,
    );
  }
}

/** An index has served its own reads, unless the experiment raises the recorded reads or changes its read capacity. */
function hasServedReads({ name }: ModelIndex, recorded: readonly PlannedLoad[], plan: TablePlan): boolean {
  const {
    point: { table: given },
    design,
    table,
  } = plan;
  const own = given.indexes.get(name);
  const exists = contentsOf(design, name) !== undefined || given.isExisting === true;
  const isChanged =
    given.file !== undefined &&
    ((own?.key ?? own?.read ?? own?.maximum.readUnits) !== undefined || table.billingMode !== design.billingMode);
  return exists && !isChanged && recorded.every((load) => wasServed(load, { plan, resource: table }));
}

function readsPremise({ name, throughput, autoScaling }: ModelIndex): Premise {
  const field = `a load that queries ${name}`;
  if (throughput === undefined || autoScaling?.read) return { clause: `nothing reads the index ${name}`, field };
  const units = countText(throughput.readUnits, "unit");
  return { clause: `the reads of the index ${name} need at most ${units} a second`, field };
}

/**
 * Consumed units leave out throttled requests, and so fit the table that served them. CloudWatch counts the throttle
 * events of each global index separately, and the writes to a table also meet the limits of its indexes.
 */
function throttlePremises(rates: readonly Rate[], plan: TablePlan): readonly Premise[] {
  const { point, design, table } = plan;
  const files = point.loads.flatMap((spec, at) => {
    if (!("file" in spec.rate)) return [];
    const globalIndex = indexesOf(table, "global").find(({ name }) => name === spec.index)?.name;
    const subject = globalIndex === undefined ? "the table" : `the index ${globalIndex}`;
    return [{ ...rates[at]!, file: spec.rate.file, direction: directionOf(spec), subject }];
  });
  const indexes = indexesOf(table, "global").filter(({ name }) => contentsOf(design, name) !== undefined);
  const consumed = files.filter(({ isConsumed, partialMetric }) => isConsumed && partialMetric === undefined);
  const premises = consumed.flatMap(({ direction, subject }): Premise[] => {
    const metric = `${direction === "read" ? "Read" : "Write"}ThrottleEvents`;
    const events = files.filter(
      (each) => each.partialMetric === metric && each.direction === direction && each.subject === subject,
    );
    const indexCount = direction === "write" ? indexes.length : 0;
    if (events.length <= indexCount) {
      const sources =
        indexCount > 0 ? "the table and of each global index as further loads" : `${subject} as a further load`;
      const clause = `${subject} throttled no ${direction}s in the recorded period`;
      return [{ clause, field: `the ${metric} of ${sources}` }];
    }
    if (!isAsDescribed(plan)) return [];
    return events
      .filter(({ points }) => points.some(({ perSecond }) => perSecond > 0))
      .map(({ file }) => ({
        clause: `the cause of the throttle events in ${file} is gone`,
        field: 'the busy "keys", the bursts or the capacity of that period',
      }));
  });
  return [...new Map(premises.map((premise) => [premise.clause, premise])).values()];
}

/** Returns whether the run has the table of describe-table, without a remedy for its throttling. */
function isAsDescribed({ point: { table: given, shards }, design, table }: TablePlan): boolean {
  const isChanged = (spec: ResourceSpec | null): boolean =>
    spec === null ||
    (spec.key ?? spec.read ?? spec.write ?? spec.partitions) !== undefined ||
    Object.keys({ ...spec.maximum, ...spec.warm }).length > 0;
  const hasRemedy =
    shards.size > 0 || table.billingMode !== design.billingMode || [given, ...given.indexes.values()].some(isChanged);
  return contentsOf(design, "") !== undefined && !hasRemedy;
}

/** A `duration` may end the run before a higher rate. */
function peakPremises(loads: readonly PlannedLoad[], seconds: number): readonly Premise[] {
  const risesLater = loads.some(({ traffic: { rate, requests } }) => {
    const peak = rate.reduce((highest, point) => (point.perSecond > highest.perSecond ? point : highest));
    // A rate is constant before its first point.
    if (peak === rate[0]) return false;
    // A ramp that ends with the run has reached its peak, but a step that begins then has not.
    const isStep = rate[rate.indexOf(peak) - 1]?.second === peak.second;
    return requests === undefined && (peak.second > seconds || (isStep && peak.second === seconds));
  });
  const clause = `the load ends after ${secondsText(seconds)}, before its peak`;
  return risesLater ? [{ clause, field: 'a longer "duration"' }] : [];
}

function filePremises({ point: { table: given }, design, table }: TablePlan): readonly Premise[] {
  const ofParts = design.facts.unapplied.flatMap(({ subject, sets }): Premise[] => {
    if (sets === "anything") {
      const field = "the processed template or the output of describe-table as table.file";
      return [{ clause: `${subject} leaves the table's capacity unchanged`, field, isOfAlarm: true }];
    }
    if (sets !== "maximum" || table.billingMode === "PROVISIONED" || Object.keys(given.maximum).length > 0) return [];
    return [{ clause: `${subject} in the table file is above the load`, field: "table.maxReads or table.maxWrites" }];
  });
  const ofParameters = design.ignoredParameters.map((name) => ({
    clause: `${name} has its default value`,
    field: `table.parameters.${name}`,
    isOfAlarm: true,
  }));
  return [...ofParts, ...ofParameters];
}
