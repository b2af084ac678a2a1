// Updates the file of accepted problems, for `drill all --accept` and `explore --accept`.
import { existsSync, realpathSync } from "node:fs";
import { writeOutput } from "@azimuth/foundation/disk/real-own-files.ts";

/**
 * The caller has read the file as a list of accepted problems, and `text` keeps its entries. A symbolic link stays,
 * since several projects may share one file. Throws an OutputError.
 */
export function writeAcceptedFile(path: string, text: string): void {
  writeOutput({ path: existsSync(path) ? realpathSync(path) : path, replaces: "anything", shown: path }, text);
}
