// Merges many tasks of a bulk job into one log entry: a restore, an import, a backfill or an expiry. Each part is
// decided against the current item, as a client's write is, so a concurrent write is never lost.
import { bytesName } from "@azimuth/foundation/bytes.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Outcome } from "@azimuth/operations/operation.ts";
import { wholeKey } from "@azimuth/storage/keys/item-key.ts";
import type { PartitionDescriptor } from "../descriptor.ts";
import { collectionKeyOf, followDecision } from "./item-changes.ts";
import { ownTask, type Lookup, type TaskDecision, type WriteTask } from "./write-task.ts";

interface MergedOutcome extends Outcome {
  readonly parts?: readonly Outcome[];
}

/** Returns the outcome of each task, whether or not several were merged. */
export function partsOf(outcome: MergedOutcome): readonly Outcome[] {
  return outcome.parts ?? [outcome];
}

/** The tasks must be the leader's own, and of one kind. Only their item and index work is kept. */
export function mergeTasks(tasks: readonly WriteTask[]): WriteTask {
  return {
    ...(tasks[0] as WriteTask),
    keys: tasks.flatMap(({ keys }) => keys),
    decide(lookup, table) {
      // Items of one collection share the record of its size.
      const latest = new Map<string, Uint8Array | undefined>();
      const lookupLatest: Lookup = (key) => {
        const name = bytesName(key);
        return latest.has(name) ? latest.get(name) : lookup(key);
      };
      const decisions = tasks.map((task) => {
        const decision = task.decide(lookupLatest, table);
        for (const effect of decision.effects) {
          latest.set(bytesName(effect.key), effect.kind === "put" ? effect.value : undefined);
        }
        return decision;
      });
      return mergeDecisions(decisions);
    },
  };
}

/** Returns a task that stores a valid item, whatever its key holds. `itemKey` lacks the table's prefix. */
export function bulkPut(
  descriptor: PartitionDescriptor,
  table: TableDefinition,
  itemKey: Uint8Array,
  after: Uint8Array,
): WriteTask {
  const key = wholeKey(descriptor.tableId, itemKey);
  const collection = collectionKeyOf(table, itemKey);
  return ownTask(descriptor, collection === undefined ? [key] : [key, collection], (lookup, current) =>
    followDecision(current, { key, collection, before: lookup(key) }, { after, outcome: {} }, lookup, "prechecked"),
  );
}

function mergeDecisions(decisions: readonly TaskDecision[]): TaskDecision {
  const sum = (field: "itemCountDelta" | "itemBytesDelta"): number =>
    decisions.reduce((total, decision) => total + decision[field], 0);
  const indexWork = decisions.find((decision) => decision.indexWork !== undefined)?.indexWork;
  const changes = decisions.flatMap((decision) => decision.indexWork?.changes ?? []);
  return {
    effects: decisions.flatMap(({ effects }) => effects),
    unseen: decisions.flatMap(({ unseen }) => unseen),
    itemCountDelta: sum("itemCountDelta"),
    itemBytesDelta: sum("itemBytesDelta"),
    indexWork: indexWork && { ...indexWork, changes, isPacked: changes.length > 1 },
    localDeltas: decisions.flatMap(({ localDeltas = [] }) => localDeltas),
    outcome: { parts: decisions.map(({ outcome }) => outcome) } satisfies MergedOutcome,
  };
}
