// Keeps the latest results of one kind by their ids: drills, debriefs or the reports of experiments. Each is also a
// document of the console's history, if there is one. Beyond a limit the oldest are dropped, but never the newest.
import type { HistoryStore } from "./history-store.ts";

export interface ArchiveFormat<Entry, Document extends object> {
  /** The start of each document's name, which the id completes. */
  readonly prefix: string;
  readonly isOverLimit: (entries: readonly Entry[]) => boolean;
  readonly idOf: (entry: Entry) => string;
  readonly encode: (entry: Entry) => Document;
  readonly decode: (document: Document) => Entry;
}

export class Archive<Entry, Document extends object> {
  readonly #format: ArchiveFormat<Entry, Document>;
  readonly #history: HistoryStore | undefined;
  readonly #entryById = new Map<string, Entry>();

  constructor(format: ArchiveFormat<Entry, Document>, history: HistoryStore | undefined) {
    this.#format = format;
    this.#history = history;
    history?.load<Document>(format.prefix, (document) => {
      const entry = format.decode(document);
      this.#entryById.set(format.idOf(entry), entry);
    });
  }

  /** The entries, oldest first. */
  get entries(): readonly Entry[] {
    return [...this.#entryById.values()];
  }

  get(id: string): Entry | undefined {
    return this.#entryById.get(id);
  }

  /** Returns the sentence that explains a missing entry. `kept` names the limit, such as "the last 20 drills". */
  retentionOf(kept: string): string {
    return this.#history === undefined
      ? `The console keeps ${kept}. They are only in its memory, so a restart removes them.`
      : `The console keeps ${kept}. Deleting the cluster removes them.`;
  }

  /** Adds an entry, or saves a changed one, which keeps its position. */
  save(entry: Entry): void {
    const { prefix, isOverLimit, idOf, encode } = this.#format;
    this.#entryById.set(idOf(entry), entry);
    this.#history?.save(prefix + idOf(entry), () => encode(entry));
    for (const id of this.#entryById.keys()) {
      if (this.#entryById.size === 1 || !isOverLimit(this.entries)) return;
      this.#entryById.delete(id);
      this.#history?.remove(prefix + id);
    }
  }
}
