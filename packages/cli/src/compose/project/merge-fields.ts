// Merges two definitions of a service, and moves its relative paths, as the Compose Specification describes under
// "Merge and override". `extends` follows the same rules.
import { posix } from "node:path";
import { isJson } from "@azimuth/harness/data/item.ts";
import { listOf, mappingOf, splitAtColons, type ServiceDefinition } from "./service-fields.ts";

const replaced = ["command", "entrypoint", "test"];
/** The fields that may be written as a list or as a mapping, and those that may be a single text. */
const mappings = ["environment", "labels", "args", "annotations", "sysctls", "networks", "depends_on"];
const lists = ["env_file", "tmpfs", "dns", "dns_search"];

export function mergeFields(base: ServiceDefinition, own: ServiceDefinition): ServiceDefinition {
  return {
    ...base,
    ...Object.fromEntries(Object.entries(own).map(([field, value]) => [field, mergeField(field, base[field], value)])),
  };
}

function mergeField(field: string, base: unknown, own: unknown): unknown {
  if (base === undefined || base === null || replaced.includes(field)) return own;
  if (own === null) return base;
  if (mappings.includes(field)) return mergeFields(asMapping(field, base), asMapping(field, own));
  if (field === "build") return mergeFields(buildOf(base), buildOf(own));
  if (field === "extra_hosts" && isJson(base) !== isJson(own)) return [base, own].flatMap(hostListOf);
  if (isJson(base) && isJson(own)) return mergeFields(base, own);
  if (!lists.includes(field) && !(Array.isArray(base) && Array.isArray(own))) return own;
  const keyOf = (entry: unknown): unknown => (field !== "volumes" ? JSON.stringify(entry)
    : isJson(entry) ? entry["target"] : splitAtColons(String(entry)).slice(0, 2).at(-1));
  return [...new Map([...listOf(base), ...listOf(own)].map((entry) => [keyOf(entry), entry])).values()];
}

function asMapping(field: string, value: unknown): ServiceDefinition {
  return field !== "depends_on" || isJson(value) ? mappingOf(value)
    : Object.fromEntries(listOf(value).map((name) => [String(name), { condition: "service_started" }]));
}

function hostListOf(hosts: unknown): readonly unknown[] {
  return isJson(hosts) ? Object.entries(hosts).map(([name, address]) => `${name}:${String(address)}`) : listOf(hosts);
}

export function buildOf(build: unknown): ServiceDefinition {
  return isJson(build) ? build : { context: build };
}

/** Rewrites the paths of a service that are relative to `folder`, which is itself relative to the project. */
export function movePaths(service: ServiceDefinition, folder: string): ServiceDefinition {
  if (folder === "") return service;
  const move = (path: unknown): string => (/^([/~$]|\w+:|git@)/.test(String(path)) ? String(path)
    : posix.join(folder, String(path)).replace(/^(?!\.\.?\/|\.\.?$)/, "./"));
  const { build, volumes, env_file: envFiles } = service;
  return {
    ...service,
    ...(build !== undefined && { build: { ...buildOf(build), context: move(buildOf(build)["context"] ?? ".") } }),
    ...(envFiles !== undefined && {
      env_file: listOf(envFiles).map((file) => (isJson(file) ? { ...file, path: move(file["path"]) } : move(file))),
    }),
    ...(volumes !== undefined && {
      volumes: listOf(volumes).map((mount) => (!isJson(mount) ? String(mount).replace(/^\.[^:]*/, move)
        : mount["type"] === "bind" ? { ...mount, source: move(mount["source"]) } : mount)),
    }),
  };
}
