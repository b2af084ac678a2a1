// Limits of change streams, all of them DynamoDB's, and what follows from a stream's state.
import type { StreamDefinition } from "@azimuth/model/table.ts";

/** How long a record stays readable, also after its stream is disabled or its table deleted. */
export const streamRetentionMs = 24 * 60 * 60 * 1000;
/** How long GetRecords accepts an iterator. */
export const iteratorLifeMs = 15 * 60 * 1000;
/** The limits on one GetRecords response: records, and approximate bytes. */
export const recordsPerReadMax = 1000;
export const recordBytesPerReadMax = 1 << 20;
/** The page sizes of DescribeStream and ListStreams. */
export const shardsPerPageMax = 100;
export const streamsPerPageMax = 100;

/** Whether changes are written to the stream, or are about to. */
export function isWritten(stream: StreamDefinition | undefined): boolean {
  return stream?.status === "ENABLING" || stream?.status === "ENABLED";
}

/** Whether there may be anything to read; `now` in milliseconds since 1970. */
export function isStreamKept({ disabledAt }: StreamDefinition, now: number): boolean {
  return disabledAt === undefined || now - disabledAt < streamRetentionMs;
}
