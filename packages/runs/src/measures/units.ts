// The units of measures, and how reports write their values.

export type Unit = "percent" | "ms" | "bytes" | "number" | "dollars";

/** The multiples of each unit, largest first, with the value from which each is used. */
const multiples: Readonly<Record<Unit, readonly (readonly [from: number, size: number, suffix: string])[]>> = {
  percent: [[0, 1, "%"]],
  number: [[0, 1, ""]],
  dollars: [[0, 1, " USD"]],
  ms: [[7_200_000, 3_600_000, " h"], [180_000, 60_000, " min"], [1_000, 1_000, " s"], [0, 1, " ms"]],
  bytes: [
    [2 ** 40, 2 ** 40, " TB"], [2 ** 30, 2 ** 30, " GB"], [2 ** 20, 2 ** 20, " MB"],
    [1_024, 1_024, " KB"], [0, 1, " B"],
  ],
};

export function multipleOf(unit: Unit, value: number): { readonly size: number; readonly suffix: string } {
  const [, size = 1, suffix = ""] = multiples[unit].find(([from]) => value >= from) ?? [];
  return { size, suffix };
}

/** Rounds to three digits, but never up to 100%. */
export function valueText(unit: Unit, value: number): string {
  if (unit === "percent" && value > 99 && value < 100) return `${Math.floor(value * 100) / 100}%`;
  if (unit === "dollars" && value < 100) return `${value.toFixed(2)} USD`;
  const { size, suffix } = multipleOf(unit, value);
  const scaled = value / size;
  return `${scaled >= 100 ? Math.round(scaled) : Number(scaled.toPrecision(3))}${suffix}`;
}
