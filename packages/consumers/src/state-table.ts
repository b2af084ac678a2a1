// The interface to a system table in which workers store their shared state: who reads which shard, and its checkpoint.
// It needs only conditional writes and strongly consistent reads.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

/** The non-key attributes, in the API's JSON. */
export type Attributes = Readonly<Record<string, { readonly S: string } | { readonly N: string }>>;

export interface StateTable {
  /** Replaces the item with partition key `of` and sort key `at`. `condition` has the condition's request members. */
  put(of: string, at: string, attributes: Attributes, condition?: object): Promise<void>;
  delete(of: string, at: string): Promise<void>;
  /** Returns all items with one partition key, in sort key order, with a strongly consistent read. */
  read(of: string): Promise<readonly Attributes[]>;
}

/** Returns whether the write's condition was true. Rethrows any other error. */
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
