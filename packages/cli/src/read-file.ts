// Reads a text file for a command, within its limit, and explains a failure in one sentence.
import { readInputFile } from "@azimuth/foundation/real-input-file.ts";
import { encodingOf } from "@azimuth/transfer/decode-text.ts";
import { CommandError } from "./command-error.ts";

/** Reads UTF-8, or the UTF-16 that Windows PowerShell writes. `shown` names the file. Throws a CommandError. */
export function readTextFile(path: string, shown: string, bytesMax: number): string {
  try {
    const bytes = readInputFile(path, bytesMax);
    return new TextDecoder(encodingOf(bytes)).decode(bytes);
  } catch (error) {
    throw unreadable(shown, error);
  }
}

export function unreadable(shown: string, error: unknown): CommandError {
  const { code, message } = error as NodeJS.ErrnoException;
  return new CommandError(code === "ENOENT" ? `There is no file ${shown}.` : `${shown} cannot be read: ${message}.`);
}
