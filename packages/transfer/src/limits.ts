// The limits of the files that are imported (docs/reference/limits.md). Lengths are in characters unless stated.

/** Bytes of a row of CSV. The largest item has 400 KB. */
export const rowLengthMax = 4 * 1024 * 1024;
/** Four times as many as a sheet of Excel has. */
export const columnsReadMax = 65_536;
/** The header of a CSV file ends within this many characters from the beginning. */
export const headerEndMax = 512 * 1024;
/** The JSON or Ion of the largest item, with room for white space and escapes. */
export const itemTextLengthMax = 8 * 1024 * 1024;
/** An item has at most 32 levels, and DynamoDB JSON takes two brackets for each. */
export const bracketDepthMax = 100;
/** A batch-write request or a Workbench model is read whole. */
export const documentLengthMax = 64 * 1024 * 1024;

/** For a sentence: 4,194,304. */
export function figure(limit: number): string {
  return limit.toLocaleString("en");
}
