// Writes a drill's history as lines of JSON, and reads it again (docs/reference/reports.md). The first line has
// everything but the long lists, and each further line one member of such a list, so no string holds the whole.
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { Pseudonyms } from "../report/pseudonyms.ts";
import type { History } from "./history.ts";

const lists = [
  "log.requests", "readBack.log.requests", "readBack.regions.arrivals", "service.requests", "service.reads",
  "service.calls", "service.serviceCalls", "service.stored.items",
] as const;

/** JSON has no infinity, but reads this number as one. */
const infinity = "1e999";
const infinityMark = "\0infinity";

type Tree = Record<string, unknown>;

export function* historyLines(history: History, secrets: Secrets | undefined): Generator<string> {
  const pseudonyms = secrets && new Pseudonyms(secrets);
  const masked = (line: string): string => (pseudonyms === undefined || secrets?.removeFrom(line) === line ? line
    : JSON.stringify(pseudonyms.apply(JSON.parse(line))));
  const listByName = new Map(lists.map((name) => [name, listAt(history, name)]));
  const long = new Set<unknown>(listByName.values());
  yield masked(JSON.stringify(history, (_, value: unknown) => (value !== undefined && long.has(value) ? []
    : value === Infinity ? infinityMark : value === -Infinity ? `-${infinityMark}` : value)))
    .replaceAll(/"(-?)\\u0000infinity"/g, `$1${infinity}`);
  for (const [name, list] of listByName) {
    for (const member of list ?? []) yield `["${name}",${masked(JSON.stringify(member))}]`;
  }
  yield '["end"]';
}

/** Returns a sentence if the lines are not a whole history. */
export async function readHistory(lines: AsyncIterable<string> | Iterable<string>): Promise<History | string> {
  let history: History | undefined;
  const stackByText = new Map<string, unknown>();
  try {
    for await (const line of lines) {
      if (history === undefined) {
        history = JSON.parse(line) as History;
        if (history.version > 1) return "it was written by a newer version";
        if (history.version !== 1 || listAt(history, "log.requests") === undefined || !history.drill) break;
        continue;
      }
      const [name, member] = JSON.parse(line) as [string, unknown];
      if (name === "end") return history;
      if (name === "service.calls") shareStack(member as Tree, stackByText);
      if (typeof member !== "object" || member === null) break;
      listAt(history, lists.find((each) => each === name) ?? "")?.push(member);
    }
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error;
  }
  return "it is not the whole history of a drill";
}

/** Lets equal stacks share one array, as they do during the drill. */
function shareStack(call: Tree, stackByText: Map<string, unknown>): void {
  if (call["stack"] === undefined) return;
  const text = JSON.stringify(call["stack"]);
  stackByText.set(text, (call["stack"] = stackByText.get(text) ?? call["stack"]));
}

function listAt(history: History, name: string): unknown[] | undefined {
  const list = name.split(".").reduce<unknown>((tree, part) => (tree as Tree | null | undefined)?.[part], history);
  return Array.isArray(list) ? list : undefined;
}
