// Decides the commands on access keys, the account and resource policies, by the name of their operation.
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { ControlState } from "../../state/control-state.ts";
import type { ControlDecision, DecisionContext } from "../decision.ts";
import { decideChangeAccount } from "./account.ts";
import { decideCreateCredential, decideDeleteCredential } from "./credential.ts";
import { decideSetResourcePolicy } from "./resource-policy.ts";

const operations = ["CreateCredential", "DeleteCredential", "ChangeAccount", "SetResourcePolicy"] as const;

type AccessCommand = Extract<ControlCommand, { operation: (typeof operations)[number] }>;

export function isAccessCommand(command: ControlCommand): command is AccessCommand {
  return operations.some((operation) => operation === command.operation);
}

export function decideAccess(state: ControlState, command: AccessCommand, context: DecisionContext): ControlDecision {
  switch (command.operation) {
    case "CreateCredential":
      return decideCreateCredential(state, command, context);
    case "DeleteCredential":
      return decideDeleteCredential(state, command);
    case "ChangeAccount":
      return decideChangeAccount(state, command);
    case "SetResourcePolicy":
      return decideSetResourcePolicy(state, command, context.now);
  }
}
