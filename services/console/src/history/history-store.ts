// The documents in which a console keeps its timeline and its reports, so that they survive a restart. They
// are a convenience: a document that cannot be read or written is logged, and the console runs without it.

export interface HistoryStore {
  /** Calls `restore` with each document whose name has this prefix, in the order of their first writes. */
  load<Document>(prefix: string, restore: (document: Document) => void): void;
  /** Builds a document and replaces it atomically. A name has only letters, digits, underscores and hyphens. */
  save(name: string, build: () => object): void;
  remove(name: string): void;
}
