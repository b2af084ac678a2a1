// Presents the `resources` of a serverless.yml as a CloudFormation template. The Serverless Framework's variables, such
// as ${self:custom.name} and ${opt:stage, 'dev'}, are resolved only in the values that are read.
import { dirname, isAbsolute, join } from "node:path";
import { nodeAt, scalarNode, TemplateError, textAt, type Place, type SourceNode } from "../templates/document.ts";
import {
  defaultAccountId,
  defaultRegion,
  EvaluationBudget,
  joinTexts,
  suppliedValue,
  unresolvedError,
  type TemplateOptions,
} from "../templates/evaluation.ts";
import type { Warn } from "../templates/template-error.ts";
import { splitAlternatives, splitVariables } from "./serverless-syntax.ts";

export interface ServerlessOptions extends TemplateOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Parses a file that `${file(...)}` names. Returns undefined if it does not exist. */
  readDocument(path: string): SourceNode | undefined;
  /** Returns the names of the service's `.env` files, each with the value that it gives to this variable, if any. */
  dotenvValues(variable: string): ReadonlyMap<string, string | undefined>;
  readonly onValueIgnored?: ((parameter: string, value: string) => void) | undefined;
  readonly warn: Warn;
}

export interface ServerlessService {
  /** The whole file, whose variables are resolved when they are read. */
  readonly root: SourceNode;
  readonly template: SourceNode;
  stage(): string;
  /** Returns the region of the deployment, or undefined if `provider.region` has a variable without a value. */
  region(): string | undefined;
}

export function isServerless(root: SourceNode): boolean {
  return nodeAt(root, "service") !== undefined && (nodeAt(root, "provider") ?? nodeAt(root, "resources")) !== undefined;
}

export function serverlessService(root: SourceNode, options: ServerlessOptions): ServerlessService {
  const resolver = new VariableResolver(root, options);
  const resources = nodeAt(resolver.service, "resources") ?? scalarNode(root, null);
  const merged = resources.kind === "list" ? (merge(resources.items) ?? resources) : resources;
  const template = { ...withExtensions(merged), file: root.file };
  const region = (): string | undefined => {
    try {
      return resolver.region();
    } catch (error) {
      if (error instanceof TemplateError) return undefined;
      throw error;
    }
  };
  return { root: resolver.service, template, stage: () => resolver.stage(), region };
}

/** Applies `resources.extensions`. An extension replaces whole properties of a resource, and its condition. */
function withExtensions(template: SourceNode): SourceNode {
  const extensions = nodeAt(template, "extensions");
  if (extensions === undefined) return template;
  return mapValues(template, (section, resources) =>
    section !== "Resources"
      ? resources
      : mapValues(resources, (id, resource) => {
          const extension = nodeAt(extensions, id);
          return mapValues(assign(resource, extension), (key, value) =>
            key === "Properties" ? assign(nodeAt(resource, key) ?? value, nodeAt(extension, key)) : value,
          );
        }),
  );
}

function mapValues(node: SourceNode, change: (key: string, value: SourceNode) => SourceNode): SourceNode {
  if (node.kind !== "map") return node;
  return {
    ...node,
    get(key) {
      const value = node.get(key);
      return value && change(key, value);
    },
  };
}

function assign(node: SourceNode, other: SourceNode | undefined): SourceNode {
  if (node.kind !== "map" || other?.kind !== "map") return node;
  return { ...node, keys: [...new Set([...node.keys, ...other.keys])], get: (key) => other.get(key) ?? node.get(key) };
}

/** Merges mappings recursively. For other values the last one counts. */
function merge(nodes: readonly SourceNode[]): SourceNode | undefined {
  const maps = nodes.filter((node) => node.kind === "map");
  if (maps[0] === undefined) return nodes.at(-1);
  const keys = [...new Set(maps.flatMap((map) => map.keys))];
  return { ...maps[0], keys, get: (key) => merge(maps.flatMap((map) => map.get(key) ?? [])) };
}

class VariableResolver {
  /** The whole file, whose values are resolved when they are read. */
  readonly service: SourceNode;
  readonly #root: SourceNode;
  readonly #options: ServerlessOptions;
  readonly #budget = new EvaluationBudget();

  constructor(root: SourceNode, options: ServerlessOptions) {
    this.#root = root;
    this.#options = options;
    this.service = this.#resolve(root);
  }

  #resolve(node: SourceNode): SourceNode {
    const resolve = (child: SourceNode): SourceNode => this.#resolve(child);
    switch (node.kind) {
      case "scalar":
        return node.text.includes("${") ? this.#interpolate(node, node.text) : node;
      case "list":
        return {
          ...node,
          get items() {
            return node.items.map(resolve);
          },
        };
      case "map":
        return {
          ...node,
          get(key) {
            const child = node.get(key);
            return child && resolve(child);
          },
        };
    }
  }

  /** Replaces the variables in a text. A text that is a single variable can stand for a list or a mapping. */
  #interpolate(place: Place, text: string): SourceNode {
    return this.#budget.step(place, () => {
      const parts = splitVariables(place, text).map((part) =>
        part.isVariable ? this.#variable(place, part.text) : scalarNode(place, part.text),
      );
      if (parts.length === 1) return parts[0] as SourceNode;
      return scalarNode(
        place,
        joinTexts(
          place,
          parts.map((part) => textOf(place, part)),
        ),
      );
    });
  }

  /** Returns the first of a variable's alternatives that has a value. */
  #variable(place: Place, body: string): SourceNode {
    let missing: string | undefined;
    for (const alternative of splitAlternatives(body)) {
      if (/^(["']).*\1$/s.test(alternative)) return this.#interpolate(place, alternative.slice(1, -1));
      if (alternative === "null") return scalarNode(place, null);
      if (!/^[a-z][\w.-]*[:(]/i.test(alternative)) return this.#interpolate(place, alternative);
      const address = textOf(place, this.#interpolate(place, alternative)).replace(/^(\w+):\s+/, "$1:");
      const name = address.replace(/^(opt|env|param):/, "");
      const value =
        suppliedValue(this.#options, address) ?? suppliedValue(this.#options, name) ?? this.#lookUp(place, address);
      if (typeof value === "string") return scalarNode(place, value);
      if (value !== undefined && (value.kind !== "scalar" || value.value !== null)) return value;
      missing ??= name;
    }
    const cause = missing?.startsWith("file(") ? "names a file or a key that does not exist" : "has no value";
    throw unresolvedError(place, `\${${body}} ${cause}`, missing ?? body);
  }

  #lookUp(place: Place, address: string): SourceNode | string | undefined {
    const [, source, argument = "", key = ""] = /^(\w+)(?:\((.*)\))?(?::(.*))?$/s.exec(address) ?? [];
    const path = key === "" ? [] : key.split(".");
    switch (source) {
      case "self":
        return nodeAt(this.service, ...path) ?? this.#implicitSetting(key);
      case "env":
        return this.#environmentVariable(place, key);
      case "sls":
        return key === "stage" ? this.stage() : undefined;
      case "param":
        return this.#stageParameter(this.stage(), key) ?? this.#stageParameter("default", key);
      case "file":
        return nodeAt(this.#file(place, argument.trim().replaceAll(/^["']|["']$/g, ""), address), ...path);
      case "strToBool":
        return scalarNode(place, /^["']?(true|1)["']?$/i.test(argument.trim()));
      case "aws":
        if (key === "accountId") return this.#options.accountId ?? defaultAccountId;
        return key === "region" ? this.region() : undefined;
      default:
        return undefined;
    }
  }

  /** Without `useDotenv`, the framework's version and plugins decide which `.env` files count, so none is read. */
  #environmentVariable(place: Place, name: string): string | undefined {
    const { environment, dotenvValues, onValueIgnored, warn } = this.#options;
    if (environment[name] !== undefined) return environment[name];
    const valueByFile = dotenvValues(name);
    const loaded = this.#dotenvFiles().find((file) => valueByFile.has(file));
    const value = valueByFile.get(loaded ?? "");
    if (value !== undefined && !value.includes("$")) return value;
    const ignored = [...valueByFile].filter((entry): entry is [string, string] => entry[1] !== undefined);
    for (const [, each] of ignored) onValueIgnored?.(name, each);
    const file = ignored[0]?.[0];
    if (file !== undefined) warn(place, `${file} sets ${name}, but is not read; use --parameter ${name}=VALUE`);
    return undefined;
  }

  /** Returns the files of which every version of the framework loads the first that exists. */
  #dotenvFiles(): readonly string[] {
    if (textAt(this.#root, "useDotenv") !== "true") return [];
    // The files are loaded before any variable is resolved.
    const written = textAt(this.#root, "provider", "stage");
    const stage = suppliedValue(this.#options, "stage") ?? (written?.includes("${") ? undefined : written) ?? "dev";
    return [`.env.${stage}`, ".env"];
  }

  /** Returns a setting that the framework fills in if the file omits it. */
  #implicitSetting(key: string): string | undefined {
    if (key === "provider.stage") return this.stage();
    if (key === "provider.region") return this.region();
    return key === "service.name" ? textAt(this.service, "service") : undefined;
  }

  stage(): string {
    return suppliedValue(this.#options, "stage") ?? textAt(this.service, "provider", "stage") ?? "dev";
  }

  region(): string {
    return (
      suppliedValue(this.#options, "region") ??
      textAt(this.service, "provider", "region") ??
      this.#options.region ??
      defaultRegion
    );
  }

  #stageParameter(stage: string, name: string): SourceNode | undefined {
    return nodeAt(this.service, "stages", stage, "params", name) ?? nodeAt(this.service, "params", stage, name);
  }

  /** Paths are relative to the service's folder, also in an included file. */
  #file(place: Place, path: string, address: string): SourceNode | undefined {
    if (/\.[cm]?[jt]s$/.test(path)) throw unresolvedError(place, `\${${address}} is the result of a script`, address);
    const root = this.#options.readDocument(isAbsolute(path) ? path : join(dirname(this.service.file), path));
    return root && this.#resolve(root);
  }
}

function textOf(place: Place, node: SourceNode): string {
  // Older versions of the framework allow `service: { name: orders }`, for which ${self:service} is the name.
  const text = node.kind === "scalar" ? node.text : textAt(node, "name");
  if (text === undefined) throw new TemplateError(place, "a variable inside a text stands for a list or a mapping");
  return text;
}
