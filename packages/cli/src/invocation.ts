// Determines how and where `azimuth` was invoked: the folder against which relative paths are resolved, the default
// data directory, and the spelling of commands (`npx azimuth`, `npm start`) that works when pasted there.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { defaultDirectoryIn } from "@azimuth/local-cluster/directory-claim.ts";
import { detectShell, quoteWord, type Shell } from "./shell.ts";

export interface Invocation {
  /** The folder in which the command was typed. */
  readonly folder: string;
  readonly defaultData: string;
  /** True when npm runs one of the checkout's own scripts. */
  readonly isNpmScript: boolean;
  /** The shell for which commands are written. */
  readonly shell: Shell;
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
  /** By default the system of this process. */
  readonly platform?: NodeJS.Platform;
}

const packageName = "azimuth-db";
const npmScripts: Readonly<Record<string, string>> = {
  start: "npm start",
  stop: "npm run stop",
  reset: "npm run reset",
};

export function findInvocation(place: Place): Invocation {
  const { root, isCheckout, environment } = place;
  const isNpmScript =
    isCheckout &&
    environment["npm_package_json"] === join(root, "package.json") &&
    (environment["npm_lifecycle_event"] ?? "") in npmScripts;
  // npm changes to the project's folder before it runs a script, and passes the original one in INIT_CWD.
  const folder = (isNpmScript ? environment["INIT_CWD"] : undefined) ?? place.workingDirectory;
  const defaultData = defaultDirectoryIn(isCheckout ? root : folder);
  const isInside = isCheckout && !relative(root, folder).startsWith("..") && !isAbsolute(relative(root, folder));
  const shell = detectShell(place.platform ?? process.platform, environment);
  const command =
    environment["AZIMUTH_COMMAND"] ||
    (isCheckout ? (isInside ? "npx azimuth" : byPath(root, shell)) : packagedCommand(place, folder, shell));
  const shown = (path: string): string => {
    const short = relative(folder, path);
    return quoteWord(shell, short.startsWith("..") || short === "" ? path : short);
  };
  return {
    folder,
    defaultData,
    isNpmScript,
    shell,
    shown,
    line(words, data) {
      const flag = data === defaultData ? "" : ` --data ${shown(data)}`;
      const script = isInside && !environment["AZIMUTH_COMMAND"] ? npmScripts[words] : undefined;
      if (script === undefined) return `${command} ${words}${flag}`;
      return flag === "" ? script : `${script} ${quoteWord(shell, "--")}${flag}`;
    },
  };
}

/** Returns the command by which a user in `folder` runs the installed package. */
function packagedCommand({ root, environment }: Place, folder: string, shell: Shell): string {
  if (root.split(/[\\/]/).includes("_npx")) return `npx ${fetchedAs(root, shell)}`;
  for (let parent = folder; ; parent = dirname(parent)) {
    if (isSame(join(parent, "node_modules", packageName), root)) return "npx azimuth";
    if (dirname(parent) === parent) break;
  }
  const folders = (environment["PATH"] ?? "").split(delimiter);
  const found = folders.map((one) => join(one, "azimuth")).find((path) => existsSync(path));
  return found !== undefined && isSame(found, commandFile(root)) ? "azimuth" : byPath(root, shell);
}

/** Returns the package specifier that npx was given, which it records in its cache folder's package.json. */
function fetchedAs(root: string, shell: Shell): string {
  try {
    const text = readFileSync(join(root, "..", "..", "package.json"), "utf8");
    const { _npx } = JSON.parse(text) as { readonly _npx?: { readonly packages?: readonly string[] } };
    const [asked = packageName] = _npx?.packages ?? [];
    return asked === packageName ? packageName : `--package ${quoteWord(shell, asked)} azimuth`;
  } catch {
    return packageName;
  }
}

function byPath(root: string, shell: Shell): string {
  return `node ${quoteWord(shell, commandFile(root))}`;
}

function commandFile(root: string): string {
  return join(root, "packages", "cli", "bin", "azimuth.js");
}

function isSame(one: string, other: string): boolean {
  return existsSync(one) && existsSync(other) && realpathSync(one) === realpathSync(other);
}

/** Resolves the value of --data to an absolute path. */
export function dataDirectory({ folder, defaultData }: Invocation, given: string | undefined): string {
  return given === undefined ? defaultData : resolve(folder, given);
}
