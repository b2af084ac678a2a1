// Gives a test file a folder in which the drills of examples/shop run.
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { root } from "../../scripts/source-files.ts";
import { runWithDrill } from "../drills/drill-command.ts";

// The shop's drills name its files from the root of a clone.
export const folder = mkdtempSync(join(tmpdir(), "azimuth-shop-"));
cpSync(join(root, "examples/shop"), join(folder, "examples/shop"), { recursive: true });
symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");
after(() => rmSync(folder, { recursive: true, force: true }));

/** A stall of the machine can trigger a flaw before the fault does. Such a run has no verdict, and is repeated once. */
export async function runToVerdict(drill: string, words: readonly string[]) {
  const first = await runWithDrill(drill, folder, ["--in-memory", ...words]);
  return first.code === 2 ? runWithDrill(drill, folder, ["--in-memory", ...words]) : first;
}
