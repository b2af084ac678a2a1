// Inserts ("plants") the deliberate bugs of bugs.ts into the text of a source file, each behind a run-time switch, and
// sets the switches. Only the lab's bundler and the lab's loader for Node call `plantBugs`, so the code of a real
// cluster holds neither a switch nor a wrong expression.
import { assert } from "@azimuth/foundation/assert.ts";
import { bugs, type Bug } from "./bugs.ts";

const switches = globalThis as { azimuthLabBug?: string | undefined; azimuthLabPlanted?: string[] };

export function bugsIn(path: string): readonly Bug[] {
  return bugs.filter(({ file }) => path.replaceAll("\\", "/").endsWith(file));
}

/** Returns a message for each bug whose quoted expression is not in this file exactly once. */
export function findStaleBugs(path: string, text: string): readonly string[] {
  return bugsIn(path).filter(({ right }) => text.split(right).length !== 2).map(({ name, file }) =>
    `the bug "${name}" of packages/lab/src/bugs/bugs.ts quotes an expression that is not exactly once in ${file}`);
}

export function plantBugs(path: string, source: string): string {
  let text = source.replaceAll("\r\n", "\n");
  const [stale] = findStaleBugs(path, text);
  if (stale !== undefined) throw new Error(stale);
  for (const { name, right, wrong } of bugsIn(path)) {
    text = text.replace(right, () => `(globalThis.azimuthLabBug === "${name}" ? ${wrong} : ${right})`);
    text += `(globalThis.azimuthLabPlanted ??= []).push("${name}");\n`;
  }
  return text;
}

/** Enables a bug in every cluster of this thread. Undefined disables all bugs. */
export function switchBugOn(name: string | undefined): void {
  const isPlanted = name === undefined || switches.azimuthLabPlanted?.includes(name) === true;
  assert(isPlanted, "this cluster's code was loaded without the lab's bugs");
  switches.azimuthLabBug = name;
}
