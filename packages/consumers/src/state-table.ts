// The interface to a table of the cluster's own, in which workers keep what they have to agree on: who reads which
// shard, and how far. It needs conditional writes and strong reads, nothing else.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

/** Attributes besides the keys, as JSON of the API. */
export type Attributes = Readonly<Record<string, { readonly S: string } | { readonly N: string }>>;

export interface StateTable {
  /** Replaces the item `of`, `at`. `condition` has ConditionExpression and what belongs to it. */
  put(of: string, at: string, attributes: Attributes, condition?: object): Promise<void>;
  delete(of: string, at: string): Promise<void>;
  /** All items of one partition key, in the order of their sort keys, as they are now. */
  read(of: string): Promise<readonly Attributes[]>;
}

/** Whether the condition of the write held; throws what else keeps it from being done. */
export async function conditionPassed(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (error instanceof DynamoDbException && error.type === "ConditionalCheckFailedException") return false;
    throw error;
  }
}

export function textOf(item: Attributes, name: string): string {
  const value = item[name];
  return value !== undefined && "S" in value ? value.S : "";
}

export function numberOf(item: Attributes, name: string): number {
  const value = item[name];
  return value !== undefined && "N" in value ? Number(value.N) : 0;
}
