// Splits a table into the settings that can change independently, in one form for a file's definition and for the
// table that exists. Equal settings have equal values, whatever the order of their members and whether
// --lenient-tables has corrected them. An absent setting has its default.
import { itemToJson, parseItem } from "@azimuth/model/attribute-json.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { canonical, digest, isJson, keyOf, type Item, type Json } from "../data/item.ts";
import { valueAt, type TableSetup } from "./table-setup.ts";

/**
 * Values by the name of their setting, such as "BillingMode". A setting of an index, a tag or an item is named like
 * "Index/byCustomer", "ProvisionedThroughput/byCustomer" or "Tag/team". The table's own capacity ends with the slash.
 */
export type Settings = Json;

export const indexMembers = ["GlobalSecondaryIndexes", "VectorIndexes"] as const;

const digestLength = 24;

export function declaredSettings(table: TableSetup): Settings {
  const timeToLive = table.requests.find(({ operation }) => operation === "UpdateTimeToLive")?.input;
  return settingsOf({
    ...creationOf(table),
    TimeToLive: valueAt(timeToLive, "TimeToLiveSpecification", "AttributeName"),
    RecoveryPeriodInDays: table.recoveryDays,
  });
}

/** Returns the input of the table's CreateTable. */
export function creationOf({ requests: [creation] }: TableSetup): Json {
  return isJson(creation?.input) ? creation.input : {};
}

/** Returns the initial items with their digests, by the name of their setting. Of two with one key, the last counts. */
export function declaredItems(table: TableSetup): ReadonlyMap<string, DeclaredItem> {
  const keyNames = listOf(creationOf(table)["KeySchema"]).map((key) => String(key["AttributeName"]));
  const items = table.requests.map(({ input }) => valueAt(input, "Item")).filter(isJson) as Item[];
  return new Map(
    items.map((item) => {
      const key = keyOf(item, keyNames);
      return [`Item/${itemDigest(key)}`, { item, key, digest: itemDigest(item) }];
    }),
  );
}

export interface DeclaredItem {
  readonly item: Item;
  readonly key: Item;
  readonly digest: string;
}

/** Returns the same digest for an item as a file spells it, and as a read returns it. */
export function itemDigest(item: Item): string {
  try {
    return digest(canonical(itemToJson(parseItem(item)) as Item), digestLength);
  } catch (error) {
    // PutItem reports an invalid item.
    if (error instanceof DynamoDbException) return digest(canonical(item), digestLength);
    throw error;
  }
}

/** `table` has the members of CreateTable, with the attribute of `TimeToLive` and the `RecoveryPeriodInDays`. */
export function settingsOf(table: Json): Settings {
  const typeByName = new Map(
    listOf(table["AttributeDefinitions"]).map(({ AttributeName, AttributeType }) => [AttributeName, AttributeType]),
  );
  const typed = (schema: unknown, role: string): readonly unknown[] =>
    listOf(schema)
      .toSorted((one, other) => Number(other[role] === "HASH") - Number(one[role] === "HASH"))
      .map((element) => [element["AttributeName"], element[role], typeByName.get(element["AttributeName"])]);
  const shapeOf = (index: Json): Json => ({
    keys: typed(index["KeySchema"], "KeyType"),
    projection: projectionOf(index["Projection"]),
    vector: [valueAt(index, "VectorAttribute", "AttributeName"), index["Dimensions"], index["DistanceFunction"]],
    search: typed(index["SearchSchema"], "SearchSchemaElementType").toSorted(),
  });
  const settings: Record<string, unknown> = {
    KeySchema: typed(table["KeySchema"], "KeyType"),
    LocalSecondaryIndexes: Object.fromEntries(
      listOf(table["LocalSecondaryIndexes"]).map((index) => [index["IndexName"], shapeOf(index)]),
    ),
    BillingMode: table["BillingMode"],
    ...capacityOf(table, "", table["BillingMode"]),
    StreamSpecification: valueAt(table, "StreamSpecification", "StreamEnabled")
      ? valueAt(table, "StreamSpecification", "StreamViewType")
      : undefined,
    TableClass: table["TableClass"],
    DeletionProtectionEnabled: table["DeletionProtectionEnabled"] || undefined,
    TimeToLive: table["TimeToLive"],
    PointInTimeRecovery: table["RecoveryPeriodInDays"],
  };
  for (const member of indexMembers) {
    for (const index of listOf(table[member])) {
      const name = String(index["IndexName"]);
      settings[`Index/${name}`] = { member, ...shapeOf(index) };
      if (member === "GlobalSecondaryIndexes") Object.assign(settings, capacityOf(index, name, table["BillingMode"]));
    }
  }
  for (const { Key, Value } of listOf(table["Tags"])) settings[`Tag/${String(Key)}`] = Value;
  // The record of a file is JSON, which has no undefined.
  return JSON.parse(JSON.stringify(settings)) as Settings;
}

function projectionOf(projection: unknown): unknown {
  const type = valueAt(projection, "ProjectionType") ?? "ALL";
  if (type !== "INCLUDE") return type;
  const names = new Set([valueAt(projection, "NonKeyAttributes") ?? []].flat());
  return names.size === 0 ? "KEYS_ONLY" : [...names].toSorted();
}

function capacityOf(owner: Json, name: string, mode: unknown): Settings {
  const units = (member: string, direction: string): unknown => valueAt(owner, member, direction);
  if (mode === "PROVISIONED") {
    const [ReadCapacityUnits, WriteCapacityUnits] = ["ReadCapacityUnits", "WriteCapacityUnits"].map(
      (direction) => units("ProvisionedThroughput", direction) || 1,
    );
    return { [`ProvisionedThroughput/${name}`]: { ReadCapacityUnits, WriteCapacityUnits } };
  }
  const [MaxReadRequestUnits, MaxWriteRequestUnits] = ["MaxReadRequestUnits", "MaxWriteRequestUnits"].map(
    (direction) => units("OnDemandThroughput", direction) ?? -1,
  );
  const isUnlimited = MaxReadRequestUnits === -1 && MaxWriteRequestUnits === -1;
  return isUnlimited ? {} : { [`OnDemandThroughput/${name}`]: { MaxReadRequestUnits, MaxWriteRequestUnits } };
}

/** Returns the names that follow "KIND/" in any of the settings. */
export function namesOf(kind: string, ...all: readonly Settings[]): readonly string[] {
  const names = all.flatMap((settings) => Object.keys(settings)).filter((name) => name.startsWith(`${kind}/`));
  return [...new Set(names)].map((name) => name.slice(kind.length + 1));
}

export function listOf(value: unknown): readonly Json[] {
  return [value].flat().filter(isJson);
}
