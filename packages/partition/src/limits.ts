// Limits of one partition replica: how much may wait, be read, decided or sent at a time, how long idempotency records
// are kept, and how long a split may hold writes back.

/** Writes queued or in flight, before new ones are rejected as unavailable. */
export const writesInFlightMax = 10_000;
/** Writes whose keys are fetched with one engine read before deciding. */
export const decideBatchMax = 512;
/** Bytes pulled from the engine's iterator at a time by a range read. */
export const rangeChunkBytes = 256 << 10;
/** The range reads that have an iterator at a time, on a node and in one partition, and those that may wait for one. */
export const openReadsMax = 64;
export const openReadsPerPartitionMax = 16;
export const waitingReadsMax = 10_000;
/** A range read is heavy once it has read this many bytes. A node continues only a few heavy reads at a time. */
export const heavyReadBytesMin = 32 << 10;
export const heavyReadsMax = 2;
/** The vector searches that a node runs at a time, each in another partition. */
export const searchesMax = 4;
/** A node's maximum memory for vector indexes: about 500,000 vectors of 384 dimensions. */
export const vectorBytesMax = 2 ** 30;
/** The time since their last search after which a partition's vectors may be evicted for another's. */
export const vectorsIdleMs = 60_000;
/** An index with more vectors than this is searched by graphs (HNSW), which may miss some of the nearest. */
export const exactVectorsMax = 200_000;
/** A smaller partition of such an index has no graph, because a walk would compare too many of its vectors. */
export const graphRowsMin = 4_000;
/** The pause between two rounds of linking vectors into a graph; the second applies while a search is running. */
export const linkingPauseMs = 1;
export const linkingPauseInSearchMs = 50;
/** The share of a partition's vectors that a walk of its graph may compare; beyond that, comparing all is as fast. */
export const walkedShareMax = 0.4;
/** The share of a partition's vectors that may wait to be linked while its graph is used. */
export const unlinkedShareMax = 0.1;
/** The pairs of numbers that a vector search compares before it yields the thread: about 4 ms of work. */
export const comparedPerSlice = 2_000_000;
/** The number of dimensions from which a vector takes longer to compare than to filter. */
export const filteredFirstFrom = 128;
/** Items fetched at a time for the entries of a local index: the entries may be small and the items large. */
export const fetchedItemsMax = 32;
/** Idempotency records of one generation (age group) are deleted together. */
export const generationLastsMs = 60_000;

/** Changes that wait for a global index, before writes to the table are throttled. */
export const queuedChangesMax = 100_000;
/** The same limit for retries, which cannot be throttled and get "unavailable". Some clients send only retries. */
export const queuedChangesOfRetriesMax = 2 * queuedChangesMax;
/** Queued changes above which index backfills and TTL sweeps pause. */
export const queuedChangesForSweepMax = 2_000;
/** Changes, and bytes of them, read from the queue and sent at a time. */
export const queueBatchMax = 500;
export const queueBatchBytes = 512 << 10;
/** The records that are read from the queue at a time. They may be much larger than those before them. */
export const queueReadRecordsMax = 128;
/** The pause before a failed delivery is retried. */
export const queueRetryPauseMs = 50;
/** The size limit of an item collection (items and local index entries of one partition key): 10 GB. */
export const collectionBytesMax = 10 * 2 ** 30;
/** Pause after a split gave up waiting for the indexes. */
export const sealTimeoutPauseMs = 10_000;
/** Queued changes above which a split does not start holding writes back. A backfill stays below this. */
export const queuedChangesForSplitMax = 4_000;
/** Items, and bytes of them, that a sweep (index backfill or TTL) has in flight at a time. */
export const sweepItemsMax = 256;
export const sweepChunkBytes = 2 << 20;
/** The memory of a step of a sweep: a chunk and its copy. */
export const sweepMemoryBytes = 2 * sweepChunkBytes;
/** How long the write of an import waits for a slot, which with its wait for indexes is within a request's timeout. */
export const importWaitMsMax = 1000;

/** Recorded changes are archived (copied to the object store for backups) when they reach this size or this age. */
export const recordedBytesMax = 4 << 20;
export const recordedForMs = 60_000;
/** The target size of one archive object. */
export const archivedPieceBytes = 8 << 20;
/** The memory that is reserved to encode and upload one. */
export const pieceMemoryBytes = 2 * archivedPieceBytes;
/**
 * A restore gives its memory to a waiting one after this time, or after this multiple of the time that it took to reach
 * its first item, because it must then repeat that work.
 */
export const restoreTurn = { msMin: 10_000, startFactor: 4 };
/** All items are archived again when the changes since the last copy exceed both its size and this minimum. */
export const changesBetweenItemsMin = 64 << 20;
/** All items are also archived again after this time if any changed, so that old objects can be deleted. */
export const itemsLastMs = 24 * 60 * 60_000;
/** Unchanged items are archived again after this long a series of checkpoints, each of which adds an object. */
export const unchangedItemsLastMs = 7 * itemsLastMs;
/** How often a restore tries a missing or damaged object. A sweep can delete an object that has just been replaced. */
export const damagedRestoreAttemptsMax = 3;
/** The pause before the archive is retried after a failure. */
export const archiveRetryPauseMs = 5000;

/** The changes or items of a global table, and the bytes of them, that are read for another region at a time. */
export const replicationPageItemsMax = 500;
export const replicationPageBytes = 1 << 20;
/** The number of sent changes above which they are removed from the outbox as one range. */
export const outboxPointDeletesMax = 4 * replicationPageItemsMax;
/** The least interval between two samples of the outbox's ages, and the number of samples that are kept. */
export const outboxSampleMs = 5;
export const outboxSamplesMax = 4096;

/** The pause between two checks while writes wait for the nodes to agree on the time. */
export const clockPollMs = 10;
