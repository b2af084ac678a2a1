// The RestoreTableToPointInTime and RestoreTableFromBackup operations. Both create a new table that matches the source
// except for the overrides. The control plane knows the source's settings.
import { indexShape, type RestoreOverrides, type RestoreTableCommand } from "@azimuth/model/backup.ts";
import { invalidParameter, validationException } from "@azimuth/model/exceptions.ts";
import type { ParseContext } from "../operation.ts";
import type { ControlPlan, RouterOperation } from "../plan.ts";
import { readRequest, type Members } from "../request/request-shape.ts";
import { checkTableName, namedTable, otherRegionIn } from "../request/table-name.ts";
import {
  capacityMembers,
  checkUnitsInBounds,
  onDemandMaximumOf,
  throughputOf,
  type CapacityOfOne,
} from "../tables/capacity-settings.ts";
import { encryptionMembers, encryptionOf, type EncryptionSettings } from "../tables/encryption-settings.ts";
import { indexMembers, type IndexRequest } from "../tables/index-definitions.ts";
import { tableReply } from "../tables/table-operations.ts";
import { vectorIndexesShape, type VectorIndexRequest } from "../tables/vector-indexes.ts";
import { backupIdIn, backupTableIn, checkOwnBackup, throwAboutBackup } from "./backup-arn.ts";
import { throwAboutSavedTable } from "./saved-table.ts";
import { checkMembers } from "../request/members/member-order.ts";

interface OverrideRequest {
  readonly TargetTableName: string;
  readonly BillingModeOverride?: "PROVISIONED" | "PAY_PER_REQUEST";
  readonly ProvisionedThroughputOverride?: CapacityOfOne["ProvisionedThroughput"];
  readonly OnDemandThroughputOverride?: CapacityOfOne["OnDemandThroughput"];
  readonly SSESpecificationOverride?: EncryptionSettings["SSESpecification"];
  readonly GlobalSecondaryIndexOverride?: readonly IndexRequest[];
  readonly LocalSecondaryIndexOverride?: readonly IndexRequest[];
  readonly VectorIndexOverride?: readonly VectorIndexRequest[];
}

interface PointInTimeRequest extends OverrideRequest {
  readonly SourceTableArn?: string;
  readonly SourceTableName?: string;
  readonly UseLatestRestorableTime?: boolean;
  readonly RestoreDateTime?: number;
}

interface BackupRequest extends OverrideRequest {
  readonly BackupArn: string;
}

const overrideMembers: Members = {
  TargetTableName: "String",
  BillingModeOverride: "String",
  ProvisionedThroughputOverride: capacityMembers["ProvisionedThroughput"]!,
  OnDemandThroughputOverride: capacityMembers["OnDemandThroughput"]!,
  SSESpecificationOverride: encryptionMembers["SSESpecification"]!,
  GlobalSecondaryIndexOverride: indexMembers["GlobalSecondaryIndexes"]!,
  LocalSecondaryIndexOverride: indexMembers["LocalSecondaryIndexes"]!,
  VectorIndexOverride: vectorIndexesShape,
};
const pointInTimeMembers: Members = {
  ...overrideMembers,
  SourceTableArn: "String",
  SourceTableName: "String",
  UseLatestRestorableTime: "Boolean",
  RestoreDateTime: "Long",
};
const backupMembers: Members = { ...overrideMembers, BackupArn: "String" };
const timeMissing =
  "Invalid Request: Either one of RestoreDateTime or UseLatestRestorableTime must be specified, but not both";

export const restoreTableToPointInTimeOnRouter: RouterOperation = {
  name: "RestoreTableToPointInTime",
  tableNames: () => [],
  parse: parsePointInTime,
};
export const restoreTableFromBackupOnRouter: RouterOperation = {
  name: "RestoreTableFromBackup",
  tableNames: () => [],
  parse: parseBackup,
};

function parsePointInTime(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<PointInTimeRequest>(input, pointInTimeMembers);
  checkMembers("RestoreTableToPointInTime", request, context);
  const { SourceTableArn, SourceTableName, UseLatestRestorableTime: isLatest = false, RestoreDateTime } = request;
  const source = SourceTableArn ?? SourceTableName;
  const sourceRegion = otherRegionIn(SourceTableArn ?? "", context);
  const sourceContext = { ...context, region: sourceRegion ?? context.region };
  checkTableName(source, sourceContext);
  const table = namedTable(source, sourceContext);
  if (!isLatest && RestoreDateTime === undefined) {
    if (sourceRegion !== undefined) throw validationException(timeMissing);
    return rejectMissingTime(table);
  }
  const time = RestoreDateTime === undefined ? undefined : RestoreDateTime * 1000;
  const origin = { source: { table, time }, sourceRegion };
  return planOf(request, origin, context, (outcome) => throwAboutSavedTable(outcome, table));
}

/** Rejects a request without a restore time. DynamoDB reports a missing table first. */
function rejectMissingTime(name: string): ControlPlan {
  return {
    kind: "control",
    command: { operation: "DescribeTable", name },
    reply(outcome) {
      throwAboutSavedTable(outcome, name);
      throw validationException(timeMissing);
    },
  };
}

function parseBackup(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<BackupRequest>(input, backupMembers);
  checkMembers("RestoreTableFromBackup", request, context);
  const { BackupArn: arn } = request;
  const source = { backup: backupIdIn(arn), of: backupTableIn(arn) };
  const sourceRegion = otherRegionIn(arn, context);
  checkOwnBackup(arn, { ...context, region: sourceRegion ?? context.region });
  return planOf(request, { source, sourceRegion }, context, (outcome) => throwAboutBackup(outcome, arn));
}

function planOf(
  request: OverrideRequest,
  { source, sourceRegion }: Pick<RestoreTableCommand, "source" | "sourceRegion">,
  context: ParseContext,
  throwIfMissing: (outcome: Parameters<ControlPlan["reply"]>[0]) => void,
): ControlPlan {
  if (sourceRegion !== undefined && request.SSESpecificationOverride === undefined) {
    throw validationException("Invalid Request: sseSpecificationOverride must be provided for cross-region restores");
  }
  const overrides = overridesOf(request, context);
  const { region, accountId } = context;
  return {
    kind: "control",
    command: {
      operation: "RestoreTable",
      source,
      target: namedTable(request.TargetTableName, context),
      overrides,
      ...(context.keys && "backup" in source ? { refusalByKey: context.keys.refusalByKey() } : {}),
      ...(sourceRegion === undefined ? {} : { sourceRegion }),
    },
    authorizeSource: context.authorizeSource,
    authorizeSourceKey: context.authorizeSourceKey,
    reply(outcome) {
      throwIfMissing(outcome);
      return tableReply("TableDescription", outcome, { region, accountId, isCreation: true });
    },
  };
}

function overridesOf(request: OverrideRequest, context: ParseContext): RestoreOverrides {
  const { region } = context;
  const provisioned = request.ProvisionedThroughputOverride;
  if (request.BillingModeOverride === "PROVISIONED" && provisioned === undefined) {
    throw invalidParameter("Must override ProvisionedThroughput if BillingMode is overridden to PROVISIONED");
  }
  checkUnitsInBounds(provisioned, { region });
  const { OnDemandThroughputOverride: OnDemandThroughput, SSESpecificationOverride: SSESpecification } = request;
  const onDemandMaximum = onDemandMaximumOf({ OnDemandThroughput } as CapacityOfOne);
  const encryption = encryptionOf({ SSESpecification } as EncryptionSettings, context);
  const namesOf = (indexes: readonly { readonly IndexName: string }[]): readonly string[] =>
    indexes.map(({ IndexName }) => IndexName);
  const { GlobalSecondaryIndexOverride, LocalSecondaryIndexOverride, VectorIndexOverride } = request;
  const secondaryIndexes = [...(GlobalSecondaryIndexOverride ?? []), ...(LocalSecondaryIndexOverride ?? [])];
  return {
    ...(secondaryIndexes.length === 0
      ? {}
      : {
          shapes: secondaryIndexes.map((index) => [index.IndexName, shapeOf(index)] as const),
        }),
    ...(request.BillingModeOverride === undefined ? {} : { billingMode: request.BillingModeOverride }),
    ...(provisioned === undefined ? {} : { throughput: throughputOf(provisioned) }),
    ...(onDemandMaximum === undefined ? {} : { onDemandMaximum }),
    ...(encryption === undefined ? {} : { encryption: encryption.key === undefined ? {} : { key: encryption.key } }),
    ...(LocalSecondaryIndexOverride === undefined ? {} : { localIndexes: namesOf(LocalSecondaryIndexOverride) }),
    ...(VectorIndexOverride === undefined ? {} : { vectorIndexes: namesOf(VectorIndexOverride) }),
    ...(GlobalSecondaryIndexOverride === undefined
      ? {}
      : {
          globalIndexes: GlobalSecondaryIndexOverride.map((index) => {
            const maximum = onDemandMaximumOf(index);
            const { ProvisionedThroughput: units } = index;
            return {
              name: index.IndexName,
              ...(units === undefined ? {} : { throughput: throughputOf(units) }),
              ...(maximum === undefined ? {} : { onDemandMaximum: maximum }),
            };
          }),
        }),
  };
}

/** Returns a text that identifies an index by its key and projection, to match it with an index of the source. */
function shapeOf({ KeySchema = [], Projection }: IndexRequest): string {
  const namesOf = (type: string): readonly string[] =>
    KeySchema.filter((element) => element?.KeyType === type).map(({ AttributeName }) => AttributeName);
  return indexShape([namesOf("HASH"), namesOf("RANGE")], Projection?.ProjectionType, Projection?.NonKeyAttributes);
}
