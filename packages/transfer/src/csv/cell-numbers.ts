// Parses numbers as spreadsheets write them: with a decimal point or a decimal comma, and optionally with thousands
// separators. Cells that only look like numbers stay text: 007, 1e5, +49151, 00:15, 1.2.3, and whole numbers with more
// digits than a spreadsheet keeps, which are usually identifiers.
export type DecimalMark = "." | ",";

export interface Cell {
  readonly row: number;
  readonly text: string;
}

export interface CellNumber {
  /** The number with a decimal point and no separators: -1234.5 */
  readonly plain: string;
  /** Whether the cell has thousands separators. */
  readonly isGrouped: boolean;
  /** Whether the digits are grouped by ordinary spaces, as telephone numbers also are. */
  readonly isSpaced: boolean;
  /** Digits after the decimal mark. */
  readonly decimals: number;
}

/** The number of significant digits that a spreadsheet preserves. */
const sheetDigitsMax = 15;
/** The number of digits that DynamoDB stores. A program writes a float with up to 17, as in 0.30000000000000004. */
const storedDigitsMax = 38;

const patterns: Readonly<Record<DecimalMark, RegExp>> = { ".": pattern(",", "\\."), ",": pattern(".", ",") };

function pattern(group: string, decimal: string): RegExp {
  const grouped = `[1-9]\\d{0,2}(?<between>[${group}'’ \\u00a0\\u202f])\\d{3}(?:\\k<between>\\d{3})*`;
  // Swedish, Finnish and Norwegian sheets have the typographic minus sign.
  return new RegExp(`^([-−]?)(?:(0|[1-9]\\d*)|(${grouped}))(?:${decimal}(\\d+))?$`);
}

export function readCellNumber(cell: string, mark: DecimalMark): CellNumber | undefined {
  const match = patterns[mark].exec(cell);
  if (match === null) return readSmallNumber(cell, mark);
  const [, minus = "", simple, grouped, separator, decimals = ""] = match;
  const whole = simple ?? (grouped as string).replaceAll(/\D/g, "");
  const digits = whole + decimals;
  const isFloat = mark === "." && simple !== undefined && decimals !== "";
  if (digits.length > (isFloat ? storedDigitsMax : sheetDigitsMax)) return undefined;
  if (minus !== "" && !isFloat && /^0*$/.test(digits)) return undefined;
  return {
    plain: `${minus && "-"}${whole}${decimals === "" ? "" : `.${decimals}`}`,
    isGrouped: grouped !== undefined,
    isSpaced: separator === " ",
    decimals: decimals.length,
  };
}

/** Reads a fraction as programs write it: 7.5e-05 or 1e-07. A cell such as 3E-12 may be the name of a room. */
function readSmallNumber(cell: string, mark: DecimalMark): CellNumber | undefined {
  const [, minus, first, ownMark = mark, rest = "", exponent] =
    /^(-?)([1-9])(?:([.,])(\d{1,30})[eE]|e)-(0?[1-9]|[1-9]\d)$/.exec(cell) ?? [];
  if (exponent === undefined || ownMark !== mark) return undefined;
  const decimals = `${"0".repeat(Number(exponent) - 1)}${first}${rest}`;
  return { plain: `${minus}0.${decimals}`, isGrouped: false, isSpaced: false, decimals: decimals.length };
}

/** Detects scientific notation such as 4.9E+10, in which a spreadsheet may have lost digits. */
export function isShortened(cell: string): boolean {
  return /^-?\d([.,]\d+)?E[+-]\d+$/i.test(cell);
}
