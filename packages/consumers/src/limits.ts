// The intervals and timeouts with which workers share the shards of a stream.

/** The interval at which a worker writes its heartbeat and checks for work. */
export const beatMs = 1000;
/** Other workers take over a worker's shards after this long without a heartbeat. */
export const deadAfterMs = 6000;
/** A worker that could not write a heartbeat for this long stops reading, before others take over. */
export const ownValidMs = 4500;
/** The number of heartbeats between checks for new shards. A check also runs immediately when a shard ends. */
export const beatsPerDiscovery = 5;
/** The polling interval of a reader whose shard has no new records. */
export const pollMs = 250;
/** The delay before retrying a failed request. */
export const retryMs = 500;
/** The time to live of a worker's heartbeat item. */
export const sessionKeptSeconds = 3600;
