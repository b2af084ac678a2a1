// Proposes a place for each service of a project. A wrong place breaks the project, as when a job that exits is
// restarted as a worker, so a service of an uncertain kind stays in no zone, with the reason.
import { asEmulator } from "./project/find-emulator.ts";
import type { Project, UserService } from "./project/read-project.ts";
import {
  calls, hasAddressOf, healthCheckOf, imageOf, isGrpc, listeningPortsOf, namesItself, writtenPort,
} from "./project/service-facts.ts";
import { commandOf, conditionsOf, sharedFieldsOf } from "./project/service-fields.ts";

/** An entry of `services` in a drill file. With no zones it is left alone. A TCP one has a gateway if it has a port. */
export interface Place {
  readonly protocol?: "http" | "tcp" | "none" | undefined;
  readonly port?: string | number | undefined;
  readonly ready?: string | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly failover?: string | undefined;
}

export interface Proposal {
  readonly place: Place;
  /** Why it is in no zone, as a clause. */
  readonly reason?: string;
}

/** The zone that the built-in drills take away. */
const singleZone = "az-2";
/** AWS offers these stores with a standby in another zone. */
const managedStores = [
  [/redis|valkey|keydb|dragonfly/, "6379"], [/postgres|postgis|pgvector|timescale/, "5432"], [/mysql|mariadb/, "3306"],
  [/mongo/, "27017"], [/rabbitmq/, "5672"], [/mssql/, "1433"], [/elasticsearch|opensearch/, "9200"],
] as const;
const otherStores = [[/memcached/, "11211"], [/(^|\/)nats\b/, "4222"], [/cassandra|scylla/, "9042"]] as const;
/** These tell their clients their own name, so they can have no gateway. */
const selfNamingStores = /kafka|zookeeper|redpanda/;
const tools = new RegExp("admin|commander|insight|dashboard|kibana|grafana|prometheus|exporter|jaeger|zipkin|otel|" +
  "opentelemetry|xray|datadog|loki|swagger|mailhog|mailpit|mailcatcher|mongo-express|kafdrop|portainer|devcontainer|" +
  "(\\b|_)(ui|gui|docs|viewer|manager)(\\b|_)");
const awsStandIns = /minio|elasticmq|s3mock|s3rver|goaws|cognito|kinesalite|stepfunctions/;
const jobs = /(\b|_)(init|migrat|seed|create|provision|(setup|bootstrap|tests?|e2e|lint|aws-?cli|terraform|k6)(\b|_))/i;
const workers = /worker|consumer|processor|listener|subscriber|celery|sidekiq|queue|poller/i;
const schedulers = /schedul|cron|\bbeat\b/i;

/** `active` are the services that `up` starts. */
export function proposePlace(
  project: Project, service: UserService, { front, active }: { front: UserService; active: readonly UserService[] },
): Proposal {
  const { name, fields } = service;
  const reason = findRestriction(project, service) ?? findOtherRole(service, front, active);
  if (reason !== undefined) return { place: { zones: [] }, reason };
  const [port] = listeningPortsOf(project, service);
  const image = imageOf(service);
  if (managedStores.some(([pattern]) => pattern.test(image))) {
    return { place: withStandby(asDependency(project, service, singleZone)) };
  }
  const isUsed = isReached(front, service, active);
  const isOwn = fields["build"] !== undefined || active.some((each) => asEmulator(each) && calls(service, each));
  const words = `${name} ${commandOf(fields)}`;
  if (otherStores.some(([pattern]) => pattern.test(image)) || selfNamingStores.test(image)) {
    return { place: asDependency(project, service, singleZone) };
  }
  if (schedulers.test(words) && !isUsed) return { place: { protocol: "none", zones: [singleZone] } };
  // A foreign image that is named like a worker may be the queue itself.
  const isWorker = isOwn ? !isUsed || port === undefined : !isUsed && port === undefined;
  if (workers.test(words) && isWorker) return { place: { protocol: "none" } };
  if (!isUsed && calls(service, front) && port !== undefined) {
    return { place: { zones: [] }, reason: `it calls ${front.name}, and so stands on the side of the users` };
  }
  if (port === undefined) {
    const isKept = isOwn && /^(always|unless-stopped)$/.test(String(fields["restart"])) && !isUsed;
    return isKept ? { place: { protocol: "none" } }
      : { place: { zones: [] }, reason: "it names no port, and may be a job that exits" };
  }
  if (!isUsed && !isOwn) return { place: { zones: [] }, reason: `nothing shows that ${front.name} uses it` };
  // The load balancer serves only HTTP/1.1.
  if (isGrpc(service, port)) return { place: withStandby(asDependency(project, service, singleZone)) };
  const isHttp = (isOwn || healthCheckOf(service) !== undefined) && !hasOwnData(service, isOwn);
  return { place: isHttp ? asHttpService(project, service, port) : asDependency(project, service, singleZone) };
}

export function asHttpService(project: Project, service: UserService, port: string): Place {
  const check = healthCheckOf(service);
  const ready = (check?.port ?? port) === port ? check?.path : undefined;
  return { port: writtenPort(project, service, port), ...(ready !== undefined && { ready }) };
}

/** A dependency that uses its own name must keep that name, and so gets no gateway. */
export function asDependency(project: Project, service: UserService, zone: string): Place {
  const image = imageOf(service);
  const listed = listeningPortsOf(project, service);
  const usual = [...managedStores, ...otherStores].find(([pattern]) => pattern.test(image))?.[1];
  const moved = /(?:--port[ =]|-p )(\d+)/.exec(commandOf(service.fields))?.[1] ?? service.environment["PGPORT"];
  const port = usual === undefined ? listed[0] : moved ?? usual;
  const isDirect = port === undefined || namesItself(service) || selfNamingStores.test(image);
  return { protocol: "tcp", ...(!isDirect && { port: writtenPort(project, service, port) }), zones: [zone] };
}

function withStandby(place: Place): Place {
  return place.port === undefined ? place : { ...place, failover: "5s" };
}

/** Returns a clause if the service cannot be in a zone. */
function findRestriction({ services }: Project, { name, fields }: UserService): string | undefined {
  const own = ["network_mode", "pid", "privileged"].find((field) => fields[field]);
  if (own !== undefined) return `it has "${own}"`;
  const sidecar = [...services.values()].find((each) => sharedFieldsOf(each.fields, name).length > 0);
  return sidecar && `${sidecar.name} shares its container`;
}

function findOtherRole(service: UserService, front: UserService, active: readonly UserService[]): string | undefined {
  const { name, fields } = service;
  const image = imageOf(service).replace(/:.*/, "");
  const isAwaited = active.some((each) => conditionsOf(each.fields).get(name) === "service_completed_successfully");
  if (isAwaited) return "it looks like a job that exits";
  if (asEmulator(service) !== undefined || awsStandIns.test(image)) return "it stands for a regional service of AWS";
  // The project's own service serves requests if a used one has its address, whatever its name suggests.
  const isServer = active.some((each) => hasAddressOf(each, service) && isReached(front, each, active));
  if (isServer && fields["build"] !== undefined && !tools.test(image)) return undefined;
  if (jobs.test(`${name} ${image}`) && fields["ports"] === undefined) return "it looks like a job that exits";
  const words = fields["build"] === undefined ? `${name} ${image}` : name;
  if (tools.test(words)) return "it looks like a tool or a web page";
  return jobs.test(name) ? "it looks like a part of the tests or the setup" : undefined;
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
