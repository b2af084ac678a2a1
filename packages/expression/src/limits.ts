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
/** The maximum total size of ExpressionAttributeValues, measured like an item. */
export const expressionValuesBytesMax = 2 * 1024 * 1024;

/**
 * The maximum size of an expression generated from legacy parameters (about 2,000 attributes). The limits above do not
 * apply to it.
 */
export const translatedBytesMax = 32_768;
/** Longer texts are compiled each time, so that the caches stay small. */
export const cachedLengthMax = 8192;
/** The number of compiled expressions cached per kind and process. The least recently used are evicted first. */
export const compiledExpressionsMax = 1024;
