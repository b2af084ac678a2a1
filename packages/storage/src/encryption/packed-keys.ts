// Keys that lie in one piece of memory. The ciphers take them so, because a view of each key would cost as much as
// encrypting it.
export interface PackedKeys {
  readonly memory: Uint8Array;
  /** Where each key begins, and where it ends. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

export function packKeys(keys: readonly Uint8Array[]): PackedKeys {
  let end = 0;
  const starts = keys.map(({ length }) => (end += length) - length);
  return { memory: Buffer.concat(keys, end), starts, ends: keys.map(({ length }, at) => starts[at]! + length) };
}
