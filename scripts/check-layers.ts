// Checks the layers of ARCHITECTURE.md: a package imports only from lower layers, and names the file that defines what
// it imports. Barrel files, import cycles and relative imports across packages are errors. Only tests, scripts, the lab
// and experiments may import the simulation, and the database imports nothing from tools/.
//   node scripts/check-layers.ts        prints each violation as path:line: message
import { posix } from "node:path";
import { checkFolder, checkFolderOrder } from "./check-folders.ts";
import { findCycles, importPattern } from "./import-cycles.ts";
import { folderByPackage, sourceFiles, type SourceFile } from "./source-files.ts";

/** The packages of each layer, the lowest first. */
const layers = [
  "foundation",
  "faults http model placement raft",
  "auth capacity expression history iam partiql regions rpc storage streams transfer",
  "archive consumers harness operations replication workloads",
  "aws-protocol cluster operator problems zonal-service",
  "access aws-services control-plane global-tables partition tracing",
  "explore host-agent request-router runs storage-node",
  "drills",
  "console",
  "local-cluster simulation",
  "experiments lab",
  "cli",
];

const layerOf: Readonly<Record<string, number>> = Object.fromEntries(
  layers.flatMap((names, layer) => names.split(" ").map((name) => [name, layer])),
);

/** The programs outside tools/ that operate a cluster. They stay where users' Compose files name them. */
const operatorPrograms = ["cli", "console", "host-agent"];

/** The files of `drills` that `experiments` may import: the file format, and the checker of its assertions. */
const interfaceOfDrills = ["/spec/drill.ts", "/spec/file/drill-file.ts", "/judge/judge-record.ts"];

export interface Violation {
  readonly path: string;
  readonly line: number;
  readonly message: string;
}

export function findViolations(files: readonly SourceFile[]): readonly Violation[] {
  return files.filter(({ path }) => /\.(tsx?|js|cjs|mjs)$/.test(path)).flatMap(violationsOf);
}

/** Finds differences between ARCHITECTURE.md's tables of packages and their layers and folders. */
export function findDocumentedLayers({ path, text }: SourceFile): readonly Violation[] {
  const documented = new Map<string, { readonly layer: number; readonly line: number; readonly group: string }>();
  let heading = "";
  for (const [index, row] of text.split("\n").entries()) {
    if (row.startsWith("### ")) heading = row.slice(4);
    const [, layer, names] = /^\| (\d+) \| ((?:`[a-z-]+`(?:, )?)+) \|/.exec(row) ?? [];
    for (const [, name] of names?.matchAll(/`([^`]+)`/g) ?? []) {
      documented.set(name as string, { layer: Number(layer), line: index + 1, group: heading });
    }
  }
  const names = new Set([...Object.keys(layerOf), ...documented.keys()]);
  return [...names].flatMap((name) => {
    const { layer, group, line = 1 } = documented.get(name) ?? {};
    if (layer === layerOf[name]) {
      if ((group === "Tools") === isTool(name)) return [];
      return [{ path, line, message: `has ${name} under ${group}, but its folder is ${folderByPackage.get(name)}` }];
    }
    return [{ path, line, message: `has ${name} on layer ${layer ?? "none"}, not ${layerOf[name] ?? "none"}` }];
  });
}

function violationsOf(file: SourceFile): readonly Violation[] {
  const owner = packageOf(file.path);
  const violations = imports(file).flatMap(({ line, target }) => {
    const message = checkImport(file.path, owner, target) ?? checkFolderOrder(file.path, target);
    return message === undefined ? [] : [{ path: file.path, line, message }];
  });
  const misplaced = checkFolder(file.path);
  if (misplaced !== undefined) violations.push({ path: file.path, line: 1, message: misplaced });
  if (owner === undefined || !isBarrel(file)) return violations;
  return [...violations, { path: file.path, line: 1, message: "is a barrel file" }];
}

function imports(file: SourceFile): readonly { readonly line: number; readonly target: string }[] {
  return [...file.text.matchAll(importPattern)].map((match) => ({
    line: file.text.slice(0, match.index).split("\n").length,
    target: match[1] as string,
  }));
}

function checkImport(path: string, owner: string | undefined, target: string): string | undefined {
  const from = owner === undefined ? undefined : layerOf[owner];
  if (owner !== undefined && from === undefined) return `the package ${owner} has no layer`;
  if (target.startsWith(".")) return checkRelativeImport(path, owner, target);
  const match = /^@azimuth\/([^/]+)(\/.+)?$/.exec(target);
  if (match === null) return undefined;
  const to = match[1] as string;
  if (layerOf[to] === undefined) return `imports ${to}, which has no layer`;
  const namesFile = match[2] !== undefined && /\.[a-z]+$/.test(match[2]);
  if (!namesFile) return `imports ${target}: name the file that defines the import`;
  if (owner === undefined) return undefined;
  if (to === owner) return isTest(path) ? undefined : `imports its own package by name: ${target}`;
  if (isTest(path)) return undefined;
  if (owner === "experiments" && to === "drills" && !interfaceOfDrills.includes(match[2] ?? "")) {
    return `imports ${target}, which is internal to drills`;
  }
  const maySimulate = owner === "lab" || owner === "experiments";
  if (to === "simulation" && !maySimulate) return "imports the simulation, which only tests and scripts may";
  if (isOutsideDatabase(to) && !isOutsideDatabase(owner)) return `is in the database and imports the tool ${to}`;
  if ((layerOf[to] as number) >= (from as number)) return `on layer ${from} imports ${to} of layer ${layerOf[to]}`;
  return undefined;
}

function checkRelativeImport(path: string, owner: string | undefined, target: string): string | undefined {
  if (owner === undefined) return undefined;
  const reached = posix.join(posix.dirname(path), target);
  if (isTest(path) && ["test/wait.ts", "test/cluster/small-disk.ts"].includes(reached)) return undefined;
  return packageOf(reached) === owner ? undefined : `reaches out of its package: ${target}`;
}

/** Returns whether a file re-exports from other files, or is named like a barrel file. */
function isBarrel(file: SourceFile): boolean {
  if (file.path.endsWith("/src/index.ts")) return true;
  const code = file.text.split("\n").filter((line) => line.trim() !== "" && !line.startsWith("//"));
  return /^(export (type )?[*{][^;]* from "[^"]*";)+$/.test(code.join(""));
}

function isTool(name: string): boolean {
  return folderByPackage.get(name) === `tools/${name}`;
}

function isOutsideDatabase(name: string): boolean {
  return isTool(name) || operatorPrograms.includes(name);
}

function packageOf(path: string): string | undefined {
  return /^(?:packages|services|tools)\/([^/]+)\//.exec(path)?.[1];
}

function isTest(path: string): boolean {
  return path.includes("/test/");
}

if (import.meta.main) {
  // This script's tests contain deliberate violations.
  const files = sourceFiles().filter(({ path }) => !path.startsWith("scripts/test/"));
  const documents = files.filter(({ path }) => path === "ARCHITECTURE.md");
  const cycles = findCycles(files.filter(({ path }) => /\.(tsx?|js|mjs)$/.test(path)));
  const violations = [
    ...findViolations(files),
    ...documents.flatMap(findDocumentedLayers),
    ...cycles.map(([path = "", ...others]) => ({
      path,
      line: 1,
      message: `is in an import cycle with ${others.join(", ")}`,
    })),
  ];
  for (const { path, line, message } of violations) process.stdout.write(`${path}:${line}: ${message}\n`);
  if (violations.length > 0) process.exitCode = 1;
}
