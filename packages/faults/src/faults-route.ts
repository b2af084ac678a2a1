// The HTTP route by which the host agent tells a process what strikes it: POST /faults with { faults: ToldFault[] },
// always the whole list. A process that is started meanwhile finds the same text in the variable AZIMUTH_FAULTS.
import type { AdminAnswer, AdminRequest } from "@azimuth/foundation/admin-server.ts";
import type { ActiveFaults, ToldFault } from "./active-faults.ts";
import { parseFault } from "./parse-fault.ts";

export function faultsRoute(faults: ActiveFaults) {
  return async ({ readJson }: AdminRequest): Promise<AdminAnswer> => {
    const told = parseToldFaults(await readJson());
    if (typeof told === "string") return { status: 400, json: { error: told } };
    faults.set(told);
    return { status: 200, json: { faults: told.length } };
  };
}

/** The faults that a process is started with. Throws an Error of one sentence when the text is wrong. */
export function faultsIn(text: string): readonly ToldFault[] {
  if (text === "") return [];
  const told = parseToldFaults(parseJson(text));
  if (typeof told === "string") throw new Error(`--faults: ${told}`);
  return told;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The list, or a sentence on what is wrong with it. */
export function parseToldFaults(body: unknown): readonly ToldFault[] | string {
  const { faults } = (body ?? {}) as { readonly faults?: unknown };
  if (!Array.isArray(faults)) return 'The body must be { "faults": [...] }.';
  for (const told of faults as readonly Partial<ToldFault>[]) {
    const parsed = parseFault(told?.fault);
    if (parsed.kind === "invalid") return parsed.message;
    const { id, restMs, peers } = told;
    const isTimed = restMs === null || (typeof restMs === "number" && restMs <= 2 ** 31 - 1);
    if (typeof id !== "string" || !isTimed) return 'Each fault needs an "id" and "restMs", a number or null.';
    const isList = Array.isArray(peers) && peers.every((peer) => typeof peer === "string");
    if (peers !== undefined && !isList) return '"peers" is a list of names.';
  }
  return faults as readonly ToldFault[];
}
