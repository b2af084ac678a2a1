// Scans the brackets and quotes of JSON or Ion text without recursion, before a recursive parser sees it.
import { FileProblem } from "../file-problem.ts";
import { bracketDepthMax } from "../limits.ts";

export interface Brackets {
  /** The maximum nesting depth. */
  readonly depthMax: number;
  /** The number of brackets still open at the end. */
  readonly depthAtEnd: number;
  /** The position after each bracket that closes an outermost value. */
  readonly ends: readonly number[];
}

export function scanBrackets(text: string): Brackets {
  const ends: number[] = [];
  let [depth, depthMax, isInString] = [0, 0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === "\\" ? 1 : 0;
    else if (character === "{" || character === "[") depthMax = Math.max(depthMax, ++depth);
    else if ((character === "}" || character === "]") && --depth === 0) ends.push(at + 1);
  }
  return { depthMax, depthAtEnd: depth, ends };
}

export function rejectDeepNesting(text: string): void {
  if (text.length <= bracketDepthMax || scanBrackets(text).depthMax <= bracketDepthMax) return;
  throw new FileProblem(`It is nested deeper than the limit of ${bracketDepthMax} brackets`);
}

/** Splits a text of several consecutive objects. Returns undefined for any other text. */
export function objectsInRow(text: string): readonly string[] | undefined {
  const { ends } = scanBrackets(text);
  if (ends.length < 2 || text.slice(ends.at(-1)).trim() !== "") return undefined;
  const objects = ends.map((end, at) => text.slice(ends[at - 1] ?? 0, end).trim());
  return objects.every((object) => object.startsWith("{")) ? objects : undefined;
}
