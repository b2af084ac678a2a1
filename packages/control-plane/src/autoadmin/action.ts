// The actions that the autoadmin (the control plane's background planner) plans: a command that the control plane
// records in its Raft log, or an instruction to a node.
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { Instruction } from "@azimuth/cluster/control/instructions.ts";

export type Action =
  | { readonly kind: "command"; readonly command: ControlCommand }
  | { readonly kind: "instruct"; readonly node: number; readonly instruction: Instruction };

export function command(value: ControlCommand): Action {
  return { kind: "command", command: value };
}
