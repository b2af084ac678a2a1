// Says which faults can occur at a call site but were not planned for it, and what each of them needs.
import { isEventual, isItemCall, type Call } from "@azimuth/problems/calls/call.ts";
import type { ExploreFaultKind, ExploreSite } from "../explore-types.ts";
import { isFiltered, isRangeRead, namesWholeKey } from "@azimuth/problems/faults/pages.ts";

export const notSelected = "not selected";

const isWrite = (call: Call): boolean => isItemCall(call) && call.access === "write";
const mayEndEarly = (call: Call): boolean =>
  isRangeRead(call) && !namesWholeKey(call) && (call.request["Limit"] !== 1 || isFiltered(call));
const mayExpire = ({ access, tables }: Call): boolean => access === "read" && tables.some((each) => each.ttlAttribute);

/** The faults that are reported. Variants of these, such as throttling for `errors`, are left out. */
const requirements: readonly (readonly [ExploreFaultKind, canOccur: (call: Call) => boolean, needs: string])[] = [
  ["partial-batch", ({ operation }) => operation.startsWith("Batch"), "a batch of several items"],
  ["short-page", mayEndEarly, "a result of several items that is not cut off by its Limit"],
  [
    "stale-read",
    isEventual,
    "an earlier write of the item by the application in the same script or test, or in a suite a later write",
  ],
  ["early-expiry", mayExpire, "a result with an item that has yet to expire"],
  ["lost-response", isWrite, "a write that succeeds"],
  ["race", isWrite, "one of the first writes of a sequential operation that reads what it writes"],
  ["concurrent-write", isWrite, "an earlier read, no lock, and another recorded change of such an item"],
  ["conflict", isWrite, "a transaction on the table in the same script or test"],
  ["kill", isWrite, "a script, or a suite with --service"],
  ["errors", isItemCall, "a call that succeeds"],
];

/** `calls` are those of one call site. `selected` is undefined if all faults are. */
export function unplannedFaults(
  calls: readonly Call[],
  planned: ReadonlySet<ExploreFaultKind>,
  selected: readonly ExploreFaultKind[] | undefined,
): NonNullable<ExploreSite["unchecked"]> {
  return requirements
    .filter(([kind, canOccur]) => !planned.has(kind) && calls.some(canOccur))
    .map(([kind, , needs]) => ({
      kind,
      reason: selected?.includes(kind) === false ? notSelected : `not planned, because it needs ${needs}`,
    }));
}
