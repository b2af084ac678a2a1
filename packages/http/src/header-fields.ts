// The headers of a request as its readers find them: by their names in lower case, each with one value. What becomes of
// a header that comes several times is for its name to say, as in node:http: of some only the first counts, the values
// of others are joined. Their single values are kept beside, because a signature is over all of them.

export type Fields = Readonly<Record<string, string | undefined>>;
export type RepeatedFields = Readonly<Record<string, readonly string[] | undefined>>;

/** An object without a prototype: a header called "constructor" is there only if the client has sent it. */
const WithoutPrototype = function () {} as unknown as new () => Record<string, string | undefined>;
WithoutPrototype.prototype = Object.create(null);

const onlyFirst: ReadonlySet<string> = new Set([
  "age", "authorization", "content-length", "content-type", "etag", "expires", "from", "host", "if-modified-since",
  "if-unmodified-since", "last-modified", "location", "max-forwards", "proxy-authorization", "referer", "retry-after",
  "server", "user-agent",
]);

/** `fields`: names and values in turn. */
export function collectFields(fields: readonly string[]): {
  readonly headers: Fields;
  /** Undefined when each has come once. */
  readonly repeated: RepeatedFields | undefined;
} {
  const headers = new WithoutPrototype();
  let isRepeated = false;
  for (let at = 0; at < fields.length; at += 2) {
    const name = fields[at] as string;
    const value = fields[at + 1] as string;
    const before = headers[name];
    if (before === undefined) {
      headers[name] = value;
      continue;
    }
    isRepeated = true;
    if (!onlyFirst.has(name)) headers[name] = `${before}${name === "cookie" ? "; " : ", "}${value}`;
  }
  return { headers, repeated: isRepeated ? valuesByName(fields) : undefined };
}

function valuesByName(fields: readonly string[]): RepeatedFields {
  const values: Record<string, string[] | undefined> = Object.create(null);
  for (let at = 0; at < fields.length; at += 2) {
    const name = fields[at] as string;
    (values[name] ??= []).push(fields[at + 1] as string);
  }
  return values;
}
