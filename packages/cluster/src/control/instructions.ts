// The instructions that the autoadmin (the control plane's background planner) sends to the leader of a partition
// (notice topic "instruction"), and their execution on a node. Instructions may be lost, repeated or late. Each change
// includes the membership that the autoadmin saw, and is proposed only while the group still has that membership. A
// late copy is therefore harmless, and the autoadmin repeats an instruction until the nodes' status reports show its
// effect.
import { sameMembers } from "@azimuth/raft/membership/configuration.ts";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import type { ConfigChangeStep } from "@azimuth/raft/types.ts";
import type { ReplicationHost } from "@azimuth/replication/host-api.ts";

export const instructionTopic = "instruction";

export type Instruction = ChangeReplicasInstruction | TransferLeaderInstruction | SplitInstruction;

export interface SplitInstruction {
  readonly kind: "split";
  readonly group: number;
  /** The number of the new partition. */
  readonly child: number;
  /** The first token (key hash) of the new partition. */
  readonly at: string;
}

export interface ChangeReplicasInstruction {
  readonly kind: "change-replicas";
  readonly group: number;
  readonly steps: readonly ConfigChangeStep[];
  /** The membership that `steps` start from, each list sorted. */
  readonly expect: { readonly voters: readonly number[]; readonly learners: readonly number[] };
}

export interface TransferLeaderInstruction {
  readonly kind: "transfer-leader";
  readonly group: number;
  /** The replica id of the voter that is to become the leader. */
  readonly to: number;
}

/** Executes an instruction if it still applies. Returns whether it requested anything of the group. */
export function executeInstruction(
  host: ReplicationHost,
  instruction: Instruction,
  split: (instruction: SplitInstruction) => boolean,
): boolean {
  const status = host.status(instruction.group);
  if (status === undefined || status.role !== "leader") return false;
  if (instruction.kind === "split") return split(instruction);
  if (instruction.kind === "transfer-leader") {
    if (instruction.to === status.replica || !status.config.voters.includes(instruction.to)) return false;
    host.transferLeadership(instruction.group, instruction.to);
    return true;
  }
  const { config } = status;
  // The removal of a learner would otherwise remove the voter that it has just become.
  if (config.votersOutgoing.length > 0 || host.hasUnreportedChange?.(instruction.group) === true) return false;
  if (!sameMembers(config.voters, instruction.expect.voters)) return false;
  if (!sameMembers(config.learners, instruction.expect.learners)) return false;
  const change = { kind: "change" as const, steps: instruction.steps, context: utf8("autoadmin") };
  host.proposeConfigChange(instruction.group, change, () => {});
  return true;
}
