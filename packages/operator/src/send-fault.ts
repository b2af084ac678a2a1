// Passes wishes for faults on to the agents that own the processes, and combines what each of them lists. An agent
// knows only its own processes, so this finds out which ones a fault strikes, which are on the other side of a broken
// network, and which node leads a table.
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { definitionOf, isEligible, isNetworkFault, mergeFaults } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { isProcessAction, type ActedReport, type AgentRequest } from "./agent-commands.ts";
import type { ClusterStatus } from "./cluster-status.ts";
import type { Sources } from "./collect-status.ts";
import { failure, type FetchJson, type HttpReply } from "./http.ts";
import { listAt, stringAt } from "./json-fields.ts";

export interface FaultDeps {
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
}

export type FaultSources = Pick<Sources, "agents" | "nodes" | "routers"> & { readonly timeoutMs: number };

export interface FaultsReply {
  readonly faults: readonly CurrentFault[];
  /** Agents that could not be asked or refused: their part was not done. */
  readonly problems: readonly string[];
}

/** The reply to an end of all faults. */
export interface HealedReply extends FaultsReply {
  /** Those that run again. */
  readonly processes: readonly ActedReport[];
}

interface Place {
  readonly name: string;
  readonly zone: string | null;
  readonly kind: "storage-node" | "request-router";
}

const wordsFor: Readonly<Record<string, string>> = { "storage-node": "storage nodes", "request-router": "routers" };
const leaderPattern = /^leader of (.+)$/;

/** 200 with what began; 400 or 404 with a sentence for a wrong wish, 502 when an agent failed. */
export async function sendFault(deps: FaultDeps, sources: FaultSources, value: unknown): Promise<HttpReply> {
  const parsed = parseFault(value);
  if (parsed.kind === "invalid") return failure(400, parsed.message);
  const wish = await addressed(deps, sources, parsed.spec);
  if (typeof wish === "string") return failure(404, wish);
  const { replies, problems } = await askAgents(deps, sources, { method: "POST", path: "/faults", body: wish });
  if (replies.length === 0 && problems.length === 0) return failure(404, unknownPlace(wish.target, sources));
  const reply: FaultsReply = { faults: mergeFaults(replies.map(faultsIn)), problems };
  return { status: problems.length > 0 ? 502 : 200, body: reply };
}

export async function listFaults(deps: Pick<FaultDeps, "fetchJson">, sources: FaultSources): Promise<HttpReply> {
  const { replies, problems } = await askAgents(deps, sources, { method: "GET", path: "/faults" });
  return { status: 200, body: { faults: mergeFaults(replies.map(faultsIn)), problems } satisfies FaultsReply };
}

/** Ends every fault, or the one of this id. */
export async function endFaults(
  deps: Pick<FaultDeps, "fetchJson">, sources: FaultSources, id?: unknown,
): Promise<HttpReply> {
  if (id !== undefined && typeof id !== "string") return failure(400, '"id" is the id of a fault that is listed.');
  const body = id === undefined ? {} : { id };
  const { replies, problems } = await askAgents(deps, sources, { method: "POST", path: "/heal", body });
  const processes = replies.flatMap((reply) => listAt(reply, "processes") as readonly ActedReport[]);
  const reply: HealedReply = { faults: mergeFaults(replies.map(faultsIn)), processes, problems };
  if (id !== undefined && reply.faults.length === 0 && problems.length === 0) {
    return failure(404, `There is no fault "${id}" now.`);
  }
  return { status: problems.length > 0 ? 502 : 200, body: reply };
}

function faultsIn(reply: unknown): readonly CurrentFault[] {
  return listAt(reply, "faults") as readonly CurrentFault[];
}

/** What the agents need to know beside the wish, or a sentence on why it strikes nothing. */
async function addressed(
  { status }: FaultDeps, sources: FaultSources, wish: FaultSpec,
): Promise<AgentRequest | string> {
  const places = [
    ...sources.nodes.map(({ name, zone }): Place => ({ name, zone, kind: "storage-node" })),
    ...sources.routers.map(({ name, zone }): Place => ({ name, zone, kind: "request-router" })),
  ];
  const { target } = wish;
  const from = "from" in wish ? wish.from : undefined;
  const isLed = [target, from].some((place) => place !== undefined && leaderPattern.test(place));
  const known = isLed ? await status() : undefined;
  const within = (place: string | undefined): readonly Place[] => {
    if (place === undefined) return places;
    const [, table] = leaderPattern.exec(place) ?? [];
    const name = table === undefined ? undefined : leaderOf(table, known as ClusterStatus);
    return places.filter((one) => (table === undefined ? one.name === place || one.zone === place : one.name === name));
  };
  // The agents also have processes that are neither node nor router.
  if (isProcessAction(wish.kind) && !isLed) return wish;
  const there = within(target);
  if (there.length === 0) return unknownPlace(target, sources);
  const struck = there.filter(({ kind }) => isEligible(wish.kind, kind)).map(({ name }) => name);
  if (struck.length === 0) {
    const isProcess = there.some(({ name }) => name === target);
    const words = [definitionOf(wish.kind).eligible].flat().map((kind) => wordsFor[kind]).join(" and ");
    return `${wish.kind} strikes ${words}, and ${target} ${isProcess ? "is" : "has"} none.`;
  }
  if (!isNetworkFault(wish.kind)) return { ...wish, processes: struck };
  const peers = within(from).map(({ name }) => name).filter((name) => !struck.includes(name));
  if (peers.length === 0) return `Nothing beside ${target} is named ${from}.`;
  return { ...wish, processes: struck, peers };
}

/** The node that leads most of a table's partitions. */
function leaderOf(table: string, { partitions }: ClusterStatus): string | undefined {
  const leaders = partitions.filter((partition) => partition.table === table).flatMap(({ leader }) => leader ?? []);
  const counts = [...Map.groupBy(leaders, (name) => name)].map(([name, led]) => ({ name, count: led.length }));
  return counts.toSorted((left, right) => right.count - left.count || (left.name < right.name ? -1 : 1))[0]?.name;
}

function unknownPlace(place: string | undefined, { nodes, routers }: FaultSources): string {
  const [, table] = leaderPattern.exec(place ?? "") ?? [];
  if (table !== undefined) return `There is no table ${table}, or none of its partitions has a leader now.`;
  const members = [...nodes, ...routers];
  const zones = new Set(members.flatMap(({ zone }) => zone ?? []));
  const names = [...zones, ...members.map(({ name }) => name)].join(", ");
  return `There is no node, router or zone ${place}; there are ${names}.`;
}

/** An agent that knows none of the processes concerned answers 404, which is no problem. */
async function askAgents(
  { fetchJson }: Pick<FaultDeps, "fetchJson">, { agents, timeoutMs }: FaultSources,
  { method, path, body }: { readonly method: "GET" | "POST"; readonly path: string; readonly body?: unknown },
): Promise<{ readonly replies: readonly unknown[]; readonly problems: readonly string[] }> {
  const replies: unknown[] = [];
  const problems: string[] = [];
  await Promise.all(agents.map(async (agent) => {
    const result = await fetchJson(`http://${agent}${path}`, { method, body, timeoutMs });
    if (result.kind === "unreachable") problems.push(`The agent at ${agent} does not answer: ${result.reason}.`);
    else if (result.status === 200) replies.push(result.body);
    else if (result.status !== 404) {
      problems.push(`The agent at ${agent}: ${stringAt(result.body, "error") ?? result.status}`);
    }
  }));
  return { replies, problems };
}
