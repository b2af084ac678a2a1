// Plans the cluster of an override file, as eleven containers or as one. Its endpoint takes the place of the project's
// emulator. An emulator of many AWS services keeps running behind it, under another name.
import { defaultZones } from "@azimuth/model/topology.ts";
import type { Emulator } from "../project/find-emulator.ts";
import { mappingOf, networksOf, type ServiceDefinition } from "../project/service-fields.ts";
import { consoleName, sharedNetwork } from "./cluster-services.ts";
import { dataVolumesOf } from "./data-volumes.ts";
import {
  addressOf,
  awaitedCondition,
  controlledAs,
  copiesTables,
  copyOf,
  endpointOf,
  healthy,
  ownNamesOf,
  singleFields,
  tablesJobName,
  type OverrideRequest,
  type PlannedService,
} from "./planned-service.ts";

const backbone = "azimuth-backbone";
const nodeCount = 6;
/** The containers of the storage nodes, the routers and the console. */
export const memberCount = nodeCount + defaultZones.length + 1;

export function planCluster(request: OverrideRequest): readonly PlannedService[] {
  const { emulator, isSingleProcess } = request;
  return [
    planEndpoint(request),
    ...(emulator?.servesOthers ? planOtherServices(request, emulator) : []),
    ...(isSingleProcess ? [] : planMembers(request)),
  ];
}

export function rootKeyOf({ own }: OverrideRequest): ServiceDefinition {
  const { AZIMUTH_INITIAL_ACCESS_KEY_ID: id, AZIMUTH_INITIAL_SECRET_ACCESS_KEY: secret } =
    own("node-1").environment ?? {};
  return { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret };
}

/** Returns what the command line needs of a single process, which writes no credentials file. */
export function clientVariablesOf(request: OverrideRequest): ServiceDefinition {
  return !request.isSingleProcess
    ? {}
    : { ...rootKeyOf(request), AZIMUTH_CONSOLE: `http://${consoleName}:${innerConsolePort(request)}` };
}

function planEndpoint(request: OverrideRequest): PlannedService {
  const { project, emulator, tableFlags, endpointPort, isSingleProcess } = request;
  const { name, port } = endpointOf(request);
  const balancer = request.own("balancer");
  const check = balancer["healthcheck"] as { readonly test: readonly string[] };
  const address =
    emulator === undefined
      ? {
          ports: [`127.0.0.1:\${AZIMUTH_PORT:-${endpointPort}}:8000`],
          networks: { default: null, [backbone]: null, [sharedNetwork]: null },
        }
      : addressOf(project, emulator.service, { networks: [backbone, sharedNetwork], ports: [port] });
  const others = emulator?.servesOthers === true && awaitedCondition(request, name);
  const work = tableFlags.length > 0 ? [".:/work:ro"] : [];
  const common = {
    ...balancer,
    ...address,
    healthcheck: { ...check, test: check.test.with(-1, port) },
    // A service that waited for the emulator's health check still does.
    ...(others && others.condition === "service_healthy" && { depends_on: { [`${name}-others`]: others } }),
  };
  const own = isSingleProcess
    ? {
        command: [
          `--port=${port}`,
          `--console-port=${innerConsolePort(request)}`,
          ...tableFlags,
          ...(others ? [`--other-services=http://${name}-others:${port}`] : []),
        ],
        environment: {
          AZIMUTH_NO_AUTH: "1",
          AZIMUTH_LOGIN: request.own("console").environment?.["AZIMUTH_LOGIN"],
          AZIMUTH_ALLOW_ORIGINS: request.own("router-1").environment?.["AZIMUTH_ALLOW_ORIGINS"],
        },
        healthcheck: { ...check, test: [...check.test.slice(0, 2), port] },
        volumes: ["azimuth-cluster:/data", ...work],
        ports: [...(address["ports"] as readonly unknown[]), consolePortOf(request)],
        networks: { ...mappingOf(address["networks"]), [sharedNetwork]: { aliases: [consoleName] } },
      }
    : {
        command: [...(balancer.command ?? "").replace(":8000 ", `:${port} `).split(" "), ...tableFlags],
        environment: {
          ...balancer.environment,
          AZIMUTH_ENDPOINT: publishedEndpointOf(request),
          AZIMUTH_PUBLISHED_CONSOLE: `http://127.0.0.1:\${AZIMUTH_CONSOLE_PORT:-${request.consolePort}}`,
        },
        volumes: [...(balancer.volumes ?? []), ...work],
        // Scripts that create tables expect an emulator to respond soon after its start.
        depends_on: {
          ...common.depends_on,
          ...Object.fromEntries(defaultZones.map((_, position) => [`router-${position + 1}`, healthy()])),
        },
      };
  const subject = isSingleProcess ? "cluster with its console" : "cluster's endpoint";
  const comment = `The ${subject}. It accepts any credentials.`;
  return { name, existing: emulator && "replace", comment, fields: { ...common, ...own } };
}

function planOtherServices(request: OverrideRequest, { name, port, service }: Emulator): readonly PlannedService[] {
  const { image, pull_policy: pullPolicy, init, logging } = request.own("balancer");
  const instance = request.programs.find(({ kind }) => kind === "emulator")?.instances[0];
  const controlled = instance && controlledAs(service, instance);
  const networks = [...Object.keys(networksOf(service.written)), backbone, ...(controlled ? [sharedNetwork] : [])];
  const others = {
    name: `${name}-others`,
    comment: "It gets the calls of the other AWS services.",
    ...copyOf(service, {
      merged: { ...controlled?.merged, ...ownNamesOf(service), ...dataVolumesOf(request, service) },
      replaced: { ...controlled?.replaced, ...singleFields, network_mode: null, networks },
    }),
  };
  return !copiesTables(request)
    ? [others]
    : [
        others,
        {
          name: tablesJobName,
          comment: `It copies the tables that the scripts of ${name} create into the cluster.`,
          fields: {
            image,
            pull_policy: pullPolicy,
            init,
            logging,
            healthcheck: { disable: true },
            networks: [backbone],
            volumes: ["azimuth-tables:/tables"],
            command: `deploy/compose/copy-tables.ts --from http://${others.name}:${port} --to http://${name}:${port}`,
            depends_on: { [name]: healthy(), [others.name]: { condition: "service_started" } },
          },
        },
      ];
}

function planMembers(request: OverrideRequest): readonly PlannedService[] {
  const { emulator, own } = request;
  const environment = {
    ...own("router-1").environment,
    AZIMUTH_NO_AUTH: "1",
    AZIMUTH_ENDPOINT: publishedEndpointOf(request),
    ...(emulator?.servesOthers && { AZIMUTH_OTHER_SERVICES: `http://${emulator.name}-others:${emulator.port}` }),
  };
  const names = (kind: string, length: number) => Array.from({ length }, (_, position) => `${kind}-${position + 1}`);
  const endpoint = endpointOf(request);
  const ofConsole = { ...own("console").environment, AZIMUTH_BALANCER: `http://${endpoint.name}:${endpoint.port}` };
  return [
    { name: consoleName, fields: { ...own("console"), environment: ofConsole, ports: [consolePortOf(request)] } },
    ...names("node", nodeCount).map((name, position) => ({
      name,
      comment: position === 0 ? "The storage nodes and the routers." : undefined,
      fields: own(name),
    })),
    ...names("router", defaultZones.length).map((name) => ({ name, fields: { ...own(name), environment } })),
  ];
}

function publishedEndpointOf({ emulator, endpointPort }: OverrideRequest): string {
  return `http://127.0.0.1:${emulator === undefined ? `\${AZIMUTH_PORT:-${endpointPort}}` : endpointPort}`;
}

function consolePortOf(request: OverrideRequest): string {
  return `127.0.0.1:\${AZIMUTH_CONSOLE_PORT:-${request.consolePort}}:${innerConsolePort(request)}`;
}

function innerConsolePort({ isSingleProcess, emulator }: OverrideRequest): number {
  return isSingleProcess && emulator?.port === "8080" ? 8090 : 8080;
}
