// CreateTable: the router validates the request and builds a table definition, to which the control plane assigns ids
// and partitions.
//
// An unimplemented feature is rejected by name if ignoring it would create a different table than requested.
import { invalidParameter, validationException } from "@azimuth/model/exceptions.ts";
import type { NewTable } from "@azimuth/model/table-commands.ts";
import type { KeySchema, NewIndex } from "@azimuth/model/table.ts";
import {
  capacityMembers,
  checkUnitsFitMode,
  checkUnitsInBounds,
  furtherCapacityAtCreation,
  throughputOf,
  type CapacitySettings,
} from "./capacity-settings.ts";
import { encryptionMembers, encryptionOf, type EncryptionSettings } from "./encryption-settings.ts";
import {
  attributeDefinitionsShape,
  indexMembers,
  keySchemaShape,
  readIndexes,
  type AttributeDefinition,
  type IndexRequests,
  type KeySchemaElement,
} from "./index-definitions.ts";
import type { ParseContext } from "../operation.ts";
import type { ControlPlan, RouterOperation } from "../plan.ts";
import { readRequest, type Members } from "../request/request-shape.ts";
import { checkStream, streamMembers, type StreamSettings } from "./stream-settings.ts";
import { mentionedTable, namedTable } from "../request/table-name.ts";
import { checkedResourcePolicy } from "./resource-policy.ts";
import { tableReply } from "./table-operations.ts";
import { settingsMembers, type PlainSettings } from "./table-settings.ts";
import { tagsOf, tagsShape, type Tag } from "./tags.ts";
import { readSearchSchemas, readVectorIndexes, vectorIndexesShape, type VectorIndexRequest } from "./vector-indexes.ts";
import { checkMembers } from "../request/members/member-order.ts";

interface CreateTableRequest
  extends CapacitySettings, IndexRequests, StreamSettings, EncryptionSettings, PlainSettings {
  readonly TableName: string;
  readonly AttributeDefinitions: readonly AttributeDefinition[];
  readonly KeySchema: readonly KeySchemaElement[];
  readonly ResourcePolicy?: string;
  readonly Tags?: readonly Tag[];
  readonly VectorIndexes?: readonly VectorIndexRequest[];
}

const members: Members = {
  TableName: "String",
  AttributeDefinitions: attributeDefinitionsShape,
  KeySchema: keySchemaShape,
  ...capacityMembers,
  ...indexMembers,
  VectorIndexes: vectorIndexesShape,
  ...streamMembers,
  ...encryptionMembers,
  Tags: tagsShape,
  ResourcePolicy: "String",
  ...settingsMembers,
};

const unimplemented = ["GlobalTableSourceArn"] as const;

export const createTableOnRouter: RouterOperation = { name: "CreateTable", tableNames: mentionedTable, parse };

function parse(input: unknown, context: ParseContext): ControlPlan {
  const request = readRequest<CreateTableRequest>(input, members);
  rejectUnimplemented(input as Record<string, unknown>);
  checkMembers("CreateTable", request, context);
  const { region } = context;
  const billingMode = request.BillingMode ?? "PROVISIONED";
  checkUnitsFitMode(billingMode, request.ProvisionedThroughput);
  checkUnitsInBounds(request.ProvisionedThroughput, { region });
  const key = keySchemaOf(request);
  checkAttributeCount(request);
  const newIndexes = newIndexesOf(request, key, billingMode, region);
  checkStream(request, "creation");
  const encryptionKey = encryptionOf(request, context)?.key;
  const streamView = request.StreamSpecification?.StreamViewType;
  const settingsReplication = request.GlobalTableSettingsReplicationMode;
  const definition: NewTable = {
    name: namedTable(request.TableName, context),
    attributes: request.AttributeDefinitions.map(({ AttributeName, AttributeType }) => ({
      name: AttributeName,
      type: AttributeType,
    })),
    key,
    billingMode,
    throughput: throughputOf(request.ProvisionedThroughput),
    ...furtherCapacityAtCreation(billingMode, request, { region }),
    deletionProtection: request.DeletionProtectionEnabled === true,
    tableClass: request.TableClass ?? "STANDARD",
    ...(request.TableClass === undefined ? {} : { tableClassGiven: true }),
    ...(encryptionKey === undefined ? {} : { encryptionKey }),
    ...(settingsReplication === undefined ? {} : { settingsReplication }),
    tags: tagsOf(request.Tags ?? []),
    ...(request.ResourcePolicy === undefined
      ? {}
      : {
          policy: { document: checkedResourcePolicy(request.ResourcePolicy), revision: (context.now ?? 0).toFixed() },
        }),
    ...(streamView === undefined ? {} : { streamView }),
    ...(newIndexes.length === 0 ? {} : { newIndexes }),
    ...(context.importId === undefined ? {} : { importId: context.importId }),
  };
  return {
    kind: "control",
    command: { operation: "CreateTable", definition },
    reply: (outcome) =>
      tableReply("TableDescription", outcome, { region, accountId: context.accountId, isCreation: true }),
  };
}

function newIndexesOf(
  request: CreateTableRequest,
  key: KeySchema,
  billingMode: NewTable["billingMode"],
  region: string,
): readonly NewIndex[] {
  const { VectorIndexes: vectorIndexes, AttributeDefinitions: definitions } = request;
  const indexes = readIndexes(request, key, billingMode, region, readSearchSchemas(vectorIndexes ?? [], definitions));
  const names = new Set(indexes.map(({ name }) => name));
  return [...indexes, ...readVectorIndexes(vectorIndexes, definitions, billingMode, names)];
}

function keySchemaOf(request: CreateTableRequest): KeySchema {
  const defined = request.AttributeDefinitions.map(({ AttributeName }) => AttributeName);
  const keys = request.KeySchema.map(({ AttributeName }) => AttributeName);
  const repeated = defined.find((name, position) => defined.indexOf(name) < position);
  if (repeated !== undefined) {
    throw validationException(`Attribute Name is duplicated: ${repeated}`);
  }
  if (keys.length > defined.length) {
    throw validationException("Invalid KeySchema: Some index key attribute have no definition");
  }
  if (keys.some((name) => !defined.includes(name))) {
    throw invalidParameter(
      "Some index key attributes are not defined in AttributeDefinitions. " +
        `Keys: [${keys.join(", ")}], AttributeDefinitions: [${defined.join(", ")}]`,
    );
  }
  const [hash, range] = request.KeySchema;
  if (hash!.KeyType !== "HASH") {
    throw validationException("Invalid KeySchema: The first KeySchemaElement is not a HASH key type");
  }
  if (range !== undefined && range.KeyType !== "RANGE") {
    throw validationException("Invalid KeySchema: The second KeySchemaElement is not a RANGE key type");
  }
  if (keys[0] === keys[1]) {
    throw validationException(
      "Invalid KeySchema: Both the Hash Key and the Range Key element in the KeySchema have the same name",
    );
  }
  const attributeOf = (name: string) => {
    const { AttributeType } = request.AttributeDefinitions.find(({ AttributeName }) => AttributeName === name)!;
    return { name, type: AttributeType };
  };
  return { partition: attributeOf(hash!.AttributeName), sort: range && attributeOf(range.AttributeName) };
}

function rejectUnimplemented(input: Readonly<Record<string, unknown>>): void {
  const present = unimplemented.filter((member) => input[member] !== undefined && input[member] !== null);
  if (present.length === 0) return;
  throw invalidParameter(`${present.join(", ")}: not supported by this version of Azimuth`);
}

/** Without indexes, every attribute must be in the table's key. With indexes, `readIndexes` checks for unused ones. */
function checkAttributeCount(request: CreateTableRequest): void {
  const { LocalSecondaryIndexes, GlobalSecondaryIndexes, VectorIndexes } = request;
  const hasIndexes = (LocalSecondaryIndexes ?? GlobalSecondaryIndexes ?? VectorIndexes) !== undefined;
  if (hasIndexes || request.KeySchema.length === request.AttributeDefinitions.length) return;
  throw invalidParameter(
    "Number of attributes in KeySchema does not exactly match " +
      "number of attributes defined in AttributeDefinitions",
  );
}
