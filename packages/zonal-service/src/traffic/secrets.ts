// Keeps credentials out of reports. It remembers those that were sent or received, and removes them from text that the
// service has produced, such as a response, its log or an item. It finds them as they are, in Base64, and with their
// punctuation escaped as in a URL, in JSON or in HTML. The time for a text does not grow with the number of secrets.

export const mask = "***";
/** A shorter value would also match ordinary text. */
const lengthMin = 6;
/** A longer value is found by its parts of this length. */
const partLengthMax = 500;
const secretsMax = 50_000;
const anchorLength = 4;
/** The headers that describe a message, and never identify its sender. */
const publicHeader = /^(accept(-\w+)?|content-\w+|user-agent|host|connection|cache-control|origin|referer)$/;
const entityByCharacter: Readonly<Record<string, string>> =
  { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "apos" };

interface Secret {
  readonly text: string;
  readonly number: number;
  /** The longest run of letters and digits, which no escaping changes. */
  readonly anchor: string;
  pattern?: RegExp;
}

/** Returns the text that replaces a secret. `number` tells different secrets apart. */
export type Masking = (found: string, number: number) => string;

export class Secrets {
  /** In the order in which they were first seen. The first ones are kept, and the last. */
  readonly #secretByText = new Map<string, Secret>();
  readonly #secretsByKey = new Map<number, Set<Secret>>();
  readonly #secretsByStart = new Map<string, Set<Secret>>();
  readonly #latest: Secret[] = [];
  #count = 0;

  add(value: string): void {
    if (value.length < lengthMin || this.#secretByText.has(value.slice(0, partLengthMax))) return;
    for (const text of partsOf(value).flatMap((part) => [part, ...base64FormsOf(part)])) {
      for (let start = 0; start < text.length; start += partLengthMax) {
        this.#keep(text.slice(start, start + partLengthMax));
      }
    }
  }

  addHeaders(headers: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(headers)) if (!isPublicHeader(name)) this.add(String(value));
  }

  removeFrom(text: string, masking: Masking = () => mask): string {
    if (this.#secretByText.size === 0 || text.length < lengthMin) return text;
    const found = new Set<Secret>();
    const keys = new Set([0]);
    for (let position = 0, key = 0; position < text.length; position++) {
      key = nextKey(key, text.charCodeAt(position));
      if (this.#secretsByKey.has(key)) keys.add(key);
    }
    for (const key of keys) {
      for (const secret of this.#secretsByKey.get(key) ?? []) if (text.includes(secret.anchor)) found.add(secret);
    }
    const whole = [...found].sort((one, other) => other.text.length - one.text.length).reduce((rest, secret) =>
      rest.replaceAll((secret.pattern ??= patternOf(secret.text)), (each) => masking(each, secret.number)), text);
    return whole.includes("…") ? whole.replaceAll(/[^\s"'…]{6,200}(?=…)/g, (end) => this.#withoutStart(end, masking))
      : whole;
  }

  /** A report shortens long values, which may leave the start of a secret before the ellipsis. */
  #withoutStart(text: string, masking: Masking): string {
    for (let start = 0; start + lengthMin <= text.length; start++) {
      const end = text.slice(start);
      const secret = [...this.#secretsByStart.get(end.slice(0, lengthMin)) ?? []]
        .find((each) => each.text.startsWith(end));
      if (secret !== undefined) return text.slice(0, start) + masking(end, secret.number);
    }
    return text;
  }

  #keep(text: string): void {
    if (text.length < lengthMin || this.#secretByText.has(text)) return;
    const anchor = text.split(/[^A-Za-z\d]+/).reduce((best, run) => (run.length > best.length ? run : best));
    const secret = { text, anchor, number: ++this.#count };
    this.#secretByText.set(text, secret);
    this.#secretsByKey.set(keyOf(anchor), (this.#secretsByKey.get(keyOf(anchor)) ?? new Set<Secret>()).add(secret));
    const start = text.slice(0, lengthMin);
    this.#secretsByStart.set(start, (this.#secretsByStart.get(start) ?? new Set<Secret>()).add(secret));
    if (secret.number <= secretsMax) return;
    const position = secret.number % secretsMax;
    const oldest = this.#latest[position];
    this.#latest[position] = secret;
    if (oldest === undefined) return;
    this.#secretByText.delete(oldest.text);
    forget(this.#secretsByKey, keyOf(oldest.anchor), oldest);
    forget(this.#secretsByStart, oldest.text.slice(0, lengthMin), oldest);
  }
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
  return /pass(word|wd|phrase|code)?$|pwd|secret|token|credential|authorization|signature|session|csrf|jwt/i.test(name) ||
    /(api|access|private|auth)[-_]?key/i.test(name);
}

/** The key of a text is its last characters. It is 0 for a text that is too short, which is always searched for. */
function keyOf(anchor: string): number {
  return anchor.length < anchorLength ? 0
    : [...anchor.slice(-anchorLength)].reduce((key, character) => nextKey(key, character.charCodeAt(0)), 0);
}

function nextKey(key: number, code: number): number {
  return ((key << 7) | (code & 0x7f)) & (2 ** (7 * anchorLength) - 1);
}

/** Returns the value and its parts: the token of "Bearer TOKEN", the values of cookies, the password of Basic. */
function partsOf(value: string): readonly string[] {
  const parts = value.split(/;\s*/).map((part) => part.replace(/^\S+ |^[\w.-]+=(?=[^=])/, ""));
  const login = /^Basic (\S+)$/i.exec(value)?.[1];
  const password = login === undefined ? [] : [Buffer.from(login, "base64").toString().replace(/^[^:]*:/, "")];
  // A report may show each segment of a JSON Web Token by itself.
  const segments = parts.flatMap((part) => /^([\w-]{16,})\.([\w-]{16,})\.([\w-]{16,})$/.exec(part)?.slice(2) ?? []);
  return [...new Set([value, ...parts, ...parts.map(percentDecoded), ...password, ...segments])]
    .filter((text) => text.length >= lengthMin);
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
      bytes.toString(encoding).slice(Math.ceil((4 * offset) / 3), Math.floor((4 * bytes.length) / 3)));
  });
}

function patternOf(text: string): RegExp {
  return new RegExp([...text].map((character) => (/[A-Za-z\d]/.test(character) ? character
    : `(?:${escapesOf(character).join("|")})`)).join(""), "g");
}

/** Returns patterns for the ways in which a character other than a letter or a digit is written. */
function escapesOf(character: string): readonly string[] {
  const hex = (code: number, length: number): string =>
    code.toString(16).padStart(length, "0").replaceAll(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
  const units = character.split("").map((unit) => unit.charCodeAt(0));
  const [bytes, code] = [[...Buffer.from(character)], character.codePointAt(0) ?? 0];
  return [
    bytes.map((byte) => `%(?:25)?${hex(byte, 2)}`).join(""),
    bytes.map((byte) => String.raw`\\+x${hex(byte, 2)}`).join(""),
    units.map((unit) => String.raw`\\+u${hex(unit, 4)}`).join(""),
    `&(?:#0*${code}|#[xX]0*${hex(code, 1)}|${entityByCharacter[character] ?? "#"});`,
    String.raw`\\*${units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join("")}`,
    ...(character === " " ? [String.raw`\+`] : []),
  ];
}
