// The names of the control plane's operations, so that a process can recognize an unknown command.
import type { ControlRequest } from "./commands.ts";

const operations: Readonly<Record<ControlRequest["operation"], true>> = {
  CreateTable: true,
  DeleteTable: true,
  DescribeTable: true,
  ListTables: true,
  UpdateTable: true,
  UpdateTimeToLive: true,
  TagResource: true,
  UntagResource: true,
  RegisterNode: true,
  SetNodeState: true,
  NodeWish: true,
  CreateCredential: true,
  DeleteCredential: true,
  ChangeAccount: true,
  SetResourcePolicy: true,
  Bootstrap: true,
  ArchiveEncrypted: true,
  TableEvent: true,
  IndexEvent: true,
  ForgetNode: true,
  StartReplacement: true,
  CancelReplacement: true,
  RecordMembership: true,
  StartSplit: true,
  RecordSplit: true,
  DrawCapacity: true,
  SetScaling: true,
  SetInsights: true,
  SetKinesisDestination: true,
  Scale: true,
  SetRecovery: true,
  DescribeRecovery: true,
  CreateBackup: true,
  DescribeBackup: true,
  DeleteBackup: true,
  ListBackups: true,
  RestoreTable: true,
  ArchiveMoment: true,
  ArchiveEvent: true,
};

export function isControlOperation(name: string): name is ControlRequest["operation"] {
  return Object.hasOwn(operations, name);
}
