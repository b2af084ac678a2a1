// Reads JSON without losing duplicate keys, which JSON.parse drops silently. Policies must reject them, and filter
// patterns must honour them.
import { parse, tokenize, type MemberNode, type ObjectNode, type ValueNode } from "@humanwhocodes/momoa";

export type JsonNode = ValueNode;
export type JsonObjectNode = ObjectNode;

export type JsonTree =
  | { readonly kind: "tree"; readonly root: JsonNode }
  | { readonly kind: "not-json" }
  | { readonly kind: "too-deep" };

/** `depthMax` counts nested objects and arrays. The caller limits the length of the text. */
export function readJsonTree(text: string, depthMax: number): JsonTree {
  try {
    JSON.parse(text);
  } catch {
    return { kind: "not-json" };
  }
  // The parser is recursive, so the depth is measured first.
  let depth = 0;
  for (const { type } of tokenize(text)) {
    if (type === "RBrace" || type === "RBracket") depth--;
    else if ((type === "LBrace" || type === "LBracket") && ++depth > depthMax) return { kind: "too-deep" };
  }
  return { kind: "tree", root: parse(text).body };
}

/** Returns every member in the order of the text, duplicates included. */
export function entriesOf({ members }: JsonObjectNode): readonly (readonly [string, JsonNode])[] {
  return members.map(({ name, value }: MemberNode) => [name.type === "String" ? name.value : name.name, value]);
}

/** Returns what JSON.parse makes of the node's text. */
export function valueOf(node: JsonNode): unknown {
  if (node.type === "Object") return Object.fromEntries(entriesOf(node).map(([name, each]) => [name, valueOf(each)]));
  if (node.type === "Array") return node.elements.map(({ value }) => valueOf(value));
  return "value" in node ? node.value : null;
}

/** Returns the first key that one object has twice. */
export function duplicateKeyIn(node: JsonNode): string | undefined {
  const entries = node.type === "Object" ? entriesOf(node) : [];
  const seen = new Set<string>();
  for (const [name] of entries) {
    if (seen.has(name)) return name;
    seen.add(name);
  }
  const children = node.type === "Array" ? node.elements.map(({ value }) => value) : entries.map(([, value]) => value);
  for (const child of children) {
    const found = duplicateKeyIn(child);
    if (found !== undefined) return found;
  }
  return undefined;
}
