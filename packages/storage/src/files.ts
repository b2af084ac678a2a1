// The interface for the files that a storage node writes itself: its log, its identity, its copy of the cluster map.
// real-files.ts implements it. The simulator puts a disk under it that loses what was not synced, tears writes, stalls,
// fills up and fails (simulated-files.ts). Names are plain names within one directory.
//
// Every failure is fatal, and an fsync is never retried. A call that fails synchronously reports the error through
// `onFatal` (given at creation) and throws it. An append that fails passes the error to its callback, and the caller
// has to end the process.

export interface AppendFile {
  readonly name: string;
  /** Bytes appended so far, durable or not. */
  readonly size: number;
  /** True if the file accepts no appends, as with a reopened encrypted file. */
  readonly isReadOnly?: boolean;
  /**
   * Appends; `done` runs without an error once these bytes and all before them are durable. After an error it is
   * unknown which bytes are on the disk, so nothing may be appended any more. One call at a time.
   */
  appendSynced(parts: readonly Uint8Array[], done: (error: Error | undefined) => void): void;
  /** Reads the durable bytes at [offset, offset + length) synchronously; fewer at the end of the file. */
  read(offset: number, length: number): Uint8Array;
  /** For an encrypted file, returns where its trailing zeros on disk begin; `read` does not show them as zeros. */
  blankFrom?(): number;
  close(): void;
  /**
   * Closes and removes the file without blocking the event loop, because a file system may need a second to free its
   * blocks. `done` runs when the removal is durable, which may be before the call returns.
   */
  discard(done: (error: Error | undefined) => void): void;
}

export interface Files {
  /** Returns the file names, sorted. */
  list(): readonly string[];
  /** Creates a file, which must not exist. Its name is durable with its first append. `preallocateBytes` is a hint. */
  create(name: string, preallocateBytes: number): AppendFile;
  /** Opens an existing file; `size` is its length. Appends go to the end. */
  open(name: string): AppendFile;
  /** Truncates a file that is not open, durably. */
  truncate(name: string, size: number): void;
  /**
   * Rewrites the content of a closed file from `offset` on, durably. After a failed sync, a new process may read data
   * from the page cache that never reached the disk, and another sync alone would write nothing.
   */
  rewrite(name: string, offset: number): void;
  remove(name: string): void;
  /** Replaces a small file atomically and durably. */
  writeAtomically(name: string, content: Uint8Array): void;
  /**
   * Does the same without blocking the event loop; one call at a time for each name. A `writeAtomically` of that name
   * meanwhile takes precedence. `done` may run before the call returns, and a failure also goes to `onFatal`.
   */
  writeInBackground(name: string, content: Uint8Array, done: (error: Error | undefined) => void): void;
  /** Returns the content of a small file; undefined if it does not exist. */
  readWhole(name: string): Uint8Array | undefined;
}
