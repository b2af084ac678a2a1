// Destroys or damages the data directory of a supervised storage node. The directory is the one that the node's own
// command line or environment names, so a caller of the agent cannot choose a path.
import { parseArgs } from "node:util";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { corruptDatabaseFile, corruptLogFile, wipeNodeDirectory } from "@azimuth/storage/damage/real-damage.ts";
import type { DiskDamage, ProcessSpec } from "./processes.ts";

/** Implements `Processes.damageDisk`. */
export function damageDirectory(spec: ProcessSpec, damage: DiskDamage): string {
  const directory = dataDirectoryOf(spec);
  if (damage === "log") return corruptLogFile(directory, createRealRandom());
  if (damage === "database") return corruptDatabaseFile(directory, createRealRandom());
  wipeNodeDirectory(directory);
  return "its data is deleted";
}

function dataDirectoryOf(spec: ProcessSpec): string {
  const { values } = parseArgs({ args: [...spec.arguments], options: { data: { type: "string" } }, strict: false });
  const directory = values.data ?? spec.environment?.["AZIMUTH_DATA"] ?? process.env["AZIMUTH_DATA"];
  if (typeof directory !== "string" || directory === "") throw new Error("its command line names no data directory");
  return directory;
}
