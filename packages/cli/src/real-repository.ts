// Locates a folder in its Git repository, because the paths of SARIF begin at the repository's root.
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/** Returns the path from the root, with forward slashes. It is empty outside a repository. */
export function pathInRepository(folder: string): string {
  for (let root = folder; root !== dirname(root); root = dirname(root)) {
    if (existsSync(join(root, ".git"))) return relative(root, folder).replaceAll("\\", "/");
  }
  return "";
}
