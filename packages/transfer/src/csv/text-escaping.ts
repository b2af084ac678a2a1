// Escapes text in CSV cells. A spreadsheet executes text that begins like a formula, and an empty string looks like a
// missing value, so both get a leading apostrophe, which is removed when an export is read. A text's own leading
// apostrophe is preserved. Surrounding spaces may be read as padding, so a text that has them is written as DynamoDB
// JSON.
import { typedMember, typedText } from "../json/plain-json.ts";

const needsApostrophe = new RegExp(`^'*(?:[=+\\-@＝＋－＠]|$|\\{"\\${typedMember}")`);

/** Returns whether a cell is DynamoDB JSON with the marker {"$dynamodb": …}, and so states its own type. */
export function isMarkedCell(cell: string): boolean {
  return cell.startsWith(`{"${typedMember}"`);
}

/** Returns whether a cell begins with an escaping apostrophe. */
export function isGuarded(cell: string): boolean {
  return cell.startsWith("'") && needsApostrophe.test(cell.slice(1));
}

export function cellOfText(text: string): string {
  if (text !== text.trim()) return typedText({ type: "S", value: text });
  return needsApostrophe.test(text) ? `'${text}` : text;
}

export function textOfCell(cell: string): string {
  return isGuarded(cell) ? cell.slice(1) : cell;
}
