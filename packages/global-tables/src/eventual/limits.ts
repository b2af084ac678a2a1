// The intervals and timeouts of eventually consistent replication.

/** The interval at which the router that ships a partition looks for new changes. */
export const pollMs = 200;
/** The interval at which the other routers check that it makes progress. */
export const standbyPollMs = 1500;
/** The interval at which a router looks for new tables and partitions. */
export const discoveryMs = 250;
/** The pause after a failed delivery, and while replication is paused. */
export const retryMs = 300;
/** The time after which a batch without a response is sent again. */
export const resendMs = 3000;
/** The timeout of one of the attempts, so that a link slower than `resendMs` still makes progress. */
export const slowLinkMs = 30_000;
/** The time in which the receiving router applies as much of a batch as it can. */
export const applyBatchMs = 2000;
/** The pause before a change that met a transaction's lock is applied again. */
export const lockPauseMs = 20;
/** The deadline of a command to a partition of this region. */
export const commandMs = 3000;
/** The same for a report, which should come promptly even if a partition is unavailable. */
export const reportMs = 800;

/** The interval at which a region tries to purge tombstones, and the least age of those that it purges. */
export const purgePeriodMs = 10_000;
export const tombstoneKeptMs = 15_000;
/** How long a region waits for its older changes to arrive before a purge is put off. */
export const settleMs = 2000;
/** The timeout of a request to another region during a purge. */
export const purgeRequestMs = 8000;
