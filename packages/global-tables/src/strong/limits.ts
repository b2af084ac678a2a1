// The timeouts and size limits of the journals of strongly consistent tables. No timeout affects correctness.

/** The period of a voter's clock. The constants below that end in "Ticks" count these. */
export const tickMs = 100;
/** A proposal that has not reached the log after this long is sent to the leader again. */
export const resendTicks = 8;
/** A voter that is awake contacts each other region at least this often. */
export const contactTicks = 4;
/** A voter that has reached no other region for this long fails requests at once. */
export const isolatedTicks = 20;
/** A voter that is awake and receives nothing for this long checks whether it has been replaced. */
export const claimCheckTicks = 7;
/** A journal goes to sleep when all regions have applied all of it for this long. */
export const idleTicks = 15;
/** The leader hands over to a region that has made this many writes in a row. */
export const writesBeforeHandover = 20;

/** The timeout of a request that carries Raft messages to another region. */
export const envelopeTimeoutMs = 2500;
/** When such a request has had no response for this long, the following ones also travel through the third region. */
export const relayAfterMs = 1000;
/** A router takes over its region's voter if the router that runs it does not respond for this long. */
export const pingTimeoutMs = 1000;
/** A router forwards a write without a ping if the voter's router responded this recently. */
export const pingValidMs = 200;
/** The interval at which a router checks that a voter without traffic still runs. */
export const checkMs = 10_000;
/** A request that waits for the journal for this long stops counting towards the router's concurrency limit. */
export const remoteWaitMs = 250;
/** The pause before a failed step is retried. */
export const retryMs = 100;
/** The timeout of background work at a partition or in another region. */
export const backgroundTimeoutMs = 5000;

/** The memory that an entry needs besides its data. It counts towards the three limits below. */
export const entryOverheadBytes = 256;
/** The log that is kept for a region that is behind. A region that is further behind copies the table. */
export const retainedBytesMax = 16 << 20;
/** A voter accepts no entries while this much of its log is committed and not applied. */
export const unappliedBytesMax = 64 << 20;
/** The entries that are kept although every region has applied them, to decide late proposals and retries. */
export const retainedEntries = 256;
/** The log is compacted in steps of at least this many entries, unless it is too large. */
export const compactionEntries = 64;

/** The data in one item of the system table, which is limited to 400 KB and stores base64. */
export const partBytesMax = 256 << 10;
/** The entries and proposals in one request to another region, unless a single message is larger. */
export const envelopeBytesMax = 4 << 20;
/** The entries that are applied together, those of different items concurrently. */
export const applyBatchMax = 128;
/** The writes that one region's voter has in progress or queued, over all items of a table. */
export const writesInProgressMax = 10_000;
/** The writes and read barriers of one router's clients that wait for one table's journal. */
export const waitingBytesMax = 128 << 20;
/** What each of them counts besides its command, which also limits their number. */
export const waitingOverheadBytes = 8 << 10;
