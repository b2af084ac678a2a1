// Helpers for operations on features that no table here has, such as backups (absent-features/). Infrastructure tools
// ask for these features on every run. The router gives the answer that DynamoDB gives for a table without them, after
// it has asked the control plane whether the table exists. Nothing is changed.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { isBeingRestored, type TableDefinition } from "@azimuth/model/table.ts";
import type { TableCommandOutcome, TableOutcome } from "@azimuth/model/table-commands.ts";
import type { BatchPlan, ControlPlan, RouterOperation } from "../plan.ts";
import { throwIfRefused } from "../request/reply-text.ts";
import { readRequest, type Members } from "../request/request-shape.ts";
import { mentionedTable, namedTable } from "../request/table-name.ts";
import { checkMembers, type OperationName } from "../request/members/member-order.ts";

/** A plan without commands: the router answers alone. */
export function answerAtOnce(response: object): BatchPlan {
  return { kind: "batch", parts: [], reply: () => JSON.stringify(response) };
}

/** `answer` gives the response, or throws, for a table that is there. */
export function answerAboutTable(name: string, answer: (table: TableDefinition) => object): ControlPlan {
  return {
    kind: "control",
    command: { operation: "DescribeTable", name },
    reply(outcome) {
      throwIfRefused(outcome);
      return JSON.stringify(answer(settledTable(outcome)));
    },
  };
}

/** Returns the table of an outcome, for an operation that does not find a table while it is being restored. */
export function settledTable(outcome: TableCommandOutcome): TableDefinition {
  const { table } = outcome as TableOutcome;
  if (!isBeingRestored(table)) return table;
  const message = `Requested resource not found: Table: ${table.name} not found`;
  throw new DynamoDbException("ResourceNotFoundException", message);
}

/**
 * An operation that uses nothing but its table. `plan` gets its name, and the name or ARN of the request. `others`: the
 * members that are only checked.
 */
export function onTable(
  name: OperationName, plan: (table: string, nameOrArn: string) => ControlPlan, others: Members = {},
): RouterOperation {
  return {
    name,
    tableNames: mentionedTable,
    parse(input, context) {
      const request = readRequest<{ readonly TableName: string }>(input, { TableName: "String", ...others });
      checkMembers(name, request, context);
      return plan(namedTable(request.TableName, context), request.TableName);
    },
  };
}
