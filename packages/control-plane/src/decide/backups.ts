// Decides the commands on backups and point-in-time recovery, by the name of their operation.
import type { BackupCommand } from "@azimuth/model/backup.ts";
import type { ControlState } from "../state/control-state.ts";
import type { ControlDecision, DecisionContext } from "./decision.ts";
import {
  decideArchiveMoment, decideCreateBackup, decideDeleteBackup, decideDescribeBackup, decideDescribeRecovery,
  decideListBackups, decideSetRecovery,
} from "./recovery.ts";
import { decideRestoreTable } from "./restore.ts";

export function decideBackupCommand(
  state: ControlState, command: BackupCommand, context: DecisionContext,
): ControlDecision {
  switch (command.operation) {
    case "SetRecovery":
      return decideSetRecovery(state, command, context);
    case "DescribeRecovery":
      return decideDescribeRecovery(state, command);
    case "CreateBackup":
      return decideCreateBackup(state, command, context);
    case "DescribeBackup":
      return decideDescribeBackup(state, command);
    case "DeleteBackup":
      return decideDeleteBackup(state, command, context);
    case "ListBackups":
      return decideListBackups(state, command);
    case "ArchiveMoment":
      return decideArchiveMoment(state, command, context);
    case "RestoreTable":
      return decideRestoreTable(state, command, context);
  }
}
