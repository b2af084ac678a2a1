// Removes the keys of items from the JSON that the guest login gets. The same members occur in the status, its regions,
// the events, the heat map and the ring, so they are found by name at any depth. Names, counts and hashes remain.
import { withoutSelectedKeys } from "@azimuth/faults/describe-response-fault.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { namesKeys, type KeyFilter } from "@azimuth/faults/key-filter.ts";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import { isWithinKey, tokenOfBoundary } from "@azimuth/placement/boundary.ts";
import { checkTexts, type Debrief } from "../incident/debrief.ts";

const hidden = "…";

const filterByMember = new Map<string, (value: never) => unknown>(Object.entries({
  // A boundary within a partition key has the key's bytes after its hash.
  firstToken: hashOf, lastToken: hashOf, token: hashOf, childFrom: hashOf,
  splitting: ({ child, at }: NonNullable<PartitionView["splitting"]>) => ({ child, at: hashOf(at) }),
  keyRange: () => "a part of a hidden key",
  firstKey: () => undefined,
  // The hot keys of the capacity report.
  keys: () => [],
  // The findings of a drill quote requests. An incident's check repeats them, and links to the drill's report.
  drill: () => null, runner: () => undefined, report: () => null,
  check: ({ outcome, text }: Debrief["check"]) => ({ outcome, text: outcome === null ? text : checkTexts[outcome] }),
}));

/** Returns a filtered copy of plain data. */
export function withoutKeys<Value>(value: Value): Value {
  if (typeof value === "string") return filterText(value) as Value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(withoutKeys) as Value;
  const copy: Record<string, unknown> = {};
  for (const [name, member] of Object.entries(value)) {
    copy[name] = member === null || member === undefined ? member
      : (filterByMember.get(name) ?? withoutKeys)(member as never);
  }
  const { fault } = value as Partial<CurrentFault>;
  return (fault && namesKeys(fault as KeyFilter) ? { ...copy, ...filterFault(value as object as CurrentFault) }
    : copy) as Value;
}

/**
 * Shortens the sentences that quote a fault's keys, a split's key, a drill's command or a process's error output.
 * An error message can repeat a guest's input, so each pattern must take linear time.
 */
function filterText(text: string): string {
  return withoutSelectedKeys(text)
    .replace(/(its second half is partition \d+), from .*/s, "$1")
    .replace(/^([^`]*)`.*` is applied/s, "$1a command is applied")
    .replace(/(exited unexpectedly \([^)]*\)?).*/s, "$1");
}

function hashOf(boundary: string): string {
  return isWithinKey(boundary) ? `${tokenOfBoundary(boundary)}${hidden}` : boundary;
}

/** The id has the keys too. Its replacement has the start, so that two faults for different keys stay distinct. */
function filterFault(current: CurrentFault): object {
  const given = (["key", "sortKey", "keyPrefix"] as const).filter((name) => name in current.fault);
  const fault = { ...current.fault, ...Object.fromEntries(given.map((name) => [name, hidden])) };
  const id = `${nameOf(fault)} ${current.since}`;
  return { id, fault, ...("sentence" in current && { sentence: describeFault(fault) }) };
}
