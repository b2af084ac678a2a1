// Keeps the secrets from the middle of a long run, which traffic/secrets.ts drops from its indexes. There may be one
// for each request, so an entry has little more than its text. It is found by the hash of six of its characters.

/** Several for each request of the longest drill. An entry takes about 100 bytes beside its text. */
export const earlierSecretsMax = 3_000_000;
const windowLength = 6;
const bitsPerCharacter = 5;

interface Entry {
  readonly text: string;
  readonly isSent: boolean;
  /** The position of the last character of its key. */
  readonly end: number;
  /** Another entry with the same key. */
  readonly next: Entry | undefined;
}

export class EarlierSecrets {
  readonly #entryByKey = new Map<number, Entry>();
  #free: number;

  constructor(capacity: number) {
    this.#free = capacity;
  }

  /** Adds a text of at least six characters, unless the capacity is used up. */
  add(text: string, isSent: boolean): void {
    if (this.#free === 0) return;
    this.#free--;
    // An unused key is best, and then one of letters and digits, which no escaping changes.
    let best = { key: 0, end: 0, rank: -1 };
    for (let end = 0, key = 0, run = 0; end < text.length && best.rank < 3; end++) {
      key = nextKey(key, text.charCodeAt(end));
      run = isPlain(text[end]) ? run + 1 : 0;
      const rank = (this.#entryByKey.has(key) ? 0 : 2) + (run >= windowLength ? 1 : 0);
      if (end + 1 >= windowLength && rank >= best.rank) best = { key, end, rank };
    }
    this.#entryByKey.set(best.key, { text, isSent, end: best.end, next: this.#entryByKey.get(best.key) });
  }

  /** Returns the entries that the text may contain. */
  candidatesIn(text: string): ReadonlySet<Pick<Entry, "text" | "isSent">> {
    const found = new Set<Entry>();
    for (let position = 0, key = 0; position < text.length && this.#entryByKey.size > 0; position++) {
      key = nextKey(key, text.charCodeAt(position));
      for (let entry = this.#entryByKey.get(key); entry !== undefined; entry = entry.next) {
        if (hasRunAt(text, position, entry)) found.add(entry);
      }
    }
    return found;
  }
}

function nextKey(key: number, code: number): number {
  return ((key << bitsPerCharacter) | (code % 2 ** bitsPerCharacter)) & (2 ** (bitsPerCharacter * windowLength) - 1);
}

function isPlain(character: string | undefined): boolean {
  return character !== undefined && /[A-Za-z\d]/.test(character);
}

/** Returns whether the text has the entry's letters and digits around its key, which ends at `position`. */
function hasRunAt(text: string, position: number, entry: Entry): boolean {
  return [-1, 1].every((step) => {
    let offset = 0;
    while (isPlain(entry.text[entry.end + offset]) && entry.text[entry.end + offset] === text[position + offset]) {
      offset += step;
    }
    return !isPlain(entry.text[entry.end + offset]);
  });
}
