// Decides any command of the control plane, by the name of its operation. It is pure: the same state, command and
// random numbers give the same effects.
import { assert, unreachable } from "@azimuth/foundation/assert.ts";
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import type { ControlState } from "../state/control-state.ts";
import { decideAccess, isAccessCommand } from "./access/access.ts";
import { adoptRootKey } from "./access/adopt-root-key.ts";
import { exceededAccountLimit } from "./account-limit.ts";
import { decideCancelReplacement, decideRecordMembership, decideStartReplacement } from "./membership.ts";
import { decideBackupCommand, isBackupCommand } from "./backups.ts";
import { decideGlobalTableCommand, decideOnReplica, isGlobalTableCommand } from "./global-tables/replica-commands.ts";
import { decideIndexEvent } from "./index.ts";
import {
  decideArchiveEncrypted,
  decideBootstrap,
  decideForgetNode,
  decideRegisterNode,
  decideRequireProtocol,
  decideSetNodeState,
} from "./node.ts";
import {
  decideCreateTable,
  decideDeleteTable,
  decideDescribeTable,
  decideListTables,
  decideTableEvent,
  decideUpdateTable,
  decideUpdateTimeToLive,
} from "./table.ts";
import { decideTagResource, decideUntagResource } from "./tags.ts";
import { decideSetInsights } from "./insights.ts";
import { decideArchiveEvent } from "./recovery.ts";
import { decideRestoreFailed } from "./restore.ts";
import { decideDropDeletedTables } from "./streams/drop-deleted-tables.ts";
import { decideKinesisDestination } from "./streams/kinesis-destination.ts";
import { decideScale, decideSetScaling } from "./scaling.ts";
import { decideRecordSplit, decideStartSplit } from "./split.ts";
import { decideMaintenance, isMaintenanceCommand } from "../stops/maintenance-commands.ts";
import type { ControlDecision, DecisionContext } from "./decision.ts";

export function decide(state: ControlState, command: ControlCommand, given: DecisionContext): ControlDecision {
  const context = "region" in command ? { ...given, region: command.region } : given;
  const decision = decideOnReplica(state, command, context, () => decideByOperation(state, command, context));
  const mayAddUnits = /^(CreateTable|UpdateTable|RestoreTable|Scale|JoinGlobalTable)$/.test(command.operation);
  return (mayAddUnits ? exceededAccountLimit(state, decision, context) : undefined) ?? decision;
}

function decideByOperation(state: ControlState, command: ControlCommand, context: DecisionContext): ControlDecision {
  assert(state.meta !== undefined || command.operation === "Bootstrap", "the control plane has not been set up");
  if (isAccessCommand(command)) return decideAccess(state, command, context);
  if (isGlobalTableCommand(command)) return decideGlobalTableCommand(state, command, context);
  if (isBackupCommand(command)) return decideBackupCommand(state, command, context);
  if (isMaintenanceCommand(command)) return decideMaintenance(state, command, context);
  switch (command.operation) {
    case "Bootstrap":
      return decideBootstrap(state, command, context);
    case "ArchiveEncrypted":
      return decideArchiveEncrypted(state);
    case "RequireProtocol":
      return decideRequireProtocol(state, command);
    case "CreateTable":
      return decideCreateTable(state, command, context);
    case "DeleteTable":
      return decideDeleteTable(state, command, context);
    case "DropDeletedTables":
      return decideDropDeletedTables(state);
    case "DescribeTable":
      return decideDescribeTable(state, command, context);
    case "ListTables":
      return decideListTables(state, command);
    case "UpdateTable":
      return decideUpdateTable(state, command, context);
    case "UpdateTimeToLive":
      return decideUpdateTimeToLive(state, command, context);
    case "IndexEvent":
      return decideIndexEvent(state, command);
    case "TagResource":
      return decideTagResource(state, command);
    case "UntagResource":
      return decideUntagResource(state, command);
    case "SetScaling":
      return decideSetScaling(state, command);
    case "SetInsights":
      return decideSetInsights(state, command, context.now);
    case "SetKinesisDestination":
      return decideKinesisDestination(state, command, context.now);
    case "Scale":
      return decideScale(state, command, context.now);
    case "ArchiveEvent":
      if (command.event === "restore-failed") return decideRestoreFailed(state, command, context);
      return decideArchiveEvent(state, command);
    case "TableEvent":
      return decideTableEvent(state, command);
    case "RegisterNode":
      return adoptRootKey(state, command, context, decideRegisterNode(state, command));
    case "SetNodeState":
      return decideSetNodeState(state, command);
    case "ForgetNode":
      return decideForgetNode(state, command);
    case "StartReplacement":
      return decideStartReplacement(state, command, context);
    case "CancelReplacement":
      return decideCancelReplacement(state, command);
    case "RecordMembership":
      return decideRecordMembership(state, command);
    case "StartSplit":
      return decideStartSplit(state, command);
    case "RecordSplit":
      return decideRecordSplit(state, command);
    default:
      return unreachable(command, "control command");
  }
}
