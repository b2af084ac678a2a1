// Reads what `azimuth compose` must know of the user's compose file: the services' ports, networks and images.
// Variables such as ${PORT} stay as they are, and Compose fills them in the override file too.
import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isJson } from "@azimuth/harness/data/item.ts";
import { encodingOf } from "@azimuth/transfer/decode-text.ts";
import { parse } from "yaml";
import { CommandError } from "../command-error.ts";

/** A service of a compose file. Each field has any of the forms that the Compose Specification allows. */
export type ServiceDefinition = Readonly<Record<string, unknown>>;

export interface Emulator {
  readonly name: string;
  readonly port: string;
  /** Whether it also serves other AWS services, for which it must keep running. */
  readonly servesOthers: boolean;
}

/** The default names, in Compose's order of preference. */
export const composeFileNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const extendsDepthMax = 10;
const emulators = [
  { image: /dynamodb-?local|local-?dynamodb|(^|\/)dynamodb(:|@|$)|^azimuth-local\b/, port: "8000",
    servesOthers: false },
  { image: /dynalite/, port: "4567", servesOthers: false },
  { image: /localstack|floci|ministack/, port: "4566", servesOthers: true },
  { image: /(^|\/)moto(server)?(:|@|$)/, port: "5000", servesOthers: true },
];

/** Returns the services with the fields of those that they extend. Throws a CommandError. */
export function readServices(path: string, shown: string): ReadonlyMap<string, ServiceDefinition> {
  const complete = (file: string, own: unknown, depth: number): ServiceDefinition => {
    const { extends: base, ...fields } = isJson(own) ? own : {};
    if (base === undefined || depth > extendsDepthMax) return fields;
    const { service = base, file: other } = isJson(base) ? base : {};
    const baseFile = typeof other === "string" ? resolve(dirname(file), other) : file;
    return { ...complete(baseFile, servicesIn(baseFile, String(other ?? shown))[String(service)], depth + 1),
      ...fields };
  };
  return new Map(Object.entries(servicesIn(path, shown)).map(([name, own]) => [name, complete(path, own, 0)]));
}

function servicesIn(path: string, shown: string): ServiceDefinition {
  if (!existsSync(path)) throw new CommandError(`There is no file ${shown}.`);
  let document: unknown;
  try {
    const bytes = readFileSync(path);
    const options = { merge: true, logLevel: "error", maxAliasCount: 10_000 } as const;
    document = parse(new TextDecoder(encodingOf(bytes)).decode(bytes), options);
  } catch (error) {
    throw new CommandError(`${shown} cannot be read: ${(error as Error).message.replace(/:?\n.*/s, "")}.`);
  }
  if (isJson(document) && isJson(document["services"])) return document["services"];
  throw new CommandError(`${shown} has no "services".`);
}

/** Escapes text so that Compose takes nothing in it for a variable. */
export function asLiteral(text: string): string {
  return text.replaceAll("$", () => "$$");
}

export function listOf(value: unknown): readonly unknown[] {
  return value === undefined || value === null ? [] : [value].flat();
}

/** Returns the container's port of an entry of `ports` or `expose`, and the host's if it has one. */
export function portsOf(entry: unknown): { readonly target: string; readonly published: string | undefined } {
  if (isJson(entry)) return { target: String(entry["target"]), published: entry["published"]?.toString() };
  const parts = String(entry).replace(/\/tcp$/, "").match(/(?:\$\{[^}]*\}|[^:])+/g) ?? [];
  return { target: parts.at(-1) ?? "", published: parts.at(-2) };
}

/** Returns the ports on which the file says that the service listens. */
export function containerPortsOf({ ports, expose }: ServiceDefinition): readonly string[] {
  return [...new Set([...listOf(ports), ...listOf(expose)].map((entry) => portsOf(entry).target))];
}

/** Returns the value that the service's `environment` gives to a variable. */
export function variableOf({ environment }: ServiceDefinition, name: string): string | undefined {
  if (isJson(environment)) return environment[name]?.toString();
  return listOf(environment).map(String).find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
}

/** Returns the service's networks with their settings. */
export function networksOf({ networks }: ServiceDefinition): Readonly<Record<string, unknown>> {
  const named = isJson(networks) ? networks : Object.fromEntries(listOf(networks).map((name) => [String(name), null]));
  return Object.keys(named).length === 0 ? { default: null } : named;
}

/** Returns all names by which other containers can reach the service. */
export function hostNamesOf(name: string, service: ServiceDefinition): readonly string[] {
  const aliases = Object.values(networksOf(service)).flatMap((own) => (isJson(own) ? listOf(own["aliases"]) : []));
  return [...new Set([name, service["container_name"], service["hostname"], ...aliases].filter(Boolean).map(String))];
}

/** Returns the service as an emulator if its image or its command is that of one, or if `isCertain`. */
export function asEmulator(name: string, service: ServiceDefinition, isCertain = false): Emulator | undefined {
  const command = [...listOf(service["entrypoint"]), ...listOf(service["command"])].join(" ");
  const known = command.includes("DynamoDBLocal.jar") ? emulators[0]
    : emulators.find(({ image }) => image.test(String(service["image"] ?? "")));
  if (known === undefined && !isCertain) return undefined;
  const listed = containerPortsOf(service);
  const usual = known !== undefined && (listed.length !== 1 || known.servesOthers) ? known.port : undefined;
  const port = /(?:^| )--?port[ =](\S+)/.exec(command)?.[1] ?? usual ?? listed[0] ?? "8000";
  return { name, port, servesOthers: known?.servesOthers ?? false };
}
