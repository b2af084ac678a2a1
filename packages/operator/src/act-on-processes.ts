// Sends an action on a node or a zone to the host agents (the supervisors of each machine's processes): start, stop,
// kill, restart, pause, resume, cut (a network partition) or heal. The reply has the state of each process instead of a
// list of faults. The host agent turns stop, kill, restart, pause and cut into the fault of that name and injects it
// like any other, so `faults` lists them and `heal` ends them.
import { isRegionName } from "@azimuth/regions/region-names.ts";
import { isNetworkAction, isProcessAction, isTarget, missingTarget, type ActedReport } from "./agent-commands.ts";
import { askAgents } from "./ask-agents.ts";
import { canonicalPlace, networkSides, processesIn, type Side } from "./regions/fault-targets.ts";
import { failure, type FetchJson, type Reply } from "./http.ts";
import { listAt } from "./json-fields.ts";
import type { RegionalMembers } from "./regions/region-sources.ts";

export interface ActionReply {
  readonly target: string;
  readonly processes: readonly ActedReport[];
  /** One message for each agent that was unreachable or returned an error. */
  readonly problems: readonly string[];
}

export interface ActionOptions extends RegionalMembers {
  readonly agents: readonly string[];
  readonly action: string;
  readonly target: unknown;
  /** The other side of a cut or heal: a node, a router, a zone or a region. The default is all other processes. */
  readonly from?: string | undefined;
  /** The processes of the target that are affected. The default is all. */
  readonly only?: readonly string[] | undefined;
  /** Whether the restart of a router keeps its client ports open, where its agent can. */
  readonly keepsPorts?: boolean;
  /** The request timeout. It must exceed the agent's timeout for a graceful shutdown. */
  readonly timeoutMs: number;
}

/** Returns 200 if every agent succeeded, 404 for an unknown target, or 502 if an agent failed. */
export async function actOnProcesses(fetchJson: FetchJson, options: ActionOptions): Promise<Reply<ActionReply>> {
  const { action } = options;
  if (!isProcessAction(action) && !isNetworkAction(action)) return failure(404, `There is no action ${action}.`);
  if (!isTarget(options.target)) return missingTarget;
  const target = canonicalPlace(options, options.target);
  const from = options.from === undefined ? undefined : canonicalPlace(options, options.from);
  const sideOf = (place: string | undefined): Side => ({ place, processes: processesIn(options, place) });
  const hasSides = action === "cut" || (action === "heal" && from !== undefined);
  if (hasSides && sideOf(target).processes.length === 0) return unknown(target);
  const sides = hasSides ? networkSides(options, sideOf(target), sideOf(from)) : undefined;
  if (typeof sides === "string") return failure(404, sides);
  // The agent's `from` lists the other side; `place` is the name that the user gave for that side.
  const place = action === "cut" && from !== undefined ? { place: from } : {};
  const only = sides !== undefined && isRegionName(target) ? sides.processes : options.only;
  const body = {
    target,
    ...place,
    ...(only && { processes: only }),
    ...(sides && { from: sides.peers }),
    ...(options.keepsPorts === true && { keepsPorts: true }),
  };
  const { replies, problems } = await askAgents(fetchJson, options, { method: "POST", path: `/${action}`, body });
  const processes = replies.flatMap((reply) => listAt(reply, "processes") as readonly ActedReport[]);
  if (processes.length === 0 && problems.length === 0) return unknown(target);
  const reply: ActionReply = { target, processes, problems };
  return { status: problems.length > 0 ? 502 : 200, body: reply };
}

function unknown(target: string): Reply<never> {
  return failure(404, `No node and no zone is named ${target}.`);
}
