// Finds the last sentence that a process wrote before it ended, which tells people why it did. Log lines (JSON) and
// the frames of a stack trace are skipped; the error above them counts.

/** Long enough for a stack trace under the sentence. */
export const lastWordsBytesMax = 16 * 1024;
const lengthMax = 500;

/** `text` is the end of its output; null when there is no such line in it. */
export function lastWordsIn(text: string): string | null {
  const isSentence = (line: string): boolean => /^[^\s{}^]/.test(line) && !/^Node\.js v\d/.test(line);
  const line = text.split(/\r?\n/).findLast(isSentence)?.trimEnd();
  return line === undefined ? null : line.slice(0, lengthMax);
}
