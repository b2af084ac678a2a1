// Plans the services of an override file (docs/guides/compose.md). It is a pure function of the two compose files.
//
// The load balancer takes the name and the port of the user's service, and the cluster's endpoint those of the
// emulator, so the rest of the project needs no change. In an instance, the emulator's names lead to the container
// agent instead.
import { expandVariables } from "@azimuth/harness/environment/variable-templates.ts";
import { defaultZones } from "@azimuth/model/topology.ts";
import { dependencyName } from "@azimuth/zonal-service/containers/protocol.ts";
import { consoleName, sharedNetwork, type OwnService } from "./cluster-services.ts";
import {
  asLiteral, hostNamesOf, listOf, networksOf, portsOf, variableOf, type Emulator, type ServiceDefinition,
} from "./user-project.ts";

export interface OverrideRequest {
  /** The user's compose file, from the folder of the project, and its services. */
  readonly file: string;
  readonly services: ReadonlyMap<string, ServiceDefinition>;
  readonly name: string;
  readonly port: string;
  readonly emulator: Emulator | undefined;
  readonly zones: readonly { readonly name: string; readonly zone: string }[];
  readonly env: readonly string[];
  /** The flags of the endpoint that create tables. */
  readonly tableFlags: readonly string[];
  /** The value of AZIMUTH_COMPOSE_SERVICE, and the command that runs `azimuth` in the project. */
  readonly definition: string;
  readonly command: string;
  readonly consolePort: number;
  readonly endpointPort: number;
}

export interface PlannedService {
  readonly name: string;
  readonly comment?: string | undefined;
  readonly fields: ServiceDefinition;
  /** Whether it replaces the user's service of that name, instead of being merged with it. */
  readonly replaces?: boolean;
  /** The fields that replace those of the service that it extends. A field with the value null removes one. */
  readonly overrides?: readonly string[];
}

const agentName = "container-agent";
const healthy = () => ({ condition: "service_healthy" });

export function planOverride(request: OverrideRequest, own: Readonly<Record<string, OwnService>>): PlannedService[] {
  const { name, port, emulator, services, command, consolePort } = request;
  const of = (service: string): OwnService => own[service] as OwnService;
  const endpointName = emulator?.name ?? "azimuth-endpoint";
  const endpoint = `${endpointName}:${emulator?.port ?? 8000}`;
  const { AZIMUTH_COMPOSE_OPTIONAL: _optional, ...inherited } = of("azimuth").environment ?? {};
  const dependencies = request.zones.map((each) => `${dependencyName(each.name)}=${each.zone}`);
  const environment = {
    ...inherited, AZIMUTH_COMPOSE_SERVICE: request.definition, AWS_ENDPOINT_URL_DYNAMODB: `http://${endpoint}`,
    AZIMUTH_COMMAND: command, ...(dependencies.length > 0 && { AZIMUTH_COMPOSE_DEPENDENCIES: dependencies.join(" ") }),
  };
  const instances = planInstances(request, of("node-1"), endpointName);
  const { profiles: _shop, ports: _ports, ...balancer } = of("shop");
  const { profiles: _agent, ...agent } = of(agentName);
  return [
    {
      name, replaces: true, comment: `The load balancer of ${name}. AZIMUTH_COMPOSE_SERVICE has the traffic.`,
      fields: {
        ...balancer, environment, ...addressOf(services.get(name), [sharedNetwork], port),
        depends_on: instances.map((instance) => instance.name),
      },
    },
    ...instances,
    ...request.zones.map(({ name: other, zone }) =>
      ({ name: other, comment: `This service fails with ${zone}.`, fields: inZone(zone, dependencyName(other)) })),
    { name: "azimuth", comment: "The command line.", fields: { ...of("azimuth"), environment } },
    {
      name: agentName, comment: "It signals the containers that join it, and passes on their DynamoDB calls.",
      fields: {
        ...agent, command: agent.command?.replace(/--port .*/, `--port ${emulator?.port ?? 8000} --to ${endpoint}`),
      },
    },
    ...planEndpoint(request, of("balancer"), endpointName),
    { name: consoleName, fields: { ...of("console"),
      ports: [`127.0.0.1:\${AZIMUTH_CONSOLE_PORT:-${consolePort}}:8080`] } },
    ...planMembers(request, own),
  ];
}

function planInstances(request: OverrideRequest, node: OwnService, endpointName: string): readonly PlannedService[] {
  const { file, services, name, emulator, env } = request;
  const service = services.get(name) as ServiceDefinition;
  const port = emulator?.port ?? "8000";
  // The port may be a variable of Compose, which is no valid part of a URL.
  const variables = Object.entries(expandVariables(env, `http://${agentName}:65535`))
    .map(([variable, value = ""]) => [variable, asLiteral(value).replaceAll("65535", () => port)]);
  // Other credentials may be missing, or be valid on AWS. A key that stands in the file beside an emulator is made up.
  const hasOwnKey = /^[^$]+$/.test(variableOf(service, "AWS_ACCESS_KEY_ID") ?? "");
  const key = (emulator === undefined || !hasOwnKey) && {
    AWS_ACCESS_KEY_ID: node.environment?.["AZIMUTH_INITIAL_ACCESS_KEY_ID"], AWS_SESSION_TOKEN: "",
    AWS_SECRET_ACCESS_KEY: node.environment?.["AZIMUTH_INITIAL_SECRET_ACCESS_KEY"],
  };
  const links = planLinks(request, service);
  const image = service["image"] ?? `\${COMPOSE_PROJECT_NAME}-${name.toLowerCase()}`;
  const removed = ["ports", "container_name", "profiles", "scale", "develop"].filter((field) => field in service);
  return defaultZones.map((zone, position) => {
    const placed = inZone(zone, `instance-${position + 1}`);
    // Several services that build one image collide.
    const build = "build" in service && { image, ...(position > 0 && { build: null, pull_policy: "never" }) };
    return {
      name: `${name}-${position + 1}`, comment: `instance-${position + 1}, in ${zone}.`,
      overrides: ["networks", "healthcheck", ...(links.length > 0 ? ["links"] : [])],
      fields: {
        extends: { file, service: name }, ...build, ...Object.fromEntries(removed.map((field) => [field, null])),
        ...("deploy" in service && { deploy: { replicas: 1 } }), ...placed,
        depends_on: { ...placed.depends_on, [endpointName]: healthy() },
        networks: [...Object.keys(networksOf(service)), sharedNetwork], ...(links.length > 0 && { links: [...links] }),
        healthcheck: { disable: true },
        environment: {
          AZIMUTH_ZONE: zone, AWS_ENDPOINT_URL_DYNAMODB: `http://${agentName}:${port}`, ...key,
          ...Object.fromEntries(variables),
        },
      },
    };
  });
}

/** Returns the links of an instance, in which each name of the emulator leads to the agent. */
function planLinks({ emulator, services }: OverrideRequest, service: ServiceDefinition): readonly string[] {
  if (emulator === undefined) return [];
  const { own = [], other = [] } = Object.groupBy(listOf(service["links"]).map(String), (link) =>
    (link.split(":")[0] === emulator.name ? "own" : "other"));
  const names = [...hostNamesOf(emulator.name, services.get(emulator.name) ?? {}),
    ...own.map((link) => link.split(":").at(-1))];
  return [...other, ...[...new Set(names)].map((host) => `${agentName}:${host}`)];
}

/** The mount tells the agent the zone and the name, and the restart policy starts the container after a kill. */
function inZone(zone: string, name: string) {
  return {
    pid: `service:${agentName}`, tmpfs: [`/.azimuth/${zone}/${name}`], restart: "unless-stopped",
    depends_on: { [agentName]: healthy() },
  };
}

function planEndpoint(request: OverrideRequest, balancer: OwnService, name: string): readonly PlannedService[] {
  const { file, services, emulator, tableFlags, endpointPort } = request;
  const replaced = services.get(emulator?.name ?? "");
  const port = emulator?.port ?? "8000";
  const words = (balancer.command ?? "").replace(":8000 ", () => `:${port} `).split(" ");
  const check = balancer["healthcheck"] as { readonly test: readonly string[] };
  const endpoint = {
    name, replaces: replaced !== undefined, comment: "The cluster's endpoint. It accepts any credentials.",
    fields: {
      ...balancer, command: [...words, ...tableFlags],
      healthcheck: { ...check, test: check.test.with(-1, port) },
      ...(tableFlags.length > 0 && { volumes: [...balancer.volumes ?? [], ".:/work:ro"] }),
      ports: replaced === undefined ? [`127.0.0.1:\${AZIMUTH_PORT:-${endpointPort}}:8000`] : [],
      ...(replaced && addressOf(replaced, balancer.networks ?? [], port)),
      // Scripts that create tables expect an emulator to respond soon after its start.
      depends_on: Object.fromEntries(defaultZones.map((_, position) => [`router-${position + 1}`, healthy()])),
    },
  };
  if (emulator?.servesOthers !== true) return [endpoint];
  const removed = ["ports", "container_name", "hostname"].filter((field) => field in (replaced ?? {}));
  return [endpoint, {
    name: `${name}-others`, comment: "The routers pass it the calls of the other AWS services.",
    overrides: ["networks"],
    fields: {
      extends: { file, service: name }, ...Object.fromEntries(removed.map((field) => [field, null])),
      networks: [...Object.keys(networksOf(replaced ?? {})), "azimuth-backbone"],
    },
  }];
}

function planMembers(
  { emulator, endpointPort }: OverrideRequest, own: Readonly<Record<string, OwnService>>,
): readonly PlannedService[] {
  const environment = {
    ...own["router-1"]?.environment, AZIMUTH_NO_AUTH: "1",
    AZIMUTH_ENDPOINT: `http://127.0.0.1:${emulator === undefined ? `\${AZIMUTH_PORT:-${endpointPort}}` : endpointPort}`,
    ...(emulator?.servesOthers && { AZIMUTH_OTHER_SERVICES: `http://${emulator.name}-others:${emulator.port}` }),
  };
  return Object.entries(own).filter(([name]) => /^(node|router)-/.test(name)).map(([name, fields], position) => ({
    name, comment: position === 0 ? "The storage nodes and the routers." : undefined,
    fields: name.startsWith("router") ? { ...fields, environment } : fields,
  }));
}

/** Returns the fields with which a container takes the place of a service, on one of its ports. */
function addressOf(service: ServiceDefinition = {}, networks: readonly string[], port: string): ServiceDefinition {
  const { container_name: containerName, hostname } = service;
  return {
    ...(containerName !== undefined && { container_name: containerName }), ...(hostname !== undefined && { hostname }),
    ports: listOf(service["ports"]).filter((entry) => portsOf(entry).target === port),
    networks: { ...networksOf(service), ...Object.fromEntries(networks.map((network) => [network, null])) },
  };
}
