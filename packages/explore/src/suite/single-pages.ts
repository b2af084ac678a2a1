// Recognises a call site that returns one page and its cursor to its caller. A test that expects that page to be full
// says nothing against the application.
import type { CallSites } from "../calls/call-sites.ts";
import type { Call } from "../calls/call.ts";
import { startsAtCursor } from "../faults/pages.ts";

const functionLinesMax = 40;

/** Returns the call sites at which a test, and not a loop of the application, asks for the next page. */
export function sitesPagedByCaller(calls: readonly Call[], sites: CallSites): ReadonlySet<string> {
  const isByCaller = (call: Call, previous: Call | undefined): boolean => startsAtCursor(call) &&
    (previous === undefined || sites.testLines(call) === "" || sites.testLines(call) !== sites.testLines(previous));
  return new Set([...Map.groupBy(calls, (call) => sites.siteOf(call).id)]
    .filter(([, own]) => own.some((call, at) => isByCaller(call, own[at - 1]))).map(([id]) => id));
}

/**
 * Whether the code after a read uses the cursor of DynamoDB's response. The function is taken to end at the first empty
 * line that precedes a smaller indentation.
 */
export function usesCursor(lines: readonly string[], line: number): boolean {
  const following = lines.slice(line - 1, line + functionLinesMax);
  const indentations = following.map((text) => text.search(/\S/));
  const end = indentations.findIndex((own, at) => indentations[at - 1] === -1 && own >= 0 &&
    (own === 0 || own < Number(indentations[0])));
  return following.slice(0, end < 0 ? undefined : end)
    .some((text) => /last_?evaluated_?key/i.test(text.replace(/(^|\s)(\/\/|#|\/?\*).*/, "")));
}
