// Parses the YAML of a compose file as Compose does. Each document of the file counts as a file of its own, the tags
// `!reset` and `!override` say how it is merged, and numbers follow the rules of Go's parser.
import { isNode, isPair, parseAllDocuments, visit, type Document } from "yaml";
import { mappingOf, type ServiceDefinition } from "./service-fields.ts";

export interface ComposeDocument {
  readonly include: unknown;
  readonly services: ServiceDefinition;
  /** The volumes whose content comes from outside the project, as with `external` or a bound folder. */
  readonly externalVolumes: readonly string[];
  readonly resetServices: readonly string[];
  /** Returns the keys that lead to each value of the service that replaces an earlier one. */
  replacedPathsOf(name: string): readonly (readonly string[])[];
}

const aliasesMax = 10_000;

/** Throws the parser's error. */
export function parseComposeDocuments(text: string): readonly ComposeDocument[] {
  // The search for repeated keys takes quadratic time, and Compose itself reports them.
  return Array.from(parseAllDocuments(text, { merge: true, uniqueKeys: false, logLevel: "error" }), readDocument);
}

function readDocument(document: Document): ComposeDocument {
  if (document.errors[0] !== undefined) throw document.errors[0];
  const tagged: { readonly keys: readonly string[]; readonly isReset: boolean }[] = [];
  visit(document, {
    Pair(_key, pair, parents) {
      const tag = isNode(pair.value) ? pair.value.tag : undefined;
      const [section, ...keys] = [...parents, pair].filter(isPair).map(({ key }) => String(key));
      if (section !== "services" || (tag !== "!reset" && tag !== "!override")) return undefined;
      tagged.push({ keys, isReset: tag === "!reset" });
      return tag === "!reset" ? visit.REMOVE : undefined;
    },
    Scalar(role, scalar) {
      if (role === "key" || scalar.type !== "PLAIN" || scalar.tag !== undefined) return;
      scalar.value = numberOf(scalar.source ?? "") ?? scalar.value;
    },
  });
  const { services, include, volumes } = mappingOf(document.toJS({ maxAliasCount: aliasesMax }));
  return {
    include,
    services: mappingOf(services),
    externalVolumes: Object.entries(mappingOf(volumes))
      .filter(([, own]) => ["external", "driver_opts"].some((field) => Boolean(mappingOf(own)[field])))
      .map(([name]) => name),
    resetServices: tagged.flatMap(({ keys, isReset }) => (isReset && keys.length === 1 ? keys : [])),
    replacedPathsOf: (name) => tagged.filter(({ keys }) => keys[0] === name).map(({ keys }) => keys.slice(1)),
  };
}

/** Returns Go's text of a number that JavaScript would round or print differently, and undefined for no number. */
function numberOf(source: string): number | string | undefined {
  if (source.startsWith("_")) return undefined;
  const text = source.replaceAll("_", "");
  const [, sign, digits] = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d*)$/i.exec(text) ?? [];
  const size = digits === undefined ? undefined : BigInt(digits.replace(/^0(?=\d)/, "0o"));
  if (size !== undefined && size < 2n ** 64n) {
    const integer = sign === "-" ? -size : size;
    return Number.isSafeInteger(Number(integer)) ? Number(integer) : String(integer);
  }
  if (/^0x[\da-f]+$/i.test(text)) return source;
  if (!/^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(text)) return undefined;
  const float = Number(text);
  if (!Number.isFinite(float)) return source;
  const isShort = float === 0 || (Math.abs(float) >= 1e-4 && Math.abs(float) < 1e6);
  return isShort ? float : float.toExponential().replace(/(?<=e[-+])\d$/, "0$&");
}
