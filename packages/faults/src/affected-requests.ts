// Decides from a fault's `affects` whether a request is of a kind that the fault can affect. Drills and simulations
// count a fault as tested only if such a request arrived while it was active. A fault that is not in the catalog
// affects none.
import { propertiesOf, type AnyFault } from "./fault-properties.ts";

export interface RequestOutline {
  readonly operation: string;
  /** Whether it reads or writes items. */
  readonly kind: "read" | "write" | "other";
  readonly tables: readonly string[];
  /** Whether it asks for a strongly consistent read. */
  readonly isConsistent: boolean;
}

/**
 * Returns whether the request is of the right kind, and matches the fault's `operation` and `table`. The caller checks
 * what needs more evidence: the router's selection, indexes, global tables and other faults.
 */
export function mayAffect(
  fault: AnyFault & { readonly operation?: string; readonly table?: string },
  { operation, kind, tables, isConsistent }: RequestOutline,
): boolean {
  if ((fault.operation ?? operation) !== operation) return false;
  if (fault.table !== undefined && !tables.includes(fault.table)) return false;
  const { affects } = propertiesOf(fault);
  switch (affects) {
    case "all":
    case "selected":
    case "impaired":
      return true;
    case "reads":
      return kind === "read";
    case "writes":
      return kind === "write";
    case "global-tables":
      return kind !== "other";
    case "eventual-reads":
      return kind === "read" && !isConsistent && !operation.includes("Transact");
    case "index-reads":
      return kind === "read" && !operation.includes("GetItem");
    case undefined:
      return false;
  }
}
