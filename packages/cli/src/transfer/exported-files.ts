// Finds the data files of a DynamoDB export, which is laid out as AWSDynamoDB/ID with manifests and data. The given
// folder may be that one, an ancestor, or a copy made by `aws s3 sync`. The manifest lists the files that must exist.
import { readdirSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { dataFileKeysIn } from "@azimuth/transfer/service-export.ts";
import { CommandError } from "../command-error.ts";
import { readTextFile } from "../read-file.ts";

export interface DataFilePath {
  /** The path relative to the folder, for messages. */
  readonly name: string;
  readonly path: string;
}

const manifestName = "manifest-files.json";

export async function exportedFiles(folder: string): Promise<readonly DataFilePath[]> {
  const paths = (readdirSync(folder, { recursive: true }) as string[]).map((name) => join(folder, name));
  const [manifest, ...more] = paths.filter((path) => basename(path) === manifestName);
  if (manifest === undefined) {
    throw new CommandError(`${folder} contains no DynamoDB export; import its files one by one.`);
  }
  if (more.length > 0) {
    const names = [manifest, ...more].map((path) => relative(folder, dirname(path)));
    throw new CommandError(`${folder} has ${names.length} exports; name one of them: ${names.join(", ")}.`);
  }
  const pathByName = new Map(paths.toReversed().map((path) => [basename(path), path]));
  return dataFileKeysIn(readTextFile(manifest, manifest, fileBytesMax.other)).map((key) => {
    const name = basename(key);
    const path = pathByName.get(name);
    if (path !== undefined) return { name: relative(folder, path), path };
    throw new CommandError(`The export in ${folder} is not complete: its file ${name} is missing.`);
  });
}
