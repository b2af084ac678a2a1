// Finds and reads the drill that `azimuth drill run` names: a file of the user, or one of the ready drills that come
// with Azimuth. Also lists the ready ones, and writes the file with which `azimuth drill new` begins a drill.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { Drill } from "@azimuth/drills/drill.ts";
import { readDrillFile } from "@azimuth/drills/file/drill-file.ts";
import { builtInDrillAliases } from "@azimuth/drills/legacy-names.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { CommandError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";

const ending = ".yaml";
const readyFolder = join(root, "drills");

export function listDrills({ print }: CommandContext, json: boolean): void {
  const drills = builtInDrills().map(({ name, drill: { description } }) => ({ name, description }));
  if (json) return print(jsonText(drills));
  const width = Math.max(...drills.map(({ name }) => name.length));
  print(drills.map(({ name, description }) => `${name.padEnd(width)}  ${description}\n`).join(""));
}

/** Returns the built-in drills with the names by which they are run. */
export function builtInDrills(): readonly { readonly name: string; readonly drill: Drill }[] {
  return readdirSync(readyFolder).filter((file) => file.endsWith(ending)).sort()
    .map((file) => ({ name: basename(file, ending), drill: parseAt(join(readyFolder, file), file) }));
}

/** `file`: a path from `folder`, or the name of a ready drill. */
export function findDrill(folder: string, file: string): Drill {
  const own = resolve(folder, file);
  if (existsSync(own)) return parseAt(own, file);
  const current = builtInDrillAliases.get(file);
  if (current !== undefined) return { ...parseAt(join(readyFolder, `${current}${ending}`), file), name: file };
  const ready = join(readyFolder, `${file}${ending}`);
  if (/^[\w-]+$/.test(file) && existsSync(ready)) return parseAt(ready, file);
  const names = builtInDrills().map(({ name }) => name);
  throw new CommandError(`There is no file ${file}, and no ready drill of that name; there are ${names.join(", ")}.`);
}

/** Copies the form of a drill to begin with; gives the file's name. */
export function writeNewDrill(folder: string, name: string): string {
  const file = /\.ya?ml$/.test(name) ? name : `${name}${ending}`;
  const path = resolve(folder, file);
  if (existsSync(path)) throw new CommandError(`${file} is there already.`);
  const title = basename(file).replace(/\.ya?ml$/, "");
  writeFileSync(path, template.replace("NAME", JSON.stringify(title)));
  return file;
}

function parseAt(path: string, shown: string): Drill {
  const read = readDrillFile(readFileSync(path, "utf8"));
  if (read.kind === "drill") return read.drill;
  const { line, message } = read;
  throw new CommandError(`${shown}, line ${line}: ${message}. docs/guides/drills.md explains every word.`);
}

const template = `# A drill: what runs, what breaks meanwhile, and what must hold. This one runs as it is.
# docs/guides/drills.md explains every word.
name: NAME
description: One of three zones loses its power, and customers notice next to nothing.

# Requests come from a built-in load: shop, counter or bank, with its rate per second. To test your own
# application, replace "load" by "run", and by "setup" if it needs tables.
load: { shop: 20 }
# setup: ./create-tables.sh
# run: python app.py

# The traffic is first watched so long, to know what is normal.
steady: 5s

# What breaks. "at" counts from the end of the steady time; without it a step begins when the one before it has ended.
steps:
  - { at: 0s, fault: kill, target: az-2, for: 10s }
  # - { fault: pause, target: leader of Orders, for: 5s }
  # - { fault: responses, effect: lost, percent: 20, for: 10s }

# How long it is watched after the last fault.
recovery: 10s

# What must hold; if anything does not, the drill fails.
assertions:
  - errors: 0%        # of all calls, after their retries
  - outage: 5s        # at most, of any table
  - recovery: 5s      # from the end of the last fault until calls succeed as before
  - findings: 0       # findings that certainly changed data; "warnings: 0" also forbids suspicious ones
  # - latency: p99 2s
  # - query: SELECT total FROM "Orders" WHERE id = 'today'
  #   rows: [{ total: 12 }]
  # - command: ./check-the-books.sh
`;
