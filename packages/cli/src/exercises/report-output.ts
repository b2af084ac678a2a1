// Names a report file of `azimuth exercise check`, which replaces only an earlier report.
import { resolve } from "node:path";
import type { Output } from "@azimuth/foundation/disk/real-own-files.ts";
import type { Invocation } from "../invocation.ts";

/** `flag` is the option that names another file. */
export function reportOutput({ folder, shown }: Invocation, file: string, flag: "--junit" | "--csv"): Required<Output> {
  const path = resolve(folder, file);
  return { path, replaces: "generated", shown: shown(path), remedy: `move or delete it, or name another with ${flag}` };
}
