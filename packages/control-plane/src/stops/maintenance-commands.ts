// Decides the commands of an operator's planned operations, by the name of their operation.
import { nodeActionCommand, type ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { ControlDecision, DecisionContext } from "../decide/decision.ts";
import { decideCheckDrain, decideNodeAction } from "../decide/node-action.ts";
import type { ControlState } from "../state/control-state.ts";
import { decideAskToStop, decideReleaseStop } from "./decide-stop.ts";

const operations = ["NodeWish", "CheckDrain", "CheckRemoval", "AskToStop", "ReleaseStop"] as const;

type MaintenanceCommand = Extract<ControlCommand, { readonly operation: (typeof operations)[number] }>;

export function isMaintenanceCommand(command: ControlCommand): command is MaintenanceCommand {
  return operations.some((operation) => operation === command.operation);
}

export function decideMaintenance(
  state: ControlState,
  command: MaintenanceCommand,
  context: DecisionContext,
): ControlDecision {
  switch (command.operation) {
    case "NodeWish":
      return decideNodeAction(state, command, context);
    case "CheckDrain":
      return decideCheckDrain(state, command, context);
    case "CheckRemoval": {
      const { outcome } = decideNodeAction(state, nodeActionCommand(command.name, "remove"), context);
      return { effects: [], outcome };
    }
    case "AskToStop":
      return decideAskToStop(state, command, context);
    case "ReleaseStop":
      return decideReleaseStop(state, command);
  }
}
