// Finds the secrets that only the items of DynamoDB calls have, such as a token whose write has failed, and which no
// response has therefore shown. A history has the items as JSON, and a report quotes them as text.
import { secretsInEnvFile, secretsInOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { isCredentialName, mask } from "@azimuth/zonal-service/traffic/secrets.ts";

const textAttribute = /"[#:]?([\w-]{3,64})":\s*\{\s*"S":\s*("(?:[^"\\]|\\.){6,4096}")/g;
/** An attribute in a report: `name: "text"`, `name "text"`, or `name = "text"` in an expression. */
const quotedAttribute = /(?<![\w-])([\w-]{3,64})(:? | = | <> )("(?:[^"\\]|\\.){1,4096}")/g;
/** A mask, a digest or a placeholder, or a time, whose pseudonym would change the order that a condition depends on. */
const notSecret = /^(\*{3,}|#[\da-z]{8}|\{[\w.-]+\}|\d{4}-\d\d-\d\d([T ][\d:.+Z-]+)?)$/;

/** Returns the values of the attributes with the name of a secret. `json` is the text of a call or of an item. */
export function secretsInItems(json = ""): readonly string[] {
  return [...json.matchAll(textAttribute)].flatMap(([, name = "", value = ""]) => secretsInAttribute(name, value));
}

/**
 * Masks those values in a text of a report. `previous` is the text before it, because a table of attributes has the
 * name and the value apart. A value is masked only beside its name, since it may also be the id of a request.
 */
export function withoutStoredSecrets(text: string, previous: string): string {
  const masked = (name: string, value: string, find = secretsInAttribute): string =>
    find(name, value).length > 0 ? `"${mask}"` : value;
  const own = /^[\w-]{3,64}$/.test(previous) && /^".+"$/.test(text) ? masked(previous, text) : text;
  return own.replaceAll(quotedAttribute, (_, name: string, separator: string, value: string, index: number) => {
    const isMessage = /[Uu]nexpected $/.test(own.slice(Math.max(0, index - "unexpected ".length), index));
    return name + separator + masked(name, value, isMessage ? secretsInMessage : secretsInAttribute);
  });
}

/** An attribute is no message, so the rule for variables applies too: a password may be a word or have spaces. */
function secretsInAttribute(name: string, quoted: string): readonly string[] {
  if (!isCredentialName(name)) return [];
  const parsed = parseJson(quoted);
  const value = typeof parsed === "string" ? parsed : quoted.slice(1, -1);
  if (notSecret.test(value)) return [];
  // Only among variables does PWD name a folder.
  const { given } = secretsInEnvFile(name.replace(/pwd/i, "password"), value);
  return [...new Set([...secretsInMessage(name, quoted), ...given])];
}

function secretsInMessage(name: string, quoted: string): readonly string[] {
  return isCredentialName(name) ? secretsInOutput(`"${name}":${quoted}`) : [];
}

/** A value that was made from a request's own id is no secret, and links the request to its items. */
export function withoutOwnValues(values: readonly string[], ids: readonly string[]): readonly string[] {
  const known = new Set(ids);
  const lengths = [...new Set(ids.map(({ length }) => length))];
  const hasIdAt = (value: string, start: number): boolean =>
    lengths.some((length) => known.has(value.slice(start, start + length)));
  return [...new Set(values)].filter((value) => !value.split("").some((_, start) => hasIdAt(value, start)));
}
