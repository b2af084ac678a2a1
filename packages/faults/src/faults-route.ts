// The HTTP route by which the host agent (the machine's supervisor) delivers faults to a process: POST /faults with {
// faults: DeliveredFault[] }, always the whole list. A new process finds the same JSON in the variable AZIMUTH_FAULTS.
import type { AdminResponse, AdminRequest } from "@azimuth/foundation/admin-server.ts";
import type { ActiveFaults, DeliveredFault } from "./active-faults.ts";
import { parseFault } from "./parse-fault.ts";

export function faultsRoute(faults: ActiveFaults) {
  return async ({ readJson }: AdminRequest): Promise<AdminResponse> => {
    const list = parseDeliveredFaults(await readJson());
    if (typeof list === "string") return { status: 400, json: { error: list } };
    faults.set(list);
    return { status: 200, json: { faults: list.length } };
  };
}

/** Parses the faults that a process is started with. Throws an Error of one sentence if the text is invalid. */
export function faultsIn(text: string): readonly DeliveredFault[] {
  if (text === "") return [];
  const list = parseDeliveredFaults(parseJson(text));
  if (typeof list === "string") throw new Error(`--faults: ${list}`);
  return list;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the list, or an error message. */
export function parseDeliveredFaults(body: unknown): readonly DeliveredFault[] | string {
  const { faults } = (body ?? {}) as { readonly faults?: unknown };
  if (!Array.isArray(faults)) return 'The body must be { "faults": [...] }.';
  const list: DeliveredFault[] = [];
  for (const one of faults as readonly Partial<DeliveredFault>[]) {
    const parsed = parseFault(one?.fault);
    if (parsed.kind === "invalid") return parsed.message;
    const { id, restMs, peers } = one;
    const isTimed = restMs === null || (typeof restMs === "number" && restMs <= 2 ** 31 - 1);
    if (typeof id !== "string" || !isTimed) return 'Each fault needs an "id" and "restMs", a number or null.';
    const isList = Array.isArray(peers) && peers.every((peer) => typeof peer === "string");
    if (peers !== undefined && !isList) return '"peers" must be a list of names.';
    list.push({ ...one, id, restMs, fault: parsed.spec });
  }
  return list;
}
