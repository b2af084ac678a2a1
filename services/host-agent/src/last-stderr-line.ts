// Finds the last error line that a process wrote before it exited, which usually gives the reason. Log lines (JSON) and
// the frames of a stack trace are skipped.

/** The amount of output that is searched. It is enough for a stack trace below the error line. */
export const outputTailBytesMax = 16 * 1024;
const lengthMax = 500;

/** Returns the last error line in the tail of a process's output, or null if there is none. */
export function lastErrorLineIn(text: string): string | null {
  const isErrorLine = (line: string): boolean => /^[^\s{}^]/.test(line) && !/^Node\.js v\d/.test(line);
  const line = text.split(/\r?\n/).findLast(isErrorLine)?.trimEnd();
  return line === undefined ? null : line.slice(0, lengthMax);
}
