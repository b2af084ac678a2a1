// The metrics of DynamoDB by CloudWatch's names and dimensions (developer guide, "DynamoDB metrics and dimensions"),
// those of Lambda for functions that read streams, and how a series of one of them is named.

/** In the order in which a series' name has them. */
const dimensionNames = [
  "TableName", "GlobalSecondaryIndexName", "Operation", "StreamLabel", "DelegatedOperation", "FunctionName",
] as const;
/** Names are stored. Each has a place for so many dimensions, and for later ones only up to the last that it has. */
const placesMin = 3;

export type DimensionName = (typeof dimensionNames)[number];
export type Dimensions = Readonly<Partial<Record<DimensionName, string>>>;

export interface Series {
  readonly metric: string;
  readonly dimensions: Dimensions;
}

/** One text for each series; neither tables nor indexes have a "/" in their names. */
export function nameOfSeries({ metric, dimensions }: Series): string {
  const values = dimensionNames.map((name) => dimensions[name] ?? "");
  while (values.length > placesMin && values.at(-1) === "") values.pop();
  return [metric, ...values].join("/");
}

export function namespaceOf({ FunctionName }: Dimensions): string {
  return FunctionName === undefined ? "AWS/DynamoDB" : "AWS/Lambda";
}

export function seriesNamed(name: string): Series {
  const [metric = "", ...values] = name.split("/");
  const dimensions = dimensionNames.flatMap((dimension, at) => {
    const value = values[at] ?? "";
    return value === "" ? [] : [[dimension, value]];
  });
  return { metric, dimensions: Object.fromEntries(dimensions) as Dimensions };
}

/** These say how things are, whichever router tells them; values of the others add up over the routers. */
const states = /^(Provisioned(Read|Write)CapacityUnits|Account(Max|Provisioned).*|MaxProvisionedTable.*)$/;

export function isState(metric: string): boolean {
  return states.test(metric);
}

const durations = ["SuccessfulRequestLatency", "IteratorAge", "AgeOfOldestUnreplicatedRecord"];

export function unitOf(metric: string): "Milliseconds" | "Bytes" | "Percent" | "Count" {
  if (durations.includes(metric)) return "Milliseconds";
  if (metric === "ReturnedBytes") return "Bytes";
  return metric.endsWith("Utilization") ? "Percent" : "Count";
}

/** `reason` as in exceptions: TableWriteKeyRangeThroughputExceeded counts as WriteKeyRangeThroughputThrottleEvents. */
export function throttleMetrics(reason: string): readonly string[] {
  const [, direction, limit] = /^(?:Table|Index)(Read|Write)(\w+)Exceeded$/.exec(reason) ?? [];
  return direction === undefined ? [] : [`${direction}ThrottleEvents`, `${direction}${limit}ThrottleEvents`];
}
