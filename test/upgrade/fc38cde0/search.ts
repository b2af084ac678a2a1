// Runs the fault search of a checkout, old or current, on program.mjs.
import { existsSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { ExploreReport } from "@azimuth/explore/explore-types.ts";
import type { Checkout } from "../a6441abb/checkout.ts";

export const searchFlags = "--faults partial-batch,lost-response,stale-read --budget 170s --jobs 1 --timeout 60s";

/** Links the program into the folder, so that its command line is the same on every machine. */
export function linkProgram(folder: string): void {
  symlinkSync(join(import.meta.dirname, "program.mjs"), join(folder, "program.mjs"));
}

export function search(checkout: Checkout, flags: string) {
  const file = join(checkout.folder, "report.json");
  rmSync(file, { force: true });
  const line = `explore ${flags} --json report.json --setup "node program.mjs setup" -- node program.mjs`;
  const { status, stdout, stderr } = checkout.run(line);
  const output = stdout + stderr;
  if (!existsSync(file)) throw new Error(`the search wrote no report: ${output}`);
  return { status, output, report: JSON.parse(readFileSync(file, "utf8")) as ExploreReport };
}
