// ListMetrics, GetMetricStatistics and GetMetricData over the cluster's metrics. Alarms use the same queries.
import { minuteAt, minuteMs, type Minute } from "../metrics/minute-series.ts";
import { statisticOf } from "../metrics/samples.ts";
import { nameOfSeries, namespaceOf, seriesNamed, unitOf, type Dimensions, type Series } from "../metrics/series.ts";
import { evaluate, wordsIn, type Result } from "./expression.ts";
import { GraphBuilder, isList, type Graph } from "./graph.ts";
import { flagIn, needed, numberIn, structureIn, structuresIn, textIn, textsIn, timeIn, type Members } from "./input.ts";
import {
  checkedStatistic,
  minutesIn,
  periodOf,
  pointsOf,
  samplesBy,
  type MetricsSource,
  type Minutes,
  type Span,
} from "./points.ts";
import { cloudWatchError } from "./errors.ts";

/** ListMetrics returns the metrics that had data in this many recent minutes. */
const listedMinutes = 180;
const metricsPerPage = 500;
const queriesMax = 500;
const pointsMax = 1440;
const messagesMax = 10;
/** CloudWatch's limit, in characters. */
const expressionLengthMax = 2048;

/** Returns the name of a metric's series; undefined if this cluster cannot have such a metric. */
export function seriesOf(input: Members): string | undefined {
  const metric = needed(textIn(input, "MetricName"), "MetricName");
  const dimensions = Object.fromEntries(
    structuresIn(input, "Dimensions").map((dimension) => [
      needed(textIn(dimension, "Name"), "Name"),
      needed(textIn(dimension, "Value"), "Value"),
    ]),
  );
  const name = nameOfSeries({ metric, dimensions: dimensions as Dimensions });
  const areDimensionsKnown = Object.keys(seriesNamed(name).dimensions).length === Object.keys(dimensions).length;
  return textIn(input, "Namespace") === namespaceOf(dimensions) && areDimensionsKnown ? name : undefined;
}

export async function listMetrics(source: MetricsSource, now: number, input: Members): Promise<object> {
  const last = minuteAt(now);
  const minutes = await source.minutes(last - listedMinutes, last);
  const names = new Set([...minutes.values()].flatMap((minute) => [...minute.keys()]));
  const wanted = structuresIn(input, "Dimensions");
  const [wantedNamespace, wantedMetric] = [textIn(input, "Namespace"), textIn(input, "MetricName")];
  const isWanted = ({ metric, dimensions }: Series): boolean =>
    [undefined, namespaceOf(dimensions)].includes(wantedNamespace) &&
    (wantedMetric ?? metric) === metric &&
    wanted.every((dimension) => {
      const value = (dimensions as Readonly<Record<string, string>>)[needed(textIn(dimension, "Name"), "Name")];
      return value !== undefined && (textIn(dimension, "Value") ?? value) === value;
    });
  const all = [...names].toSorted().map(seriesNamed).filter(isWanted);
  return pageOf("Metrics", all.map(describeSeries), metricsPerPage, input);
}

function describeSeries({ metric, dimensions }: Series): object {
  const described = Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value }));
  return { Namespace: namespaceOf(dimensions), MetricName: metric, Dimensions: described };
}

/** Returns one page of a list, with the token for the next page. */
export function pageOf(member: string, all: readonly object[], max: number, input: Members): object {
  const from = Number(textIn(input, "NextToken") ?? 0);
  if (!Number.isSafeInteger(from) || from < 0) throw cloudWatchError("InvalidNextToken", "The next token is invalid.");
  const next = from + max;
  return { [member]: all.slice(from, next), ...(next < all.length ? { NextToken: String(next) } : {}) };
}

export async function getMetricStatistics(source: MetricsSource, input: Members): Promise<object> {
  const series = seriesOf({ ...input, Namespace: needed(textIn(input, "Namespace"), "Namespace") });
  const span = spanIn(input);
  const periodMs = periodOf(needed(numberIn(input, "Period"), "Period"));
  const plain = textsIn(input, "Statistics").map(checkedStatistic);
  const extended = textsIn(input, "ExtendedStatistics").map(checkedStatistic);
  if (plain.length + extended.length === 0) {
    throw cloudWatchError(
      "MissingParameter",
      "At least one of the parameters Statistics and ExtendedStatistics must be specified.",
    );
  }
  if ((span.end - span.start) / periodMs > pointsMax) {
    throw cloudWatchError(
      "InvalidParameterCombination",
      `You have requested more than ${pointsMax} datapoints. Reduce the datapoints requested by increasing Period or ` +
        "decreasing the time range.",
    );
  }
  const metric = textIn(input, "MetricName") ?? "";
  const minutes = await minutesIn(source, span);
  const period = { periodMs, origin: minuteAt(span.start) * minuteMs };
  const samples = series === undefined ? new Map() : samplesBy(minutes, series, period);
  return {
    Label: metric,
    Datapoints: Array.from(samples, ([time, sample]) => ({
      Timestamp: new Date(time),
      ...Object.fromEntries(plain.map((name) => [name, statisticOf(sample, name)])),
      Unit: unitOf(metric),
      ...(extended.length === 0
        ? {}
        : {
            ExtendedStatistics: new Map(extended.map((name) => [name, statisticOf(sample, name)])),
          }),
    })),
  };
}

export async function getMetricData(source: MetricsSource, input: Members): Promise<object> {
  const queries = structuresIn(input, "MetricDataQueries");
  checkQueries(queries);
  const builder = new GraphBuilder();
  let read: Minutes | undefined;
  const noting: MetricsSource = { minutes: async (first, last) => (read = await source.minutes(first, last)) };
  const resultOf = await graphsOf(noting, queries, spanIn(input), builder);
  const status = statusOf(read?.gaps ?? []);
  const isAscending = textIn(input, "ScanBy") === "TimestampAscending";
  const results = queries
    .filter((query) => flagIn(query, "ReturnData") !== false)
    .flatMap((query) => {
      const [id, label] = [textIn(query, "Id") ?? "", textIn(query, "Label")];
      const result = resultOf(id);
      const isMetric = textIn(query, "Expression") === undefined;
      return [result].flat().map((graph) => {
        if (!isMetric) builder.count(graph.points.size + 1);
        const points = isAscending ? [...graph.points] : [...graph.points].reverse();
        return {
          Id: id,
          Label: isList(result) ? [label, graph.label].join(" ").trim() : isMetric ? graph.label : (label ?? id),
          Timestamps: points.map(([time]) => new Date(time)),
          Values: points.map(([, value]) => value),
          ...status,
        };
      });
    });
  return { MetricDataResults: results, Messages: [] };
}

/** A gap concerns every result, because nobody knows which series it had. */
function statusOf(gaps: NonNullable<Minutes["gaps"]>): object {
  if (gaps.length === 0) return { StatusCode: "Complete" };
  const Messages = gaps.slice(0, messagesMax).map(({ minute, router }) => ({
    Code: "PartialData",
    Value:
      `The data lack the minute ${new Date(minute * minuteMs).toISOString()} of ${router}. ` +
      "A router stores a minute when it ends, and loses it in a crash.",
  }));
  return { StatusCode: "PartialData", Messages };
}

/** Checks the queries of a request. Stored alarms are not checked again, because they may be older than the limit. */
export function checkQueries(queries: readonly Members[]): void {
  if (queries.every((query) => (textIn(query, "Expression")?.length ?? 0) <= expressionLengthMax)) return;
  throw cloudWatchError("ValidationError", `An expression has at most ${expressionLengthMax} characters.`);
}

/** Evaluates the queries, and returns a lookup of the results by ID. Throws if a query is invalid. */
export async function graphsOf(
  source: MetricsSource,
  queries: readonly Members[],
  span: Span,
  builder = new GraphBuilder(),
): Promise<(id: string) => Result> {
  if (queries.length === 0 || queries.length > queriesMax) {
    throw cloudWatchError("ValidationError", `There must be 1 to ${queriesMax} MetricDataQueries.`);
  }
  const byId = new Map(queries.map((query) => [needed(textIn(query, "Id"), "Id"), query]));
  if (byId.size < queries.length) {
    throw cloudWatchError("ValidationError", "The ids of MetricDataQueries must be unique.");
  }
  const minutes = await minutesIn(source, span);
  const metrics = [...byId]
    .filter(([, query]) => textIn(query, "Expression") === undefined)
    .map(([id, query]) => [id, graphOf(query, minutes, span)] as const);
  const results = new Map<string, Result | "under way">(metrics);
  const find = (id: string): Result => {
    const known = results.get(id);
    const query = byId.get(id);
    if (known === "under way") throw cloudWatchError("ValidationError", `The expression ${id} depends on itself.`);
    if (known !== undefined) return known;
    if (query === undefined) throw cloudWatchError("ValidationError", `There is no query with the id ${id}.`);
    results.set(id, "under way");
    const expression = textIn(query, "Expression")!;
    // With its inputs evaluated first, the nesting of one expression does not add to that of the next.
    for (const word of wordsIn(expression)) if (byId.has(word)) find(word);
    const seconds = numberIn(query, "Period");
    const result = evaluate(expression, {
      find,
      builder,
      blank: blankGraph(seconds ? periodOf(seconds) : (metrics[0]?.[1].periodMs ?? minuteMs), span),
      metrics: (text) => metrics.filter(([metricId]) => metricId.includes(text)).map(([, graph]) => graph),
    });
    results.set(id, result);
    return result;
  };
  for (const id of byId.keys()) find(id);
  return find;
}

function graphOf(query: Members, minutes: ReadonlyMap<number, Minute>, span: Span): Graph {
  const stat = needed(structureIn(query, "MetricStat"), "MetricStat");
  const metric = needed(structureIn(stat, "Metric"), "Metric");
  const series = seriesOf(metric);
  const statistic = checkedStatistic(needed(textIn(stat, "Stat"), "Stat"));
  const periodMs = periodOf(needed(numberIn(stat, "Period"), "Period"));
  const samples = series === undefined ? new Map() : samplesBy(minutes, series, { periodMs, origin: 0 });
  return {
    ...blankGraph(periodMs, span),
    points: pointsOf(samples, statistic),
    label: textIn(query, "Label") ?? textIn(metric, "MetricName"),
  };
}

function blankGraph(periodMs: number, { start, end }: Span): Graph {
  const startOf = (time: number): number => Math.floor(time / periodMs) * periodMs;
  return { points: new Map(), periodMs, range: [startOf(start), startOf(end - 1)] };
}

function spanIn(input: Members): Span {
  return { start: needed(timeIn(input, "StartTime"), "StartTime"), end: needed(timeIn(input, "EndTime"), "EndTime") };
}
