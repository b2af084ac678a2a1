// Reads the key schema of the table to export or import, and creates a table for `import --key`.
import { setTimeout as wait } from "node:timers/promises";
import type { KeyType } from "@azimuth/model/attribute-value.ts";
import type { KeyAttribute, KeySchema } from "@azimuth/model/table.ts";
import type { DocumentIndex } from "@azimuth/transfer/json/table-documents.ts";
import { CommandError } from "../command-error.ts";
import { RequestError, type Headers, type TableClient } from "./table-client.ts";
import type { KeyAttributeSpec } from "./transfer-input.ts";

interface Description {
  readonly Table: {
    readonly TableStatus: string;
    readonly KeySchema: readonly { readonly AttributeName: string; readonly KeyType: "HASH" | "RANGE" }[];
    readonly AttributeDefinitions: readonly { readonly AttributeName: string; readonly AttributeType: KeyType }[];
    readonly ItemCount?: number;
  };
}

/** The key schema of an existing table. */
export interface TableKeys extends KeySchema {
  /** The key attributes of the table and its indexes. */
  readonly attributes: readonly KeyAttribute[];
}

const pollMs = 200;

/** Returns undefined if there is no such table. */
export async function keyOfTable(client: TableClient, table: string): Promise<TableKeys | undefined> {
  let description: Description;
  try {
    description = await client.call<Description>("DescribeTable", { TableName: table });
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    if (error.type === "ResourceNotFoundException") return undefined;
    throw new CommandError(`${table}: ${error.message}`);
  }
  const { KeySchema: elements, AttributeDefinitions: definitions } = description.Table;
  const attributes = definitions.map(({ AttributeName: name, AttributeType: type }): KeyAttribute => ({ name, type }));
  const attribute = (role: string): KeyAttribute | undefined => {
    const name = elements.find(({ KeyType }) => KeyType === role)?.AttributeName;
    return attributes.find((one) => one.name === name);
  };
  return { partition: attribute("HASH") as KeyAttribute, sort: attribute("RANGE"), attributes };
}

/** Throws if --key differs from the existing table's key. */
export function checkSameKey(table: string, key: KeySchema, given: readonly KeyAttributeSpec[]): void {
  const own = [key.partition, key.sort].filter((attribute) => attribute !== undefined);
  const isSame =
    given.length === 0 ||
    (given.length === own.length &&
      given.every(
        ({ name, type = own.find((one) => one.name === name)?.type }, at) =>
          own[at]?.name === name && own[at].type === type,
      ));
  if (isSame) return;
  const shown = own.map(({ name, type }) => `${name}:${type}`).join(",");
  throw new CommandError(`${table} already exists, with the key ${shown}. Omit --key to add to it.`);
}

/** Resolves when the table is ACTIVE. */
export async function createTable(
  client: TableClient,
  table: string,
  { partition, sort }: KeySchema,
  { indexes, headers }: { readonly indexes: readonly DocumentIndex[]; readonly headers: Headers },
): Promise<void> {
  const key = { partition: [partition], sort: sort === undefined ? [] : [sort] };
  const used = [key, ...indexes].flatMap((each) => [...each.partition, ...each.sort]);
  // CreateTable rejects an attribute that stays in the list with two types.
  const attributes = [...new Map(used.map((each) => [`${each.type} ${each.name}`, each])).values()];
  const GlobalSecondaryIndexes = indexes.map((index) => ({
    IndexName: index.name,
    KeySchema: keySchemaOf(index),
    Projection: index.projection,
  }));
  const input = {
    TableName: table,
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: attributes.map(({ name, type }) => ({ AttributeName: name, AttributeType: type })),
    KeySchema: keySchemaOf(key),
    ...(indexes.length > 0 && { GlobalSecondaryIndexes }),
  };
  try {
    await client.call("CreateTable", input, undefined, headers);
  } catch (error) {
    // An earlier attempt whose response was lost may have created the table.
    if (!(error instanceof RequestError)) throw error;
    if (error.type !== "ResourceInUseException") throw new CommandError(`${table} cannot be created: ${error.message}`);
  }
  for (;;) {
    const { Table } = await client.call<Description>("DescribeTable", { TableName: table });
    if (Table.TableStatus === "ACTIVE") return;
    await wait(pollMs);
  }
}

function keySchemaOf({ partition, sort }: Pick<DocumentIndex, "partition" | "sort">): readonly object[] {
  return [
    ...partition.map(({ name }) => ({ AttributeName: name, KeyType: "HASH" })),
    ...sort.map(({ name }) => ({ AttributeName: name, KeyType: "RANGE" })),
  ];
}
