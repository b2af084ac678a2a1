// Checks a request to the host agent to begin a fault (POST /faults), and finds out which of the agent's processes the
// fault is to strike. A request that makes no sense gets one sentence that says why.
import type { Fault } from "@azimuth/faults/fault.ts";
import { definitionOf, isNetworkFault } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { isNames, isProcessAction, type AgentRequest, type ProcessReport } from "@azimuth/operator/agent-commands.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";

export interface FaultRequest {
  readonly fault: Fault;
  readonly forMs: number | null;
  /** Of this host. */
  readonly names: readonly string[];
  /** On the other side of a broken network. */
  readonly peers: readonly string[] | undefined;
}

export interface KnownProcess extends Pick<ProcessReport, "name" | "zone"> {
  /** It can be told what strikes it. */
  readonly hasPages: boolean;
}

/** `body`: an AgentWish. */
export function readFaultRequest(
  body: unknown, known: readonly KnownProcess[],
): { readonly kind: "wish"; readonly wish: FaultRequest } | { readonly kind: "refusal"; readonly reply: HttpReply } {
  const refusal = (status: number, sentence: string) =>
    ({ kind: "refusal", reply: failure(status, sentence) }) as const;
  const { peers, processes, ...rest } = (body ?? {}) as Partial<AgentRequest>;
  const parsed = parseFault(rest);
  if (parsed.kind === "invalid") return refusal(400, parsed.message);
  const { forMs, ...fault } = parsed.spec;
  if (processes !== undefined && !isNames(processes)) return refusal(400, '"processes" must be a list of names.');
  const needsPeers = isNetworkFault(fault.kind);
  if (needsPeers ? !isNames(peers) : peers !== undefined) {
    return refusal(400, '"peers" must be a list of names for faults of the network, and is not for others.');
  }
  const isMeant = ({ name, zone }: KnownProcess): boolean =>
    processes?.includes(name) ?? (fault.target === undefined || name === fault.target || zone === fault.target);
  const names = known.filter((process) => isMeant(process) && (process.hasPages || isProcessAction(fault.kind)))
    .map(({ name }) => name);
  if (names.length === 0) return refusal(404, `No process and no zone here is named ${fault.target}.`);
  return { kind: "wish", wish: { fault, forMs: forMs ?? definitionOf(fault.kind).defaultForMs, names, peers } };
}
