// Loads the seed files of the plugins serverless-dynamodb and serverless-dynamodb-local, as their `start` does, and
// warns about the settings of other plugins that create, change or fill tables.
import { dirname, resolve } from "node:path";
import type { Json } from "../data/item.ts";
import { nodeAt, TemplateError, textAt, type SourceNode } from "../templates/document.ts";
import { unlessInvalid, type Warn } from "../templates/template-error.ts";
import { isItem, marshalItem } from "./plain-tables.ts";
import type { ServerlessService } from "./serverless-template.ts";
import { valueAt, type TableSetup } from "./table-setup.ts";
import { parseWithDigits } from "./written-numbers.ts";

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

/** Adds what plugins could do to the capacity of the tables: add auto scaling, or edit the resources. */
export function withPluginCapacity(tables: readonly TableSetup[], service: ServerlessService): readonly TableSetup[] {
  const { root } = service;
  const has = (setting: string): boolean => unlessInvalid(() => nodeAt(root, "custom", setting)) !== undefined;
  return tables.map((table) => {
    const { capacity } = table;
    if (capacity === undefined) return table;
    const mayScale =
      has("capacities") ||
      has("additionalStacks") ||
      pluginsOf(root).some((plugin) => /dynamo.*scal/.test(textAt(plugin) ?? ""));
    const edits = editsCapacity(service) ? [{ subject: "custom.serverlessIfElse", sets: "anything" } as const] : [];
    const isScalingKnown = capacity.isScalingKnown && !mayScale;
    return { ...table, capacity: { ...capacity, isScalingKnown, unapplied: [...capacity.unapplied, ...edits] } };
  });
}

/** The members of a resource that have no effect on its capacity. */
const unrelatedMembers = [
  "DeletionPolicy",
  "UpdateReplacePolicy",
  "DependsOn",
  "Metadata",
  "Tags",
  "TableName",
  "DeletionProtectionEnabled",
  "PointInTimeRecoverySpecification",
  "SSESpecification",
  "StreamSpecification",
  "TimeToLiveSpecification",
];

/** Returns whether a rule of serverless-plugin-ifelse sets or excludes a part of a table or of its auto scaling. */
function editsCapacity({ root, template }: ServerlessService): boolean {
  const rules = unlessInvalid(() => entriesOf(nodeAt(root, "custom", "serverlessIfElse"))) ?? [];
  const paths = rules.flatMap((rule) =>
    ["Set", "ElseSet", "Exclude", "ElseExclude"].flatMap((member) => {
      const node = unlessInvalid(() => nodeAt(rule, member));
      return node?.kind === "map" ? node.keys : entriesOf(node).map((path) => textAt(path) ?? "");
    }),
  );
  return paths.some((path) => {
    const [, id, member = ""] = /^resources\.Resources\.(\w+)(?:\.Properties)?(?:\.(\w+))?/.exec(path) ?? [];
    if (unrelatedMembers.includes(member)) return false;
    const type = id && unlessInvalid(() => textAt(template, "Resources", id, "Type"));
    return /^AWS::(DynamoDB|ApplicationAutoScaling)::/.test(type ?? "");
  });
}

function pluginsOf(root: SourceNode): readonly SourceNode[] {
  return unlessInvalid(() => entriesOf(nodeAt(root, "plugins", "modules") ?? nodeAt(root, "plugins"))) ?? [];
}

/** Returns the tables with their seed items. A seed that cannot be loaded gets a warning. */
export function withSeeds(
  tables: readonly TableSetup[],
  service: ServerlessService,
  options: SeedOptions,
): readonly TableSetup[] {
  const reporting = <Result>(read: () => readonly Result[]): readonly Result[] =>
    unlessInvalid(read, (error) => options.warn(error, `a seed is not loaded: ${error.reason}`)) ?? [];
  const seeds = reporting(() => seedSources(service)).flatMap((source) =>
    reporting(() => {
      const TableName = textAt(source, "table");
      if (!tables.some(({ name }) => name === TableName)) {
        throw new TemplateError(source, `the file defines no table ${TableName}`);
      }
      const itemsOf = (member: string, parse: (text: string) => unknown): readonly Json[] =>
        entriesOf(nodeAt(source, member)).flatMap((path) =>
          reporting(() => readSeed(path, dirname(service.root.file), options, parse)),
        );
      const items = itemsOf("sources", parseWithDigits).map((item) => marshalItem(source, withBuffers(item)));
      return [...items, ...itemsOf("rawsources", JSON.parse)].map(
        (Item) => ({ operation: "PutItem", input: { TableName, Item } }) as const,
      );
    }),
  );
  return tables.map((table) => ({
    ...table,
    requests: [...table.requests, ...seeds.filter(({ input }) => input.TableName === table.name)],
  }));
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
function readSeed(
  path: SourceNode,
  folder: string,
  { readText }: SeedOptions,
  parse: (text: string) => unknown,
): readonly Json[] {
  const text = readText(resolve(folder, textAt(path) ?? ""));
  try {
    const items: readonly unknown[] = [parse(text)].flat();
    if (items.every(isItem)) return items;
  } catch (error) {
    // The parser recurses, so a file that is nested too deeply overflows the stack.
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
  }
  throw new TemplateError(path, `${textAt(path)} is not an item or a list of items in JSON`);
}

/** The plugins read a top-level attribute in the JSON form of a Buffer as binary. */
function withBuffers(item: Json): Json {
  return Object.fromEntries(
    Object.entries(item).map(([name, value]) => {
      const data = valueAt(value, "type") === "Buffer" ? valueAt(value, "data") : undefined;
      return [name, Array.isArray(data) ? Uint8Array.from(data, Number) : value];
    }),
  );
}

function entriesOf(node: SourceNode | undefined): readonly SourceNode[] {
  if (node === undefined) return [];
  return node.kind === "list" ? node.items : [node];
}
