// Warns about cells that mean more to a person than to the import: amounts, dates and the label of a total. The import
// keeps them as written, because a guess could change data, and reports that.
import { shown } from "../file-problem.ts";
import type { Cell } from "./cell-numbers.ts";

/** $12, -€3,50, 12 €, 15% */
const amount = /^-?\p{Sc}\s?-?\d[\d.,]*$|^-?\d[\d.,]*\s?[\p{Sc}%]$/u;
/** 31.01.2024, 1/31/2024, 2024/01/31, 31 Jan 2024, Jan 31, 2024; a time may follow. */
const localDate = /^(\d\d?[./-]\d\d?[./-]\d{4}|\d+\/\d\d?\/\d\d?|(\d\d?\.?[ -]\p{L}+[ -]|\p{L}+ \d\d?, )\d{4})( \d|$)/u;
const sumLabel = /^((grand )?totals?|sum|summe|gesamt):?$/i;

/** Returns warnings about a text column. The cell is the first one that made the column text. */
export function notesOnText(column: string, { row, text }: Cell): readonly string[] {
  const example = `such as ${shown(text)} in row ${row}`;
  if (amount.test(text)) return [`${shown(column)} is text, because its numbers have a unit, ${example}`];
  return localDate.test(text) ? [`${shown(column)} has dates, ${example}, which stay text as they are written`] : [];
}

/** Returns a warning if the last row looks like a total. The cell is that row's partition key. */
export function notesOnLastRow({ row, text }: Cell): readonly string[] {
  return sumLabel.test(text) ? [`Row ${row}, ${shown(text)}, looks like a sum, and becomes an item, too`] : [];
}
