// Plans the services of an override file (docs/guides/compose.md). It is a pure function of the project, the placement
// and Azimuth's own compose file.
//
// A load balancer or a gateway takes the name and the ports of a placed service, and the cluster's endpoint those of
// the emulator, so the rest of the project needs no change. In an instance, the emulator's names lead to the container
// agent instead.
import type { Program } from "../place-services.ts";
import { healthCommandOf } from "../project/service-facts.ts";
import { conditionsOf, listOf, sharedFieldsOf, type ServiceDefinition } from "../project/service-fields.ts";
import { asLiteral } from "../project/variables.ts";
import { sharedNetwork } from "./cluster-services.ts";
import { dataVolumesOf } from "./data-volumes.ts";
import { dynamoDbHosts } from "./dynamodb-hosts.ts";
import { clientVariablesOf, planCluster } from "./plan-cluster.ts";
import { agentGuardOf } from "./plan-guard.ts";
import { mayCallDynamoDb, planInstances } from "./plan-instances.ts";
import {
  addressOf,
  agentName,
  awaitedCondition,
  awaitedGateways,
  changeOf,
  copiesTables,
  endpointOf,
  healthy,
  inactiveServicesOf,
  tablesJobName,
  type OverrideRequest,
  type PlannedService,
} from "./planned-service.ts";

export function planOverride(request: OverrideRequest): readonly PlannedService[] {
  const { programs, command, own } = request;
  const { name: host, port } = endpointOf(request);
  const { AZIMUTH_COMPOSE_OPTIONAL: _optional, ...inherited } = own("azimuth").environment ?? {};
  const direct = programs
    .filter(({ kind }) => kind === "direct")
    .flatMap(({ instances }) => instances)
    .map(({ mark, zone }) => `${mark}=${zone}`);
  const environment = {
    ...inherited,
    AZIMUTH_COMPOSE_SERVICE: request.definition,
    AWS_ENDPOINT_URL_DYNAMODB: `http://${host}:${port}`,
    AZIMUTH_COMMAND: asLiteral(command),
    ...(direct.length > 0 && { AZIMUTH_COMPOSE_DEPENDENCIES: direct.join(" ") }),
    ...clientVariablesOf(request),
  };
  const { profiles: _profiles, ...agent } = own(agentName);
  const placed = programs.filter(({ kind }) => kind !== "emulator");
  const agentFlags = [
    `--port ${port} --to ${host}:${port}`,
    ...(programs[0]?.instances ?? []).map(({ mark }) => `--hold ${mark}`),
    ...placed
      .flatMap((each) => (mayCallDynamoDb(request, each) ? each.instances : []))
      .map(({ mark }) => `--watch ${mark}`),
  ];
  return [
    ...placed.flatMap((program) => [
      ...planEntrance(request, program, environment),
      ...planInstances(request, program),
    ]),
    ...planUnplaced(request),
    ...planInactive(request),
    { name: "azimuth", comment: "The command line.", fields: { ...own("azimuth"), environment } },
    {
      name: agentName,
      comment:
        "It signals the containers that join it, and passes on their DynamoDB calls. Its aliases keep those from AWS.",
      fields: {
        ...agent,
        ...agentGuardOf(request),
        command: agent.command?.replace(/--port .*/, agentFlags.join(" ")),
        networks: { [sharedNetwork]: { aliases: dynamoDbHosts(request.active) } },
      },
    },
    ...planCluster(request),
  ];
}

/** Returns the container that takes the service's name, if there is one. */
function planEntrance(request: OverrideRequest, program: Program, environment: object): readonly PlannedService[] {
  const {
    service,
    kind,
    port,
    otherPorts,
    instances,
    place: { ready },
  } = program;
  const { name } = service;
  if (kind === "worker" || kind === "direct") return [];
  const { profiles: _profiles, ports: _ports, volumes, command, ...process } = request.own("shop");
  const address = addressOf(request.project, service, { networks: [sharedNetwork], ports: [port, ...otherPorts] });
  if (kind === "front") {
    return [
      {
        name,
        existing: "replace",
        comment: `The load balancer of ${name}. AZIMUTH_COMPOSE_SERVICE has the traffic.`,
        fields: {
          ...process,
          command: [command, ...otherPorts.map((each) => `--pass ${each}`)].join(" "),
          environment,
          volumes,
          ...address,
          depends_on: instances.map(({ container }) => container),
        },
      },
    ];
  }
  const [{ container, mark }] = instances as [Program["instances"][number]];
  const isChecked = kind === "tcp" && (healthCommandOf(service) !== "" || service.fields["build"] === undefined);
  return [
    {
      name,
      existing: "replace",
      comment: `The gateway of ${name}, which applies the faults to its callers' connections.`,
      fields: {
        ...process,
        restart: "unless-stopped",
        pid: `service:${agentName}`,
        command: [
          "deploy/compose/gateway.ts",
          `--service=${name}`,
          `--first=${mark}`,
          `--protocol=${kind}`,
          ...[port, ...otherPorts].map((each) => `--port=${each}`),
          ...listOf(ready && `--ready=${asLiteral(ready)}`),
        ],
        environment: {
          AZIMUTH_CONTAINER_AGENT: request.own("azimuth").environment?.["AZIMUTH_CONTAINER_AGENT"],
          AZIMUTH_PLACED_AT: asLiteral(program.placedAt),
        },
        ...address,
        depends_on: {
          [agentName]: healthy(),
          [container]: isChecked ? awaitedCondition(request, name) : { condition: "service_started" },
        },
      },
    },
  ];
}

/** A sidecar moves to the first instance, and a service that waited for the emulator also waits for its tables. */
function planUnplaced(request: OverrideRequest): readonly PlannedService[] {
  const { active, programs, emulator } = request;
  const others = active.filter(
    (each) => each !== emulator?.service && programs.every(({ service }) => service !== each),
  );
  return others.flatMap((service) => {
    const replaced: Record<string, unknown> = {};
    for (const {
      service: { name },
      instances: [first],
    } of programs) {
      const move = (value: unknown): string =>
        String(value)
          .split(":")
          .map((part) => (part === name ? first?.container : part))
          .join(":");
      for (const field of sharedFieldsOf(service.fields, name)) {
        const value = replaced[field] ?? service.fields[field];
        replaced[field] = Array.isArray(value) ? value.map(move) : move(value);
      }
    }
    const waits = copiesTables(request) && conditionsOf(service.fields).has(emulator?.name ?? "");
    const order = {
      ...awaitedGateways(request, service),
      ...(waits && { [tablesJobName]: { condition: "service_completed_successfully" } }),
    };
    const merged: ServiceDefinition = {
      ...(Object.keys(order).length > 0 && { depends_on: order }),
      ...dataVolumesOf(request, service),
    };
    return Object.keys({ ...merged, ...replaced }).length > 0 ? changeOf(service, { merged, replaced }) : [];
  });
}

/** A setup job with its own profile must fill the volumes that the instances get. */
function planInactive(request: OverrideRequest): readonly PlannedService[] {
  return inactiveServicesOf(request).flatMap((service) => {
    const merged = dataVolumesOf(request, service);
    return merged.volumes === undefined ? [] : changeOf(service, { merged });
  });
}
