// Proposes a place for each service of a project. A wrong place breaks the project, as when a job that exits is
// restarted as a worker, so a service of an uncertain kind stays in no zone, with the reason. The evidence is the
// structure of the project and its public programs (project/known-programs.ts), and never the name of a service.
import { asEmulator, type Emulator } from "./project/find-emulator.ts";
import { commandRoleOf, isFastCgi, knownImageOf } from "./project/known-programs.ts";
import type { Project, UserService } from "./project/read-project.ts";
import {
  calledPortsOf,
  calls,
  configuredPortOf,
  findOwnNameSetting,
  hasAddressOf,
  healthCheckOf,
  isGrpc,
  isShownToListen,
  listeningPortsOf,
  writtenPort,
} from "./project/service-facts.ts";
import {
  commandOf,
  conditionsOf,
  containerPortsOf,
  listOf,
  mappingOf,
  replicasOf,
  sharedFieldsOf,
} from "./project/service-fields.ts";

/** An entry of `services` in a drill file. With no zones it is left alone. A TCP one has a gateway if it has a port. */
export interface Place {
  readonly protocol?: "http" | "tcp" | "none" | undefined;
  readonly port?: string | number | undefined;
  readonly ready?: string | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly failover?: string | undefined;
  readonly regional?: boolean | undefined;
}

export interface Proposal {
  readonly place: Place;
  /** Why it is in no zone, has no gateway, or is a worker, as a clause. */
  readonly reason?: string;
}

interface Roles {
  readonly front: UserService;
  /** The services that `up` starts. */
  readonly active: readonly UserService[];
}

/** The zone that the built-in drills take away. */
const singleZone = "az-2";
const fastCgiPort = "9000";

export function proposePlace(project: Project, service: UserService, roles: Roles): Proposal {
  const reason = findRestriction(project, service) ?? findOtherRole(service, roles);
  if (reason !== undefined) return unplaced(reason);
  switch (knownImageOf(service)?.role) {
    case "regional":
    case "mail":
      return { place: { protocol: "tcp", port: dependencyPortOf(project, service), regional: true } };
    case "managed":
      return withStandby(asDependency(project, service, singleZone));
    case "store":
    case "advertising":
      return asDependency(project, service, singleZone);
    default:
      return proposeProgram(project, service, roles);
  }
}

/** Proposes a place for the other AWS services of an emulator whose DynamoDB the cluster replaces. */
export function proposeOtherServices(project: Project, { service, port }: Emulator): Proposal {
  const reason = hasOnlyDynamoDb(service) ? "its SERVICES has only DynamoDB" : findRestriction(project, service);
  return reason === undefined ? { place: { protocol: "tcp", port, regional: true } } : unplaced(reason);
}

export function unplaced(reason: string): Proposal {
  return { place: { zones: [] }, reason };
}

function proposeProgram(project: Project, service: UserService, roles: Roles): Proposal {
  const { front, active } = roles;
  const role = commandRoleOf(service);
  if (role === "scheduler") return { place: { protocol: "none", zones: [singleZone] }, reason: "it runs a scheduler" };
  if (role === "worker") return { place: { protocol: "none" }, reason: "it runs a task queue's consumer" };
  // The load balancer serves only HTTP/1.1.
  if (isFastCgi(service)) return withStandby(asDependency(project, service, singleZone));
  const isUsed = isReached(front, service, active);
  const isOwn = hasOwnCode(service, roles);
  const isClient = active.some((each) => isQueue(each) && calls(service, each));
  const hasBorrowedPort =
    commandOf(service.fields) !== "" &&
    active.some((each) => each !== service && each.dockerfile === service.dockerfile);
  const listens = role === "server" || isShownToListen(project, service) || (isUsed && !hasBorrowedPort);
  const [port] = listens ? listeningPortsOf(project, service) : [];
  if (port === undefined) {
    const mayWork = isOwn || isClient || service.fields["image"] === front.fields["image"];
    const reason = mayWork && !isShownToListen(project, service) ? findWorkerSign(service, roles) : undefined;
    return reason !== undefined
      ? { place: { protocol: "none" }, reason }
      : unplaced("it names no port, and may be a job that exits; a worker needs `protocol: none` in place of `zones`");
  }
  if (!isUsed && !isClient && calls(service, front)) {
    return unplaced(`it calls ${front.name}, and so stands on the side of the users`);
  }
  if (!isUsed && (!isOwn || knownImageOf(service)?.role === "web server")) {
    return unplaced(`nothing shows that ${front.name} uses it`);
  }
  if (isGrpc(service, port)) return withStandby(asDependency(project, service, singleZone));
  const isHttp = (isOwn || healthCheckOf(service) !== undefined) && !hasOwnData(service, isOwn);
  return isHttp ? { place: asHttpService(project, service, port) } : asDependency(project, service, singleZone);
}

function hasOwnCode(service: UserService, roles: Roles): boolean {
  return (
    isBuilt(service, roles) ||
    roles.active.some((each) => (asEmulator(each) || knownImageOf(each)?.role === "regional") && calls(service, each))
  );
}

function isBuilt({ fields }: UserService, { active }: Roles): boolean {
  return active.some(({ fields: other }) => other["build"] !== undefined && other["image"] === fields["image"]);
}

function isQueue(service: UserService): boolean {
  return knownImageOf(service)?.isQueue === true && !hasOnlyDynamoDb(service);
}

function hasOnlyDynamoDb({ environment: { SERVICES: listed } }: UserService): boolean {
  return listed?.match(/[a-z]\w*/gi)?.every((name) => /^dynamodb(streams)?$/i.test(name)) === true;
}

/** Returns a clause if a program without a port seems to keep running. */
function findWorkerSign(service: UserService, roles: Roles): string | undefined {
  const [{ name, fields }, { front, active }] = [service, roles];
  const policy = mappingOf(mappingOf(fields["deploy"])["restart_policy"])["condition"] ?? fields["restart"];
  if (/^(always|unless-stopped|any)$/.test(String(policy))) return "it has no port and is always restarted";
  if (replicasOf(fields) > 1) return "it has no port and several replicas";
  const field = ["stop_grace_period", "stop_signal", "develop"].find((each) => each in fields);
  if (field !== undefined) return `it has "${field}" and no port`;
  // A job that creates the queues uses them too, but the other services start after it.
  const isAwaited = active.some((each) => conditionsOf(each.fields).has(name));
  const isApplication = isBuilt(service, roles) || fields["image"] === front.fields["image"];
  if (isAwaited || !isApplication || /^(no|none|false)$/.test(String(policy))) return undefined;
  const queue = active.find(
    (each) =>
      isQueue(each) &&
      startsWith(each, service) &&
      isReached(
        service,
        each,
        active.filter((one) => one !== front),
      ),
  );
  return queue && `it has no port and uses ${queue.name}; a job that exits needs \`zones: []\``;
}

/** A program whose profile lacks the queue runs without it, and may have its address only from a shared file. */
function startsWith(queue: UserService, { fields }: UserService): boolean {
  const [needed, own] = [listOf(queue.fields["profiles"]), listOf(fields["profiles"])];
  return (
    needed.length === 0 ||
    own.length === 0 ||
    own.some((profile) => needed.includes(profile)) ||
    conditionsOf(fields).has(queue.name)
  );
}

export function asHttpService(project: Project, service: UserService, port: string): Place {
  const check = healthCheckOf(service);
  const ready = (check?.port ?? port) === port ? check?.path : undefined;
  return { port: writtenPort(project, service, port), ...(ready !== undefined && { ready }) };
}

/** A dependency that uses its own name must keep that name, and so gets no gateway. */
export function asDependency(project: Project, service: UserService, zone: string): Proposal {
  const [port, setting] = [dependencyPortOf(project, service), findOwnNameSetting(project, service)];
  const reason =
    knownImageOf(service)?.role === "advertising"
      ? "it tells its clients its own address"
      : port === undefined
        ? "it names no port"
        : setting && `${setting} has its own name`;
  return reason === undefined
    ? { place: { protocol: "tcp", port, zones: [zone] } }
    : { place: { protocol: "tcp", zones: [zone] }, reason };
}

function dependencyPortOf(project: Project, service: UserService): string | undefined {
  const listed = listeningPortsOf(project, service);
  const usual = knownImageOf(service)?.port ?? (isFastCgi(service) ? fastCgiPort : undefined);
  // A configuration file may have moved the server to a port that it both publishes and is called at.
  const called = calledPortsOf(project, service);
  const moved =
    usual !== undefined && listed.includes(usual)
      ? undefined
      : containerPortsOf(service.fields).find((each) => called.includes(each));
  const port = usual === undefined ? listed[0] : (configuredPortOf(service) ?? moved ?? usual);
  return port && writtenPort(project, service, port);
}

function withStandby(proposal: Proposal): Proposal {
  return proposal.place.port === undefined ? proposal : { place: { ...proposal.place, failover: "5s" } };
}

/** Returns a clause if the service cannot be in a zone. */
function findRestriction({ services }: Project, { name, fields }: UserService): string | undefined {
  if (replicasOf(fields) === 0) return "it has no replicas";
  const own = ["network_mode", "pid", "privileged"].find((field) => fields[field]);
  if (own !== undefined) return `it has "${own}"`;
  const sidecar = [...services.values()].find((each) => sharedFieldsOf(each.fields, name).length > 0);
  return sidecar && `${sidecar.name} shares its container`;
}

/** Whether it is a public server that keeps data, and no job that only uses the tools of such an image. */
export function isStore(service: UserService, active: readonly UserService[]): boolean {
  const role = knownImageOf(service)?.role;
  return role !== undefined && role !== "web server" && findOtherRole(service, { active }) === undefined;
}

function findOtherRole(service: UserService, { active }: Pick<Roles, "active">): string | undefined {
  const { name, fields } = service;
  const known = knownImageOf(service);
  const isAwaited = active.some((each) => conditionsOf(each.fields).get(name) === "service_completed_successfully");
  // A container with a server's image that waits for that server only uses its tools.
  const usesTools =
    known !== undefined &&
    known.role !== "web server" &&
    commandOf(fields) !== "" &&
    active.some((each) => knownImageOf(each) === known && conditionsOf(fields).has(each.name));
  const runsJob = known?.role === "job" || usesTools || (known === undefined && commandRoleOf(service) === "job");
  const isServer = containerPortsOf(fields).length > 0 || active.some((each) => hasAddressOf(each, service));
  if (isAwaited || (runsJob && !isServer)) return "it looks like a job that exits";
  if (asEmulator(service)?.servesOthers === false) return "it stands for a regional service of AWS";
  const isTool = known?.role === "tool" || (known?.role === "mail" && !active.some((each) => calls(each, service)));
  return isTool ? "it looks like a tool or a web page" : undefined;
}

function isReached(caller: UserService, callee: UserService, others: readonly UserService[]): boolean {
  const reached = new Set([caller]);
  for (const each of reached) for (const other of others) if (calls(each, other)) reached.add(other);
  return reached.has(callee);
}

/** Three copies of a foreign image would not share what it stores in a volume. */
function hasOwnData({ fields }: UserService, isOwn: boolean): boolean {
  return !isOwn && fields["volumes"] !== undefined;
}
