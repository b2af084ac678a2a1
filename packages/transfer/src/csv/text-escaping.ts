// Escapes text in CSV cells. A spreadsheet executes text that begins like a formula, and an empty string looks like a
// missing value, so both get a leading apostrophe, which is removed when the file is read. A text's own leading
// apostrophe is preserved. Surrounding spaces are trimmed on reading, so a text that has them is written as DynamoDB
// JSON.
import { typedMember, typedText } from "../json/plain-json.ts";

const needsGuard = new RegExp(`^'*(?:[=+\\-@＝＋－＠]|$|\\{"\\${typedMember}")`);

export function isMarkedCell(cell: string): boolean {
  return cell.startsWith(`{"${typedMember}"`);
}

export function isGuarded(cell: string): boolean {
  return cell.startsWith("'") && needsGuard.test(cell.slice(1));
}

export function cellOfText(text: string): string {
  if (text !== text.trim()) return typedText({ type: "S", value: text });
  return needsGuard.test(text) ? `'${text}` : text;
}

export function textOfCell(cell: string): string {
  return isGuarded(cell) ? cell.slice(1) : cell;
}
