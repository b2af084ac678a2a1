// Saves and deletes items without overwriting a change that the editor has not shown.
//
// A condition cannot say that an item has no other attributes, so no conditional PutItem is safe. A save is instead one
// UpdateItem of the attributes that the user has changed, on the condition that they are as shown. An attribute that
// another client adds is then never touched. A read before it refuses the save for any difference, so that the user
// sees it. The requests use the legacy parameters, because an expression has room for only 150 comparisons.
import { isException, type Item, type Reader, type Table, type Writer } from "./dynamodb.ts";
import { attributeAt, differingNames, itemText } from "./plain-items.ts";
import { readAll } from "./read-items.ts";
import { keyOf, namesOf } from "./table-requests.ts";

/** The number of attributes that one request compares, and therefore that one save changes. */
export const comparedMax = 1_000;
const batchItemsMax = 25;

/** The stored item, which differs from the one that was shown. It is undefined if it has been deleted. */
export interface Conflict {
  readonly current: Item | undefined;
}

export interface Edit {
  /** The item that the user has seen, or undefined for a new one. */
  readonly shown: Item | undefined;
  readonly wanted: Item;
}

export async function readItem(database: Reader, table: Table, item: Item): Promise<Item | undefined> {
  const input = { TableName: table.TableName, Key: keyOf(table, item), ConsistentRead: true };
  return (await database.read("GetItem", input)).Item;
}

/** Saves an item, or returns a conflict. With another key it creates an item, and the one that was shown remains. */
export async function saveItem(database: Writer, table: Table, { shown, wanted }: Edit): Promise<Conflict | undefined> {
  const changed = differingNames(shown, wanted);
  if (shown === undefined || namesOf(table.KeySchema).some((name) => changed.includes(name))) {
    if (await createItem(database, table, wanted)) return undefined;
    throw new Error("An item with this key already exists.");
  }
  if (changed.length > comparedMax) {
    throw new Error(`One save can change up to ${comparedMax} attributes, and this one changes ${changed.length}.`);
  }
  const current = await readItem(database, table, shown);
  // This is also the case after a save whose response was lost.
  if (differingNames(current, wanted).length === 0) return undefined;
  if (differingNames(current, shown).length > 0) return { current };
  const updates = changed.map((name) => {
    const Value = attributeAt(wanted, name);
    return [name, Value === undefined ? { Action: "DELETE" } : { Action: "PUT", Value }] as const;
  });
  const input = { ...conditional(table, shown, changed), AttributeUpdates: Object.fromEntries(updates) };
  if ((await ifConditionHolds(database.write("UpdateItem", input))) !== undefined) return undefined;
  return { current: await readItem(database, table, shown) };
}

/**
 * Deletes an item, or returns a conflict. If an attribute is added between the read and the deletion, the response
 * reveals it, and the item is put back.
 */
export async function deleteItem(database: Writer, table: Table, shown: Item): Promise<Conflict | undefined> {
  const current = await readItem(database, table, shown);
  if (current === undefined) return undefined;
  if (differingNames(current, shown).length > 0) return { current };
  const input = { ...conditional(table, shown, []), ReturnValues: "ALL_OLD" };
  const deleted = (await ifConditionHolds(database.write("DeleteItem", input)))?.Attributes;
  if (deleted !== undefined) {
    if (differingNames(deleted, shown).length === 0) return undefined;
    await createItem(database, table, deleted).catch((error: Error) => {
      const cause = `The item changed while it was deleted, and could not be put back (${error.message})`;
      throw new Error(`${cause}. It was: ${itemText(deleted)}`);
    });
  }
  return { current: await readItem(database, table, shown) };
}

/** Applies the user's changes to the current item. Where both have changed an attribute, the user's value remains. */
export function mergeEdit({ shown, wanted }: Edit, current: Item): Item {
  const merged = new Map(Object.entries(current));
  for (const name of differingNames(shown, wanted)) {
    const value = attributeAt(wanted, name);
    if (value === undefined) merged.delete(name);
    else merged.set(name, value);
  }
  return Object.fromEntries(merged);
}

/** Deletes all items, and yields the number so far after each batch. `pause` waits before a throttled one is resent. */
export async function* deleteAll(database: Writer, table: Table, pause: () => Promise<void>): AsyncGenerator<number> {
  const { TableName } = table;
  const names = namesOf(table.KeySchema).map((name, at) => [`#n${at}`, name] as const);
  const input = {
    TableName,
    ConsistentRead: true,
    ProjectionExpression: names.map(([placeholder]) => placeholder).join(", "),
    ExpressionAttributeNames: Object.fromEntries(names),
  };
  let deleted = 0;
  for await (const keys of readAll(database, { operation: "Scan", input })) {
    const waiting: object[] = keys.map((Key) => ({ DeleteRequest: { Key } }));
    while (waiting.length > 0) {
      const batch = waiting.splice(0, batchItemsMax);
      const { UnprocessedItems = {} } = await database.write("BatchWriteItem", {
        RequestItems: { [TableName]: batch },
      });
      const unprocessed = Object.values(UnprocessedItems).flat();
      waiting.push(...unprocessed);
      yield (deleted += batch.length - unprocessed.length);
      if (unprocessed.length > 0) await pause();
    }
  }
}

/** Returns whether the item was created, which it is not if its key is in use. */
async function createItem(database: Writer, { TableName, KeySchema }: Table, item: Item): Promise<boolean> {
  const absent = {
    ConditionExpression: "attribute_not_exists(#k)",
    ExpressionAttributeNames: { "#k": namesOf(KeySchema)[0] },
  };
  return (await ifConditionHolds(database.write("PutItem", { TableName, Item: item, ...absent }))) !== undefined;
}

/** Returns the members of a write that expects the key, the `changed` attributes and as many others as fit. */
function conditional(table: Table, shown: Item, changed: readonly string[]): object {
  const keys = namesOf(table.KeySchema);
  const names = [...new Set([...keys, ...changed, ...Object.keys(shown)])].slice(0, keys.length + comparedMax);
  const expected = names.map((name) => {
    const Value = attributeAt(shown, name);
    return [name, Value === undefined ? { Exists: false } : { Value }] as const;
  });
  return { TableName: table.TableName, Key: keyOf(table, shown), Expected: Object.fromEntries(expected) };
}

async function ifConditionHolds<Output>(write: Promise<Output>): Promise<Output | undefined> {
  try {
    return await write;
  } catch (error) {
    if (isException(error, "ConditionalCheckFailedException")) return undefined;
    throw error;
  }
}
