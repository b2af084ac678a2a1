// Builds the one-line description of a `responses` fault, such as "the response to the 3rd UpdateItem is lost".
import type { KeyFilter } from "./key-filter.ts";

/** The parameters that decide which requests the fault affects, and by how much. */
interface Selection extends KeyFilter {
  readonly percent?: number;
  readonly ms?: number;
  readonly operation?: string;
  readonly table?: string;
  readonly nth?: number;
  readonly times?: number;
  readonly attempts?: number;
}

/** `effect` is the effect's legacy name, so "partly" stands for "partial". */
export function describeResponseFault(effect: string, fault: Selection): string {
  const { ms = 0, table, key, sortKey, keyPrefix } = fault;
  const requests = [
    describeSelection(fault), table === undefined ? "" : ` on ${table}`,
    key === undefined ? "" : ` for the key ${key}`, sortKey === undefined ? "" : ` with the sort key ${sortKey}`,
    keyPrefix === undefined ? "" : ` for keys with ${keyPrefix}…`,
  ].join("");
  const isOne = (fault.times ?? (fault.nth === undefined ? Infinity : 1)) === 1 && (fault.attempts ?? 1) === 1;
  const [responses, are] = isOne ? ["the response", "is"] : ["responses", "are"];
  switch (effect) {
    case "late": return `${responses} to ${requests} ${are} delayed by ${ms} ms`;
    case "lost": return `${responses} to ${requests} ${are} lost`;
    case "partly": return `${requests} ${are} processed only in part`;
    default: return `${requests} ${isOne ? "fails" : "fail"} with ${effect}`;
  }
}

/** Returns, for example, "20 % of the requests", "the 3rd UpdateItem" or "the first attempt of all PutItem calls". */
function describeSelection({ percent, operation, nth, times, attempts }: Selection): string {
  if ((nth ?? times ?? attempts) === undefined) return `${percent ?? 100} % of the ${operation ?? "requests"}`;
  const calls = operation === undefined ? "calls" : `${operation} calls`;
  const chosen = nth === undefined && times === undefined ? `all ${calls}`
    : (times ?? 1) === 1 ? `the ${ordinal(nth ?? 1)} ${operation ?? "call"}`
      : nth === undefined ? `the first ${times} ${calls}` : `${times} ${calls} from the ${ordinal(nth)}`;
  const share = percent === undefined ? chosen : `${chosen} (each chosen with ${percent} %)`;
  if (attempts === undefined) return share;
  return `the first ${attempts === 1 ? "attempt" : `${attempts} attempts`} of ${share}`;
}

function ordinal(number: number): string {
  const suffix = Math.floor(number / 10) % 10 === 1 ? undefined : ["th", "st", "nd", "rd"][number % 10];
  return `${number}${suffix ?? "th"}`;
}
