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

/** Returns a copy of a fault with "…" for each key, to describe it to those who may not see keys. */
export function withKeysHidden<Fault extends object>(fault: Fault): Fault {
  const { key, keyPrefix, sortKey }: KeyFilter = fault;
  return {
    ...fault,
    ...(key !== undefined && { key: "…" }),
    ...(sortKey !== undefined && { sortKey: "…" }),
    // The description of a prefix already ends with "…".
    ...(keyPrefix !== undefined && { keyPrefix: "" }),
  };
}

export function matchesKey(filter: KeyFilter, { partition, sort }: KeyTexts): boolean {
  const { key = partition, keyPrefix = "", sortKey = sort } = filter;
  return partition === key && partition.startsWith(keyPrefix) && sort === sortKey;
}

/** `text` is a key in DynamoDB's JSON. `names` are those of its table's partition key and sort key. */
export function matchesKeyText(filter: KeyFilter, text: string, names: readonly (string | undefined)[]): boolean {
  const key = JSON.parse(text) as Readonly<Record<string, Readonly<Record<string, string>>>>;
  const [partition, sort] = names.map((name = "") => Object.values(key[name] ?? {})[0]);
  return partition !== undefined && matchesKey(filter, { partition, sort });
}

/** Returns whether a fault affects the same keys again and again, and spares the others. */
export function selectsKeys(fault: KeyFilter & { readonly kind: string; readonly shareOf?: string }): boolean {
  return namesKeys(fault) || fault.shareOf === "keys";
}
