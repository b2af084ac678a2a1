// Reads the user's project as Compose resolves it: its files in order, their `include` and `extends`, and .env.
// `azimuth compose` usually runs in a container without Docker, so it cannot ask Compose itself. Each service is kept
// also as it was written, because Compose fills the variables in the override file too.
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileBytesMax } from "@azimuth/foundation/real-input-file.ts";
import { isJson } from "@azimuth/harness/data/item.ts";
import { CommandError } from "../../command-error.ts";
import { readTextFile } from "../../read-file.ts";
import { parseComposeDocuments, type ComposeDocument } from "./compose-documents.ts";
import { readEnvFile } from "./env-file.ts";
import { mergeFields } from "./merge-fields.ts";
import { readOptional } from "./optional-file.ts";
import { portableFields } from "./portable-fields.ts";
import { buildOf, listOf, mappingOf, type ServiceDefinition } from "./service-fields.ts";
import { asLiteral, bindVariables, fillVariables, type Variables } from "./variables.ts";

export interface Project {
  /** The files as the command line must name them, and the folder of the first. */
  readonly files: readonly string[];
  readonly folder: string;
  readonly variables: Variables;
  readonly services: ReadonlyMap<string, UserService>;
  /** The variables of included projects, whose values stand in the services in place of their names. */
  readonly included: readonly IncludedVariable[];
  /** The volumes whose content comes from outside the project. */
  readonly externalVolumes: ReadonlySet<string>;
}

type IncludedVariable = Readonly<Record<"name" | "text" | "folder", string>>;

export interface UserService extends Definition {
  readonly name: string;
  /** Its fields with the variables filled in. */
  readonly fields: ServiceDefinition;
  /** Its variables, with those of `env_file`. */
  readonly environment: Variables;
  /** The required files of `env_file` that do not exist here. */
  readonly missingFiles: readonly string[];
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
  /** The list to which each `include` adds its variables. */
  readonly included: IncludedVariable[];
  /** The set to which each file adds its external volumes. */
  readonly externalVolumes: Set<string>;
}

/** The place where a service is defined, with the services that its `include` provides. */
interface Source {
  readonly path: string;
  readonly document: ComposeDocument;
  readonly included: ReadonlyMap<string, Definition> | undefined;
}

/** The default names, in Compose's order of preference. */
const fileNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const overrideNames = ["compose", "docker-compose"].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);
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
  const variablesIn = (folder: string): Variables => ({
    ...readEnvFiles(workingFolder, envFiles.length > 0 ? envFiles : join(folder, ".env"), environment),
    ...environment,
  });
  const files =
    given.length > 0
      ? given
      : defaultFiles(workingFolder, variablesIn(workingFolder)).filter(
          (file) => resolve(workingFolder, file) !== output,
        );
  if (files.length === 0) throw new CommandError(`${workingFolder} has no compose file; name one with --file.`);
  const paths = files.map((file) => resolve(workingFolder, file));
  const folder = dirname(paths[0] as string);
  // Without --file, Compose has already read the .env of the working folder, which may name files in another.
  const variables = { ...variablesIn(folder), ...(given.length === 0 && variablesIn(workingFolder)) };
  const included: IncludedVariable[] = [];
  const externalVolumes = new Set<string>();
  const scope = { workingFolder, projectFolder: folder, folder, variables, depth: 0, included, externalVolumes };
  const definitions = readFiles(paths, scope);
  if (definitions.size === 0) throw new CommandError(`${files[0]} has no "services".`);
  const services = new Map(
    [...definitions].map(([name, definition]) => {
      const fields = fillVariables(definition.written, variables);
      const own = { environment: environmentOf(fields, folder, variables), dockerfile: dockerfileOf(fields, folder) };
      const missingFiles = listOf(fields["env_file"])
        .map(envFileOf)
        .filter(({ path, isRequired }) => isRequired && !existsSync(resolve(folder, path)))
        .map(({ path }) => path);
      return [name, { name, ...definition, fields, ...own, missingFiles }];
    }),
  );
  return { files, folder, variables, services, included, externalVolumes };
}

function defaultFiles(folder: string, { COMPOSE_FILE: listed, COMPOSE_PATH_SEPARATOR: separator }: Variables) {
  if (listed) return listed.split(separator || /;|:(?!\\)/);
  const [main, override] = [fileNames, overrideNames].map((names) =>
    names.find((name) => existsSync(join(folder, name))),
  );
  return main === undefined ? [] : [main, ...listOf(override).map(String)];
}

function readFiles(paths: readonly string[], scope: Scope): ReadonlyMap<string, Definition> {
  const definitions = new Map<string, Definition>();
  const add = (name: string, own: Definition, replaced: readonly (readonly string[])[] = []): void =>
    void definitions.set(name, overridden(definitions.get(name), own, replaced));
  for (const path of paths) {
    const documents = readFile(path, scope);
    for (const document of documents) {
      const included = new Map(listOf(document.include).flatMap((entry) => readIncluded(entry, scope)));
      for (const [name, definition] of included) add(name, definition);
      for (const name of document.externalVolumes) scope.externalVolumes.add(name);
      for (const name of document.resetServices) definitions.delete(name);
      for (const [name, fields] of Object.entries(document.services)) {
        // `extends` counts paths from the folder of its file, and does not follow that file's `include`.
        const canExtend =
          dirname(path) === scope.folder &&
          documents.length === 1 &&
          (included.size === 0 || !("extends" in mappingOf(fields)));
        const base = canExtend ? { file: slashed(relative(scope.projectFolder, path)), changed: [] } : undefined;
        add(
          name,
          { written: readService({ path, document, included }, name, scope), base },
          document.replacedPathsOf(name),
        );
      }
    }
  }
  return definitions;
}

function overridden(
  earlier: Definition | undefined,
  own: Definition,
  replaced: readonly (readonly string[])[],
): Definition {
  if (earlier === undefined || replaced.some(({ length }) => length === 0)) return own;
  const changed = [
    ...(earlier.base?.changed ?? []),
    ...Object.keys(own.written),
    ...replaced.flatMap((keys) => keys[0] ?? []),
  ];
  const written = mergeFields(replaced.reduce(without, earlier.written), own.written);
  return { written, base: earlier.base && { ...earlier.base, changed } };
}

/** An included project has a folder and a .env of its own, which `extends` would not know. */
function readIncluded(entry: unknown, scope: Scope): readonly (readonly [string, Definition])[] {
  const outer = scope.variables;
  const {
    path,
    project_directory: given,
    env_file: envFiles,
  } = fillVariables(isJson(entry) ? entry : { path: entry }, outer);
  const paths = listOf(path).map((each) => resolve(scope.folder, String(each)));
  const folder = given === undefined ? dirname(paths[0] ?? "") : resolve(scope.folder, String(given));
  const own = Object.fromEntries(
    Object.entries(readEnvFiles(scope.folder, envFiles ?? join(folder, ".env"), outer)).filter(
      ([name]) => outer[name] === undefined,
    ),
  );
  const shown = slashed(relative(scope.workingFolder, folder)) || ".";
  scope.included.push(...Object.entries(own).map(([name, text = ""]) => ({ name, text, folder: shown })));
  const inner = { ...scope, folder, variables: { ...own, ...outer }, depth: scope.depth + 1 };
  return [...readFiles(paths, inner)].map(([name, { written, base }]) => {
    // Compose takes a name without a value from this .env only if it stands in a list.
    const inherited = listOf(written["environment"]).flatMap((entry) =>
      typeof entry === "string" && Object.hasOwn(own, entry) ? `${entry}=${asLiteral(own[entry] ?? "")}` : [],
    );
    const lacksContext = isJson(written["build"]) && !("context" in written["build"]);
    const implied = {
      ...(inherited.length > 0 && { environment: inherited }),
      ...(lacksContext && { build: { context: "." } }),
    };
    return [
      name,
      {
        written: mergeFields(bindVariables(written, { own, outer }), portableIn(inner, implied)),
        base: Object.keys(own).length === 0 && !lacksContext ? base : undefined,
      },
    ];
  });
}

function readService(source: Source, name: string, scope: Scope): ServiceDefinition {
  const { extends: base, ...fields } = mappingOf(source.document.services[name]);
  const own = portableIn(scope, fields);
  if (base === undefined) return own;
  const { service, file } = fillVariables(isJson(base) ? base : { service: base }, scope.variables);
  const [parent, path] = [String(service), file === undefined ? source.path : resolve(scope.folder, String(file))];
  const inner = { ...scope, depth: scope.depth + 1, ...(file !== undefined && { folder: dirname(path) }) };
  const documents = readFile(path, inner);
  const included = file === undefined ? source.included : undefined;
  const inherited = (file === undefined ? [source.document] : documents)
    .filter(({ services }) => parent in services)
    .reduce<Definition | undefined>(
      (earlier, document) =>
        overridden(
          earlier,
          { written: readService({ path, document, included }, parent, inner), base: undefined },
          document.replacedPathsOf(parent),
        ),
      included?.get(parent),
    );
  if (inherited === undefined) {
    const shown = slashed(relative(scope.workingFolder, path));
    throw new CommandError(`${name} extends ${parent}, which is not in ${shown}.`);
  }
  return mergeFields(source.document.replacedPathsOf(name).reduce(without, inherited.written), own);
}

function portableIn({ projectFolder, folder, variables }: Scope, fields: ServiceDefinition): ServiceDefinition {
  return portableFields(fields, slashed(relative(projectFolder, folder)), variables);
}

function readFile(path: string, { workingFolder, depth }: Scope): readonly ComposeDocument[] {
  const shown = slashed(relative(workingFolder, path));
  if (!existsSync(path)) {
    const hint = shown.startsWith("..") ? " With `docker run`, mount a folder that has all files of the project." : "";
    throw new CommandError(`There is no file ${shown}.${hint}`);
  }
  if (depth > depthMax) throw new CommandError(`${shown} is included or extended more than ${depthMax} levels deep.`);
  const text = readTextFile(path, shown, fileBytesMax.project);
  try {
    return parseComposeDocuments(text);
  } catch (error) {
    throw new CommandError(`${shown} cannot be read: ${(error as Error).message.replace(/:?\n.*/s, "")}.`);
  }
}

function without(fields: ServiceDefinition, [first = "", ...rest]: readonly string[]): ServiceDefinition {
  const { [first]: value, ...others } = fields;
  return rest.length === 0 || value === undefined ? others : { ...fields, [first]: without(mappingOf(value), rest) };
}

function environmentOf({ environment, env_file: files }: ServiceDefinition, folder: string, variables: Variables) {
  const own: Variables = Object.fromEntries(
    Object.entries(mappingOf(environment)).map(([name, value]) => [name, value?.toString() ?? variables[name]]),
  );
  const given = Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined));
  return { ...readEnvFiles(folder, files, { ...given, ...variables }), ...own };
}

/** `files` has any form of `env_file`. */
function readEnvFiles(folder: string, files: unknown, outer: Variables): Variables {
  return listOf(files)
    .map(envFileOf)
    .reduce<Variables>((earlier, { path, isRaw }) => readEnvFile(resolve(folder, path), { outer, earlier, isRaw }), {});
}

function envFileOf(entry: unknown) {
  const { path = entry, format, required } = isJson(entry) ? entry : {};
  return { path: String(path), isRaw: format === "raw", isRequired: String(required) !== "false" };
}

function dockerfileOf({ build }: ServiceDefinition, folder: string): string {
  if (build === undefined) return "";
  const { context = ".", dockerfile = "Dockerfile", dockerfile_inline: inline, target } = buildOf(build);
  const text = String(inline ?? readOptional(resolve(folder, String(context), String(dockerfile))));
  const stages = text
    .replaceAll(/^\s*#.*|\\\r?\n/gm, "")
    .split(/^(?=\s*FROM\s)/im)
    .filter((each) => /FROM\s/i.test(each));
  const named = (name: unknown, before: number): number =>
    stages.slice(0, before).findIndex((stage) => /^\s*FROM .* AS +(\S+)/i.exec(stage)?.[1] === String(name));
  const withParents = (at: number): string =>
    at === -1 ? "" : withParents(named(/FROM +(?:--\S+ +)?(\S+)/i.exec(stages[at] ?? "")?.[1], at)) + stages[at];
  return withParents(target === undefined ? stages.length - 1 : named(target, stages.length));
}

export function slashed(path: string): string {
  return path.replaceAll("\\", "/");
}
