// The adapter for `go test`. GOFLAGS names a build overlay that adds hooks to the packages testing and net/http
// (go-sources.ts). Go's build cache is keyed by content, so only the first search recompiles what imports them.
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, delimiter, join, sep } from "node:path";
import { hooksFolder } from "@azimuth/harness/guard/real-hooks.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import { goPatches, patchGoSource } from "./go-sources.ts";
import type { AdapterContext, OpenAdapter } from "./protocol.ts";
import { openBuildTool, runTool } from "./real-build-tools.ts";

export const openGoAdapter: OpenAdapter = (context) => openBuildTool({
  name: "Go",
  projectFiles: ["go.mod", "go.work"],
  requirement: "keep the value of GOFLAGS",
  runsTests: (program, words) => ["gotestsum", "gotest", "ginkgo"].includes(program) ||
    (["go", "richgo"].includes(program) && words.some((word) => /^test$|\b(gotestsum|ginkgo)\b/.test(word))),
  install,
}, context);

async function install({ folder, environment }: AdapterContext, moduleFolder: string): Promise<Environment> {
  const settings = await runTool(["go", "env", "GOROOT", "GOMODCACHE", "GOFLAGS"], moduleFolder, environment);
  const [installed = "", moduleCache = "", flags = ""] = settings.split(/\r?\n/);
  if (flags.includes("-overlay=")) throw new Error("GOFLAGS already has an overlay");
  // An overlay cannot name a path in the module cache, which holds the toolchains that Go downloads.
  const isDownloaded = installed.startsWith(moduleCache + sep);
  const root = isDownloaded ? join(folder, "goroot") : installed;
  if (isDownloaded) symlinkSync(installed, root, "junction");
  const overlay = `-overlay=${writeOverlay(root, folder)}`;
  const variables = {
    GOFLAGS: `${flags} -trimpath=false -vet=off ${/\s/.test(overlay) ? `"${overlay}"` : overlay}`.trim(),
    ...(isDownloaded && { GOROOT: root, PATH: [join(root, "bin"), environment["PATH"]].join(delimiter) }),
  };
  // Hooks that do not compile with this version of Go must not reach the user's build.
  await runTool(["go", "build", "net/http"], moduleFolder, { ...environment, ...variables });
  return variables;
}

function writeOverlay(root: string, folder: string): string {
  const copies = goPatches.map((patch) => {
    const [original, copy] = [join(root, "src", patch.file), join(folder, basename(patch.file))];
    const hooks = patch.hooks.map((hook) => readFileSync(join(hooksFolder, "go", hook), "utf8"));
    writeFileSync(copy, patchGoSource(readFileSync(original, "utf8"), patch, hooks));
    return [original, copy];
  });
  const path = join(folder, "overlay.json");
  writeFileSync(path, JSON.stringify({ Replace: Object.fromEntries(copies) }));
  return path;
}
