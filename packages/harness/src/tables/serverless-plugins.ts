// Loads the seed files of the plugins serverless-dynamodb and serverless-dynamodb-local, as their `start` does, and
// warns about the settings of other plugins that create, change or fill tables.
import { dirname, resolve } from "node:path";
import { isJson, type Json } from "../data/item.ts";
import { nodeAt, TemplateError, textAt, type SourceNode } from "../templates/document.ts";
import { unlessInvalid, type Warn } from "../templates/template-error.ts";
import { marshalItem } from "./plain-tables.ts";
import type { ServerlessService } from "./serverless-template.ts";
import { valueAt, type TableSetup } from "./table-setup.ts";

export interface SeedOptions {
  /** Returns the text of a file, or throws a TemplateError. */
  readText(path: string): string;
  readonly warn: Warn;
}

/** The settings under `custom` of serverless-dynamodb-seed, serverless-dynalite and plugins that edit the resources. */
const otherSettings = [["seed"], ["dynalite", "seed"], ["additionalStacks"], ["serverlessIfElse"]];

export function warnAboutPlugins({ root }: ServerlessService, warn: Warn): void {
  for (const path of otherSettings) {
    const setting = unlessInvalid(() => nodeAt(root, "custom", ...path));
    if (setting !== undefined) warn(setting, `custom.${path.join(".")} is not applied, because plugins do not run`);
  }
  const constructs = unlessInvalid(() => nodeAt(root, "constructs"));
  for (const name of constructs?.kind === "map" ? constructs.keys : []) {
    const type = unlessInvalid(() => nodeAt(constructs, name, "type"));
    if (type === undefined || textAt(type)?.includes("dynamodb") !== true) continue;
    warn(type, `the table of the construct ${name} is not created, because plugins do not run`);
  }
}

/** Marks auto scaling as unknown if the service has a plugin that adds it, or the settings of one. */
export function withPluginScaling(tables: readonly TableSetup[], { root }: ServerlessService): readonly TableSetup[] {
  return tables.map((table) => {
    const { capacity } = table;
    const hasPlugin = capacity && (unlessInvalid(() => nodeAt(root, "custom", "capacities")) !== undefined ||
      pluginsOf(root).some((plugin) => /dynamo.*scal/.test(textAt(plugin) ?? "")));
    return hasPlugin ? { ...table, capacity: { ...capacity, isScalingKnown: false } } : table;
  });
}

function pluginsOf(root: SourceNode): readonly SourceNode[] {
  return unlessInvalid(() => entriesOf(nodeAt(root, "plugins", "modules") ?? nodeAt(root, "plugins"))) ?? [];
}

/** Returns the tables with their seed items. A seed that cannot be loaded gets a warning. */
export function withSeeds(
  tables: readonly TableSetup[], service: ServerlessService, options: SeedOptions,
): readonly TableSetup[] {
  const reporting = <Result>(read: () => readonly Result[]): readonly Result[] =>
    unlessInvalid(read, (error) => options.warn(error, `a seed is not loaded: ${error.reason}`)) ?? [];
  const seeds = reporting(() => seedSources(service)).flatMap((source) => reporting(() => {
    const TableName = textAt(source, "table");
    if (!tables.some(({ name }) => name === TableName)) {
      throw new TemplateError(source, `the file defines no table ${TableName}`);
    }
    const itemsOf = (member: string): readonly Json[] => entriesOf(nodeAt(source, member))
      .flatMap((path) => reporting(() => readSeed(path, dirname(service.root.file), options)));
    const items = itemsOf("sources").map((item) => marshalItem(source, withBuffers(item)));
    return [...items, ...itemsOf("rawsources")]
      .map((Item) => ({ operation: "PutItem", input: { TableName, Item } }) as const);
  }));
  return tables.map((table) =>
    ({ ...table, requests: [...table.requests, ...seeds.filter(({ input }) => input.TableName === table.name)] }));
}

/** Returns the entries `{ table, sources, rawsources }` of the categories that `start.seed` selects. */
function seedSources({ root, stage }: ServerlessService): readonly SourceNode[] {
  if (!pluginsOf(root).some((plugin) => textAt(plugin)?.includes("dynamodb"))) return [];
  const settings = nodeAt(root, "custom", "serverless-dynamodb") ?? nodeAt(root, "custom", "dynamodb");
  const categories = nodeAt(settings, "seed");
  if (categories?.kind !== "map") return [];
  const selection = textAt(settings, "start", "seed") ?? "false";
  if (selection === "false") throw new TemplateError(categories, "start.seed is not set to true or to a category");
  const stages = nodeAt(settings, "stages");
  if (stages !== undefined && !entriesOf(stages).some((each) => textAt(each) === stage())) {
    throw new TemplateError(stages, `the plugin is off in the stage ${stage()}; use --parameter stage=NAME`);
  }
  return (selection === "true" ? categories.keys : selection.split(",")).flatMap((name) => {
    if (!categories.keys.includes(name)) throw new TemplateError(categories, `there is no category ${name}`);
    return entriesOf(nodeAt(categories, name, "sources"));
  });
}

/** A seed file has one item or a list of them. */
function readSeed(path: SourceNode, folder: string, { readText }: SeedOptions): readonly Json[] {
  const text = readText(resolve(folder, textAt(path) ?? ""));
  try {
    const items: readonly unknown[] = [JSON.parse(text)].flat();
    if (items.every(isJson)) return items;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new TemplateError(path, `${textAt(path)} is not an item or a list of items in JSON`);
}

/** The plugins read a top-level attribute in the JSON form of a Buffer as binary. */
function withBuffers(item: Json): Json {
  return Object.fromEntries(Object.entries(item).map(([name, value]) => {
    const data = valueAt(value, "type") === "Buffer" ? valueAt(value, "data") : undefined;
    return [name, Array.isArray(data) ? Uint8Array.from(data) : value];
  }));
}

function entriesOf(node: SourceNode | undefined): readonly SourceNode[] {
  if (node === undefined) return [];
  return node.kind === "list" ? node.items : [node];
}
