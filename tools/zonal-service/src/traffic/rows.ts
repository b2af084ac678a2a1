// Finds all values that a source matches in a list, each with the texts of its row. `near` picks one of them by a text,
// so that a user finds their own row among those of other users.
import { unescape } from "node:querystring";
import { parse as parseHtml, HTMLElement, type Node } from "node-html-parser";
import { isObject, isValue, leavesOf, parseJson } from "./json.ts";
import type { Value } from "./placeholders.ts";

export interface Row {
  readonly value: Value;
  /** Returns the texts of the row. In a page, those closest to the value come first. */
  texts(): readonly string[];
}

/** What a * stands for in a link: a segment, the value of a parameter, or an argument in a handler. */
export const linkPart = String.raw`[^/?&#='"(),]+`;

/** `source` is "field NAME", "link PATTERN", "html SELECTOR", or a path in the JSON in which * is any member. */
export function rowsOf(source: string, body: string): readonly Row[] {
  const [, kind, name = ""] = /^(html|field|link) (.+)$/.exec(source) ?? [];
  if (kind === undefined) return jsonRows(source, parseJson(body));
  if (kind === "field") {
    return pageRows(elementsOf(body, "input"), (each) =>
      each.getAttribute("name") === name ? each.getAttribute("value") : undefined,
    );
  }
  if (kind === "link") {
    const pattern = new RegExp(`^${name.split("*").map(escapePattern).join(`(${linkPart})`)}`);
    return pageRows(
      elementsOf(body),
      ({ attributes }) =>
        Object.values(attributes)
          .flatMap((text) => pattern.exec(withoutOrigin(text))?.at(-1) ?? [])
          .map((text) => unescape(text))[0],
    );
  }
  const [, selector = name, attribute] = /^(.+) @([\w:-]+)$/.exec(name) ?? [];
  return pageRows(elementsOf(body, selector), (each) =>
    attribute !== undefined
      ? each.getAttribute(attribute)
      : (each.getAttribute("value") ?? each.getAttribute("content") ?? (each.text.trim() || undefined)),
  );
}

/** Prefers a row with exactly that text. Case does not count, because services often change it. */
export function findRow(rows: readonly Row[], near: string): Row | undefined {
  const wanted = near.trim().toLowerCase();
  const matching = rows.filter((row) => row.texts().some((text) => text.toLowerCase().includes(wanted)));
  return matching.find((row) => row.texts().some((text) => text.toLowerCase() === wanted)) ?? matching[0];
}

export function elementsOf(page: string, selector = "*"): readonly HTMLElement[] {
  return parseHtml(page).querySelectorAll(selector);
}

export function withoutOrigin(url: string): string {
  return url.replace(/^(https?:)?\/\/[^/]*/, "");
}

export function escapePattern(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
}

function jsonRows(path: string, json: unknown): readonly Row[] {
  let found = [{ value: json, row: json }];
  for (const part of path.split(/[.[\]]+/).filter((each) => each !== "" && each !== "$")) {
    found = found.flatMap(({ value, row }) => {
      if (!isObject(value) && !Array.isArray(value)) return [];
      return part === "*"
        ? Object.values(value).map((each: unknown) => ({ value: each, row: each }))
        : [{ value: (value as Record<string, unknown>)[part], row }];
    });
  }
  return found.flatMap(({ value, row }) =>
    isValue(value) ? [{ value, texts: () => leavesOf(row).map((leaf) => String(leaf.value)) }] : [],
  );
}

/** A row is the largest element around a value that has no other value, and at most a row of a table or an option. */
function pageRows(elements: readonly HTMLElement[], read: (each: HTMLElement) => string | undefined): readonly Row[] {
  const found = elements.flatMap((element) => [read(element) ?? []].flat().map((value) => ({ element, value })));
  const onlyValueByNode = new Map<Node, string | null>();
  for (const { element, value } of found) {
    for (let node: HTMLElement | null = element; node; node = node.parentNode) {
      onlyValueByNode.set(node, !onlyValueByNode.has(node) || onlyValueByNode.get(node) === value ? value : null);
    }
  }
  const textsAround = (node: HTMLElement, value: string): readonly string[] => {
    const parent = node.parentNode;
    if (!parent || node.tagName === "TR" || node.tagName === "OPTION") return [];
    const siblings = parent.childNodes;
    if (onlyValueByNode.get(parent) === value) {
      return [...siblings.filter((each) => each !== node).flatMap(textsIn), ...textsAround(parent, value)];
    }
    if (!/^(A|FORM|BUTTON|INPUT)$/.test(node.tagName)) return [];
    // In a list without an element for each row, the text precedes its link.
    const before = siblings.slice(0, siblings.indexOf(node));
    return before.slice(before.findLastIndex((each) => onlyValueByNode.has(each)) + 1).flatMap(textsIn);
  };
  return found.map(({ element, value }) => ({
    value,
    texts: () => [...textsIn(element), ...textsAround(element, value)],
  }));
}

function textsIn(node: Node): readonly string[] {
  if (node.childNodes.length > 0) return node.childNodes.flatMap(textsIn);
  const value = node instanceof HTMLElement ? node.getAttribute("value") : undefined;
  const text = (node.text || (value ?? "")).trim();
  return text === "" ? [] : [text];
}
