// Sends an action on a node or a zone to the host agents (the supervisors of each machine's processes): start, stop,
// kill, restart, pause, resume, cut (a network partition) or heal. The reply has the state of each process instead of a
// list of faults. The host agent turns stop, kill, restart, pause and cut into the fault of that name and injects it
// like any other, so `faults` lists them and `heal` ends them.
import { isNetworkAction, isProcessAction, isTarget, missingTarget, type ActedReport } from "./agent-commands.ts";
import { askAgents } from "./ask-agents.ts";
import { failure, type FetchJson, type HttpReply } from "./http.ts";
import { listAt } from "./json-fields.ts";
import type { Member } from "./members.ts";

export interface ActionReply {
  readonly target: string;
  readonly processes: readonly ActedReport[];
  /** One message for each agent that was unreachable or returned an error. */
  readonly problems: readonly string[];
}

export interface ActionOptions {
  readonly agents: readonly string[];
  readonly action: string;
  readonly target: unknown;
  /** The other side of a cut or heal: a node, a router or a zone. The default is all other processes. */
  readonly from?: unknown;
  /** The nodes and routers. */
  readonly members: readonly Member[];
  /** The request timeout. It must exceed the agent's timeout for a graceful shutdown. */
  readonly timeoutMs: number;
}

/** Returns 200 if every agent succeeded, 404 for an unknown target, or 502 if an agent failed. */
export async function actOnProcesses(fetchJson: FetchJson, options: ActionOptions): Promise<HttpReply> {
  const { action, target } = options;
  if (!isProcessAction(action) && !isNetworkAction(action)) return failure(404, `There is no action ${action}.`);
  if (!isTarget(target)) return missingTarget;
  const from = isNetworkAction(action) ? othersThan(target, options) : undefined;
  if (from?.length === 0) return failure(404, `No process outside ${target} is named ${String(options.from)}.`);
  // `from` lists the processes on the other side; `place` is the name that the user gave for that side.
  const place = action === "cut" && options.from !== undefined ? { place: options.from } : {};
  const body = { target, ...place, ...(action === "heal" && options.from === undefined ? {} : { from }) };
  const { replies, problems } = await askAgents(fetchJson, options, { method: "POST", path: `/${action}`, body });
  const processes = replies.flatMap((reply) => listAt(reply, "processes") as readonly ActedReport[]);
  if (processes.length === 0 && problems.length === 0) return failure(404, `No node and no zone is named ${target}.`);
  const reply: ActionReply = { target, processes, problems };
  return { status: problems.length > 0 ? 502 : 200, body: reply };
}

/** Returns the names of the processes on the other side of a cut. */
function othersThan(target: string, { members, from }: ActionOptions): readonly string[] {
  const isIn = (place: unknown, { name, zone }: Member): boolean => name === place || zone === place;
  return members.filter((member) => !isIn(target, member) && (from === undefined || isIn(from, member)))
    .map(({ name }) => name);
}
