// Bundles the console's page, in memory.
import { basename, join } from "node:path";
import { build } from "esbuild";

export interface BuiltPage {
  /** The contents of each file, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** The source files of the bundle. */
  readonly inputs: readonly string[];
}

/** `root` is the repository's root. */
export async function buildPage(root: string): Promise<BuiltPage> {
  const source = (name: string) => join(root, "services", "console", "page", name);
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: { page: source("main.tsx"), index: source("index.html"), icon: source("icon.svg") },
    loader: { ".html": "copy", ".svg": "copy" },
    outdir: "page",
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    target: "es2022",
    format: "esm",
    logLevel: "silent",
    tsconfigRaw: {},
    jsx: "automatic",
    jsxImportSource: "preact",
  });
  return {
    files: Object.fromEntries(outputFiles.map(({ path, text }) => [basename(path), text])),
    inputs: Object.keys(metafile.inputs),
  };
}
