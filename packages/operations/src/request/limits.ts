// The limits of the API's operations, on items and on tables. Sources: "Service, account, and table quotas" of the
// developer guide, and the API's model.

/** Bytes read (before filters) after which a page of Query or Scan ends. */
export const pageBytesMax = 1024 * 1024;

export const batchGetKeysMax = 100;
export const batchWriteRequestsMax = 25;
/** Azimuth's own limit for the batches of `azimuth import`. The request log keeps the keys of no larger request. */
export const importRequestsMax = 100;

export function writeRequestsMax({ importId }: { readonly importId?: string | undefined }): number {
  return importId === undefined ? batchWriteRequestsMax : importRequestsMax;
}
export const batchBytesMax = 16 * 1024 * 1024;

export const scanSegmentsMax = 1_000_000;

export const tableNameLengthMin = 3;
export const tableNameLengthMax = 255;
export const tableArnLengthMax = 1024;

export const attributesToGetMax = 255;
export const listTablesMax = 100;
export const listBackupsMax = 100;
export const listInsightsMax = 100;
/** The maximum page size of ListExports and ListImports. */
export const listExportsMax = 25;
export const streamArnLengthMin = 37;

export const tagsPerTableMax = 50;
export const tagKeyLengthMax = 128;
export const tagValueLengthMax = 256;

export const localIndexesMax = 5;
/** The maximum number of partition key attributes, and of sort key attributes, in a global index. */
export const indexKeyAttributesMax = 4;
/** The maximum number of NonKeyAttributes in one index with an INCLUDE projection. */
export const nonKeyAttributesMax = 20;

/** Limits on the bucket and object names of exports and imports. */
export const bucketNameMax = 255;
export const bucketNamePattern = "[a-z0-9A-Z]+[\\.\\-\\w]*[a-z0-9A-Z]+";
/** A linear-time equivalent of DynamoDB's pattern, which takes cubic time if a name ends in an invalid character. */
export const linearBucketNamePattern = "[a-z0-9A-Z][\\.\\-\\w]*[a-z0-9A-Z]";
export const ownerPattern = "[0-9]{12}";
export const keyPrefixMax = 1024;
export const clientTokenPattern = "[^\\$]+";

export const transactItemsMax = 100;
export const clientTokenLengthMax = 36;
export const batchStatementsMax = 25;
export const statementLengthMax = 8192;
export const nextTokenLengthMax = 32_768;
/** The maximum name length of an attribute that an index projects by name or uses as its vector. */
export const indexedNameLengthMax = 255;
