// Refuses a field of the table or an index that would change no run, because it belongs to the other capacity mode or
// to a local index. A variant may switch the mode and inherit the other one's fields, so one use is enough.
import type { ModelTable } from "@azimuth/simulation/capacity-model/types.ts";
import type { CapacityFile } from "./capacity-file.ts";
import type { ResourceSpec, TableSpec } from "./table-fields.ts";
import { ExperimentError } from "../plan/experiment-error.ts";

/** A field that the experiment gives, with the reason why one point does not apply it. */
interface FieldUse {
  readonly field: string;
  readonly reason: string | undefined;
}

/** `planned` has the model's table for each point of the file. Throws an ExperimentError. */
export function checkCapacityFields(
  { points }: CapacityFile,
  planned: readonly { readonly input: { readonly table: ModelTable } }[],
): void {
  const uses = points.flatMap(({ table }, at) => usesOf(table, planned[at]!.input.table));
  const applied = new Set(uses.filter(({ reason }) => reason === undefined).map(({ field }) => field));
  const ignored = uses.find(({ field }) => !applied.has(field));
  if (ignored !== undefined) throw new ExperimentError(`${ignored.field} has no effect, because ${ignored.reason}`);
}

function usesOf(spec: TableSpec, { billingMode, indexes = [] }: ModelTable): readonly FieldUse[] {
  const isProvisioned = billingMode === "PROVISIONED";
  const mode = `the table is ${isProvisioned ? "provisioned" : "on demand"} (table.mode)`;
  const usesIn = (path: string, resource: ResourceSpec, isLocal: boolean): readonly FieldUse[] =>
    fieldsOf(resource).map(({ name, needsUnits = isProvisioned }) => ({
      field: `${path}.${name}`,
      reason: isLocal
        ? "a local index uses the table's partitions and capacity"
        : needsUnits === isProvisioned
          ? undefined
          : mode,
    }));
  return [
    // In both modes, the table's peak also says which loads it has already served.
    ...usesIn("table", { ...spec, peak: {} }, false),
    ...indexes.flatMap(({ name, kind }) => {
      const index = spec.indexes.get(name);
      return index ? usesIn(`table.indexes.${name}`, index, kind === "local") : [];
    }),
  ];
}

/** Returns the capacity fields that are given. `needsUnits` is absent if a field applies in both modes. */
function fieldsOf({ read, write, maximum, peak, warm, partitions }: ResourceSpec) {
  return [
    { name: "readUnits", value: read, needsUnits: true },
    { name: "writeUnits", value: write, needsUnits: true },
    { name: "maxReads", value: maximum.readUnits, needsUnits: false },
    { name: "maxWrites", value: maximum.writeUnits, needsUnits: false },
    { name: "peakReads", value: peak.readUnits, needsUnits: false },
    { name: "peakWrites", value: peak.writeUnits, needsUnits: false },
    { name: "warmReads", value: warm.readUnits },
    { name: "warmWrites", value: warm.writeUnits },
    { name: "partitions", value: partitions },
  ].filter(({ value }) => value !== undefined);
}
