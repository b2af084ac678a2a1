// The first byte of every key in a node's storage engine, which says which keyspace the key belongs to;
// docs/internals/data-layout.md lists them. They are letters, so that a dump can be read. Once released, a letter is
// never given another meaning.
export const appliedSpace = 0x61; // "a": applied-key.ts
export const pendingChildSpace = 0x62; // "b": pending-child-key.ts
export const controlSpace = 0x63; // "c": control-key.ts
export const streamSpace = 0x65; // "e": stream-key.ts
export const archiveSpace = 0x68; // "h", as in history: archive-key.ts
export const indexMarkSpace = 0x6d; // "m": index-mark-key.ts
export const itemSpace = 0x69; // "i": item-key.ts
export const lockSpace = 0x6c; // "l": lock-key.ts
export const collectionSpace = 0x6e; // "n": collection-key.ts
export const indexQueueSpace = 0x71; // "q": index-queue-key.ts
export const idempotencySpace = 0x72; // "r": idempotency-key.ts
export const statisticsSpace = 0x73; // "s": partition-statistics-key.ts
export const outboxSpace = 0x6f; // "o": outbox-key.ts
export const beforeImageSpace = 0x70; // "p", as in previous: before-image-key.ts
export const tombstoneSpace = 0x74; // "t": version-key.ts
export const versionSpace = 0x76; // "v": version-key.ts
