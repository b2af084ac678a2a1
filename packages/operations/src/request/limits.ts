// The limits of the API's operations, on items and on tables. Sources: "Service, account, and table quotas" of the
// developer guide, and the API's model.

/** Bytes read (before filters) after which a page of Query or Scan ends. */
export const pageBytesMax = 1024 * 1024;

export const batchGetKeysMax = 100;
export const batchWriteRequestsMax = 25;
export const batchBytesMax = 16 * 1024 * 1024;

export const scanSegmentsMax = 1_000_000;

export const tableNameLengthMin = 3;
export const tableNameLengthMax = 255;
export const tableArnLengthMax = 1024;

export const attributesToGetMax = 255;
export const listTablesMax = 100;
export const listBackupsMax = 100;
export const listInsightsMax = 100;
/** Of exports, and of imports. */
export const listExportsMax = 25;
export const streamArnLengthMin = 37;

export const tagsPerTableMax = 50;
export const tagKeyLengthMax = 128;
export const tagValueLengthMax = 256;

/** Default quotas of provisioned units. */
export const tableUnitsMax = 40_000;
export const accountUnitsMax = 80_000;

export const localIndexesMax = 5;
/** Partition key attributes, and sort key attributes, of a global index. */
export const indexKeyAttributesMax = 4;
/** Of one index that projects by INCLUDE. */
export const nonKeyAttributesMax = 20;

/** Of the buckets and objects that exports and imports name. */
export const bucketNameMax = 255;
export const bucketNamePattern = "[a-z0-9A-Z]+[\\.\\-\\w]*[a-z0-9A-Z]+";
/** Matches the same names. The service's own pattern takes cubic time for a name that ends in a wrong character. */
export const linearBucketNamePattern = "[a-z0-9A-Z][\\.\\-\\w]*[a-z0-9A-Z]";
export const ownerPattern = "[0-9]{12}";
export const keyPrefixMax = 1024;
export const clientTokenPattern = "[^\\$]+";

export const transactItemsMax = 100;
export const clientTokenLengthMax = 36;
export const batchStatementsMax = 25;
export const statementLengthMax = 8192;
export const nextTokenLengthMax = 32_768;
/** Of an attribute that an index projects by name, or has as its vector. */
export const indexedNameLengthMax = 255;
