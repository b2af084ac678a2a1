// Mounts a small file system, which a test can really fill.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";

/** Returns the folder of the file system. Where mounting is not allowed, it skips the test and returns undefined. */
export function mountDisk(context: TestContext, size: string): string | undefined {
  const disk = mkdtempSync(join(tmpdir(), "azimuth-disk-"));
  context.after(() => {
    spawnSync("umount", ["--lazy", disk]);
    rmSync(disk, { recursive: true });
  });
  if (spawnSync("mount", ["-t", "tmpfs", "-o", `size=${size}`, "tmpfs", disk]).status === 0) return disk;
  context.skip("only root may mount a small disk");
  return undefined;
}
