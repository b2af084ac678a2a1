// Builds the DynamoDB requests for an opened table from the user's selection. Nothing here changes the page.

/** @typedef {import("./plain-items.js").Item} Item */
/** @typedef {{ AttributeName: string, KeyType: "HASH" | "RANGE" }[]} KeySchema */
/**
 * @typedef {{ IndexName: string, KeySchema: KeySchema, Projection: { ProjectionType: string }, IndexStatus?: string,
 *   ItemCount?: number }} Index
 * @typedef {{ TableName: string, KeySchema: KeySchema, TableStatus: string, TableArn?: string,
 *   AttributeDefinitions: { AttributeName: string, AttributeType: string }[],
 *   GlobalSecondaryIndexes?: Index[], LocalSecondaryIndexes?: Index[] }} Table
 * @typedef {{ index: string, partition: string, operator: string, sort: string, sortTo: string }} Choice
 */

export const pageItems = 25;
export const operators = {
  "=": "is",
  begins_with: "begins with",
  "<": "is before",
  ">": "is after",
  BETWEEN: "is from … to …",
};

/**
 * Returns the key schema of the table or of one of its indexes.
 * @param {Table} table @param {string} index @returns {KeySchema}
 */
export function keysOf(table, index) {
  return indexesOf(table).find(({ IndexName }) => IndexName === index)?.KeySchema ?? table.KeySchema;
}

/** @param {Table} table */
export function indexesOf({ GlobalSecondaryIndexes: global = [], LocalSecondaryIndexes: local = [] }) {
  return [
    ...global.map((index) => ({ ...index, isGlobal: true })),
    ...local.map((index) => ({ ...index, isGlobal: false })),
  ];
}

/**
 * Builds the request for one page: a Scan, or a Query if a key is given.
 * @param {Table} table @param {Choice} choice @param {Item | null} after
 * @returns {{ operation: string, input: Record<string, any> }}
 */
export function readRequest(table, choice, after) {
  const index = indexesOf(table).find(({ IndexName }) => IndexName === choice.index);
  const input = {
    TableName: table.TableName,
    Limit: pageItems,
    ...(index === undefined ? {} : { IndexName: index.IndexName }),
    // Global indexes have no consistent reads.
    ...(index?.isGlobal ? {} : { ConsistentRead: true }),
    ...(after === null ? {} : { ExclusiveStartKey: after }),
  };
  const keys = keysOf(table, choice.index);
  const partition = keys.find(({ KeyType }) => KeyType === "HASH").AttributeName;
  const sort = keys.find(({ KeyType }) => KeyType === "RANGE")?.AttributeName;
  const hasSort = sort !== undefined && choice.sort !== "";
  if (choice.partition === "" && hasSort) throw new Error(`A condition on ${sort} needs a value for ${partition}.`);
  if (choice.partition === "") return { operation: "Scan", input };
  return {
    operation: "Query",
    input: {
      ...input,
      KeyConditionExpression: `#p = :p${hasSort ? ` AND ${sortCondition(choice.operator)}` : ""}`,
      ExpressionAttributeNames: { "#p": partition, ...(hasSort ? { "#s": sort } : {}) },
      ExpressionAttributeValues: {
        ":p": typed(table, partition, choice.partition),
        ...(hasSort ? { ":s": typed(table, sort, choice.sort) } : {}),
        ...(hasSort && choice.operator === "BETWEEN" ? { ":t": typed(table, sort, choice.sortTo) } : {}),
      },
    },
  };
}

/** @param {string} operator */
function sortCondition(operator) {
  if (operator === "begins_with") return "begins_with(#s, :s)";
  return operator === "BETWEEN" ? "#s BETWEEN :s AND :t" : `#s ${operator} :s`;
}

/** @param {Table} table @param {string} name @param {string} text */
function typed({ AttributeDefinitions }, name, text) {
  const type = AttributeDefinitions.find(({ AttributeName }) => AttributeName === name)?.AttributeType ?? "S";
  return { [type]: text };
}

/** @param {Table} table @param {Item} item @returns {Item} */
export function keyOf({ KeySchema }, item) {
  return Object.fromEntries(KeySchema.map(({ AttributeName }) => [AttributeName, item[AttributeName]]));
}

/**
 * Builds a conditional PutItem. It replaces `before` only if that is unchanged, and creates an item with a new key only
 * if none exists.
 * @param {Table} table @param {Item} item @param {Item | null} before
 * @returns {{ operation: string, input: Record<string, any> }}
 */
export function saveRequest(table, item, before) {
  const put = (/** @type {object} */ condition) => ({
    operation: "PutItem",
    input: { TableName: table.TableName, Item: item, ...condition },
  });
  const absent = "attribute_not_exists(#k)";
  const keyName = { "#k": table.KeySchema[0].AttributeName };
  if (before === null) return put({ ConditionExpression: absent, ExpressionAttributeNames: keyName });

  const oldKey = keyOf(table, before);
  const others = Object.entries(before).filter(([name]) => !Object.hasOwn(oldKey, name));
  const known = [...Object.entries(oldKey), ...others].slice(0, comparedMax);
  const unchanged = {
    ConditionExpression: known.map((_, at) => `#a${at} = :a${at}`).join(" AND "),
    ExpressionAttributeNames: Object.fromEntries(known.map(([name], at) => [`#a${at}`, name])),
    ExpressionAttributeValues: Object.fromEntries(known.map(([, value], at) => [`:a${at}`, value])),
  };
  if (JSON.stringify(keyOf(table, item)) === JSON.stringify(oldKey)) return put(unchanged);

  // A key with another spelling, such as 1.0 for 1, still names the old item, so it may satisfy either condition.
  return put({
    ...unchanged,
    ConditionExpression: `${absent} OR ${unchanged.ConditionExpression}`,
    ExpressionAttributeNames: { ...keyName, ...unchanged.ExpressionAttributeNames },
  });
}

/** The number of attributes compared in a condition, because an expression is limited to 4 KB. */
const comparedMax = 100;
