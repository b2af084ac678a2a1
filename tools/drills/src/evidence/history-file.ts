// Writes a drill's history as lines of JSON, and reads it again (docs/reference/verdicts.md). The first line has
// everything but the long lists, and each further line one member of such a list, so no string holds the whole.
import { deserializeFault, type Serialized } from "@azimuth/faults/legacy-names.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import type { StepFault } from "../spec/drill.ts";
import type { History } from "./history.ts";
import { jsonWithInfinity } from "./json-infinity.ts";
import type { LoggedFault } from "./logged-fault.ts";
import { upgradeHistory } from "./old-histories.ts";
import { Pseudonyms } from "./pseudonyms.ts";
import { callsLineReader } from "./samples/calls-file.ts";
import type { CallsHistory } from "./samples/calls-history.ts";
import { deserializeDrill, type SerializedDrill } from "./serialized-drill.ts";
import { secretsInItems, withoutOwnValues } from "./stored-secrets.ts";

const lists = [
  "log.requests",
  "readBack.log.requests",
  "readBack.regions.arrivals",
  "service.requests",
  "service.reads",
  "service.calls",
  "service.serviceCalls",
  "service.stored.items",
  "observed.requests",
] as const;

/** A history as its file has it. Up to version 0.8, its faults have their legacy names. */
interface SerializedHistory extends Omit<History, "drill" | "faults"> {
  readonly drill: SerializedDrill;
  readonly faults: readonly (Omit<LoggedFault, "spec"> & { readonly spec: Serialized<StepFault> })[];
}

type Tree = Record<string, unknown>;
type LineReader = (name: string, member: object) => void;

export function* historyLines(history: History, secrets: Secrets | undefined): Generator<string> {
  const pseudonyms = secrets && new Pseudonyms(secrets, storedSecretsOf(history));
  const masked = (line: string): string => pseudonyms?.applyToJson(line) ?? line;
  const listByName = new Map(lists.map((name) => [name, listAt(history, name)]));
  yield masked(jsonWithInfinity(history, new Set(listByName.values())));
  for (const [name, list] of listByName) {
    for (const member of list ?? []) yield `["${name}",${masked(JSON.stringify(member))}]`;
  }
  yield '["end"]';
}

function deserializeHistory(history: SerializedHistory): History {
  const faults = history.faults.map((fault) => ({ ...fault, spec: deserializeFault<StepFault>(fault.spec) }));
  return { ...history, drill: deserializeDrill(history.drill), faults };
}

function storedSecretsOf({ log, readBack, service }: History): readonly string[] {
  const bodies = [
    ...[...log.requests, ...(readBack?.log.requests ?? [])].flatMap(({ input, output }) => [input, output]),
    ...(service?.calls.map(({ input }) => input) ?? []),
    ...(service?.stored?.items.map(({ item }) => JSON.stringify(item)) ?? []),
  ];
  return withoutOwnValues(bodies.flatMap(secretsInItems), service?.requests.flatMap(({ sent = [] }) => sent) ?? []);
}

/** Reads the history of a drill or of the scenario `calls`. Returns a clause if the lines are not a whole one. */
export async function readHistory(
  lines: AsyncIterable<string> | Iterable<string>,
): Promise<History | CallsHistory | string> {
  let history: SerializedHistory | CallsHistory | undefined;
  let readLine: LineReader | undefined;
  try {
    for await (const line of lines) {
      if (history === undefined) {
        history = JSON.parse(line) as SerializedHistory | CallsHistory;
        if (history.version > 1) return "it was written by a newer version";
        if (!hasHead(history)) break;
        readLine = isCallsHistory(history) ? callsLineReader(history) : drillLineReader(history);
        continue;
      }
      const [name, member] = JSON.parse(line) as [string, unknown];
      if (name === "end") return isCallsHistory(history) ? history : upgradeHistory(deserializeHistory(history));
      if (typeof member !== "object" || member === null) break;
      readLine?.(name, member);
    }
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error;
  }
  return "it is not the whole history of a drill";
}

export function isCallsHistory(history: History | SerializedHistory | CallsHistory): history is CallsHistory {
  return "kind" in history && history.kind === "calls";
}

function hasHead(history: SerializedHistory | CallsHistory): boolean {
  if (history.version !== 1) return false;
  if (!isCallsHistory(history)) return listAt(history, "log.requests") !== undefined && Boolean(history.drill);
  const {
    trials,
    lateWrites,
    origins,
    background,
    ignore,
    progress: { routes, untried },
    machine,
  } = history;
  return [trials, lateWrites, origins, background, ignore, routes, untried].every(Array.isArray) && Boolean(machine);
}

function drillLineReader(history: SerializedHistory): LineReader {
  const stackByText = new Map<string, unknown>();
  return (name, member) => {
    if (name === "service.calls") shareStack(member as Tree, stackByText);
    listAt(history, lists.find((each) => each === name) ?? "")?.push(member);
  };
}

/** Lets equal stacks share one array, as they do during the drill. */
function shareStack(call: Tree, stackByText: Map<string, unknown>): void {
  if (call["stack"] === undefined) return;
  const text = JSON.stringify(call["stack"]);
  stackByText.set(text, (call["stack"] = stackByText.get(text) ?? call["stack"]));
}

function listAt(history: History | SerializedHistory, name: string): unknown[] | undefined {
  const list = name.split(".").reduce<unknown>((tree, part) => (tree as Tree | null | undefined)?.[part], history);
  return Array.isArray(list) ? list : undefined;
}
