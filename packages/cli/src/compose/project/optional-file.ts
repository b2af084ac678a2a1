// Reads a file that a project may lack. One that exists and cannot be read is an error, because the project would
// otherwise be misread.
import { existsSync, statSync } from "node:fs";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { readTextFile } from "../../read-file.ts";

/** Returns no text for a folder either, such as a Python environment named .env. Throws a CommandError. */
export function readOptional(path: string, bytesMax: number = fileBytesMax.project): string {
  const isAbsent = path === "/dev/null" || !existsSync(path) || statSync(path).isDirectory();
  return isAbsent ? "" : readTextFile(path, path, bytesMax);
}
