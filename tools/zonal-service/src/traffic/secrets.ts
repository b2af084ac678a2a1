// Keeps credentials out of reports. It remembers those that were given, sent or seen, and removes them from text that a
// program has produced, such as a response, its log or an item. It finds them as they are, in Base64, and with their
// punctuation escaped as in a URL, in JSON or in HTML. The time for a text does not grow with the number of secrets.
import { EarlierSecrets, earlierSecretsMax } from "../earlier-secrets.ts";

export const mask = "***";
/** A shorter value would also match ordinary text. */
const lengthMin = 6;
/** A longer value is found by its parts of this length. */
const partLengthMax = 500;
/** The traffic's first and last secrets, so many of each, are also found in Base64 and if they are cut short. */
const secretsMax = 50_000;
const anchorLength = 4;
/** The headers that describe a message, and never identify its sender. */
const publicHeader = /^(accept(-\w+)?|content-\w+|user-agent|host|connection|cache-control|origin|referer)$/;
const entityByCharacter: Readonly<Record<string, string>> = {
  "&": "amp",
  "<": "lt",
  ">": "gt",
  '"': "quot",
  "'": "apos",
};

/** The passwords of tutorials and emulators, which are also words of commands, logs and reports. */
const commonPassword =
  /^(password|secret|testing|example|default|changeme|postgres|dynamodb|localstack|localhost|development|azimuth)$/i;
/**
 * The value after `PASSWORD=`, `"password":`, `--password`, `<password>` or SQL's `PASSWORD '` and `IDENTIFIED BY '`,
 * or between the user and the host of a URL. A match ends before the value, which may have a label of its own, as in
 * `secret: DB_PASSWORD=root`.
 */
const labelledWord = new RegExp(
  String.raw`(?:(?:pass(?:word|wd|phrase)?|pwd|secret|token|(?:api-?|_)key)\\?["']? ?(?:=>|[:=>]) {0,16}\\?["']?|` +
    String.raw`(?:password|identified by) \\?["']|` +
    String.raw`--[\w-]{0,64}(?:pass(?:word|wd|phrase)?|secret|token|api-key) ["']?|://[^\s/:@]{0,256}:(?=[^\s@]{1,20}@))` +
    String.raw`(?=([^\s"'\\&;,@<]{1,20}?)[}\]]*(?:[\s"'\\&;,@<]|$))`,
  "gi",
);
/** A given secret of this length is masked where it stands alone, unless it could be a part of any report. */
const tokenLengthMin = 4;
const zoneOrQuantity = /^(az-\d+|p?[\d.]+[a-z%]{0,3})$/i;

/** A part of a secret between the separators of tokens and of Base64. */
export const segment = /[^./+=:|\s]+/g;
/** A segment of this length is also masked where it stands alone. */
const segmentLengthMin = 12;

/** A presumed secret has only the form of one. Those of the traffic may move to `EarlierSecrets`. */
type Source = "given" | "presumed" | "traffic";

interface Secret {
  readonly text: string;
  readonly isOrdinary: boolean;
  readonly isBase64: boolean;
  /** Whether the users' requests carry it. */
  isSent: boolean;
  source: Source;
  /** The runs of letters and digits, which no escaping changes. */
  readonly runs: readonly string[];
  readonly key: number;
  pattern?: RegExp;
}

/** Returns the text that replaces a secret. */
export type Masking = (found: string, secret: Readonly<Secret>) => string;

export class Secrets {
  /** In the order in which they were first seen. The first ones are kept, and the last. */
  readonly #secretByText = new Map<string, Secret>();
  readonly #secretsByKey = new Map<number, Set<Secret>>();
  readonly #secretsByStart = new Map<string, Set<Secret>>();
  readonly #latest: Secret[] = [];
  readonly #names = new Set<string>();
  /** The secrets that are too short or too common to be masked anywhere but after the name of a secret. */
  readonly #sourceByWord = new Map<string, Source>();
  /** Those of them that resemble no word or number, and are also masked where they stand alone. */
  readonly #patternByToken = new Map<string, RegExp>();
  readonly #earlier: EarlierSecrets;
  #count = 0;

  /** A run that has no end and writes no report needs no `earlierCapacity`. */
  constructor({ earlierCapacity = earlierSecretsMax } = {}) {
    this.#earlier = new EarlierSecrets(earlierCapacity);
  }

  /** `names` are never masked, as the name of a service "postgres" that has this password too. */
  keepNames(names: readonly string[]): void {
    for (const name of names) {
      this.#names.add(name);
      this.#patternByToken.delete(name);
      this.#forget(this.#secretByText.get(name));
    }
  }

  /** Forgets the presumed secrets in a name, such as that of a table, which shows that they are settings. */
  dismissPresumed(name: string): void {
    this.removeFrom(name, (found, secret) => {
      if (secret.source === "presumed") this.#forget(secret);
      return found;
    });
  }

  /** Adds a credential of the users' requests. */
  add(value: string): void {
    if (this.#secretByText.get(value.slice(0, partLengthMax))?.isSent === true) return;
    this.#add(value, base64FormsOf, "traffic", true);
  }

  /** Adds a credential that the description of the traffic has, however short it is. */
  addConfigured(value: string): void {
    if (value.length >= lengthMin) this.add(value);
    else if (!this.#sourceByWord.has(value)) this.#sourceByWord.set(value, "traffic");
  }

  /** Adds secrets of variables and commands. */
  addGiven(values: readonly string[]): void {
    for (const value of values) {
      if (value.length < lengthMin || commonPassword.test(value)) this.#sourceByWord.set(value, "given");
      else this.#add(value, base64FormsOf, "given");
      if (isShortToken(value) && !this.#names.has(value)) {
        this.#patternByToken.set(value, new RegExp(`(?<![A-Za-z\\d])${patternOf(value).source}(?![A-Za-z\\d])`, "g"));
      }
    }
  }

  /** Adds values of variables and commands that may be secrets, although no name says so. */
  addPresumed(values: readonly string[]): void {
    for (const value of values) this.#add(value, base64FormsOf, "presumed");
  }

  /** Adds secrets of responses and logs. There may be one for each request, so their Base64 is not kept. */
  addSeen(values: readonly string[]): void {
    for (const value of values) {
      // The copy lets go of the text around the value.
      if (!this.#secretByText.has(value)) this.#add(structuredClone(value), () => [], "traffic");
    }
  }

  #add(value: string, formsOf: (part: string) => readonly string[], source: Source, isSent = false): void {
    if (value.length < lengthMin || this.#names.has(value)) return;
    // Nothing suggests that the plain words in a presumed secret, such as a connection string, are secrets too.
    const parts = partsOf(value).filter((part) => source !== "presumed" || part === value || !isOrdinary(part));
    for (const part of parts) {
      for (const text of [part, ...formsOf(part)]) {
        for (let start = 0; start < text.length; start += partLengthMax) {
          this.#keep(text.slice(start, start + partLengthMax), source, { isSent, isBase64: text !== part });
        }
      }
    }
    for (const text of value.match(segment) ?? []) {
      if (text.length >= segmentLengthMin && !isOrdinary(text)) this.#keep(text.slice(0, partLengthMax), source);
    }
  }

  /** Returns the secrets that a later command with the same variables and words knows too, and their Base64. */
  given(): readonly string[] {
    const own = [...this.#secretByText.values()].filter(({ source }) => source !== "traffic");
    const words = [...this.#sourceByWord].flatMap(([word, source]) => (source === "traffic" ? [] : word));
    return [...own.map(({ text }) => text), ...words];
  }

  addHeaders(headers: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(headers)) if (!isPublicHeader(name)) this.add(String(value));
  }

  removeFrom(text: string, masking: Masking = () => mask): string {
    let rest = this.#withoutValues(text, masking);
    for (const [token, pattern] of this.#patternByToken) {
      rest = rest.replaceAll(pattern, (found) => masking(found, secretOf(token, "given", {})));
    }
    return this.#sourceByWord.size === 0 ? rest : this.#withoutWords(rest, masking);
  }

  #withoutWords(text: string, masking: Masking): string {
    let [result, end] = ["", 0];
    for (const { 0: label, 1: word = "", index } of text.matchAll(labelledWord)) {
      const start = index + label.length;
      if (start < end || !this.#sourceByWord.has(word)) continue;
      result += text.slice(end, start) + masking(word, secretOf(word, "given", { isOrdinary: true }));
      end = start + word.length;
    }
    return result + text.slice(end);
  }

  #withoutValues(text: string, masking: Masking): string {
    if (this.#secretByText.size === 0 || text.length < lengthMin) return text;
    const found = new Set<Secret>();
    const keys = new Set([0]);
    for (let position = 0, key = 0; position < text.length; position++) {
      key = nextKey(key, text.charCodeAt(position));
      if (this.#secretsByKey.has(key)) keys.add(key);
    }
    for (const key of keys) {
      for (const secret of this.#secretsByKey.get(key) ?? []) {
        if (secret.runs.every((run) => text.includes(run))) found.add(secret);
      }
    }
    for (const { text: earlier, isSent } of this.#earlier.candidatesIn(text)) {
      if (!this.#names.has(earlier)) found.add(secretOf(earlier, "traffic", { isSent }));
    }
    const whole = [...found]
      .sort((one, other) => other.text.length - one.text.length)
      .reduce(
        (rest, secret) => rest.replaceAll((secret.pattern ??= patternOf(secret.text)), (each) => masking(each, secret)),
        text,
      );
    return whole.includes("…")
      ? whole.replaceAll(/[^\s"'…]{6,200}(?=…)/g, (end) => this.#withoutStart(end, masking))
      : whole;
  }

  /** A report shortens long values, which may leave the start of a secret before the ellipsis. */
  #withoutStart(text: string, masking: Masking): string {
    for (let start = 0; start + lengthMin <= text.length; start++) {
      const end = text.slice(start);
      const secret = [...(this.#secretsByStart.get(end.slice(0, lengthMin)) ?? [])].find((each) =>
        each.text.startsWith(end),
      );
      if (secret !== undefined) return text.slice(0, start) + masking(end, secret);
    }
    return text;
  }

  #keep(text: string, source: Source, { isSent = false, isBase64 = false } = {}): void {
    const known = this.#secretByText.get(text);
    if (known !== undefined) known.isSent ||= isSent;
    if (known !== undefined && source === "given") known.source = source;
    if (text.length < lengthMin || known !== undefined) return;
    const runs = text.split(/[^A-Za-z\d]+/);
    const secret = secretOf(text, source, { runs, isSent, isBase64, key: this.#rarestKeyOf(runs) });
    this.#secretByText.set(text, secret);
    this.#secretsByKey.set(secret.key, (this.#secretsByKey.get(secret.key) ?? new Set<Secret>()).add(secret));
    const start = text.slice(0, lengthMin);
    this.#secretsByStart.set(start, (this.#secretsByStart.get(start) ?? new Set<Secret>()).add(secret));
    if (source !== "traffic" || ++this.#count <= secretsMax) return;
    const position = this.#count % secretsMax;
    const oldest = this.#latest[position];
    if (oldest?.source === "traffic") {
      this.#forget(oldest);
      if (!oldest.isBase64) this.#earlier.add(oldest.text, oldest.isSent);
    }
    this.#latest[position] = secret;
  }

  #forget(secret: Secret | undefined): void {
    if (secret === undefined) return;
    this.#secretByText.delete(secret.text);
    forget(this.#secretsByKey, secret.key, secret);
    forget(this.#secretsByStart, secret.text.slice(0, lengthMin), secret);
  }

  /** A key is a few adjacent characters. It is 0 if no run is long enough, and that secret is always searched for. */
  #rarestKeyOf(runs: readonly string[]): number {
    let [rarest, fewest] = [0, Infinity];
    for (const run of runs) {
      for (let position = 0, key = 0; position < run.length && fewest > 0; position++) {
        key = nextKey(key, run.charCodeAt(position));
        const count = this.#secretsByKey.get(key)?.size ?? 0;
        if (position + 1 >= anchorLength && count < fewest) [rarest, fewest] = [key, count];
      }
    }
    return rarest;
  }
}

function isShortToken(value: string): boolean {
  const isShort = value.length >= tokenLengthMin && value.length < lengthMin;
  return isShort && /[A-Za-z]/.test(value) && !isOrdinary(value) && !zoneOrQuantity.test(value);
}

function secretOf(text: string, source: Source, more: Partial<Secret>): Secret {
  return { text, source, isOrdinary: isOrdinary(text), isBase64: false, isSent: false, runs: [], key: 0, ...more };
}

function forget<Key>(index: Map<Key, Set<Secret>>, key: Key, secret: Secret): void {
  index.get(key)?.delete(secret);
  if (index.get(key)?.size === 0) index.delete(key);
}

export function isPublicHeader(name: string): boolean {
  return publicHeader.test(name);
}

/** Whether a member, a parameter or a variable of this name usually holds a credential. No verdict depends on this. */
export function isCredentialName(name: string): boolean {
  return (
    /pass(word|wd|phrase|code)?$|pwd|secret|token|credential|authorization|signature|session|csrf|jwt/i.test(name) ||
    /(api|access|private|auth)[-_]?key/i.test(name)
  );
}

/** Whether a value may also be a word, a name or a number of ordinary text, such as "postgres" or "us-east-1". */
export function isOrdinary(value: string): boolean {
  return (
    /^([\d.]{1,19}|[A-Za-z_ -]{1,20}|([a-z]{2}-[a-z]{4,9}|instance|router|node)-\d)$/.test(value) &&
    (value.match(/[a-z][A-Z]/g)?.length ?? 0) <= 2
  );
}

function nextKey(key: number, code: number): number {
  return ((key << 7) | (code & 0x7f)) & (2 ** (7 * anchorLength) - 1);
}

/** Returns the value and its parts: the token of "Bearer TOKEN", the values of cookies, the password of Basic. */
function partsOf(value: string): readonly string[] {
  const parts = value.split(/;\s*/).map((part) => part.replace(/^\S+ |^[\w.-]+=(?=[^=])/, ""));
  const login = /^Basic (\S+)$/i.exec(value)?.[1];
  const password =
    login === undefined
      ? []
      : [
          Buffer.from(login, "base64")
            .toString()
            .replace(/^[^:]*:/, ""),
        ];
  // A report may show each segment of a JSON Web Token by itself.
  const segments = parts.flatMap((part) => /^([\w-]{16,})\.([\w-]{16,})\.([\w-]{16,})$/.exec(part)?.slice(2) ?? []);
  return [...new Set([value, ...parts, ...parts.map(percentDecoded), ...password, ...segments])].filter(
    (text) => text.length >= lengthMin,
  );
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns the characters that the value alone determines, for each of its three alignments within a longer text. */
function base64FormsOf(value: string): readonly string[] {
  return [0, 1, 2].flatMap((offset) => {
    const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(value)]);
    return (["base64", "base64url"] as const).map((encoding) =>
      bytes.toString(encoding).slice(Math.ceil((4 * offset) / 3), Math.floor((4 * bytes.length) / 3)),
    );
  });
}

function patternOf(text: string): RegExp {
  return new RegExp(
    [...text]
      .map((character) => (/[A-Za-z\d]/.test(character) ? character : `(?:${escapesOf(character).join("|")})`))
      .join(""),
    "g",
  );
}

/** Returns patterns for the ways in which a character other than a letter or a digit is written. */
function escapesOf(character: string): readonly string[] {
  const hex = (code: number, length: number): string =>
    code
      .toString(16)
      .padStart(length, "0")
      .replaceAll(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
  const units = character.split("").map((unit) => unit.charCodeAt(0));
  const [bytes, code] = [[...Buffer.from(character)], character.codePointAt(0) ?? 0];
  return [
    // CSV doubles a quote.
    ...(character === '"' ? [String.raw`\\*""`] : []),
    bytes.map((byte) => `%(?:25)?${hex(byte, 2)}`).join(""),
    bytes.map((byte) => String.raw`\\+x${hex(byte, 2)}`).join(""),
    units.map((unit) => String.raw`\\+u${hex(unit, 4)}`).join(""),
    String.raw`\\*&(?:amp;)?(?:#0*${code}|#[xX]0*${hex(code, 1)}|${entityByCharacter[character] ?? "#"});`,
    String.raw`\\*${units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join("")}`,
    ...(character === " " ? [String.raw`\+`] : []),
    ...(character === "\n" ? [String.raw`\\+n`] : []),
    // A shell's command line has these within quotes.
    ...(character === "'" ? [String.raw`'\\+''`, "''"] : []),
  ];
}
