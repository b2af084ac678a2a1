// Splits the requests of a drill at the gaps in the request log: a killed router loses its last records, and a busy one
// may drop some before they are read. Unrecorded writes would make later reads look wrong, so each segment is checked
// separately, starting from an unknown state.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";

/** A period for which there are no request records. */
export interface Silence {
  readonly began: number;
  readonly ended: number;
  /** The router or the region whose records are missing, if not all are. */
  readonly router?: string;
  readonly region?: string;
  /** If the router restarted, the time before which its new process served no request. */
  readonly resumed?: number;
  /** The start of the first poll to which the router did not respond. */
  readonly silentAt?: number;
}

/** Returns the segments. Requests that overlap a gap are left out. */
export function segmentsOf(
  requests: readonly RequestRecord[],
  gaps: readonly Silence[],
): readonly (readonly RequestRecord[])[] {
  const segments: (readonly RequestRecord[])[] = [];
  let since = -Infinity;
  for (const { began, ended } of gaps.toSorted((one, other) => one.began - other.began)) {
    segments.push(requests.filter((request) => request.began >= since && request.ended <= began));
    since = Math.max(since, ended);
  }
  segments.push(requests.filter((request) => request.began >= since));
  return segments.filter((segment) => segment.length > 0);
}

/** Returns the deletions of tables that were created again. They end a segment too, because the items are gone. */
export function tableReplacements(requests: readonly RequestRecord[]): readonly Silence[] {
  const succeeded = (name: string) => requests.filter(({ operation, error }) => operation === name && error === null);
  const creations = succeeded("CreateTable");
  return succeeded("DeleteTable").filter(({ tables: [table], began }) =>
    creations.some((creation) => creation.tables[0] === table && creation.ended > began),
  );
}
