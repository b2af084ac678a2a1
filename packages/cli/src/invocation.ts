// Determines how and where `azimuth` was invoked: the folder against which relative paths are resolved, the default
// data directory, and the spelling of commands (`npx azimuth`, `npm start`) that works when pasted there.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, relative, resolve } from "node:path";

export interface Invocation {
  /** The folder in which the command was typed. */
  readonly folder: string;
  readonly defaultData: string;
  /** True when npm runs one of the checkout's own scripts. */
  readonly isNpmScript: boolean;
  /** Formats a path for a shell in that folder. */
  shown(path: string): string;
  /** Returns the full command line that runs `azimuth WORDS` on the cluster in `data`. */
  line(words: string, data: string): string;
}

export interface Place {
  /** The checkout or the package's folder. */
  readonly root: string;
  readonly isCheckout: boolean;
  readonly workingDirectory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const packageName = "azimuth-db";
const npmScripts: Readonly<Record<string, string>> = {
  start: "npm start", stop: "npm run stop", reset: "npm run reset",
};

export function findInvocation(place: Place): Invocation {
  const { root, isCheckout, environment } = place;
  const isNpmScript = isCheckout && environment["npm_package_json"] === join(root, "package.json") &&
    (environment["npm_lifecycle_event"] ?? "") in npmScripts;
  // npm changes to the project's folder before it runs a script, and passes the original one in INIT_CWD.
  const folder = (isNpmScript ? environment["INIT_CWD"] : undefined) ?? place.workingDirectory;
  const defaultData = join(isCheckout ? root : folder, "data");
  const isInside = isCheckout && !relative(root, folder).startsWith("..") && !isAbsolute(relative(root, folder));
  const command = isCheckout ? (isInside ? "npx azimuth" : byPath(root)) : packagedCommand(place, folder);
  const shown = (path: string): string => {
    const short = relative(folder, path);
    return quoted(short.startsWith("..") || short === "" ? path : short);
  };
  return {
    folder, defaultData, isNpmScript, shown,
    line(words, data) {
      const flag = data === defaultData ? "" : ` --data ${shown(data)}`;
      const script = isInside ? npmScripts[words] : undefined;
      return script === undefined ? `${command} ${words}${flag}` : `${script}${flag === "" ? "" : ` --${flag}`}`;
    },
  };
}

/** Returns the command by which a user in `folder` runs the installed package. */
function packagedCommand({ root, environment }: Place, folder: string): string {
  if (root.split(/[\\/]/).includes("_npx")) return `npx ${fetchedAs(root)}`;
  for (let parent = folder; ; parent = dirname(parent)) {
    if (isSame(join(parent, "node_modules", packageName), root)) return "npx azimuth";
    if (dirname(parent) === parent) break;
  }
  const folders = (environment["PATH"] ?? "").split(delimiter);
  const found = folders.map((one) => join(one, "azimuth")).find((path) => existsSync(path));
  return found !== undefined && isSame(found, commandFile(root)) ? "azimuth" : byPath(root);
}

/** Returns the package specifier that npx was given, which it records in its cache folder's package.json. */
function fetchedAs(root: string): string {
  try {
    const text = readFileSync(join(root, "..", "..", "package.json"), "utf8");
    const { _npx } = JSON.parse(text) as { readonly _npx?: { readonly packages?: readonly string[] } };
    const [asked = packageName] = _npx?.packages ?? [];
    return asked === packageName ? packageName : `--package ${quoted(asked)} azimuth`;
  } catch {
    return packageName;
  }
}

function byPath(root: string): string {
  return `node ${quoted(commandFile(root))}`;
}

function commandFile(root: string): string {
  return join(root, "packages", "cli", "bin", "azimuth.js");
}

function isSame(one: string, other: string): boolean {
  return existsSync(one) && existsSync(other) && realpathSync(one) === realpathSync(other);
}

function quoted(word: string): string {
  return /^[\w@%+=:,./\\-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Resolves the value of --data to an absolute path. */
export function dataDirectory({ folder, defaultData }: Invocation, given: string | undefined): string {
  return given === undefined ? defaultData : resolve(folder, given);
}
