// Converts between times of day and the timestamps in a table's archive (its snapshots and changes in an object store).
// Both are milliseconds since 1970, and are equal until a wrong clock issues a timestamp in the future. Timestamps
// never decrease, because they order the changes and keep transactions whole. So the control plane then records a
// shift: from that time on, every leader adds an offset to its clock, and a restore adds it to the requested time.

/** Clocks that differ by no more than this agree. It is also the precision of a restore time. */
export const clockToleranceMs = 1000;
/** A time at most this long before a shift is restored as the time of the shift, if its own timestamp is unknown. */
const roundedUpMsMax = clockToleranceMs;

export interface ClockShift {
  /** The time of day from which `offsetMs` applies. */
  readonly at: number;
  /** The distance from a time of day to its timestamp. It grows with each shift. */
  readonly offsetMs: number;
  /** The last time at which the previous offset still held for all partitions; absent if that is not known. */
  readonly since?: number;
}

/** A node whose clock was `aheadMs` ahead of the cluster's time at the time `at`. */
export interface FastClock {
  readonly node: number;
  readonly aheadMs: number;
  readonly at: number;
}

/** A period without an agreed time of day (clock-disputes.ts). `to` is absent while it lasts. */
export interface ClockDispute {
  readonly from: number;
  readonly to?: number;
}

export interface ArchiveClock {
  readonly disputes?: readonly ClockDispute[];
  /** The shifts, in the order in which they were made. */
  readonly shifts?: readonly ClockShift[];
  /** The nodes that must subtract their error, or else each of their timestamps would need another shift. */
  readonly fastClocks?: readonly FastClock[];
}

/** The place of a time of day in an archive. */
export interface ArchivePoint {
  /** The timestamp. */
  readonly time: number;
  /** If present, a change with a later timestamp than this may have been made before or after that time of day. */
  readonly undatedAfter?: number;
}

export function offsetOf(clock: ArchiveClock | undefined): number {
  return clock?.shifts?.at(-1)?.offsetMs ?? 0;
}

/** Returns the timestamp for the present on a node whose own clock shows `wallNow`. */
export function timestampOn(node: number, clock: ArchiveClock | undefined, wallNow: number): number {
  const fast = clock?.fastClocks?.find((each) => each.node === node);
  // A result before the measurement shows that the clock has been corrected since.
  const isStillFast = fast !== undefined && wallNow - fast.aheadMs > fast.at - clockToleranceMs;
  return wallNow - (isStillFast ? fast.aheadMs : 0) + offsetOf(clock);
}

export function pointAt(clock: ArchiveClock | undefined, timeOfDay: number): ArchivePoint {
  const shifts = clock?.shifts ?? [];
  const position = shifts.findLastIndex((shift) => timeOfDay > startOf(shift));
  const { at, offsetMs } = shifts[position] ?? { at: 0, offsetMs: 0 };
  const time = Math.max(timeOfDay, at) + offsetMs;
  const next = shifts[position + 1];
  if (next === undefined || timeOfDay <= (next.since ?? -Infinity)) return { time };
  return { time, undatedAfter: (next.since ?? next.at) + offsetMs };
}

/** Like `pointAt`, but for the latest restorable time, which includes `timestampMin` whatever the clocks show. */
export function pointFrom(
  clock: ArchiveClock | undefined,
  timeOfDay: number,
  timestampMin: number | undefined,
): ArchivePoint {
  const point = pointAt(clock, timeOfDay);
  return timestampMin === undefined ? point : { time: Math.max(point.time, timestampMin) };
}

/** Returns a time of day whose point includes the timestamp. */
export function timeOfDayAt(clock: ArchiveClock | undefined, timestamp: number): number {
  const shifts = clock?.shifts ?? [];
  const shift = shifts.findLast((each, position) => timestamp > startOf(each) + (shifts[position - 1]?.offsetMs ?? 0));
  return shift === undefined ? timestamp : Math.max(shift.at, timestamp - shift.offsetMs);
}

/** Returns the time of day after which restores use a shift. */
function startOf({ at, since = -Infinity }: ClockShift): number {
  return Math.max(Math.min(since, at - 1), at - roundedUpMsMax);
}
