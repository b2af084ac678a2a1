// The limits of tracing, which docs/reference/traces.md states.

/** A router samples (traces on the nodes too) this many requests per second, after a burst of `sampledBurstMax`. */
export const sampledPerSecond = 200;
export const sampledBurstMax = 1000;
/**
 * A sampled put costs half as much again, which matters once a router is saturated. While this many requests are in
 * progress, a sample therefore counts as `sampledWeightWhenBusy` of them.
 */
export const busyRequestsMin = 32;
export const sampledWeightWhenBusy = 10;
/** A request that takes this long keeps its spans even if it was not sampled. */
export const slowRequestMs = 100;

/**
 * A process keeps slow, failed and retried ("notable") requests apart, so that healthy traffic does not displace them.
 */
export const routerBytesMax = { recent: 24 << 20, notable: 16 << 20 };
export const nodeBytesMax = { recent: 12 << 20, notable: 4 << 20 };
/** The approximate size of a span in memory. */
export const spanBytes = 300;
/** The most spans of one request in one process. */
export const spansMax = 2000;
export const bodyBytesMax = 16 << 10;
/** The most events of each kind that a node keeps. */
export const eventsMax = 4000;

export const listedDefault = 100;
export const listedMax = 1000;
export const filterValuesMax = 100;
/** The shortest prefix by which a request can be named. */
export const requestIdLengthMin = 8;
