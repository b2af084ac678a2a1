// Copies the working tree to a temporary folder, where code may be changed and run. The copy has its own workspace
// packages and shares all others with the original. Files keep their modification times.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { root } from "./source-files.ts";

const workspaceScope = "@azimuth";
const outputBytesMax = 1 << 28;

export function copyTree(): string {
  const copy = mkdtempSync(join(tmpdir(), "azimuth-mutate-"));
  const gitOptions = { cwd: root, encoding: "utf8", maxBuffer: outputBytesMax } as const;
  const listed = execFileSync("git", ["ls-files", "-co", "--exclude-standard"], gitOptions);
  for (const file of listed.split("\n")) {
    if (file === "") continue;
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    cpSync(join(root, file), join(copy, file), { force: true, errorOnExist: false, preserveTimestamps: true });
  }
  const modules = join(copy, "node_modules");
  mkdirSync(join(modules, workspaceScope), { recursive: true });
  for (const name of readdirSync(join(root, "node_modules"))) {
    if (name !== workspaceScope) symlinkSync(join(root, "node_modules", name), join(modules, name));
  }
  for (const name of readdirSync(join(root, "node_modules", workspaceScope))) {
    const folder = relative(realpathSync(root), realpathSync(join(root, "node_modules", workspaceScope, name)));
    symlinkSync(join(copy, folder), join(modules, workspaceScope, name));
    // A package may have its own version of a dependency.
    const own = join(folder, "node_modules");
    if (existsSync(join(root, own))) symlinkSync(join(root, own), join(copy, own));
  }
  return copy;
}
