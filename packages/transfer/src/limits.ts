// The limits of the files that are imported (docs/reference/limits.md). Lengths are in characters unless stated.

/** The maximum bytes in a CSV row. The largest item has 400 KB. */
export const rowLengthMax = 4 * 1024 * 1024;
/** The maximum number of columns: four times as many as an Excel sheet has. */
export const columnsReadMax = 65_536;
/** The header of a CSV file ends within this many characters from the beginning. */
export const headerEndMax = 512 * 1024;
/** The number of distinct values in a column with which its other numbers are compared. */
export const comparedValuesMax = 10_000;
/** The number of such values in all columns together. */
export const comparedValuesInFileMax = 200_000;
/** The maximum length of one item's JSON or Ion, which allows for white space and escapes. */
export const itemTextLengthMax = 8 * 1024 * 1024;
/** An item has at most 32 levels, and DynamoDB JSON takes two brackets for each. */
export const bracketDepthMax = 100;
/** A batch-write request or a Workbench model is read whole. */
export const documentLengthMax = 64 * 1024 * 1024;

/** Formats a limit for a message: 4,194,304. */
export function figure(limit: number): string {
  return limit.toLocaleString("en");
}
