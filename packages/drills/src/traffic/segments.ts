// Divides the requests of a drill where the record has a gap: a router that is killed takes its last requests along,
// and one that is very busy may forget some before they are read. Writes that nobody noted would make what clients
// saw later look wrong. So each part is judged by itself, as if nothing were known of what was there before.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Silence } from "../traffic-reader.ts";

/** Without the requests that were under way in a gap. */
export function segmentsOf(
  requests: readonly RequestRecord[], gaps: readonly Silence[],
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
