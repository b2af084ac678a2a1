// Measures the length of each function in a file, as STYLE.md defines it: without the lines of the functions inside
// it, which count separately.
import { childrenOf, readTree, type Tree } from "./syntax-tree.ts";

export interface FunctionLength {
  /** The function's name or, if it is anonymous, the name of what it is assigned or passed to. */
  readonly name: string;
  readonly line: number;
  readonly lines: number;
}

/** The minimum length of a nested function that counts separately. Shorter callbacks count towards their parent. */
const innerLinesMin = 4;

export function functionLengths(text: string): readonly FunctionLength[] {
  const lineOf = (position: number): number => text.slice(0, position).split("\n").length;
  const found: FunctionLength[] = [];

  /** Returns the number of lines in the functions that are nested directly in `node`. */
  const walk = (node: Tree, name: string): number => {
    const own = nameIn(node) ?? name;
    let inner = 0;
    for (const child of childrenOf(node)) inner += walk(child, own);
    if (!/Function/.test(node.type)) return inner;
    const line = lineOf(node.start);
    const whole = lineOf(node.end) - line + 1;
    if (whole < innerLinesMin) return inner;
    found.push({ name: own, line, lines: whole - inner });
    return whole;
  };
  walk(readTree(text), "a function");
  return found;
}

function nameIn({ id, key }: Tree): string | undefined {
  return id?.name ?? key?.name;
}
