// The thresholds that tell an outage from slow requests and random errors, in drills and in simulations.

/** A shorter time without a successful response is a slow request, not an outage. */
export const outageMsMin = 250;
/** A series of failures is an outage if random errors would give a run such a series less often than this. */
export const outageChanceMax = 0.002;
/** Up to this chance, it may still have been one. */
export const doubtfulOutageChanceMax = 0.05;
/** Fewer failures in a row may come from a rate of errors that is too low to estimate. */
export const outageAttemptsMin = 3;
/** A pause between two failed calls does not count if it is longer, and would be a larger share of the outage. */
export const outageIdleMsMax = 1_000;
export const outageIdleShareMax = 2 / 3;
/** The failures of different keys belong together if they are at most this far apart. */
export const scatteredGapMsMax = 3_000;
/** They are random errors if this share of the keys succeeds again while the failures continue. */
export const recoveredShareMin = 0.1;
