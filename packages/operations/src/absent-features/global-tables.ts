// Responds to the global table operations as DynamoDB does in a region without global tables, because every Azimuth
// table is in one region. The legacy operations (version 2017.11.29) still respond, but DynamoDB also rejects the
// creation of a legacy global table.
import { DynamoDbException, invalidParameter } from "@azimuth/model/exceptions.ts";
import type { RouterOperation } from "../plan.ts";
import { readRequest } from "../request/request-shape.ts";
import { respondAboutTable, respondImmediately, onTable } from "../tables/table-lookup.ts";
import { shapesOf, type DeclaredMembers } from "../request/declared-members.ts";
import { creationMembers, replicaMembers, scalingMembers, settingsMembers } from "./global-table-members.ts";
import { checkMembers, type OperationName } from "../request/members/member-order.ts";

interface GlobalTableRequest {
  readonly GlobalTableName: string;
  readonly ReplicaUpdates?: readonly ({ readonly Create?: object } | null)[];
}

const list: RouterOperation = {
  name: "ListGlobalTables",
  tableNames: () => [],
  parse(input, context) {
    const request = readRequest<object>(input, {
      ExclusiveStartGlobalTableName: "String", Limit: "Integer", RegionName: "String",
    });
    checkMembers("ListGlobalTables", request, context);
    return respondImmediately({ GlobalTables: [] });
  },
};

export const globalTablesOnRouter: readonly RouterOperation[] = [
  list,
  replicaScalingOperation("DescribeTableReplicaAutoScaling", {}),
  replicaScalingOperation("UpdateTableReplicaAutoScaling", scalingMembers),
  onGlobalTable("DescribeGlobalTable", {}, (name) => notFound(`Global table not found: ${doesNotExist(name)}`)),
  onGlobalTable("DescribeGlobalTableSettings", {}, (name) => notFound(doesNotExist(name))),
  onGlobalTable("UpdateGlobalTableSettings", settingsMembers, (name) => notFound(doesNotExist(name))),
  onGlobalTable("CreateGlobalTable", creationMembers, legacyVersionUnsupported),
  onGlobalTable("UpdateGlobalTable", replicaMembers, (name, { ReplicaUpdates = [] }) =>
    ReplicaUpdates.some((update) => update?.Create !== undefined)
      ? legacyVersionUnsupported()
      : notFound(`Global table not found: ${doesNotExist(name)}`)),
];

function replicaScalingOperation(name: OperationName, members: DeclaredMembers): RouterOperation {
  return onTable(name, (table) => respondAboutTable(table, () => {
    throw new DynamoDbException("ResourceNotFoundException", doesNotExist(table));
  }), shapesOf(members));
}

function onGlobalTable(
  name: OperationName, members: DeclaredMembers,
  errorOf: (table: string, request: GlobalTableRequest) => DynamoDbException,
): RouterOperation {
  return {
    name,
    tableNames: () => [],
    parse(input, context) {
      const request = readRequest<GlobalTableRequest>(input, { GlobalTableName: "String", ...shapesOf(members) });
      checkMembers(name, request, context);
      throw errorOf(request.GlobalTableName, request);
    },
  };
}

function doesNotExist(name: string): string {
  return `Global table with name: '${name}' does not exist.`;
}

function notFound(message: string): DynamoDbException {
  return new DynamoDbException("GlobalTableNotFoundException", message);
}

function legacyVersionUnsupported(): DynamoDbException {
  return invalidParameter("DynamoDB global tables version 2017.11.29 is not supported. We recommend using DynamoDB " +
    "global tables version 2019.11.21, instead of version 2017.11.29 (Legacy).");
}
