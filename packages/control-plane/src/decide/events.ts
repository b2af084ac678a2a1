// Adds the events of a decision to its effects. They travel in the same log entry, so an event exists exactly if its
// change was committed, and every replica of the control plane has it under the same number. The cause of a split or a
// move stays in the partition's record while the change is in progress, so it survives a change of leader.
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { EventFacts, OfPartition } from "@azimuth/cluster/events/cluster-event.ts";
import type { EventJournal } from "@azimuth/cluster/events/event-journal.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { keyLayoutOf, splitPointText } from "@azimuth/operations/key-ranges.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { putMeta, putPartition, type ControlEffect } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";

/** Returns the effects with their causes and events. `state` is the state before them. */
export function withEvents(
  state: ControlState,
  command: ControlCommand,
  decided: readonly ControlEffect[],
  journal: Pick<EventJournal, "describe">,
): readonly ControlEffect[] {
  const effects = decided.map((effect) => withCause(effect, command));
  const lastByRecord = new Map(effects.map((effect) => [`${effect.record} ${effect.id}`, effect]));
  const last = [...lastByRecord.values()];
  const facts = [...last.flatMap((effect) => factsOf(state, effect)), ...drainedFacts(state, last)];
  const meta = effects.findLast((effect) => effect.kind === "put" && effect.record === "meta")?.value ?? state.meta;
  if (facts.length === 0 || meta === undefined) return effects;
  const { eventCount = 0 } = meta;
  const events = facts.map((each, position) => ({ number: eventCount + position + 1, event: journal.describe(each) }));
  return [...effects, { ...putMeta({ ...meta, eventCount: eventCount + events.length }), events }];
}

function withCause(effect: ControlEffect, command: ControlCommand): ControlEffect {
  if (effect.kind !== "put" || effect.record !== "partition") return effect;
  const { splitting, replacing } = effect.value;
  if (command.operation === "StartSplit" && splitting !== undefined) {
    return putPartition({ ...effect.value, splitting: { ...splitting, why: command.why ?? { cause: "operator" } } });
  }
  if (command.operation === "StartReplacement" && replacing !== undefined) {
    return putPartition({ ...effect.value, replacing: { ...replacing, why: command.why ?? "unknown" } });
  }
  return effect;
}

function factsOf(state: ControlState, effect: ControlEffect): readonly EventFacts[] {
  const id = Number(effect.id);
  switch (effect.record) {
    case "table":
      return tableFacts(state.tables.get(id), effect.kind === "put" ? effect.value : undefined);
    case "node":
      return nodeFacts(state, state.nodes.get(id), effect.kind === "put" ? effect.value : undefined);
    case "partition": {
      const before = state.group(id);
      if (before === undefined || effect.kind === "delete") return [];
      const isOfDeletedTable = state.tables.get(before.tableId)?.formerName !== undefined;
      return isOfDeletedTable ? [] : partitionFacts(state, before, effect.value);
    }
    default:
      return [];
  }
}

/** System tables have no events. */
function tableFacts(before: TableDefinition | undefined, after: TableDefinition | undefined): readonly EventFacts[] {
  // A table that is kept for its streams becomes a system table, and a new record has its name until it is gone.
  if (after?.formerName !== undefined || after?.status === "DELETING") return [];
  const [was, is] = [before, after].map((table) => (table?.name.startsWith("$") === false ? table.name : undefined));
  if (was === undefined && is !== undefined) return [{ kind: "table", cause: "created", table: is }];
  return was !== undefined && is === undefined ? [{ kind: "table", cause: "deleted", table: was }] : [];
}

function nodeFacts(
  state: ControlState,
  before: NodeRecord | undefined,
  after: NodeRecord | undefined,
): readonly EventFacts[] {
  const record = after ?? before;
  // The event of its successor covers a node that has lost its data.
  if (record === undefined || record.retired === true || before?.state === after?.state) return [];
  const arrival = state.nodeByName(record.name) === undefined ? "joined" : "replaced";
  const isUndone = before?.state === "draining" && after?.state === "up";
  const cause = before === undefined ? arrival : isUndone ? "undrained" : (after?.state ?? "removed");
  return [{ kind: "node", cause, node: record.name, zone: record.zone }];
}

/** Reports each draining node that the effects leave without replicas, or that has none when its drain begins. */
function drainedFacts(state: ControlState, effects: readonly ControlEffect[]): readonly EventFacts[] {
  const begun = effects.flatMap((effect) =>
    effect.kind === "put" && effect.record === "node" && state.nodes.get(effect.value.number)?.state !== "draining"
      ? effect.value
      : [],
  );
  const changed = effects.filter((effect) => effect.record === "partition");
  const draining = [...begun, ...(changed.length > 0 ? state.nodes.values() : [])].filter(
    (node) => node.state === "draining" && node.retired !== true,
  );
  return draining.flatMap((node): readonly EventFacts[] => {
    const isHeld = ({ voters, learners }: PartitionRecord): boolean =>
      [...voters, ...learners].some((replica) => nodeOfReplica(replica) === node.number);
    const held = state.groups().filter(isHeld);
    const isLeft = ({ partition }: PartitionRecord): boolean =>
      changed.some((effect) => Number(effect.id) === partition);
    const isKept = changed.some(
      (effect) => effect.kind === "put" && effect.record === "partition" && isHeld(effect.value),
    );
    const isEmptied = (held.length > 0 || begun.includes(node)) && held.every(isLeft) && !isKept;
    return isEmptied ? [{ kind: "node", cause: "drained", node: node.name, zone: node.zone }] : [];
  });
}

function partitionFacts(state: ControlState, before: PartitionRecord, after: PartitionRecord): readonly EventFacts[] {
  if (before.splitting !== undefined && after.epoch > before.epoch) {
    const { child, at: token, why = { cause: "unknown" } } = before.splitting;
    const table = state.tableOwning(before.tableId);
    const keyRange = table && splitPointText(keyLayoutOf(table, before.tableId), token);
    return [{ kind: "split", ...why, ...subjectOf(state, before), child, token, ...(keyRange && { keyRange }) }];
  }
  const nodeOnlyIn = (one: PartitionRecord, other: PartitionRecord): string | null => {
    const node = nodeOfReplica(one.voters.find((voter) => !other.voters.includes(voter)) ?? 0);
    return node === 0 ? null : (state.nodes.get(node)?.name ?? `node ${node}`);
  };
  const [from, to] = [nodeOnlyIn(before, after), nodeOnlyIn(after, before)];
  if (from === null && to === null) return [];
  return [{ kind: "move", cause: before.replacing?.why ?? "unknown", ...subjectOf(state, before), from, to }];
}

function subjectOf(state: ControlState, record: PartitionRecord): OfPartition {
  const table = state.tableOwning(record.tableId);
  const index = table?.indexes?.find(({ indexId }) => indexId === record.tableId);
  return { partition: record.partition, table: index ? `${table?.name}/${index.name}` : (table?.name ?? null) };
}
