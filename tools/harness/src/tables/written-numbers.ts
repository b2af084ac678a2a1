// Keeps the digits of the numbers in initial items. DynamoDB stores 38 digits, and a JavaScript number only 15 to 17.
import { LosslessNumber, parse } from "lossless-json";
import type { SourceNode } from "../templates/document.ts";

export { LosslessNumber as WrittenNumber };

/** Parses JSON as `JSON.parse` does, but returns each number as a WrittenNumber. Throws a SyntaxError. */
export function parseWithDigits(text: string): unknown {
  return parse(text, undefined, { onDuplicateKey: ({ newValue }) => newValue });
}

/** Converts a node as `plainValue` does, but returns each number as a WrittenNumber. */
export function valueWithDigits(node: SourceNode | undefined): unknown {
  if (node?.kind === "list") return node.items.map(valueWithDigits);
  if (node?.kind === "map") return Object.fromEntries(node.keys.map((key) => [key, valueWithDigits(node.get(key))]));
  return typeof node?.value === "number" ? writtenNumber(node.text, node.value) : node?.value;
}

/** YAML also has the forms +1, .5, 1., 007, 0x1F and 0o17. DynamoDB rejects its .inf and .nan. */
function writtenNumber(text: string, value: number): LosslessNumber | number {
  if (/^0[xo]/.test(text)) return new LosslessNumber(BigInt(text).toString());
  const [, sign, whole, fraction, exponent = ""] = /^(?:\+|(-))?0*(\d*)(?:\.(\d*))?(e[-+]?\d+)?$/i.exec(text) ?? [];
  if (whole === undefined) return value;
  return new LosslessNumber(`${sign ?? ""}${whole || "0"}${fraction ? `.${fraction}` : ""}${exponent}`);
}
