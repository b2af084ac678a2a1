// Validates a request to the host agent to inject a fault (POST /faults), and finds the affected processes of this
// host.
import type { Fault } from "@azimuth/faults/fault.ts";
import { definitionOf, isNetworkFault } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { isNames, isProcessAction, type AgentRequest, type ProcessReport } from "@azimuth/operator/agent-commands.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";

export interface FaultRequest {
  readonly fault: Fault;
  readonly forMs: number | null;
  /** The affected processes of this host. */
  readonly names: readonly string[];
  /** The processes on the other side of a network fault. */
  readonly peers: readonly string[] | undefined;
  /** Whether the target is an instance of a service, whose supervisor polls the list of faults. */
  readonly isOfInstance?: boolean;
  readonly leaseMs?: number | undefined;
  readonly countId?: string | undefined;
}

export interface KnownProcess extends Pick<ProcessReport, "name" | "zone"> {
  /** Whether the process has an admin server, to which faults can be delivered. */
  readonly hasAdminServer: boolean;
}

type ReadResult =
  | { readonly kind: "valid"; readonly request: FaultRequest }
  | { readonly kind: "rejected"; readonly reply: HttpReply };

const leaseMsMax = 3_600_000;

/** Parses `body`, which should be an AgentRequest. */
export function readFaultRequest(body: unknown, known: readonly KnownProcess[]): ReadResult {
  const rejection = (status: number, message: string) =>
    ({ kind: "rejected", reply: failure(status, message) }) as const;
  const { peers, processes, isOfInstance, leaseMs, ...rest } = (body ?? {}) as Partial<AgentRequest>;
  const parsed = parseFault(rest);
  if (parsed.kind === "invalid") return rejection(400, parsed.message);
  const { forMs, ...fault } = parsed.spec;
  const timed = { fault, forMs: forMs ?? definitionOf(fault.kind).defaultForMs };
  if (isOfInstance === true) {
    const { target } = fault;
    return target === undefined || known.some(({ name }) => name === target)
      ? rejection(400, "A fault of an instance needs a target that is no process of the cluster.")
      : { kind: "valid", request: { ...timed, names: [target], peers: undefined, isOfInstance } };
  }
  if (processes !== undefined && !isNames(processes)) return rejection(400, '"processes" must be a list of names.');
  if (leaseMs !== undefined && !(Number.isInteger(leaseMs) && leaseMs > 0 && leaseMs <= leaseMsMax)) {
    return rejection(400, `"leaseMs" must be an integer from 1 to ${leaseMsMax}.`);
  }
  const needsPeers = isNetworkFault(fault.kind);
  if (needsPeers ? !isNames(peers) : peers !== undefined) {
    return rejection(400, '"peers" must be a list of names for a network fault, and absent for any other.');
  }
  const isTargeted = ({ name, zone }: KnownProcess): boolean =>
    processes?.includes(name) ?? (fault.target === undefined || name === fault.target || zone === fault.target);
  const names = known
    .filter(isTargeted)
    .filter((process) => process.hasAdminServer || isProcessAction(fault.kind))
    .map(({ name }) => name);
  if (names.length === 0) return rejection(404, `No process and no zone here is named ${fault.target}.`);
  return { kind: "valid", request: { ...timed, names, peers, leaseMs } };
}
