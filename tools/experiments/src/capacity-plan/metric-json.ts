// Reads a series from the JSON of `aws cloudwatch get-metric-statistics` or `get-metric-data`.
import { isJson, type Json } from "@azimuth/harness/data/item.ts";
import { FileProblem, shown } from "@azimuth/transfer/file-problem.ts";
import {
  consumedDirectionOf,
  isIncompleteStatus,
  isMetricMath,
  rowsMax,
  throttleMetric,
  type Series,
  type SeriesChoice,
} from "./rate-series.ts";
import { timeReadings } from "./written-times.ts";

/** The limit on nested lists and objects. The AWS CLI's output has fewer than ten levels. */
const depthMax = 32;

/** Throws a FileProblem. */
export function readMetricJson(text: string, choice: SeriesChoice): Series {
  const root = parseObject(text);
  if (Array.isArray(root["Datapoints"])) {
    const points = root["Datapoints"].filter(isJson);
    if (points.some(({ Sum }) => Sum === undefined)) throw new FileProblem("it has no sums; use --statistics Sum");
    const sums = seriesOf(
      root["Label"],
      points.map(({ Timestamp }) => Timestamp),
      points.map(({ Sum }) => Sum),
    );
    return { ...sums, namesSum: true };
  }
  if (!Array.isArray(root["MetricDataResults"])) {
    throw new FileProblem("it is not the output of `aws cloudwatch get-metric-statistics` or `get-metric-data`");
  }
  const pages = chosenPages(root["MetricDataResults"].filter(isJson), choice);
  const all = (member: string): readonly unknown[] => pages.flatMap((page) => page[member] ?? []);
  const series = seriesOf(pages[0]?.["Label"], all("Timestamps"), all("Values"));
  return {
    ...series,
    isExpression: isMetricMath(textOf(pages[0]?.["Id"], "Id"), series.label),
    mayBeExpression: consumedDirectionOf(series.label) === undefined,
    isIncomplete: isIncomplete(pages, root["NextToken"]),
  };
}

/** Only the last page of a metric has the status Complete. A token may be that of another metric in the file. */
function isIncomplete(pages: readonly Json[], nextToken: unknown): boolean {
  const statuses = pages.map(({ StatusCode }) => StatusCode);
  return !statuses.includes("Complete") && (Boolean(nextToken) || statuses.some(isIncompleteStatus));
}

/** Parses the output of the AWS CLI, and throws a FileProblem if it is not JSON. */
export function parseObject(text: string): Json {
  const root = parseJson(text);
  let level = [root];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > depthMax) throw new FileProblem(`it is nested deeper than the limit of ${depthMax} levels`);
    level = level.flatMap((value) => (typeof value === "object" && value !== null ? Object.values(value) : []));
  }
  return isJson(root) ? root : {};
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.trim());
  } catch {
    throw new FileProblem("it is not valid JSON");
  }
}

/** The AWS CLI prints one result for each page of a metric. */
function chosenPages(results: readonly Json[], { column, direction }: SeriesChoice): readonly Json[] {
  const idsOf = (pages: readonly Json[]): string[] => [...new Set(pages.map(({ Id }) => textOf(Id, "Id")))];
  if (column === undefined && idsOf(results).length <= 1) return results;
  const chosen = results.filter(({ Id, Label }) => {
    if (column === undefined) return consumedDirectionOf(textOf(Label, "Label")) === direction;
    return [textOf(Id, "Id"), textOf(Label, "Label")].some((name) => name.toLowerCase() === column.toLowerCase());
  });
  if (idsOf(chosen).length === 1) return chosen;
  throw new FileProblem(`the load's "column" must be one of ${idsOf(results).map(shown).join(", ")}`);
}

function seriesOf(label: unknown, timestamps: readonly unknown[], values: readonly unknown[]): Series {
  if (values.length === 0 && !throttleMetric.test(textOf(label, "Label"))) {
    throw new FileProblem("it has no data points; check the table's name, region and times");
  }
  if (values.length > rowsMax) throw new FileProblem(`it has more than the limit of ${rowsMax} data points`);
  const times = timeReadings(timestamps.map((time) => textOf(time, "Timestamp")))[0]?.map(({ ms }) => ms) ?? [];
  const isValid =
    times.length === values.length &&
    new Set(times).size === times.length &&
    values.every((value) => typeof value === "number" && value >= 0);
  if (!isValid) throw new FileProblem("each data point needs a time of its own, and a number of 0 or more");
  const start = Math.min(...times);
  const rows = times.map((ms, at) => ({ ms: ms - start, value: Number(values[at]) }));
  return { rows, label: textOf(label, "Label"), isMetric: true, hasDates: true, startMs: start };
}

function textOf(value: unknown, member: string): string {
  if (typeof value === "object" && value !== null) throw new FileProblem(`its ${member} is not a string`);
  return String(value ?? "");
}
