// UpdateTable: billing mode and capacity, table class, deletion protection, encryption, streams, global secondary
// indexes, and replicas (../replicas).
//
// update-combinations.ts defines which settings a request may change together. The control plane applies the change.
import { invalidParameter } from "@azimuth/model/exceptions.ts";
import type { UpdateTableCommand } from "@azimuth/model/table-commands.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import {
  capacityMembers,
  checkOnDemandInBounds,
  checkUnitsInBounds,
  checkWarmInBounds,
  onDemandMaximumOf,
  throughputOf,
  warmUnitsOf,
} from "./capacity-settings.ts";
import { encryptionMembers, encryptionOf } from "./encryption-settings.ts";
import { indexUpdateMembers, readIndexUpdates } from "./index-updates.ts";
import type { ParseContext } from "../operation.ts";
import type { ControlPlan, RouterOperation } from "../plan.ts";
import { replicaUpdateMembers } from "../replicas/replica-members.ts";
import { replicaChangeOf, requireRegions } from "../replicas/replica-updates.ts";
import { shapesOf } from "../request/declared-members.ts";
import { readRequest, type Members } from "../request/request-shape.ts";
import { checkStream, streamMembers } from "./stream-settings.ts";
import { mentionedTable, namedTable } from "../request/table-name.ts";
import { tableReply } from "./table-operations.ts";
import { settingsMembers } from "./table-settings.ts";
import type { TableChanges } from "./update-combinations.ts";
import { checkMembers } from "../request/members/member-order.ts";

type UpdateTableRequest = TableChanges & { readonly TableName: string };

type Change = { -readonly [member in keyof UpdateTableCommand["change"]]: UpdateTableCommand["change"][member] };

const members: Members = {
  TableName: "String",
  ...capacityMembers,
  ...settingsMembers,
  ...streamMembers,
  ...encryptionMembers,
  ...indexUpdateMembers,
  ...shapesOf(replicaUpdateMembers),
};

export const updateTableOnRouter: RouterOperation = { name: "UpdateTable", tableNames: mentionedTable, parse };

function parse(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<UpdateTableRequest>(input, members);
  requireRegions(request, context);
  checkMembers("UpdateTable", request, context);
  checkStream(request, "change");
  const name = namedTable(request.TableName, context);
  const reply: ControlPlan["reply"] = (outcome) => tableReply("TableDescription", outcome, context);
  const ofReplicas = replicaChangeOf(request, context);
  if (ofReplicas) {
    const command = { operation: "UpdateReplicas", name, change: ofReplicas } as const;
    return { kind: "control", command, authorizeReplicas: context.authorizeReplicas, reply };
  }
  const change = changeOf(request, context);
  const billingMode = change.billingMode ?? context.findTable(name)?.billingMode ?? "PAY_PER_REQUEST";
  const indexUpdate = readIndexUpdates(request, billingMode, context.region);
  return {
    kind: "control",
    command: { operation: "UpdateTable", name, change, ...(indexUpdate === undefined ? {} : { indexUpdate }) },
    reply,
  };
}

function changeOf(request: UpdateTableRequest, context: ParseContext): Change {
  const { BillingMode, ProvisionedThroughput, TableClass, DeletionProtectionEnabled } = request;
  const owner = { region: context.region };
  const change: Change = {};
  if (BillingMode !== undefined) {
    checkUnitsOfMode(BillingMode, ProvisionedThroughput !== undefined);
    change.billingMode = BillingMode;
  }
  checkUnitsInBounds(ProvisionedThroughput, owner);
  if (ProvisionedThroughput !== undefined) change.throughput = throughputOf(ProvisionedThroughput);
  checkOnDemandInBounds(request, owner, "change");
  checkWarmInBounds(request, owner);
  const [maximum, warm] = [onDemandMaximumOf(request), warmUnitsOf(request)];
  if (maximum !== undefined) change.onDemandMaximum = maximum;
  if (warm !== undefined) change.warmThroughput = warm;
  if (TableClass !== undefined) change.tableClass = TableClass;
  if (DeletionProtectionEnabled !== undefined) change.deletionProtection = DeletionProtectionEnabled;
  const settingsReplication = request.GlobalTableSettingsReplicationMode;
  if (settingsReplication !== undefined) change.settingsReplication = settingsReplication;
  const view = request.StreamSpecification?.StreamViewType;
  if (request.StreamSpecification !== undefined) change.stream = view === undefined ? {} : { view };
  const encryption = encryptionOf(request, context);
  if (encryption !== undefined) change.encryption = encryption;
  return change;
}

/** Uses UpdateTable's messages, which differ from CreateTable's. */
function checkUnitsOfMode(mode: TableDefinition["billingMode"], hasUnits: boolean): void {
  if (mode === "PROVISIONED" && !hasUnits) {
    throw invalidParameter("ProvisionedThroughput must be specified when BillingMode is PROVISIONED");
  }
  if (mode === "PAY_PER_REQUEST" && hasUnits) {
    throw invalidParameter("ProvisionedThroughput cannot be specified when BillingMode is PAY_PER_REQUEST");
  }
}
