// The places of a table's partitions among all hashes, for the pictures of their ranges.

const tokenDigits = 16;
/** The share that is added to a partition with a part of a key, and the most that is added to all of them. */
const partShare = 0.08;
const partsShareMax = 1;

interface TokenRange {
  readonly firstToken: string;
  readonly lastToken: string;
}

/** Returns the place of a hash among all hashes, from 0 to 1. */
export function shareOf(token: string): number {
  return Number.parseInt(token.slice(0, tokenDigits), 16) / 2 ** 64;
}

/**
 * Adds to each partition the shares from 0 to 1 between which it is drawn. Those with a part of a key are widened,
 * because they may have only one hash. The partitions must be in key order.
 */
export function withShares<Range extends TokenRange>(
  partitions: readonly Range[],
): (Range & { readonly first: number; readonly last: number })[] {
  const hasPart = (range: Range) => (range.firstToken + range.lastToken).length > 2 * tokenDigits;
  const parts = partitions.filter(hasPart).length;
  const extra = Math.min(partShare, partsShareMax / parts);
  let widened = 0;
  const place = (token: string) => (shareOf(token) + widened * extra) / (1 + parts * extra);
  return partitions.map((partition) => {
    const first = place(partition.firstToken);
    if (hasPart(partition)) widened++;
    return { ...partition, first, last: place(partition.lastToken) };
  });
}

/** Returns a partition's part of a split key, and why it cannot split, as further lines of a tooltip. */
export function splitLines(partition: {
  readonly keyRange?: string | undefined;
  readonly cannotSplit?: string | undefined;
}): string {
  const { keyRange, cannotSplit } = partition;
  return `${keyRange ? `\n${keyRange}` : ""}${cannotSplit ? `\nIt cannot split because ${cannotSplit}.` : ""}`;
}
