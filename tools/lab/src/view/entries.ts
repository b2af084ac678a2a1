// Describes what a Raft log entry does, by decoding it as a replica would. Group 0 is the control plane, whose entries
// change the cluster map. In other groups an entry has effects: puts and deletes of engine keys, whose first byte tells
// an item from a transaction's lock.
import { toHex } from "@azimuth/foundation/bytes.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import { encodedItemToJson } from "@azimuth/model/encoded-item-json.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { decodeEntry, type EntryEffect } from "@azimuth/partition/entry-codec.ts";
import type { Entry } from "@azimuth/raft/types.ts";
import { itemSpace, lockSpace } from "@azimuth/storage/keys/spaces.ts";
import { itemText, lockText } from "./items.ts";

const effectsShownMax = 4;
const itemLengthMax = 160;

/** Returns a few words for a cell of the log, such as "cart = 1" or "lock wallet". */
export function entryLabel(tables: readonly TableDefinition[], group: number, { kind, data }: Entry): string {
  if (kind === "config") return "change replicas";
  if (data.length === 0) return "new leader";
  if (group === 0) return "change map";
  const { split, effects, indexWork } = decodeEntry(data);
  if (split !== undefined) return `split off P${split.child}`;
  const visible = [itemSpace, lockSpace].flatMap((space) => effects.filter(({ key }) => key[0] === space));
  const labels = visible.slice(0, effectsShownMax).map((effect) => {
    const isPut = effect.kind === "put";
    if (effect.key[0] === lockSpace) return isPut ? `lock ${itemText(tables, effect.key).name}` : "unlock";
    const { name, value } = itemText(tables, effect.key, isPut ? effect.value : undefined);
    return isPut ? `${name} = ${value}` : `delete ${name}`;
  });
  if (visible.length > effectsShownMax) labels.push(`${visible.length - effectsShownMax} more`);
  return labels.join(", ") || ((indexWork?.removed ?? 0) > 0 ? "index updated" : "no item changes");
}

export function describeEntry(tables: readonly TableDefinition[], group: number, { kind, data }: Entry): string {
  if (kind === "config") return "It changes which replicas belong to the group.";
  if (data.length === 0) return "It is empty: a new leader commits such an entry to learn what is committed before it.";
  if (group === 0) return "It changes the map of tables, partitions and nodes.";
  const { split, effects, indexWork } = decodeEntry(data);
  if (split !== undefined) return `It splits the partition: from here on the second part belongs to P${split.child}.`;
  const all = effects.flatMap((effect) => describeEffect(tables, effect));
  const actions = all.slice(0, effectsShownMax);
  if (all.length > effectsShownMax) actions.push(`makes ${countText(all.length - effectsShownMax, "more change")}`);
  if ((indexWork?.changes.length ?? 0) > 0) actions.push("queues a change for the index");
  if ((indexWork?.removed ?? 0) > 0) actions.push("takes changes that the index has acknowledged out of the queue");
  return actions.length === 0 ? "It updates the partition's own records." : `It ${actions.join(" and ")}.`;
}

function describeEffect(tables: readonly TableDefinition[], effect: EntryEffect): readonly string[] {
  if (effect.key[0] === lockSpace) {
    const { name } = itemText(tables, effect.key);
    if (effect.kind === "delete") return [`releases the lock on ${name}`];
    return [`locks ${name} for a transaction (after a commit: ${lockText(tables, effect.key, effect.value)})`];
  }
  if (effect.key[0] !== itemSpace) return [];
  if (effect.kind === "delete") return [`deletes ${itemText(tables, effect.key).name}`];
  try {
    return [`stores ${encodedItemToJson(effect.value).slice(0, itemLengthMax)}`];
  } catch {
    // The ledger (the system table of transaction states) stores records in another format.
    return ["stores a record"];
  }
}

/** Returns the idempotency token of the client's write that created the entry, if any. */
export function tokenOfEntry(group: number, { kind, data }: Entry): string | undefined {
  const record = group === 0 || kind === "config" || data.length === 0 ? undefined : decodeEntry(data).record;
  return record && toHex(record.requestToken);
}
