// What the parts of an override file's plan share: the request, and the ways in which a planned service takes over
// from one of the user's.
import { isJson } from "@azimuth/harness/data/item.ts";
import type { Program } from "../place-services.ts";
import type { Emulator } from "../project/find-emulator.ts";
import { mergeFields } from "../project/merge-fields.ts";
import type { Project, UserService } from "../project/read-project.ts";
import { hasAddressOf } from "../project/service-facts.ts";
import {
  conditionsOf,
  hostNamesOf,
  listOf,
  mappingOf,
  networksOf,
  portsOf,
  type ServiceDefinition,
} from "../project/service-fields.ts";
import { fillVariables } from "../project/variables.ts";
import type { OwnService } from "./cluster-services.ts";

export interface OverrideRequest {
  readonly project: Project;
  /** The services that `up` starts. */
  readonly active: readonly UserService[];
  readonly programs: readonly Program[];
  readonly emulator: Emulator | undefined;
  readonly isSingleProcess: boolean;
  readonly env: readonly string[];
  /** The flags of the endpoint that create tables. */
  readonly tableFlags: readonly string[];
  /** The value of AZIMUTH_COMPOSE_SERVICE, and the command that runs `azimuth` in the project. */
  readonly definition: string;
  readonly command: string;
  readonly consolePort: number;
  readonly endpointPort: number;
  /** The services of Azimuth's own compose file. */
  own(name: string): OwnService;
}

export interface PlannedService {
  readonly name: string;
  readonly comment?: string | undefined;
  readonly fields: ServiceDefinition;
  /** What it does with the user's service of that name. Without this, there must be none. */
  readonly existing?: "replace" | "merge" | undefined;
  /** The fields that replace those of the service that it extends. A field with the value null removes one. */
  readonly overrides?: readonly string[];
}

interface Changes {
  readonly merged?: ServiceDefinition;
  /** A field with the value null is removed. */
  readonly replaced?: ServiceDefinition;
}

export const agentName = "container-agent";
export const tablesJobName = "azimuth-tables";
/** The fields that only one container can have, or that would keep a copy from starting. */
export const singleFields = { ports: null, container_name: null, hostname: null, mac_address: null, profiles: null };
/** The labels by which a reverse proxy finds a container. */
export const routingLabel = /^(traefik|caddy)/;

export const healthy = () => ({ condition: "service_healthy" });

export function endpointOf({ emulator }: OverrideRequest): { readonly name: string; readonly port: string } {
  return emulator ?? { name: "azimuth-endpoint", port: "8000" };
}

export function inactiveServicesOf({ project, active, emulator }: OverrideRequest): readonly UserService[] {
  return [...project.services.values()].filter((each) => !active.includes(each) && each !== emulator?.service);
}

export function copiesTables({ emulator }: Pick<OverrideRequest, "emulator">): boolean {
  return emulator?.servesOthers === true && emulator.mayHaveTables;
}

/** Returns the condition on which the user's services wait for this one. */
export function awaitedCondition({ active }: OverrideRequest, name: string) {
  const isAwaited = active.some(({ fields }) => conditionsOf(fields).get(name) === "service_healthy");
  return isAwaited ? healthy() : { condition: "service_started" };
}

/** Returns entries of `depends_on`. A script that creates queues expects its emulator sooner than a gateway starts. */
export function awaitedGateways({ programs }: OverrideRequest, client: UserService): ServiceDefinition {
  // A worker polls as soon as it starts. An emulator that waits for nothing cannot close a cycle.
  const isWorker = programs.some(({ kind, service }) => service === client && kind === "worker");
  const isAwaited = (service: UserService): boolean =>
    conditionsOf(client.fields).has(service.name) ||
    (isWorker &&
      hasAddressOf(client, service) &&
      ["depends_on", "links", "volumes_from"].every((field) => !(field in service.fields)));
  return Object.fromEntries(
    programs
      .filter(({ kind, place, service }) => kind === "tcp" && place.regional && isAwaited(service))
      .map(({ service }) => [service.name, healthy()]),
  );
}

/** Returns the changes with which the agent controls a container. */
export function controlledAs({ written }: UserService, { zone, mark }: Program["instances"][number]) {
  // This policy would win over `restart`.
  const { restart_policy: _policy, ...deploy } = mappingOf(written["deploy"]);
  return {
    // The mount tells the agent the zone and the name, and the restart policy starts the container after a kill.
    merged: {
      pid: `service:${agentName}`,
      tmpfs: [`/.azimuth/${zone}/${mark}`],
      restart: "unless-stopped",
      depends_on: { [agentName]: healthy() },
    },
    replaced: { scale: null, ...("deploy" in written && { deploy: { ...deploy, replicas: 1 } }) },
  };
}

/** Lets a server's health check and scripts call it by name, before the container that takes that name has started. */
export function ownNamesOf({ name, written }: UserService): ServiceDefinition {
  return { extra_hosts: hostNamesOf(name, written).map((host) => `${host}:127.0.0.1`) };
}

/** Returns another service with the same fields. It extends the user's where it can, to follow later changes. */
export function copyOf({ name, written, base }: UserService, { merged = {}, replaced = {} }: Changes) {
  const own =
    base === undefined ? written : Object.fromEntries(base.changed.map((field) => [field, written[field] ?? null]));
  const isNeeded = ([field, value]: [string, unknown]): boolean =>
    value !== null || (base !== undefined && (field in written || base.changed.includes(field)));
  const fields = Object.fromEntries(Object.entries({ ...mergeFields(own, merged), ...replaced }).filter(isNeeded));
  return {
    // Equal objects would become YAML aliases, which cannot have a tag.
    fields: JSON.parse(JSON.stringify({ ...(base && { extends: { file: base.file, service: name } }), ...fields })),
    overrides: base === undefined ? [] : [...base.changed, ...Object.keys(replaced)],
  } satisfies Partial<PlannedService>;
}

/** Changes the user's own service. */
export function changeOf({ name, written }: UserService, { merged = {}, replaced = {} }: Changes): PlannedService {
  const needed = Object.entries(replaced).filter(([field, value]) => value !== null || field in written);
  const fields = structuredClone({ ...merged, ...Object.fromEntries(needed) });
  return { name, existing: "merge", fields, overrides: Object.keys(replaced) };
}

/** Returns the fields with which a container takes the place of a service, on some of its ports. */
export function addressOf(
  { variables }: Project,
  { written }: UserService,
  { networks, ports }: Record<"networks" | "ports", readonly string[]>,
): ServiceDefinition {
  const { container_name: containerName, hostname } = written;
  const served = [...ports, ...fillVariables(ports, variables)].filter(Boolean);
  const labels = Object.entries(mappingOf(written["labels"])).filter(([label]) => routingLabel.test(label));
  return {
    ...(containerName !== undefined && { container_name: containerName }),
    ...(hostname !== undefined && { hostname }),
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
    ports: listOf(written["ports"]).filter((entry) =>
      [entry, fillVariables(entry, variables)].some((each) => served.includes(portsOf(each).target)),
    ),
    networks: {
      ...Object.fromEntries(networks.map((network) => [network, null])),
      ...Object.fromEntries(Object.entries(networksOf(written)).map(([name, own]) => [name, isJson(own) ? own : null])),
    },
  };
}
