// Reads the files of `--tables` and returns the requests that create their tables (docs/reference/tables.md). A file's
// content decides its format, except that a script is recognised by its extension.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isCloudFormation } from "../templates/cloudformation.ts";
import { parseDocument, plainValue, TemplateError, tooLarge, type SourceNode } from "../templates/document.ts";
import type { TemplateOptions } from "../templates/evaluation.ts";
import { templateLimits } from "../templates/limits.ts";
import { plainDefinitions, plainTable } from "./plain-tables.ts";
import { runTableScript } from "./real-table-script.ts";
import { isServerless, serverlessTemplate } from "./serverless-template.ts";
import { isScript } from "./table-file-kind.ts";
import type { TableSetup } from "./table-setup.ts";
import { templateTables } from "./template-tables.ts";

export interface TableFileOptions extends TemplateOptions {
  /** The variables of scripts and of `${env:NAME}`; those of this process by default. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
}

const cdkTemplate = /\.template\.json$/;

/** Throws a TemplateError, also for a path without any table and for two different tables of one name. */
export async function readTableFiles(paths: readonly string[], options: TableFileOptions = {}): Promise<TableSetup[]> {
  const tableByName = new Map<string, TableSetup>();
  for (const path of paths) {
    const tables: TableSetup[] = [];
    for (const file of filesAt(path)) tables.push(...await readTables(file, options));
    if (tables.length === 0) {
      throw new TemplateError({ file: path, line: 0 }, "it defines no table, or only tables whose condition is false");
    }
    for (const table of tables) {
      const other = tableByName.get(table.name) ?? table;
      if (!isDeepStrictEqual(other.requests, table.requests)) {
        throw new TemplateError(table, `the table ${table.name} has another definition in ${other.file}`);
      }
      tableByName.set(table.name, other);
    }
  }
  return [...tableByName.values()];
}

/** Returns the file itself, or the templates in a folder that the CDK has synthesized, with those of its stages. */
function filesAt(path: string): readonly string[] {
  if (!accessing(path, () => statSync(path)).isDirectory()) return [path];
  const files = accessing(path, () => readdirSync(path, { withFileTypes: true }))
    .filter((entry) => (entry.isDirectory() ? /^assembly-/ : cdkTemplate).test(entry.name))
    .flatMap(({ name }) => filesAt(join(path, name)));
  if (files.length > 0) return files.sort();
  throw new TemplateError({ file: path, line: 0 }, "this folder has no *.template.json of the CDK; name a file");
}

async function readTables(file: string, options: TableFileOptions): Promise<readonly TableSetup[]> {
  const { environment = process.env, parameters } = options;
  if (isScript(file)) {
    const definitions = await runTableScript(file, { ...environment, ...parameters });
    return definitions.map((definition) => plainTable({ file, line: 0 }, definition));
  }
  const root = parseFile(file);
  // The CDK writes no Resources for an empty stack.
  if (isCloudFormation(root) || cdkTemplate.test(file)) return templateTables(root, options);
  if (isServerless(root)) {
    const template = serverlessTemplate(root, { ...options, environment, readDocument: cachingReader() });
    return templateTables(template, options);
  }
  const definitions = plainDefinitions(root);
  if (definitions.length > 0) return definitions.map((node) => plainTable(node, plainValue(node)));
  throw new TemplateError({ file, line: 0 },
    "this is not a CloudFormation template, a serverless.yml, or the JSON of CreateTable or DescribeTable");
}

function cachingReader(): (file: string) => SourceNode | undefined {
  const rootByFile = new Map<string, SourceNode | undefined>();
  return (file) => {
    if (!rootByFile.has(file)) rootByFile.set(file, existsSync(file) ? parseFile(file) : undefined);
    return rootByFile.get(file);
  };
}

function parseFile(file: string): SourceNode {
  const status = accessing(file, () => statSync(file));
  if (!status.isFile()) throw new TemplateError({ file, line: 0 }, "this is not a regular file");
  if (status.size > templateLimits.bytesMax) throw new TemplateError({ file, line: 0 }, tooLarge);
  return parseDocument(file, accessing(file, () => readFileSync(file)));
}

function accessing<Result>(file: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === "ENOENT" ? "there is no such file" : `it cannot be read (${code})`;
    throw new TemplateError({ file, line: 0 }, reason);
  }
}
