// The ARN of a backup: the ARN of its table, and an id made of the creation time and some random digits.
import type { BackupRecord } from "@azimuth/model/backup.ts";
import { DynamoDbException, validationException } from "@azimuth/model/exceptions.ts";
import type { TableCommandOutcome } from "@azimuth/model/table-commands.ts";
import { throwIfRejected } from "../request/reply-text.ts";
import { tableArn } from "../request/table-name.ts";
import type { DescriptionContext } from "../tables/table-description.ts";

const arnPattern = /^arn:[^/]+:table\/[^/]+\/backup\/([^/]{3,})$/;
const idPattern = /^[0-9]{14}-[0-9a-f]{8}$/;

export function backupArn({ id, table }: BackupRecord, { region, accountId }: DescriptionContext): string {
  return `${tableArn(table.name, region, accountId)}/backup/${id}`;
}

/** Returns the backup id in an ARN. Throws if the text is not a well-formed backup ARN. */
export function backupIdIn(arn: string): string {
  const id = arnPattern.exec(arn)?.[1];
  if (id === undefined) throw validationException("Invalid Backup ARN");
  if (!idPattern.test(id)) throw validationException("Invalid Request: BackupArn is not valid");
  return id;
}

/** Throws for the ARN of a backup in another account or region, before any command is sent. */
export function checkOwnBackup(arn: string, { region, accountId }: DescriptionContext): void {
  const [, , , arnRegion, arnAccount] = arn.split(":");
  if (arnAccount !== accountId) throw new DynamoDbException("AccessDeniedException", "Access is denied");
  if (arnRegion !== region) throw notFound(arn);
}

export function backupTableIn(arn: string): string | undefined {
  return arn.split("/")[1];
}

/** Returns the backup in the control plane's response, provided that it is the one that the ARN names. */
export function backupIn(outcome: TableCommandOutcome, arn: string, context: DescriptionContext): BackupRecord {
  throwAboutBackup(outcome, arn);
  const { backup } = outcome;
  if (backup === undefined || backupArn(backup, context) !== arn) throw notFound(arn);
  return backup;
}

/** Throws if the control plane rejected the command. A missing backup is reported by its ARN. */
export function throwAboutBackup(outcome: TableCommandOutcome, arn: string): void {
  if (outcome.refused?.type === "BackupNotFoundException") throw notFound(arn);
  throwIfRejected(outcome);
}

function notFound(arn: string): DynamoDbException {
  return new DynamoDbException("BackupNotFoundException", `Backup not found: ${arn}`);
}
