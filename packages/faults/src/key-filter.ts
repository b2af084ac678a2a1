// Decides whether an item's key matches the key filters of a `responses` fault. The router selects requests with it,
// and the analysis of a chaos test uses it to count the requests that the fault affected.

export interface KeyFilter {
  readonly key?: string;
  readonly keyPrefix?: string;
  readonly sortKey?: string;
}

/** The values of a key as text: a string as it is, a number in digits, binary in base64. */
export interface KeyTexts {
  readonly partition: string;
  readonly sort: string | undefined;
}

/** Returns whether any of the key filters is set. */
export function namesKeys({ key, keyPrefix, sortKey }: KeyFilter): boolean {
  return (key ?? keyPrefix ?? sortKey) !== undefined;
}

export function matchesKey(filter: KeyFilter, { partition, sort }: KeyTexts): boolean {
  const { key = partition, keyPrefix = "", sortKey = sort } = filter;
  return partition === key && partition.startsWith(keyPrefix) && sort === sortKey;
}
