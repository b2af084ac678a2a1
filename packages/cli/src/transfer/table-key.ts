// Finds the key of the table that is exported or imported into, and makes the table where --key says how.
import { setTimeout as wait } from "node:timers/promises";
import type { KeyType } from "@azimuth/model/attribute-value.ts";
import type { KeyAttribute, KeySchema } from "@azimuth/model/table.ts";
import { CommandError } from "../command-error.ts";
import { Refusal, type TableClient } from "./table-client.ts";
import type { KeyAttributeSpec } from "./transfer-input.ts";

interface Description {
  readonly Table: {
    readonly TableStatus: string;
    readonly KeySchema: readonly { readonly AttributeName: string; readonly KeyType: "HASH" | "RANGE" }[];
    readonly AttributeDefinitions: readonly { readonly AttributeName: string; readonly AttributeType: KeyType }[];
    readonly ItemCount?: number;
  };
}

/** The key of a table that is there. */
export interface TableKeys extends KeySchema {
  /** Key attributes of the table and its indexes. */
  readonly attributes: readonly KeyAttribute[];
}

const pollMs = 200;

/** Undefined when there is no such table. */
export async function keyOfTable(client: TableClient, table: string): Promise<TableKeys | undefined> {
  let description: Description;
  try {
    description = await client.call<Description>("DescribeTable", { TableName: table });
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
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

/** Throws when the table is there and its key is not what the person takes it for. */
export function refuseOtherKey(table: string, key: KeySchema, wished: readonly KeyAttributeSpec[]): void {
  const own = [key.partition, key.sort].filter((attribute) => attribute !== undefined);
  const isSame = wished.length === 0 || (wished.length === own.length &&
    wished.every(({ name, type = own.find((one) => one.name === name)?.type }, at) =>
      own[at]?.name === name && own[at].type === type));
  if (isSame) return;
  const shown = own.map(({ name, type }) => `${name}:${type}`).join(",");
  throw new CommandError(`${table} is there already, with the key ${shown}. Leave --key out to add to it.`);
}

/** Resolves when the table takes items. */
export async function makeTable(client: TableClient, table: string, { partition, sort }: KeySchema): Promise<void> {
  const attributes = sort === undefined ? [partition] : [partition, sort];
  try {
    await client.call("CreateTable", {
      TableName: table, BillingMode: "PAY_PER_REQUEST",
      AttributeDefinitions: attributes.map(({ name, type }) => ({ AttributeName: name, AttributeType: type })),
      KeySchema: attributes.map(({ name }, at) => ({ AttributeName: name, KeyType: at === 0 ? "HASH" : "RANGE" })),
    });
  } catch (error) {
    // An attempt without an answer may have made it.
    if (!(error instanceof Refusal)) throw error;
    if (error.type !== "ResourceInUseException") throw new CommandError(`${table} cannot be made: ${error.message}`);
  }
  for (;;) {
    const { Table } = await client.call<Description>("DescribeTable", { TableName: table });
    if (Table.TableStatus === "ACTIVE") return;
    await wait(pollMs);
  }
}
