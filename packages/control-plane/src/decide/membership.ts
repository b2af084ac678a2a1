// Records changes of a partition's membership in the cluster map. The group's own configuration, in its own log, is
// authoritative. The map holds the change that should happen (`replacing`) and records it once it has happened. Every
// change raises `configEpoch`, and every command carries the epoch it was planned for, so that a late or duplicate one
// is ignored; `configIndex` keeps an old report from undoing a newer one. As a replica id or a node number, 0 means
// none.
import { assert } from "@azimuth/foundation/assert.ts";
import { sameMembers } from "@azimuth/raft/membership/configuration.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type {
  CancelReplacementCommand,
  RecordMembershipCommand,
  StartReplacementCommand,
} from "@azimuth/cluster/control/commands.ts";
import { putPartition } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { ignored, type ControlDecision, type DecisionContext } from "./decision.ts";
import { newReplicaId } from "@azimuth/cluster/map/replica-fate.ts";

export function decideStartReplacement(
  state: ControlState,
  command: StartReplacementCommand,
  { options }: DecisionContext,
): ControlDecision {
  const record = state.group(command.partition);
  if (record === undefined || record.configEpoch !== command.configEpoch) return ignored;
  if (record.replacing !== undefined) return ignored;
  const { remove, node } = command;
  if (remove !== 0 && !record.voters.includes(remove)) return ignored;
  if (node === 0 && (remove === 0 || record.voters.length < 2)) return ignored;
  if (node !== 0 && !mayTakeReplica(state, record, node)) return ignored;
  if (remove === 0 && record.voters.length >= options.replicas) return ignored;
  const configEpoch = record.configEpoch + 1;
  const add = node === 0 ? 0 : newReplicaId(configEpoch, node);
  const learners = add === 0 ? record.learners : [...record.learners, add];
  // An undo finds the moves of its drain by their cause, and the status those of the rebalancing.
  const replacing = {
    remove,
    add,
    ...((command.why === "drain" || command.why === "balance") && { why: command.why }),
  };
  return { effects: [putPartition({ ...record, configEpoch, learners, replacing })], outcome: {} };
}

function mayTakeReplica(state: ControlState, record: PartitionRecord, number: number): boolean {
  const node = state.nodes.get(number);
  if (node === undefined || node.state !== "up" || node.retired) return false;
  return ![...record.voters, ...record.learners].some((replica) => nodeOfReplica(replica) === number);
}

export function decideCancelReplacement(state: ControlState, command: CancelReplacementCommand): ControlDecision {
  const record = state.group(command.partition);
  if (record?.replacing === undefined || record.configEpoch !== command.configEpoch) return ignored;
  const { add } = record.replacing;
  const learners = record.learners.filter((learner) => learner !== add);
  const configEpoch = record.configEpoch + 1;
  return { effects: [putPartition({ ...record, configEpoch, learners, replacing: undefined })], outcome: {} };
}

export function decideRecordMembership(state: ControlState, command: RecordMembershipCommand): ControlDecision {
  const record = state.group(command.partition);
  if (record === undefined || record.configEpoch !== command.configEpoch) return ignored;
  if (command.configIndex <= (record.configIndex ?? 0)) return ignored;
  assert(command.voters.length > 0, "a group has voters");
  const voters = command.voters.toSorted((left, right) => left - right);
  const { replacing } = record;
  if (replacing !== undefined && !isReplaced(replacing, voters)) return ignored;
  if (replacing === undefined && sameMembers(voters, record.voters)) return ignored;
  const configEpoch = record.configEpoch + 1;
  const { configIndex } = command;
  return {
    // A learner that the group has but no replacement expects is an orphan: it is not recorded, so its node drops it,
    // and the planner (autoadmin/plan-replicas.ts) has the leader remove it.
    effects: [putPartition({ ...record, configEpoch, configIndex, voters, learners: [], replacing: undefined })],
    outcome: {},
  };
}

/** Whether a group with these voters has done what the record asks for. */
export function isReplaced(
  { remove, add }: { readonly remove: number; readonly add: number },
  voters: readonly number[],
): boolean {
  return (add === 0 || voters.includes(add)) && !voters.includes(remove);
}
