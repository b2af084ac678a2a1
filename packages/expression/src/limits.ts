// Every limit on expressions that this package enforces. The first group is DynamoDB's ("Service, account,
// and table quotas": expression parameters); the second is ours.

export const expressionBytesMax = 4096;
export const operatorsMax = 300;
export const inOperandsMax = 100;
/** Elements of a document path, the top-level attribute included. */
export const pathElementsMax = 32;
export const listIndexMax = 2_147_483_647;
/** Bytes of a placeholder, its # or : included. */
export const placeholderBytesMax = 255;
/** All of ExpressionAttributeValues, measured like an item. */
export const expressionValuesBytesMax = 2 * 1024 * 1024;

/** Of a text that the router makes of older parameters, which have none of the limits above: some 2,000 attributes. */
export const translatedBytesMax = 32_768;
/** Longer texts are compiled each time, so that the caches stay small. */
export const cachedLengthMax = 8192;
/** Compiled expressions kept per kind and process; the least recently used goes first. */
export const compiledExpressionsMax = 1024;
