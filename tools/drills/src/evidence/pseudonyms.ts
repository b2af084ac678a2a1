// Replaces the secrets in a history so that it still gives the same verdict. Equal secrets get equal pseudonyms and
// different ones different pseudonyms, of the same length. A secret such as "timeout" or "123456" is replaced only in
// the application's data and output, because the same word may also name a table, an attribute or a failure.
import { isObject, parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { isCredentialName, isOrdinary, segment, type Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { isTerm } from "./conceal.ts";
import { jsonWithInfinity } from "./json-infinity.ts";

const dataMembers = new Set([
  "S",
  "SS",
  "sent",
  "returned",
  "common",
  "body",
  "text",
  "output",
  "trafficOutput",
  "message",
  "why",
  "notes",
  "detail",
  "env",
  "run",
  "setup",
  "command",
  "undo",
  "url",
  "ready",
]);
/** The members that hold the JSON of a DynamoDB call, or a part of it. */
const jsonMembers = new Set(["input", "response", "keys", "key", "item", "pageEnd"]);
/** The start of a word, which may follow an escape of JSON or of a URL. */
const wordStart = /(?<=^|[^A-Za-z\d]|\\[nrt]|%[\dA-Fa-f]{2})(?<!\\(?=[nrt]))(?=([A-Za-z\d]+))/g;
/** A string of JSON. If it is the name of a member, also the colon and the value, if that is a whole number. */
const jsonString = /("[^"\\]*(?:\\.[^"\\]*)*")(?:(\s*:\s*)(\d+(?![\d.eE]))?)?/g;
/** A password without the punctuation around it, and its first word. */
const passwordCore = /([A-Za-z\d]+).*(?<=[A-Za-z\d])/;
/** A shorter password would also match other data. */
const passwordLengthMin = 6;

export class Pseudonyms {
  readonly #secrets: Secrets;
  readonly #wordBySegment = new Map<string, string>();
  readonly #countByLength = new Map<number, number>();
  readonly #passwordsByFirstWord = new Map<string, string[]>();

  /**
   * `stored` are the secrets of items. Those that are plain words or numbers are replaced only as whole words, and are
   * not added to `secrets`, which would also find them within an id or in the text of a report.
   */
  constructor(secrets: Secrets, stored: readonly string[] = []) {
    this.#secrets = secrets;
    secrets.addSeen(stored.filter((value) => !isOrdinary(value)));
    for (const value of stored.filter(isOrdinary).toSorted()) {
      const [password = "", first = ""] = passwordCore.exec(value) ?? [];
      if (password.length < passwordLengthMin) continue;
      const forms = new Set([" ", "+", "%20"].map((space) => password.replaceAll(" ", space)));
      this.#passwordsByFirstWord.set(first, [...forms, ...(this.#passwordsByFirstWord.get(first) ?? [])]);
      // Numbers of one length keep their order, because a condition may compare them, as with a fencing token.
      if (/^\d+$/.test(password)) this.#wordOf(password);
    }
  }

  /** Like `apply`, for a part as JSON. Most parts have no secret, and are not parsed. */
  applyToJson(text: string): string {
    return this.#withoutPasswords(this.#secrets.removeFrom(text)) === text
      ? text
      : jsonWithInfinity(this.apply(JSON.parse(text)));
  }

  /** Returns a copy of a part of a history. `name` is that of its member. */
  apply(value: unknown, name = ""): unknown {
    if (typeof value === "string") return isTerm(name, value) ? this.#replace(value, false) : this.#inText(value, name);
    if (Array.isArray(value)) return value.map((each) => this.apply(each, name));
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([own, member]) => {
        const role = name === "facts" ? "fact" : own === "output" && "requestId" in value ? "response" : own;
        // The name of a member may be a key of the application's map, or an assertion as JSON.
        return [this.#inText(own, "key"), this.apply(member, role)];
      }),
    );
  }

  #inText(text: string, name: string): string {
    const masked = this.#replace(text, true);
    if (masked === text || dataMembers.has(name)) return masked;
    if (name === "B" || name === "BS") return Buffer.from(masked.replace(/=+$/, "A"), "base64").toString("base64");
    const json = jsonMembers.has(name) ? parseJson(text) : undefined;
    if (isObject(json)) return JSON.stringify(this.apply(json));
    // The values of a fact and the literals of a statement are in quotes.
    if (name === "fact" && text.includes('"')) return masked;
    const rest = this.#replace(text, false);
    return name === "Statement" ? rest.replaceAll(/'[^']*'/g, (literal) => this.#replace(literal, true)) : rest;
  }

  #replace(text: string, isData: boolean): string {
    const rest = this.#secrets.removeFrom(text, (found, secret) =>
      secret.isOrdinary && !isData ? found : this.#pseudonymOf(secret.text),
    );
    return isData ? this.#withoutPasswordsInValues(rest) : rest;
  }

  /** JSON keeps the names of its members, and its numbers unless they have the name of a secret. */
  #withoutPasswordsInValues(text: string): string {
    const masked = this.#withoutPasswords(text);
    if (masked === text || !/^\s*[{[]/.test(text) || parseJson(text) === undefined) return masked;
    return text.replaceAll(jsonString, (_, quoted: string, colon: string | undefined, number: string | undefined) => {
      const value = JSON.parse(quoted) as string;
      if (colon !== undefined) {
        const digits = number ?? "";
        return quoted + colon + (isCredentialName(value) ? this.#withoutPasswords(digits) : digits);
      }
      const own = this.#withoutPasswordsInValues(value);
      return own === value ? quoted : JSON.stringify(own);
    });
  }

  #withoutPasswords(text: string): string {
    if (this.#passwordsByFirstWord.size === 0) return text;
    let [result, end] = ["", 0];
    for (const { 1: word = "", index } of text.matchAll(wordStart)) {
      const password = this.#passwordsByFirstWord
        .get(word)
        ?.find((each) => text.startsWith(each, index) && !/[A-Za-z\d]/.test(text.charAt(index + each.length)));
      if (password === undefined || index < end) continue;
      const parts = password.split("%20").map((part) => this.#pseudonymOf(part));
      result += text.slice(end, index) + parts.join("%20");
      end = index + password.length;
    }
    return result + text.slice(end);
  }

  #pseudonymOf(secret: string): string {
    return secret.replaceAll(segment, (each) => this.#wordOf(each));
  }

  /** Each segment has its own word, because a request may be traced by one segment of a token. */
  #wordOf(text: string): string {
    const known = this.#wordBySegment.get(text);
    if (known !== undefined) return known;
    const isNumber = /^\d{6,}$/.test(text);
    const number = (this.#countByLength.get(text.length) ?? 0) + 1;
    // The digits of base 33 end before "x".
    const word = isNumber
      ? `9${String(number).padStart(text.length - 1, "0")}`
      : number.toString(text.length < 6 ? 33 : 10).padStart(text.length, "x");
    this.#countByLength.set(text.length, number);
    this.#wordBySegment.set(text, word);
    return word;
  }
}
