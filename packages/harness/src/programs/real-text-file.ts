// Reads the user's settings files and scripts, as editors save them.
import { readFileSync } from "node:fs";

/** Reads UTF-8, or UTF-16 with a byte order mark. A file that cannot be read counts as empty. */
export function readText(path: string): string {
  try {
    const bytes = readFileSync(path);
    return new TextDecoder(bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8").decode(bytes);
  } catch {
    return "";
  }
}
