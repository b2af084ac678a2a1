// Reads the files of `--tables` and returns the requests that create their tables (docs/reference/tables.md). A file's
// content decides its format, except that a script is recognised by its extension. Whatever could define, name, change
// or fill a table is applied, or gets an error or a warning.
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseEnv } from "node:util";
import { isDeepStrictEqual } from "node:util";
import { fileBytesMax, readInputFile } from "@azimuth/foundation/real-input-file.ts";
import { isCloudFormation, type Resource } from "../templates/cloudformation.ts";
import {
  decodeTemplate,
  isDecodable,
  nodeAt,
  parseDocument,
  plainValue,
  TemplateError,
  tooLarge,
  type SourceNode,
} from "../templates/document.ts";
import { suppliedValue, type TemplateOptions } from "../templates/evaluation.ts";
import { withIncludes, type ReadDocument } from "../templates/includes.ts";
import { templateLimits } from "../templates/limits.ts";
import { unlessInvalid, type Warn } from "../templates/template-error.ts";
import { plainDefinitions, plainTable } from "./plain-tables.ts";
import { cdkTemplate, cdkTemplatesIn } from "./real-cdk-assembly.ts";
import { runTableScript } from "./real-table-script.ts";
import { warnAboutPlugins, withPluginCapacity, withSeeds } from "./serverless-plugins.ts";
import { isServerless, serverlessService } from "./serverless-template.ts";
import { isScript } from "./table-file-kind.ts";
import type { TableSetup } from "./table-setup.ts";
import { warnAboutOmissions } from "./template-omissions.ts";
import { templateTables } from "./template-tables.ts";
import { valueWithDigits } from "./written-numbers.ts";

export interface TableFileOptions extends TemplateOptions {
  /** The variables of scripts and of `${env:NAME}`; those of this process by default. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** Receives each warning once, with its file and line. */
  readonly notify?: ((warning: string) => void) | undefined;
  /** Receives each value that may be meant but is not used, because it is in a `.env` file or its name is misspelt. */
  readonly onValueIgnored?: ((parameter: string, value: string) => void) | undefined;
  /** Whether to read auto scaling, sizes and regions too. */
  readonly isForCapacityModel?: boolean | undefined;
  /** Whether the cluster has several regions, in which a table's replicas would be missed. */
  readonly hasRegions?: boolean | undefined;
}

const terraformFile = /\.(tf|tofu)(\.json)?$|\.tfstate$/;
export const terraformAdvice =
  "--tables does not read Terraform; apply it to the cluster as docs/guides/features.md#terraform shows";
export const workbenchAdvice =
  "this is a NoSQL Workbench model; load it with azimuth import (docs/guides/features.md#import-and-export)";

/** Throws a TemplateError, also for a path without any table and for two different tables of one name. */
export async function readTableFiles(paths: readonly string[], options: TableFileOptions = {}): Promise<TableSetup[]> {
  const reader = new TableReader(paths, options);
  const tableByName = new Map<string, TableSetup>();
  for (const [path, files] of reader.filesByPath) {
    const tables: TableSetup[] = [];
    for (const file of files) tables.push(...(await reader.read(file)));
    if (tables.length === 0) {
      throw new TemplateError({ file: path, line: 0 }, "it defines no table, or only tables whose condition is false");
    }
    for (const table of tables) {
      const other = tableByName.get(table.name) ?? table;
      if (!isDeepStrictEqual([other.requests, other.recoveryDays], [table.requests, table.recoveryDays])) {
        throw new TemplateError(table, `the table ${table.name} has another definition in ${other.file}`);
      }
      tableByName.set(table.name, other);
    }
  }
  reader.warnAboutUnusedParameters();
  return [...tableByName.values()];
}

class TableReader {
  readonly filesByPath: ReadonlyMap<string, readonly string[]>;
  readonly #options: TableFileOptions;
  readonly #rootByFile = new Map<string, SourceNode | undefined>();
  readonly #warnings = new Set<string>();
  /** The parameters that a file has used or declared. */
  readonly #knownParameters = new Set<string>();
  /** The files that have a table without a name, by its logical ID. */
  readonly #filesByLogicalId = new Map<string, readonly string[]>();
  #hasUndecodableFile = false;

  constructor(paths: readonly string[], options: TableFileOptions) {
    this.#options = { ...options, onParameterUsed: (name) => this.#knownParameters.add(name) };
    this.filesByPath = new Map(paths.map((path) => [path, filesAt(path, this.#readDocument)]));
  }

  async read(file: string): Promise<readonly TableSetup[]> {
    this.#hasUndecodableFile = false;
    const tables = await (isScript(file) ? this.#readScript(file) : this.#readDefinitions(file));
    // In a file that is valid Unicode, U+FFFD is a character like any other.
    const damaged = this.#hasUndecodableFile && tables.find((table) => JSON.stringify(table).includes("\ufffd"));
    if (!damaged) return tables;
    throw new TemplateError(damaged, "this table has a character in another encoding; save the file as UTF-8");
  }

  warnAboutUnusedParameters(): void {
    for (const [name, value] of Object.entries(this.#options.parameters ?? {})) {
      if (this.#knownParameters.has(name)) continue;
      const similar = [...this.#knownParameters].find((known) => known.toLowerCase() === name.toLowerCase());
      if (similar !== undefined) this.#options.onValueIgnored?.(similar, value);
      this.#notify(`--parameter ${name} affects no table${similar === undefined ? "" : `; did you mean ${similar}?`}`);
    }
  }

  async #readScript(file: string): Promise<readonly TableSetup[]> {
    const { environment = process.env, parameters = {} } = this.#options;
    const definitions = await runTableScript(file, { ...environment, ...parameters });
    this.#readBytes(file, templateLimits.seedBytesMax);
    // A script may read any of them.
    for (const name of Object.keys(parameters)) this.#knownParameters.add(name);
    return definitions.map((definition) => plainTable({ file, line: 0 }, definition));
  }

  #readDefinitions(file: string): readonly TableSetup[] {
    const root = this.#parse(file);
    // The CDK writes no Resources for an empty stack.
    const isTemplate = isCloudFormation(root) || cdkTemplate.test(file);
    if (isTemplate) return this.#readTemplate(withIncludes(root, this.#readDocument));
    if (isServerless(root)) return this.#readService(root);
    const definitions = plainDefinitions(root);
    const tables = definitions.map((node) => {
      const definition = { ...(plainValue(node) as object), data: valueWithDigits(nodeAt(node, "data")) };
      return plainTable(node, definition, this.#options.isForCapacityModel);
    });
    if (tables.length > 0) return tables;
    if (root.kind === "map" && root.keys.some((id) => nodeAt(root, id, "Properties", "KeySchema"))) {
      throw new TemplateError(
        { file, line: 0 },
        "this is only a part of a template; name the serverless.yml or the template that includes it",
      );
    }
    throw new TemplateError(
      { file, line: 0 },
      nodeAt(root, "DataModel") !== undefined
        ? workbenchAdvice
        : "this is not a CloudFormation template, a serverless.yml, or the JSON of CreateTable or DescribeTable",
    );
  }

  #readTemplate(root: SourceNode, region = this.#options.region): readonly TableSetup[] {
    const declared = nodeAt(root, "Parameters");
    for (const name of declared?.kind === "map" ? declared.keys : []) this.#knownParameters.add(name);
    const files = [...this.filesByPath.values()].flat().map((file) => resolve(file));
    warnAboutOmissions(root, (path) => files.includes(path), this.#warn);
    const defaultName = (resource: Resource): string => this.#defaultName(resource, resolve(root.file));
    return templateTables(root, { ...this.#options, region, warn: this.#warn, defaultName });
  }

  #readService(root: SourceNode): readonly TableSetup[] {
    const { environment = process.env } = this.#options;
    for (const name of ["stage", "region"]) this.#knownParameters.add(name);
    const service = serverlessService(root, {
      ...this.#options,
      environment,
      readDocument: this.#readDocument,
      warn: this.#warn,
      dotenvValues: (name) => dotenvValues(dirname(root.file), name),
    });
    warnAboutPlugins(service, this.#warn);
    const readText = (path: string): string => decodeTemplate(this.#readBytes(path, templateLimits.seedBytesMax));
    const tables = this.#readTemplate(service.template, service.region());
    return withSeeds(withPluginCapacity(tables, service), service, { readText, warn: this.#warn });
  }

  /** A logical ID is unique only within its stack, so the tables of further stacks get a number. */
  #defaultName(resource: Resource, file: string): string {
    const { logicalId } = resource;
    const files = [...new Set([...(this.#filesByLogicalId.get(logicalId) ?? []), file])];
    this.#filesByLogicalId.set(logicalId, files);
    const name = files[0] === file ? logicalId : `${logicalId}-${files.indexOf(file) + 1}`;
    const supplied = suppliedValue(this.#options, name);
    if (supplied === undefined && name !== logicalId) {
      this.#warn(
        resource,
        `${files[0]} also has a table ${logicalId}, so this one is named ${name}; ` +
          `choose a name with --parameter ${name}=NAME`,
      );
    }
    return supplied ?? name;
  }

  readonly #readDocument: ReadDocument = (file) => {
    if (!this.#rootByFile.has(file)) this.#rootByFile.set(file, existsSync(file) ? this.#parse(file) : undefined);
    return this.#rootByFile.get(file);
  };

  #parse(file: string): SourceNode {
    return parseDocument(file, this.#readBytes(file, templateLimits.bytesMax));
  }

  #readBytes(file: string, bytesMax: number): Uint8Array {
    const status = accessing(file, () => statSync(file));
    if (!status.isFile()) throw new TemplateError({ file, line: 0 }, "this is not a regular file");
    if (status.size > bytesMax) throw new TemplateError({ file, line: 0 }, tooLarge(bytesMax));
    const bytes = accessing(file, () => readInputFile(file, bytesMax));
    this.#hasUndecodableFile ||= !isDecodable(bytes);
    return bytes;
  }

  readonly #warn: Warn = (place, reason) => this.#notify(new TemplateError(place, reason).message);

  #notify(warning: string): void {
    if (!this.#warnings.has(warning)) this.#options.notify?.(warning);
    this.#warnings.add(warning);
  }
}

/** Returns the file itself, or the templates in a folder that the CDK has synthesized. */
function filesAt(path: string, readDocument: ReadDocument): readonly string[] {
  const place = { file: path, line: 0 };
  if (!accessing(path, () => statSync(path)).isDirectory()) {
    if (terraformFile.test(path)) throw new TemplateError(place, terraformAdvice);
    return [path];
  }
  const files = accessing(path, () => cdkTemplatesIn(path, readDocument));
  if (files.length > 0) return files;
  if (readdirSync(path).some((name) => terraformFile.test(name))) throw new TemplateError(place, terraformAdvice);
  throw new TemplateError(place, "this folder has no *.template.json of the CDK; name a file");
}

/** Returns the `.env` files in the folder, each with the last value that it gives to the variable. */
function dotenvValues(folder: string, name: string): ReadonlyMap<string, string | undefined> {
  const textOf = (path: string): string =>
    unlessInvalid(() =>
      accessing(path, () => decodeTemplate(statSync(path).isFile() ? readInputFile(path, fileBytesMax.project) : "")),
    ) ?? "";
  // dotenv, which Serverless uses, also accepts `NAME: value`.
  const valuesIn = (path: string) =>
    parseEnv(textOf(path).replaceAll(/^([ \t]*(?:export +)?[\w.-]+)[ \t]*:[ \t]*/gm, "$1="));
  const files = accessing(folder, () => readdirSync(folder))
    .sort()
    .filter((file) => /^\.env(\.|$)(?!example|sample|template)/.test(file));
  return new Map(files.map((file) => [file, valuesIn(join(folder, file))[name]]));
}

function accessing<Result>(file: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    if (error instanceof TemplateError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === "ENOENT" ? "there is no such file" : `it cannot be read (${code ?? message})`;
    throw new TemplateError({ file, line: 0 }, reason);
  }
}
