// What `azimuth compose` tells its user: the place of every service, and everything that the override file drops, or
// that faults will not reach.
import { listText } from "@azimuth/foundation/text/words.ts";
import type { Placement, Program } from "./place-services.ts";
import { exposedMountsOf, replacedMountsOf } from "./plan/data-volumes.ts";
import { memberCount } from "./plan/plan-cluster.ts";
import { copiesTables, inactiveServicesOf, type OverrideRequest, type PlannedService } from "./plan/planned-service.ts";
import { isFastCgi } from "./project/known-programs.ts";
import type { UserService } from "./project/read-project.ts";
import { healthCheckOf, isGrpc, isPort, stopOf } from "./project/service-facts.ts";
import { containerPortsOf, replicasOf, sharedFieldsOf } from "./project/service-fields.ts";
import { fillVariables } from "./project/variables.ts";

type Warning = readonly [applies: boolean, text: string];

const portsShownMax = 4;

export function choicesOf(request: OverrideRequest, { proposalByName }: Placement): readonly string[] {
  const { project, programs, emulator, consolePort } = request;
  const inactive = inactiveServicesOf(request);
  const kept = [...project.services.values()].filter((each) => each !== emulator?.service || emulator.servesOthers);
  return [
    ...programs.flatMap((program) => programLines(program, proposalByName.get(program.service.name)?.reason)),
    ...groupMounts(kept, (service) => replacedMountsOf(request, service)).map(
      ({ names, sources }) =>
        `${listText(names)} ${names.length > 1 ? "start" : "starts"} with ` +
        `${sources.length > 1 ? "empty volumes" : "an empty volume"} in place of ${listText(sources)}.`,
    ),
    emulator === undefined
      ? "The instances get their endpoint in AWS_ENDPOINT_URL_DYNAMODB (--env, --replace)."
      : `The cluster replaces ${emulator.name}, on port ${emulator.port} (--replace).`,
    ...(copiesTables(request) ? [`It gets a copy of the tables that the scripts of ${emulator?.name} create.`] : []),
    ...[...proposalByName]
      .filter(([, { place }]) => place.zones?.length === 0)
      .map(
        ([name, { reason }]) =>
          `${name} ${name === emulator?.name ? "gets no faults of its own" : "is in no zone"}, because ${reason}.`,
      ),
    ...inactive.map(({ name }) => `${name} is not started, because its profile is not active (--profile).`),
    `The console will be at http://127.0.0.1:${consolePort}.`,
  ];
}

/** Names each source once, together with the others that the same services mount. */
function groupMounts(
  services: readonly UserService[],
  mountsOf: (service: UserService) => readonly { readonly source: string }[],
): readonly Record<"names" | "sources", readonly string[]>[] {
  const uses = services.flatMap((service) =>
    mountsOf(service).map(({ source }) => ({ name: service.name, source: sourceText(source) })),
  );
  const namesOf = (source: string) => [...new Set(uses.filter((use) => use.source === source).map(({ name }) => name))];
  const groups = Map.groupBy(new Set(uses.map(({ source }) => source)), (source) => namesOf(source).join(" "));
  return [...groups].map(([names, sources]) => ({ names: names.split(" "), sources }));
}

/** Keeps the dots of a path apart from the period of a sentence. */
function sourceText(source: string): string {
  return /^\.\/?$/.test(source) ? "the project's folder" : source.replace(/\.$/, "./");
}

/** Says how many containers `up` starts, and what would save some. */
export function sizeText(
  { active, programs, isSingleProcess }: OverrideRequest,
  planned: readonly PlannedService[],
): string {
  const count = (services: OverrideRequest["active"]): number =>
    services.reduce((sum, { fields }) => sum + replicasOf(fields), 0);
  const own = planned.filter(
    ({ fields, existing }) => !fields["profiles"] && (existing !== "merge" || "tmpfs" in fields),
  );
  const total = own.length + count(active.filter(({ name }) => !own.some((each) => each.name === name)));
  const spread = programs.slice(1).filter(({ instances }) => instances.length > 1);
  const spare = spread.reduce((sum, { instances }) => sum + instances.length - 1, 0);
  const names = listText(spread.map(({ service }) => service.name));
  return [
    `The project will have ${total} containers instead of ${count(active)}.`,
    ...(isSingleProcess ? [] : [`--single-process saves ${memberCount}.`]),
    ...(spare === 0 ? [] : [`\`zones: [az-1]\` for ${names} saves ${spare}, but leaves no instance in another zone.`]),
  ].join(" ");
}

function programLines({ service: { name }, kind, instances, port, place }: Program, reason: string | undefined) {
  const { ready = "/", failover, regional } = place;
  const because = reason === undefined ? "" : `, because ${reason}`;
  const zones = listText(instances.map(({ zone }) => zone));
  const balanced = `${name} becomes a load balancer for ${listText(instances.map(({ container }) => container))}`;
  switch (kind) {
    case "front":
      return [`${balanced}, which listen on port ${port} (--port).`, `Its health check is GET ${ready} (--ready).`];
    case "http":
      return [`${balanced}, on port ${port}, with the health check GET ${ready}.`];
    case "worker":
      return [`${name} is a worker in ${zones}${because}.`];
    case "direct":
      return [`${name} fails with ${zones}. It has no gateway${because}, so no delay or loss reaches it.`];
    case "emulator":
    case "tcp": {
      const role = kind === "tcp" ? `a TCP dependency on port ${port}` : "a dependency for its other AWS services";
      return [
        regional
          ? `${name} is ${role}. It can be slow, silent or reset, and survives the loss of any zone.`
          : `${name} is ${role} in ${zones}, and ` +
            `${failover === undefined ? "fails with that zone" : `fails over in ${failover}`}.`,
      ];
    }
  }
}

export function warningsOf(request: OverrideRequest, { hasTraffic }: { hasTraffic: boolean }): readonly string[] {
  const { project, programs, emulator, tableFlags, active } = request;
  const name = programs[0]?.service.name;
  const suspect = active.find((each) => /dynamo|localstack/i.test(each.name) && each.name !== name);
  const dropped = containerPortsOf(emulator?.service.fields ?? {}).filter((port) => port !== emulator?.port);
  const missing = [...new Set(active.flatMap(({ missingFiles }) => missingFiles))];
  const warnings: readonly Warning[] = [
    [
      missing.length > 0,
      `The places may be wrong without the variables of ${listText(missing)}. ` +
        "Provide each `env_file`, and repeat this command with --force.",
    ],
    [
      !hasTraffic,
      `${name} has no traffic, so each drill needs its own, such as --request 'GET /path'. ` +
        "`drill record` records it.",
    ],
    [
      emulator === undefined && tableFlags.length === 0,
      `The cluster starts without tables, unless ${name} creates ` +
        "them; see --tables. If its code names an endpoint of AWS, it may still reach AWS.",
    ],
    [emulator === undefined && suspect !== undefined, `If ${suspect?.name} is the project's DynamoDB, give --replace.`],
    [
      emulator?.mayHaveTables === true && !emulator.servesOthers && tableFlags.length === 0,
      `The cluster starts without the tables of ${emulator?.name}. Unless your project creates them, give --tables.`,
    ],
    [dropped.length > 0, `${emulator?.name} no longer has ${portsText(dropped)}.`],
    ...programs.flatMap((program) => programWarnings(request, program)),
    ...groupMounts([...project.services.values()], (service) => exposedMountsOf(request, service)).map(
      ({ names, sources }): Warning => [
        true,
        `A drill can change what ${listText(names)} ${names.length > 1 ? "keep" : "keeps"} in ${listText(sources)}. ` +
          "If you need that data, drill a copy of it.",
      ],
    ),
  ];
  return warnings.flatMap(([applies, text]) => (applies ? [text] : []));
}

function programWarnings(request: OverrideRequest, program: Program): readonly Warning[] {
  const { project, active, emulator, endpointPort, env } = request;
  const {
    service,
    kind,
    otherPorts,
    place,
    instances: [first],
  } = program;
  const { name, fields, environment } = service;
  const [isHttp, port] = [kind === "front" || kind === "http", fillVariables(program.port, project.variables)];
  const dropped =
    isHttp || kind === "tcp" ? containerPortsOf(fields).filter((each) => each !== "" && !isPort(each)) : [];
  const [check, { unknownSignal }] = [healthCheckOf(service), stopOf(service)];
  const outside = new RegExp(
    `(localhost|127\\.0\\.0\\.1|\\.docker\\.internal|\\.localstack\\.cloud):${endpointPort}\\b`,
  );
  const bypass = Object.keys(environment).find(
    (variable) =>
      /DYNAMO|DDB|AWS|ENDPOINT/i.test(variable) &&
      variable !== "AWS_ENDPOINT_URL_DYNAMODB" &&
      outside.test(environment[variable] ?? "") &&
      !env.some((each) => each.startsWith(`${variable}=`)),
  );
  const isUnconfined = fields["privileged"] === true || /apparmor/.test(String(fields["security_opt"]));
  const sidecars = active.filter((each) => sharedFieldsOf(each.fields, name).length > 0).map((each) => each.name);
  return [
    [isHttp && otherPorts.length > 0, `${name} passes ${portsText(otherPorts)} to ${first?.container} alone.`],
    [isHttp && isGrpc(service, port), `${name} seems to serve gRPC, but its load balancer serves only HTTP/1.1.`],
    [isHttp && isFastCgi(service), `${name} seems to serve FastCGI, but its load balancer serves only HTTP/1.1.`],
    [dropped.length > 0, `${name} no longer has ${portsText(dropped)}.`],
    [
      program.port !== "" && port === "",
      `The port of ${name}, ${program.port}, has no value here; Compose must have one.`,
    ],
    [
      isHttp && place.ready === undefined && check !== undefined,
      `The health check of ${name} uses port ${check?.port}, so its load balancer checks GET / instead.`,
    ],
    [unknownSignal !== undefined, `A drill stops ${name} with SIGTERM, because it cannot send ${unknownSignal}.`],
    [
      bypass !== undefined && emulator !== undefined && (isHttp || kind === "worker" || "build" in fields),
      `${bypass} of ${name} does not name ${emulator?.name}, so ` +
        `its calls would bypass the zones; give --env '${bypass}={endpoint}'.`,
    ],
    [
      isUnconfined,
      `Where Docker uses AppArmor, no fault can signal ${name}, because it is privileged or has its own profile.`,
    ],
    [
      sidecars.length > 0,
      `${listText(sidecars)} now shares the container of ${first?.container} alone, and is in no zone.`,
    ],
    [isHttp && "VIRTUAL_HOST" in environment, `A proxy that finds ${name} by VIRTUAL_HOST bypasses its load balancer.`],
  ];
}

function portsText(ports: readonly string[]): string {
  const shown = ports.length > portsShownMax ? [...ports.slice(0, portsShownMax), "others"] : ports;
  return `the port${ports.length > 1 ? "s" : ""} ${listText(shown)}`;
}
