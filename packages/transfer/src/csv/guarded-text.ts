// Text in the cells of a CSV file. A spreadsheet runs a text that begins like a formula, and an empty text looks like
// no text at all, so these get an apostrophe in front, which is taken away again when the file is read. A text that
// has an apostrophe of its own there keeps it. Spaces around a text are taken for untidiness; where they belong to it,
// the text is written as DynamoDB writes it.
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
