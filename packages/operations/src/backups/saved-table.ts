// The errors of the backup operations for a missing table. A table that is still being created counts as missing.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableCommandOutcome } from "@azimuth/model/table-commands.ts";
import { throwIfRejected } from "../request/reply-text.ts";

/** Throws if the control plane rejected the command. A missing table becomes a TableNotFoundException. */
export function throwAboutSavedTable(outcome: TableCommandOutcome, nameOrArn: string): void {
  if (outcome.refused?.type === "ResourceNotFoundException") {
    throw new DynamoDbException("TableNotFoundException", `Table not found: ${nameOrArn}`);
  }
  throwIfRejected(outcome);
}
