// Reads and restores the settings of a table that can change without a new table: its tags, resource policy, KMS key,
// point-in-time recovery and Kinesis destination. A restore sends requests only for those that differ.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Database } from "@azimuth/harness/data/database.ts";
import type { Json } from "@azimuth/harness/data/item.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { ControlError } from "./control-error.ts";
import { describe } from "./table-settings.ts";

export interface TableAttachments {
  readonly arn: string;
  readonly tags: readonly Tag[];
  readonly policy: string | undefined;
  /** The ARN of the KMS key. A global table's is left out, because its replicas must get theirs together. */
  readonly key: string | undefined;
  readonly recoveryDays: number | undefined;
  readonly destination: Destination | undefined;
}

interface Tag {
  readonly Key: string;
  readonly Value: string;
}

interface Destination {
  readonly StreamArn: string;
  readonly ApproximateCreationDateTimePrecision: string | undefined;
}

const pollMs = 50;

export async function readAttachments(database: Database, TableName: string): Promise<TableAttachments | undefined> {
  const table = await describe(database, TableName);
  if (table === undefined) return undefined;
  const ResourceArn = String(table["TableArn"]);
  const [tags, policy, backups, destinations] = await Promise.all([
    database.call("ListTagsOfResource", { ResourceArn }),
    database.call("GetResourcePolicy", { ResourceArn }).catch(unless("PolicyNotFoundException")),
    // A cluster without an archive has no recovery, and neither has a table that is being restored from a backup.
    database
      .call("DescribeContinuousBackups", { TableName })
      .catch(unless("ContinuousBackupsUnavailableException", "TableNotFoundException")),
    destinationsOf(database, TableName),
  ]);
  const recovery = (backups?.["ContinuousBackupsDescription"] as Json | undefined)?.["PointInTimeRecoveryDescription"];
  const encryption = (table["Replicas"] === undefined ? table["SSEDescription"] : undefined) as Json | undefined;
  const active = destinations.find(({ DestinationStatus }) => /^(ENABLING|ACTIVE|UPDATING)$/.test(DestinationStatus));
  return {
    arn: ResourceArn,
    tags: (tags?.["Tags"] ?? []) as readonly Tag[],
    policy: policy?.["Policy"] as string | undefined,
    key: encryption?.["KMSMasterKeyArn"] as string | undefined,
    recoveryDays: (recovery as Json | undefined)?.["RecoveryPeriodInDays"] as number | undefined,
    destination: active && {
      StreamArn: active.StreamArn,
      ApproximateCreationDateTimePrecision: active.ApproximateCreationDateTimePrecision,
    },
  };
}

/**
 * Restores the attachments around `writeItems`. A policy or a tag that limits writes takes effect only after them, and
 * a destination that is added or removed does not receive them.
 */
export async function restoreAttachments(
  { clock, database }: { readonly clock: Clock; readonly database: Database },
  TableName: string,
  saved: TableAttachments | undefined,
  writeItems?: () => Promise<void>,
): Promise<void> {
  const current = await readAttachments(database, TableName);
  if (current === undefined || saved === undefined) return writeItems?.();
  const ResourceArn = current.arn;
  const hasOtherPolicy = current.policy !== saved.policy;
  const hasOtherDestination = JSON.stringify(current.destination) !== JSON.stringify(saved.destination);
  const settleDestinations = async (): Promise<void> => {
    const isChanging = ({ DestinationStatus }: DescribedDestination): boolean => DestinationStatus.endsWith("ING");
    while ((await destinationsOf(database, TableName)).some(isChanging)) await sleep(clock, pollMs);
  };

  if (hasOtherPolicy && current.policy !== undefined) await database.call("DeleteResourcePolicy", { ResourceArn });
  if (hasOtherDestination && current.destination !== undefined) {
    await settleDestinations();
    // An enabling that was under way may have failed.
    const input = { TableName, StreamArn: current.destination.StreamArn };
    await database.call("DisableKinesisStreamingDestination", input).catch(unless("ValidationException"));
  }
  if (hasOtherDestination) await settleDestinations();
  await writeItems?.();
  await restoreTags(database, current, saved);
  if (current.key !== saved.key) {
    const chosen = saved.key !== undefined && { SSEType: "KMS", KMSMasterKeyId: saved.key };
    await database.call("UpdateTable", { TableName, SSESpecification: { Enabled: chosen !== false, ...chosen } });
  }
  if (current.recoveryDays !== saved.recoveryDays) {
    const PointInTimeRecoverySpecification = {
      PointInTimeRecoveryEnabled: saved.recoveryDays !== undefined,
      RecoveryPeriodInDays: saved.recoveryDays,
    };
    await database.call("UpdateContinuousBackups", { TableName, PointInTimeRecoverySpecification });
  }
  if (hasOtherDestination && saved.destination !== undefined) {
    const { StreamArn, ...EnableKinesisStreamingConfiguration } = saved.destination;
    const input = { TableName, StreamArn, EnableKinesisStreamingConfiguration };
    await database.call("EnableKinesisStreamingDestination", input);
    await settleDestinations();
  }
  if (hasOtherPolicy && saved.policy !== undefined) {
    await database.call("PutResourcePolicy", {
      ResourceArn,
      Policy: saved.policy,
      ConfirmRemoveSelfResourceAccess: true,
    });
  }
}

async function restoreTags(database: Database, current: TableAttachments, saved: TableAttachments): Promise<void> {
  const ResourceArn = current.arn;
  const TagKeys = current.tags.map(({ Key }) => Key).filter((key) => !saved.tags.some(({ Key }) => Key === key));
  const Tags = saved.tags.filter(
    (tag) => !current.tags.some(({ Key, Value }) => Key === tag.Key && Value === tag.Value),
  );
  if (TagKeys.length > 0) await database.call("UntagResource", { ResourceArn, TagKeys });
  if (Tags.length > 0) await database.call("TagResource", { ResourceArn, Tags });
}

type DescribedDestination = Destination & { readonly DestinationStatus: string };

async function destinationsOf(database: Database, TableName: string): Promise<readonly DescribedDestination[]> {
  const response = await database.call("DescribeKinesisStreamingDestination", { TableName });
  return (response?.["KinesisDataStreamDestinations"] ?? []) as readonly DescribedDestination[];
}

/** Returns a handler that turns errors of these types into undefined, and throws any other. */
function unless(...types: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    const message = error instanceof ControlError ? error.message : "";
    if (types.some((type) => message.includes(` failed with ${type}:`))) return undefined;
    throw error;
  };
}
