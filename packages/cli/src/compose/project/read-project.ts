// Reads the user's project as Compose resolves it: its files in order, their `include` and `extends`, and .env.
// `azimuth compose` usually runs in a container without Docker, so it cannot ask Compose itself. Each service is kept
// also as it was written, because Compose fills the variables in the override file too.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { isJson } from "@azimuth/harness/data/item.ts";
import { encodingOf } from "@azimuth/transfer/decode-text.ts";
import { isNode, isPair, parseDocument, visit } from "yaml";
import { CommandError } from "../../command-error.ts";
import { buildOf, mergeFields, movePaths } from "./merge-fields.ts";
import { listOf, mappingOf, type ServiceDefinition } from "./service-fields.ts";
import { bindVariables, fillVariables, readEnvFile, readOptional, type Variables } from "./variables.ts";

export interface Project {
  /** The files as the command line must name them, and the folder of the first. */
  readonly files: readonly string[];
  readonly folder: string;
  readonly variables: Variables;
  readonly services: ReadonlyMap<string, UserService>;
}

export interface UserService extends Definition {
  readonly name: string;
  /** Its fields with the variables filled in. */
  readonly fields: ServiceDefinition;
  /** Its variables, with those of `env_file`. */
  readonly environment: Variables;
  /** Its Dockerfile up to the end of the stage that is built; empty if there is none. */
  readonly dockerfile: string;
}

interface Definition {
  /** Its fields in all files, with paths from the project's folder. */
  readonly written: ServiceDefinition;
  /** The file from which `extends` can take it, if any, and the fields that later files change. */
  readonly base: { readonly file: string; readonly changed: readonly string[] } | undefined;
}

interface Scope {
  /** The folders of the command and of the project. */
  readonly workingFolder: string;
  readonly projectFolder: string;
  /** The folder from which the paths in these files count. */
  readonly folder: string;
  readonly variables: Variables;
  readonly depth: number;
}

/** The default names, in Compose's order of preference. */
const fileNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const overrideNames =
  ["compose", "docker-compose"].flatMap((name) => [`${name}.override.yml`, `${name}.override.yaml`]);
const depthMax = 10;

interface ProjectRequest {
  /** The files of --file, and those of --env-file, which replace .env. */
  readonly given: readonly string[];
  readonly envFiles: readonly string[];
  readonly environment: Variables;
  /** The path of an earlier override file. */
  readonly output: string;
}

/** Throws a CommandError. */
export function readProject(workingFolder: string, { given, envFiles, environment, output }: ProjectRequest): Project {
  const missing = envFiles.find((file) => !existsSync(resolve(workingFolder, file)));
  if (missing !== undefined) throw new CommandError(`--env-file: there is no file ${missing}.`);
  const variablesIn = (folder: string): Variables => (envFiles.length > 0 ? envFiles : [join(folder, ".env")])
    .reduce((earlier, file) =>
      ({ ...earlier, ...readEnvFile(resolve(workingFolder, file), environment, earlier), ...environment }), {});
  const files = given.length > 0 ? given
    : defaultFiles(workingFolder, variablesIn(workingFolder)).filter((file) => resolve(workingFolder, file) !== output);
  if (files.length === 0) throw new CommandError(`${workingFolder} has no compose file; name one with --file.`);
  const paths = files.map((file) => resolve(workingFolder, file));
  const folder = dirname(paths[0] as string);
  const variables = variablesIn(folder);
  const definitions = readFiles(paths, { workingFolder, projectFolder: folder, folder, variables, depth: 0 });
  if (definitions.size === 0) throw new CommandError(`${files[0]} has no "services".`);
  const services = new Map([...definitions].map(([name, definition]) => {
    const fields = fillVariables(definition.written, variables);
    const own = { environment: environmentOf(fields, folder, variables), dockerfile: dockerfileOf(fields, folder) };
    return [name, { name, ...definition, fields, ...own }];
  }));
  return { files, folder, variables, services };
}

function defaultFiles(folder: string, { COMPOSE_FILE: listed, COMPOSE_PATH_SEPARATOR: separator }: Variables) {
  if (listed) return listed.split(separator || /;|:(?!\\)/);
  const [main, override] =
    [fileNames, overrideNames].map((names) => names.find((name) => existsSync(join(folder, name))));
  return main === undefined ? [] : [main, ...listOf(override).map(String)];
}

function readFiles(paths: readonly string[], scope: Scope): ReadonlyMap<string, Definition> {
  const definitions = new Map<string, Definition>();
  for (const path of paths) {
    const file = readFile(path, scope);
    for (const entry of listOf(file.include)) for (const each of readIncluded(entry, scope)) definitions.set(...each);
    for (const name of file.resetServices) definitions.delete(name);
    for (const name of Object.keys(file.services).filter((each) => !file.resetServices.includes(each))) {
      const [earlier, own] = [definitions.get(name), readService(file, name, scope)];
      const replaced = file.replacedPathsOf(name);
      if (earlier === undefined || replaced.some(({ length }) => length === 0)) {
        const base = { file: slashed(relative(scope.projectFolder, path)), changed: [] };
        definitions.set(name, { written: own, base: dirname(path) === scope.folder ? base : undefined });
        continue;
      }
      const changed =
        [...earlier.base?.changed ?? [], ...Object.keys(own), ...replaced.flatMap((keys) => keys[0] ?? [])];
      const written = mergeFields(replaced.reduce(without, earlier.written), own);
      definitions.set(name, { written, base: earlier.base && { ...earlier.base, changed } });
    }
  }
  return definitions;
}

/** An included project has a folder and a .env of its own, which `extends` would not know. */
function readIncluded(entry: unknown, scope: Scope): readonly (readonly [string, Definition])[] {
  const { path, project_directory: given, env_file: envFiles } =
    fillVariables(isJson(entry) ? entry : { path: entry }, scope.variables);
  const paths = listOf(path).map((each) => resolve(scope.folder, String(each)));
  const folder = given === undefined ? dirname(paths[0] ?? "") : resolve(scope.folder, String(given));
  const own = Object.fromEntries(listOf(envFiles ?? join(folder, ".env"))
    .flatMap((file) => Object.entries(readEnvFile(resolve(scope.folder, String(file)), scope.variables)))
    .filter(([name]) => scope.variables[name] === undefined));
  const inner = { ...scope, folder, variables: { ...own, ...scope.variables }, depth: scope.depth + 1 };
  return [...readFiles(paths, inner)].map(([name, { written, base }]) => {
    const bound = bindVariables(written, own);
    return [name, { written: bound, base: JSON.stringify(bound) === JSON.stringify(written) ? base : undefined }];
  });
}

function readService(file: ReturnType<typeof readFile>, name: string, scope: Scope): ServiceDefinition {
  const { extends: base, ...fields } = mappingOf(file.services[name]);
  const own = movePaths(fields, slashed(relative(scope.projectFolder, scope.folder)));
  if (base === undefined) return own;
  const { service = base, file: other } = fillVariables(isJson(base) ? base : {}, scope.variables);
  const path = other === undefined ? file.path : resolve(scope.folder, String(other));
  const inner = { ...scope, depth: scope.depth + 1, ...(other !== undefined && { folder: dirname(path) }) };
  const inherited = readService(readFile(path, inner), String(service), inner);
  return mergeFields(file.replacedPathsOf(name).reduce(without, inherited), own);
}

function readFile(path: string, { workingFolder, depth }: Scope) {
  const shown = slashed(relative(workingFolder, path));
  if (!existsSync(path)) {
    const hint = shown.startsWith("..") ? " With `docker run`, mount a folder that has all files of the project." : "";
    throw new CommandError(`There is no file ${shown}.${hint}`);
  }
  if (depth > depthMax) throw new CommandError(`${shown} is included or extended more than ${depthMax} levels deep.`);
  try {
    const bytes = readFileSync(path);
    const document =
      parseDocument(new TextDecoder(encodingOf(bytes)).decode(bytes), { merge: true, logLevel: "error" });
    if (document.errors[0] !== undefined) throw document.errors[0];
    const tagged: { readonly keys: readonly string[]; readonly isReset: boolean }[] = [];
    visit(document, {
      Pair(_key, pair, parents) {
        const tag = isNode(pair.value) ? pair.value.tag : undefined;
        const [section, ...keys] = [...parents, pair].filter(isPair).map(({ key }) => String(key));
        if (section !== "services" || (tag !== "!reset" && tag !== "!override")) return undefined;
        tagged.push({ keys, isReset: tag === "!reset" });
        return tag === "!reset" ? visit.REMOVE : undefined;
      },
    });
    const { services, include } = mappingOf(document.toJS({ maxAliasCount: 10_000 }));
    return {
      path, include, services: mappingOf(services),
      resetServices: tagged.flatMap(({ keys, isReset }) => (isReset && keys.length === 1 ? keys : [])),
      replacedPathsOf: (name: string) => tagged.filter(({ keys }) => keys[0] === name).map(({ keys }) => keys.slice(1)),
    };
  } catch (error) {
    throw new CommandError(`${shown} cannot be read: ${(error as Error).message.replace(/:?\n.*/s, "")}.`);
  }
}

function without(fields: ServiceDefinition, [first = "", ...rest]: readonly string[]): ServiceDefinition {
  const { [first]: value, ...others } = fields;
  return rest.length === 0 || value === undefined ? others : { ...fields, [first]: without(mappingOf(value), rest) };
}

function environmentOf({ environment, env_file: files }: ServiceDefinition, folder: string, variables: Variables) {
  const paths = listOf(files).map((file) => resolve(folder, String(isJson(file) ? file["path"] : file)));
  return Object.fromEntries([
    ...paths.flatMap((path) => Object.entries(readEnvFile(path, variables))),
    ...Object.entries(mappingOf(environment)).map(([name, value]) => [name, value?.toString() ?? variables[name]]),
  ]) as Variables;
}

function dockerfileOf({ build }: ServiceDefinition, folder: string): string {
  if (build === undefined) return "";
  const { context = ".", dockerfile = "Dockerfile", dockerfile_inline: inline, target } = buildOf(build);
  const text = String(inline ?? readOptional(resolve(folder, String(context), String(dockerfile))));
  const stages =
    text.replaceAll(/^\s*#.*|\\\r?\n/gm, "").split(/^(?=\s*FROM\s)/im).filter((each) => /FROM\s/i.test(each));
  const named = (name: unknown, before: number): number =>
    stages.slice(0, before).findIndex((stage) => /^\s*FROM .* AS +(\S+)/i.exec(stage)?.[1] === String(name));
  const withParents = (at: number): string => (at === -1 ? ""
    : withParents(named(/FROM +(?:--\S+ +)?(\S+)/i.exec(stages[at] ?? "")?.[1], at)) + stages[at]);
  return withParents(target === undefined ? stages.length - 1 : named(target, stages.length));
}

export function slashed(path: string): string {
  return path.replaceAll("\\", "/");
}
