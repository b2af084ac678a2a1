// The numbers of a file of rates, before they are converted to a rate per second.
import type { Direction } from "@azimuth/capacity/partition-meter.ts";

export interface Series {
  /** The times in milliseconds since the start. A row whose cell is empty has no value. */
  readonly rows: readonly { readonly ms: number; readonly value: number | undefined }[];
  /** The text that names the series in its file. */
  readonly label: string;
  /** Whether the file has a layout in which CloudWatch gives the sums of a metric. */
  readonly isMetric: boolean;
  /** Whether the values are the result of metric math, which DynamoDB's console divides by the period. */
  readonly isExpression?: boolean;
  /** Whether neither the layout nor the label shows that the values are those of a metric itself. */
  readonly mayBeExpression?: boolean;
  /** Whether the layout names the statistic Sum. */
  readonly namesSum?: boolean;
  readonly hasDates: boolean;
  /** The time of the first row in milliseconds since 1970, if the file shows its time zone. */
  readonly startMs?: number | undefined;
  /** Whether CloudWatch says that it has not returned all data points. */
  readonly isIncomplete?: boolean;
}

/** Which of a file's series to read: the named one, or else the consumed units of this direction. */
export interface SeriesChoice {
  readonly column: string | undefined;
  readonly direction: Direction;
}

/** The limit on rows, which is above the 15 days for which CloudWatch keeps each minute. */
export const rowsMax = 25_000;

/** Returns the direction of DynamoDB's metric of consumed units, if a label names it. */
export function consumedDirectionOf(label: string): Direction | undefined {
  const name = /Consumed(Read|Write)CapacityUnits/i.exec(label.replaceAll(/[\s_-]/g, ""));
  return name?.[1]?.toLowerCase() as Direction | undefined;
}

/** DynamoDB's metrics of settings, quotas, sizes and times, whose values are not amounts of traffic. */
export const levelMetric = new RegExp(
  "Provisioned(Table)?(Read|Write)Capacity(Units|Utilization)|OnDemandMax(Read|Write)RequestUnits|" +
    "AccountMax(TableLevel)?(Reads|Writes)|(SuccessfulRequest|Replication)Latency(?!.*Sample ?Count)|ReturnedBytes",
);

/** DynamoDB's metrics that count only some of the requests, or something other than requests. */
export const partialMetric = new RegExp(
  "(Read|Write)\\w{0,30}ThrottleEvents|ThrottledRequests|ConditionalCheckFailedRequests|TransactionConflict|" +
    "(System|User)Errors|Returned(Item|Records)Count|TimeToLiveDeletedItemCount|ConsumedChangeDataCaptureUnits|" +
    "OnlineIndex(ConsumedWriteCapacity|ThrottleEvents)",
);

/** DynamoDB's metrics of throttling, which have no data points for a period without it. */
export const throttleMetric = /ThrottleEvents|ThrottledRequests/;

/** Returns whether a StatusCode of GetMetricData says that data points are missing. */
export function isIncompleteStatus(status: unknown): boolean {
  return status === "PartialData" || status === "InternalError" || status === "Forbidden";
}

/** Returns whether a series has the id that CloudWatch's console gives to metric math, or a formula as its label. */
export function isMetricMath(id: string, label: string): boolean {
  return /^e\d+$/.test(id) || label.includes("PERIOD(");
}
