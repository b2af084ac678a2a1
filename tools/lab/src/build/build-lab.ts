// Builds the static files of the lab (the simulated cluster in a browser), in memory: the page, the worker with the
// cluster in it, and the worker that checks answers. The page includes the lessons, the challenges, and the
// "convictions": lessons that each demonstrate one bug (bugs.ts).
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build, type Plugin } from "esbuild";
import { parse } from "yaml";
import { plantBugs, plantedFiles } from "../bugs/plant.ts";
import { browserModules } from "./browser-modules.ts";
import { readChallenges } from "./read-challenges.ts";

export interface BuiltLab {
  /** The contents of each file, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** The imports of the cluster that are unavailable in a browser. */
  readonly lacks: readonly string[];
  /** The source files of the bundles. */
  readonly inputs: readonly string[];
}

const plantedBugs: Plugin = {
  name: "planted-bugs",
  setup(bundler) {
    const filter = new RegExp(`(${plantedFiles.map((file) => file.replaceAll("/", ".")).join("|")})$`);
    bundler.onLoad({ filter }, ({ path }) => ({ loader: "ts", contents: plantBugs(path, readFileSync(path, "utf8")) }));
  },
};

/** Builds the lab. `root` is the repository's root. */
export async function buildLab(root: string): Promise<BuiltLab> {
  const lab = join(root, "tools", "lab");
  const lacks = new Set<string>();
  const common = {
    absWorkingDir: root,
    outdir: "lab",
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
  } as const;
  const bundled = {
    lessons: lessonsIn(join(lab, "lessons")),
    convictions: lessonsIn(join(lab, "convictions")),
    challenges: readChallenges(join(lab, "challenges")),
  };
  const results = await Promise.all([
    build({
      ...common,
      entryPoints: ["page.tsx", "index.html"].map((name) => join(lab, "page", name)),
      loader: { ".html": "copy" },
      define: { bundledLessons: JSON.stringify(bundled) },
    }),
    build({
      ...common,
      entryPoints: ["worker.ts", "checker.ts"].map((name) => join(lab, "page", name)),
      inject: [join(lab, "src", "browser", "buffer.ts")],
      plugins: [plantedBugs, browserModules(join(lab, "src", "browser"), lacks)],
    }),
  ]);
  const made = results.flatMap(({ outputFiles }) => outputFiles).map(({ path, text }) => [basename(path), text]);
  const icon = readFileSync(join(root, "services", "console", "page", "icon.svg"), "utf8");
  return {
    files: Object.fromEntries([...made, ["icon.svg", icon]]) as BuiltLab["files"],
    lacks: [...lacks].sort(),
    inputs: results.flatMap(({ metafile }) => Object.keys(metafile.inputs)),
  };
}

/** Builds the grader of hand-in files as one script for Node, with the decision points and the challenges in it. */
export async function buildGrader(root: string): Promise<{ text: string; inputs: readonly string[] }> {
  const lab = join(root, "tools", "lab");
  const builtIn: Plugin = {
    name: "built-in",
    setup(bundler) {
      const files = JSON.stringify(readChallenges(join(lab, "challenges")));
      const contents = `export const readChallenges = () => ${files};`;
      bundler.onLoad({ filter: /read-challenges\.ts$/ }, () => ({ contents }));
      bundler.onLoad({ filter: /load-planted\.ts$/ }, () => ({ contents: "" }));
    },
  };
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [join(lab, "src", "hand-in", "main.ts")],
    bundle: true,
    write: false,
    metafile: true,
    platform: "node",
    target: "node26",
    format: "esm",
    logLevel: "silent",
    tsconfigRaw: {},
    plugins: [plantedBugs, builtIn],
    // The library yaml is CommonJS, and requires modules of Node.
    banner: { js: 'const require = (await import("node:module")).createRequire(import.meta.url);' },
  });
  return { text: outputFiles.map(({ text }) => text).join(""), inputs: Object.keys(metafile.inputs) };
}

function lessonsIn(folder: string): readonly object[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith(".yaml"))
    .sort()
    .map((file) => {
      const text = readFileSync(join(folder, file), "utf8");
      const { title } = parse(text) as { title: string };
      return { name: basename(file, ".yaml").replace(/^\d+-/, ""), title, text };
    });
}
