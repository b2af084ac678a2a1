// Reads the tables of a CloudFormation or SAM template. A table without a name, for which CloudFormation would generate
// one, has its logical ID as its name.
import { isJson, type Json } from "../data/item.ts";
import { resourcesOf, type Resource } from "../templates/cloudformation.ts";
import type { SourceNode } from "../templates/document.ts";
import { defaultRegion, suppliedValue, type TemplateOptions } from "../templates/evaluation.ts";
import { tableTypes } from "../templates/intrinsic-functions.ts";
import { unlessInvalid, type Warn } from "../templates/template-error.ts";
import { defaultRecoveryDays, tableSetup, valueAt, type TableSetup } from "./table-setup.ts";
import { targetType, templateCapacity } from "./template-capacity.ts";

const attributeTypes: Json = { String: "S", Number: "N", Binary: "B" };

/** The properties that are not applied although an application would notice them. */
const withWarning = ["ResourcePolicy", "KinesisStreamSpecification", "WarmThroughput"];
/** Further such properties, each with the member that can turn it off. */
const switchByProperty = new Map([
  ["SSESpecification", "SSEEnabled"],
  ["ContributorInsightsSpecification", "Enabled"],
]);

export interface TemplateTableOptions extends TemplateOptions {
  /** Returns the name of a table that has no TableName. */
  defaultName(resource: Resource): string;
  readonly warn: Warn;
  readonly isForCapacityModel?: boolean | undefined;
  readonly hasRegions?: boolean | undefined;
}

export function templateTables(root: SourceNode, options: TemplateTableOptions): readonly TableSetup[] {
  if (!options.isForCapacityModel) warnAboutScalingTargets(root, options);
  return resourcesOf(root, tableTypes, options).map((resource) => {
    const { type, property, propertyNames } = resource;
    if (propertyNames.includes("ImportSourceSpecification")) {
      options.warn(resource, "ImportSourceSpecification is not applied; load the table's items with azimuth import");
    }
    const isNoticed = (name: string): boolean =>
      withWarning.includes(name) ||
      isSwitchedOn(resource, name) ||
      (name === "Replicas" && options.hasRegions === true);
    const unapplied = options.isForCapacityModel ? [] : propertyNames.filter(isNoticed);
    for (const name of unapplied) options.warn(resource, notApplied(name));
    const translated: Json = {
      ...managementSettings(resource, options),
      TableName: nameOf(resource, options),
      ...(type === "AWS::Serverless::SimpleTable" && simpleTableKey(resource)),
      ...(type === "AWS::DynamoDB::GlobalTable" && globalTableSettings(resource, options)),
    };
    const setup = tableSetup(resource, (...path) => valueAt(translated, ...path) ?? property(...path));
    if (!options.isForCapacityModel) {
      // The provisioned writes of a global table always have auto scaling.
      if (translated["ProvisionedThroughput"] !== undefined) warnAboutScaling(resource, options);
      return setup;
    }
    const capacity = templateCapacity(root, resource, options);
    const lacksMaximum =
      type === "AWS::DynamoDB::GlobalTable" &&
      (translated["ProvisionedThroughput"] ?? translated["OnDemandThroughput"]) === undefined;
    const maximum = lacksMaximum ? [{ subject: "the on-demand maximum", sets: "maximum" } as const] : [];
    return { ...setup, capacity: { ...capacity, unapplied: [...capacity.unapplied, ...maximum] } };
  });
}

function warnAboutScalingTargets(root: SourceNode, options: TemplateTableOptions): void {
  const targets = unlessInvalid(
    () => resourcesOf(root, [targetType], options),
    (error) => options.warn(error, notApplied("auto scaling")),
  );
  for (const target of targets ?? []) {
    const isOfTable = unlessInvalid(() => String(target.property("ScalableDimension")).startsWith("dynamodb:"));
    if (isOfTable ?? true) warnAboutScaling(target, options);
  }
}

function warnAboutScaling(resource: Resource, { warn }: TemplateTableOptions): void {
  warn(resource, notApplied(`the auto scaling of ${resource.logicalId}`));
}

/** A value that only AWS knows counts as on. */
function isSwitchedOn({ property }: Resource, name: string): boolean {
  const member = switchByProperty.get(name);
  return member !== undefined && (unlessInvalid(() => String(property(name, member)) === "true") ?? true);
}

function notApplied(subject: string): string {
  return `${subject} is not applied; set it through the API`;
}

function nameOf(resource: Resource, options: TemplateTableOptions): unknown {
  const { logicalId, property, propertyNames } = resource;
  const given = propertyNames.includes("TableName")
    ? (suppliedValue(options, logicalId) ?? property("TableName"))
    : undefined;
  return given ?? options.defaultName(resource);
}

/**
 * Returns the tags, the deletion protection and the point-in-time recovery, which a global table has in its replica.
 * A table works without them, so a value that only AWS knows gets a warning. The capacity model needs none of them.
 */
function managementSettings(resource: Resource, options: TemplateTableOptions): Json {
  const { type, property, count } = resource;
  const optional = <Value>(what: string, read: (owner: readonly string[]) => Value): Value | undefined =>
    options.isForCapacityModel
      ? undefined
      : unlessInvalid(
          () => read(type === "AWS::DynamoDB::GlobalTable" ? ["Replicas", replicaOf(resource, options)] : []),
          (error) => options.warn(error, `${what} is not applied: ${error.reason}`),
        );
  const member = (name: string): unknown => optional(name, (owner) => property(...owner, name));
  const tags = Array.from({ length: optional("Tags", (owner) => count(...owner, "Tags")) ?? 0 }, (_, position) =>
    optional("a tag", (owner) => property(...owner, "Tags", String(position))),
  );
  return {
    Tags: tags.length > 0 ? tags.filter(isJson) : (member("Tags") ?? []),
    DeletionProtectionEnabled: member("DeletionProtectionEnabled") ?? false,
    PointInTimeRecoverySpecification: {
      PointInTimeRecoveryEnabled: false,
      RecoveryPeriodInDays: defaultRecoveryDays,
      ...[member("PointInTimeRecoverySpecification")].find(isJson),
    },
  };
}

/** Returns the position of the replica in the cluster's region, or else of the first replica. */
function replicaOf({ property, count }: Resource, { region = defaultRegion }: TemplateTableOptions): string {
  const positions = Array.from({ length: count("Replicas") }, (_, position) => String(position));
  return positions.find((position) => property("Replicas", position, "Region") === region) ?? "0";
}

function simpleTableKey({ property }: Resource): Json {
  const AttributeName = property("PrimaryKey", "Name") ?? "id";
  const type = String(property("PrimaryKey", "Type") ?? "String");
  return {
    AttributeDefinitions: [{ AttributeName, AttributeType: attributeTypes[type] ?? type }],
    KeySchema: [{ AttributeName, KeyType: "HASH" }],
  };
}

/** Returns the capacity and the class of the replica in the cluster's region, or else of the first replica. */
function globalTableSettings(resource: Resource, options: TemplateTableOptions): Json {
  const [{ property }, { warn }] = [resource, options];
  const replica = (): string => replicaOf(resource, options);
  const optional = (read: () => Json): Json | undefined =>
    unlessInvalid(read, (error) => warn(error, `a replica's setting is not applied: ${error.reason}`));
  const isOnDemand = property("BillingMode") === "PAY_PER_REQUEST";
  return {
    ...optional(() => ({ TableClass: property("Replicas", replica(), "TableClass") })),
    ...(isOnDemand ? optional(() => onDemandLimits(resource, replica())) : provisionedCapacity(resource, replica())),
  };
}

function onDemandLimits({ property }: Resource, replica: string): Json {
  const [reads, writes] = ["ReadOnDemandThroughputSettings", "WriteOnDemandThroughputSettings"] as const;
  const replicaIndexes = [property("Replicas", replica, "GlobalSecondaryIndexes")].flat().filter(isJson);
  const limits = (...settings: readonly unknown[]): Json => Object.assign({}, ...settings.filter(isJson));
  return {
    OnDemandThroughput: limits(property("Replicas", replica, reads), property(writes)),
    GlobalSecondaryIndexes: [property("GlobalSecondaryIndexes")]
      .flat()
      .filter(isJson)
      .map((index) => {
        const indexReads = replicaIndexes.find(({ IndexName }) => IndexName === index["IndexName"])?.[reads];
        return { ...index, OnDemandThroughput: limits(indexReads, index[writes]) };
      }),
  };
}

function provisionedCapacity({ property }: Resource, replica: string): Json {
  const [reads, writes] = ["ReadProvisionedThroughputSettings", "WriteProvisionedThroughputSettings"] as const;
  const tableReads = property("Replicas", replica, reads);
  const replicaIndexes = [property("Replicas", replica, "GlobalSecondaryIndexes")].flat().filter(isJson);
  return {
    ProvisionedThroughput: initialThroughput(tableReads, property(writes)),
    GlobalSecondaryIndexes: [property("GlobalSecondaryIndexes")]
      .flat()
      .filter(isJson)
      .map((index) => {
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
