// Plans the containers of one placed service. Each joins the agent's PID namespace and names its zone with a mount.
// Those that may call DynamoDB do so through the agent.
import { expandVariables } from "@azimuth/harness/environment/variable-templates.ts";
import type { Program } from "../place-services.ts";
import { knownImageOf } from "../project/known-programs.ts";
import type { UserService } from "../project/read-project.ts";
import { calls } from "../project/service-facts.ts";
import { hostNamesOf, listOf, mappingOf, networksOf, type ServiceDefinition } from "../project/service-fields.ts";
import { asLiteral } from "../project/variables.ts";
import { sharedNetwork } from "./cluster-services.ts";
import { dataVolumesOf } from "./data-volumes.ts";
import { rootKeyOf } from "./plan-cluster.ts";
import { instanceGuardOf } from "./plan-guard.ts";
import {
  agentName,
  awaitedGateways,
  changeOf,
  controlledAs,
  copiesTables,
  copyOf,
  endpointOf,
  healthy,
  ownNamesOf,
  routingLabel,
  singleFields,
  tablesJobName,
  type OverrideRequest,
  type PlannedService,
} from "./planned-service.ts";

export function planInstances(request: OverrideRequest, program: Program): readonly PlannedService[] {
  const { service, kind, instances } = program;
  const { name, written } = service;
  const isClient = mayCallDynamoDb(request, program);
  const links = isClient ? linksOf(request, service) : [];
  const guard = isClient && instanceGuardOf(request, service);
  const volumes = [...(dataVolumesOf(request, service).volumes ?? []), ...((guard ? guard.volumes : undefined) ?? [])];
  const networks = [...Object.keys(networksOf(written)), sharedNetwork];
  const labels = Object.entries(mappingOf(written["labels"]));
  const image = written["image"] ?? `\${COMPOSE_PROJECT_NAME}-${name.toLowerCase()}`;
  return instances.map(({ container, zone, mark }, position) => {
    const controlled = controlledAs(service, { container, zone, mark });
    const merged = {
      ...controlled.merged,
      ...(kind === "tcp" && ownNamesOf(service)),
      depends_on: {
        ...controlled.merged.depends_on,
        ...awaitedGateways(request, service),
        ...(isClient && { [endpointOf(request).name]: healthy() }),
        ...(isClient && copiesTables(request) && { [tablesJobName]: { condition: "service_completed_successfully" } }),
        // The first instance starts alone, because many services create their tables at the start.
        ...(kind === "http" && position > 0 && { [name]: healthy() }),
      },
      ...(guard && { ...guard, environment: { ...guard.environment, ...environmentOf(request, service, zone) } }),
      ...(volumes.length > 0 && { volumes: [...volumes] }),
    };
    const replaced = { ...controlled.replaced, ...(links.length > 0 && { links }) };
    const comment = `${mark}, in ${zone}.`;
    if (container === name) {
      const joined = isClient && { networks: { ...networksOf(written), [sharedNetwork]: null } };
      return { ...changeOf(service, { merged, replaced: { ...replaced, ...joined } }), comment };
    }
    return {
      name: container,
      comment,
      ...copyOf(service, {
        merged,
        replaced: {
          ...replaced,
          ...singleFields,
          develop: null,
          networks,
          // Several services that build one image collide.
          ...("build" in written && { image, ...(position > 0 && { build: null, pull_policy: "never" }) }),
          ...((kind === "front" || kind === "http") && { healthcheck: { disable: true } }),
          ...(labels.some(([label]) => routingLabel.test(label)) && {
            labels: Object.fromEntries(labels.filter(([label]) => !routingLabel.test(label))),
          }),
        },
      }),
    };
  });
}

export function mayCallDynamoDb({ emulator }: OverrideRequest, { service, kind, place }: Program): boolean {
  if (kind !== "tcp") return kind !== "direct";
  return (
    knownImageOf(service)?.port === undefined &&
    !place.regional &&
    ("build" in service.written || (emulator !== undefined && calls(service, emulator.service)))
  );
}

function environmentOf(request: OverrideRequest, service: UserService, zone: string): ServiceDefinition {
  const { port } = endpointOf(request);
  // Compose fills in the variables that a template refers to, so their values stay out of the file.
  const variables = Object.entries(
    expandVariables(request.env.map(withLiteralValue), `http://${agentName}:${port}`, (name) => `\${${name}}`),
  );
  return {
    AZIMUTH_ZONE: zone,
    AWS_ENDPOINT_URL_DYNAMODB: `http://${agentName}:${port}`,
    ...(sendsAllCalls(request, service) && { AWS_ENDPOINT_URL: `http://${agentName}:${port}` }),
    ...credentialsOf(request, service),
    ...Object.fromEntries(variables),
  };
}

function withLiteralValue(template: string): string {
  return template.replace(/=.*/s, asLiteral);
}

/**
 * Returns whether the calls to all AWS services go to the cluster, so that a profile with a real key cannot reach AWS.
 * With an endpoint, an SDK would no longer follow a queue's URL to an emulator of SQS.
 */
function sendsAllCalls({ active }: OverrideRequest, { environment }: UserService): boolean {
  const hasQueue = active.map(knownImageOf).some((image) => image?.role === "regional" && image.isQueue);
  return !environment["AWS_ENDPOINT_URL"] && !hasQueue;
}

/** The service's own credentials may be missing, or be valid on AWS, so it keeps only those that are made up. */
function credentialsOf(request: OverrideRequest, { written, environment }: UserService): ServiceDefinition {
  const isWrittenOut = /^[^$]+$/.test(String(mappingOf(written["environment"])["AWS_ACCESS_KEY_ID"] ?? ""));
  const key = environment["AWS_ACCESS_KEY_ID"] ?? "";
  const isMadeUp = key !== "" && (!/^A[KS]IA[A-Z\d]{16}$/.test(key) || key.endsWith("EXAMPLE"));
  if (isWrittenOut && isMadeUp && request.emulator !== undefined) return {};
  // MinIO checks the key, and LocalStack derives the account from it. It is written out, so no shell can replace it.
  const isNeeded = request.active.some((each) => knownImageOf(each)?.role === "regional");
  return isMadeUp && isNeeded
    ? { AWS_ACCESS_KEY_ID: asLiteral(key) }
    : { ...rootKeyOf(request), AWS_SESSION_TOKEN: "" };
}

/** Returns the links of an instance, in which each name of the emulator leads to the agent. */
function linksOf({ emulator }: OverrideRequest, { written }: UserService): readonly string[] {
  if (emulator === undefined) return [];
  const { own = [], other = [] } = Object.groupBy(listOf(written["links"]).map(String), (link) =>
    link.split(":")[0] === emulator.name ? "own" : "other",
  );
  const names = [...hostNamesOf(emulator.name, emulator.service.written), ...own.map((link) => link.split(":").at(-1))];
  return [...other, ...[...new Set(names)].map((host) => `${agentName}:${host}`)];
}
