// Finds and reads the `.env` files of a project, whose values must stay out of reports. An application chooses among
// them by rules of its own, so all of them count. A file or a folder that cannot be read counts as empty.
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseEnv } from "node:util";
import { readText } from "../programs/real-text-file.ts";

export type Setting = readonly [name: string, value: string];

/** The examples are meant to be shared, and their passwords are placeholders. */
const envFileName = /^(?!.*\.(example|sample|template|dist)(\.|$))(\.env(\..+)?|.+\.env)$/;
const foreignFolder = /^(\..*|node_modules|vendor|venv|target|__pycache__)$/;
const depthMax = 2;
const foldersMax = 500;
/** The options by which Node, Docker, uv and dotenv-cli get a file, and its use by a shell. */
const envFileOption = new RegExp(
  String.raw`(?:--env-file(?:-if-exists)?[= ]|dotenv_config_path=|\bdotenvx?(?: run)? -[ef] |\bsource )` +
    String.raw`(?:\\?"([^"]+?)\\?"|'([^']+)'|([^\s"';&]+))`,
  "gi",
);
/** A part of a shell's word: an escaped character, a quoted text or a plain one. */
const shellPart = /\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s\\'"]+/gy;
const controlByLetter: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

/** Returns the variables of all files in and near `folder`, and of those that `commands` or npm's scripts name. */
export function projectSettings(folder: string, commands: readonly string[] = []): readonly Setting[] {
  const near = [...foldersAbove(folder), ...foldersWithin(folder)].flatMap(envFilesIn);
  return [
    ...new Set([...near, ...namedEnvFiles(folder, [...commands, readText(join(folder, "package.json"))])]),
  ].flatMap(settingsIn);
}

/** Returns the paths of the files that the commands name. */
export function namedEnvFiles(folder: string, commands: readonly string[]): readonly string[] {
  return commands.flatMap((command) =>
    [...command.matchAll(envFileOption)].map(([, double, single, bare = ""]) =>
      resolve(folder, double ?? single ?? bare),
    ),
  );
}

export function envFilesIn(folder: string): readonly string[] {
  return entriesOf(folder)
    .filter(({ name }) => envFileName.test(name))
    .map(({ name }) => join(folder, name))
    .sort();
}

/** Parsers differ over quotes, escapes, a `#` within a value and a repeated name, so each reading is returned. */
export function settingsIn(path: string): readonly Setting[] {
  // A password manager may provide a pipe of this name, which a read would wait for or drain.
  const text = isFile(path) ? readText(path) : "";
  const lines = [...text.matchAll(/^[ \t]*(?:export +)?([\w.-]+)[ \t]*[=:][ \t]*(\S.*)$/gm)];
  return [
    ...Object.entries(parseEnv(text)).map(([name, value = ""]): Setting => [name, value]),
    ...lines.flatMap(([, name = "", rest = ""]) => readingsOf(rest).map((value): Setting => [name, value])),
  ];
}

/** Returns what dotenv, dotenv-expand, python-dotenv, Compose and a shell make of the text after the `=`. */
function readingsOf(rest: string): readonly string[] {
  const written = rest.replace(/\s#.*/s, "").trim();
  const quoted = /^(["'])((?:\\.|(?!\1)[^\\])*)\1/.exec(rest)?.[2];
  const unwrapped = /^(["'`])(.*)\1$/.exec(written)?.[2];
  const isShellWord = written.replaceAll(shellPart, "") === "";
  const readings = [
    quoted?.replaceAll(/\\(["'\\$])/g, "$1"),
    quoted?.replaceAll(/\\(["'\\nrt])/g, (_, character: string) => controlByLetter[character] ?? character),
    unwrapped ?? (/^["'`]/.test(written) ? undefined : written),
    isShellWord ? written.replaceAll(shellPart, withoutShellQuotes) : undefined,
  ].filter((value) => value !== undefined);
  return [...new Set(readings.flatMap((value) => [value, value.replaceAll(/[\\$]\$/g, "$")]))];
}

function withoutShellQuotes(part: string): string {
  if (part.startsWith("'")) return part.slice(1, -1);
  return part.startsWith('"') ? part.slice(1, -1).replaceAll(/\\(["\\$`])/g, "$1") : part.replace(/^\\/, "");
}

/** Returns the folders up to the root of the repository, or none outside a repository. */
function foldersAbove(folder: string): readonly string[] {
  const above: string[] = [];
  for (let own = folder; !existsSync(join(own, ".git")); above.push((own = dirname(own)))) {
    if (dirname(own) === own) return [];
  }
  return above;
}

function foldersWithin(folder: string): readonly string[] {
  const found = [{ path: folder, depth: 0 }];
  for (const { path, depth } of found) {
    for (const entry of depth < depthMax && dirname(path) !== path ? entriesOf(path) : []) {
      if (found.length >= foldersMax || !entry.isDirectory() || foreignFolder.test(entry.name)) continue;
      found.push({ path: join(path, entry.name), depth: depth + 1 });
    }
  }
  return found.map(({ path }) => path);
}

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
