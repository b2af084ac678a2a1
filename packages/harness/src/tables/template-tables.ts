// Reads the tables of a CloudFormation or SAM template. A table without a name, for which CloudFormation would generate
// one, has its logical ID as its name.
import { isJson, type Json } from "../data/item.ts";
import { resourcesOf, type Resource } from "../templates/cloudformation.ts";
import type { SourceNode } from "../templates/document.ts";
import { defaultRegion, suppliedValue, type TemplateOptions } from "../templates/evaluation.ts";
import { tableTypes } from "../templates/intrinsic-functions.ts";
import { tableSetup, valueAt, type TableSetup } from "./table-setup.ts";

const attributeTypes: Json = { String: "S", Number: "N", Binary: "B" };

export function templateTables(root: SourceNode, options: TemplateOptions): readonly TableSetup[] {
  return resourcesOf(root, tableTypes, options).map((resource) => {
    const { logicalId, type, property } = resource;
    const translated: Json = {
      TableName: suppliedValue(options, logicalId) ?? property("TableName") ?? logicalId,
      ...(type === "AWS::Serverless::SimpleTable" && simpleTableKey(resource)),
      ...(type === "AWS::DynamoDB::GlobalTable" && globalTableCapacity(resource, options.region ?? defaultRegion)),
    };
    return tableSetup(resource, (...path) => valueAt(translated, ...path) ?? property(...path));
  });
}

function simpleTableKey({ property }: Resource): Json {
  const AttributeName = property("PrimaryKey", "Name") ?? "id";
  const type = String(property("PrimaryKey", "Type") ?? "String");
  return {
    AttributeDefinitions: [{ AttributeName, AttributeType: attributeTypes[type] ?? type }],
    KeySchema: [{ AttributeName, KeyType: "HASH" }],
  };
}

/** Returns the initial capacity of the replica in `region`, or of the first replica if there is none. */
function globalTableCapacity({ property, count }: Resource, region: string): Json {
  if (property("BillingMode") === "PAY_PER_REQUEST") return {};
  const positions = Array.from({ length: count("Replicas") }, (_, position) => String(position));
  const replica = positions.find((position) => property("Replicas", position, "Region") === region) ?? "0";
  const [reads, writes] = ["ReadProvisionedThroughputSettings", "WriteProvisionedThroughputSettings"] as const;
  const tableReads = property("Replicas", replica, reads);
  const replicaIndexes = [property("Replicas", replica, "GlobalSecondaryIndexes")].flat().filter(isJson);
  return {
    ProvisionedThroughput: initialThroughput(tableReads, property(writes)),
    GlobalSecondaryIndexes: [property("GlobalSecondaryIndexes")].flat().filter(isJson).map((index) => {
      const indexReads = replicaIndexes.find(({ IndexName }) => IndexName === index["IndexName"])?.[reads];
      const throughput = initialThroughput(indexReads ?? tableReads, index[writes] ?? property(writes));
      return { ...index, ProvisionedThroughput: throughput };
    }),
  };
}

function initialThroughput(reads: unknown, writes: unknown): Json {
  return {
    ReadCapacityUnits:
      valueAt(reads, "ReadCapacityUnits") ?? valueAt(reads, "ReadCapacityAutoScalingSettings", "MinCapacity"),
    WriteCapacityUnits: valueAt(writes, "WriteCapacityAutoScalingSettings", "MinCapacity"),
  };
}
