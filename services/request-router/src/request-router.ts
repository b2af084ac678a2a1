// The request router: stateless, one process per front. It follows the cluster map, authenticates and validates
// requests, sends commands to the partitions' replicas and answers as DynamoDB does. The HTTP server in front
// of `handle` is separate (http-server.ts), so the simulator runs this same code.
import type { Buckets, ObjectStore } from "@azimuth/archive/object-store.ts";
import { startAll, stopAll, type Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import { handleServiceRequest } from "@azimuth/aws-protocol/service-request.ts";
import type { FunctionInvoker } from "@azimuth/consumers/functions/function-invoker.ts";
import type { Enforcement } from "@azimuth/capacity/enforcement.ts";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { createAwakeClock } from "@azimuth/foundation/awake-clock.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Member } from "@azimuth/foundation/members.ts";
import type { Metrics } from "@azimuth/foundation/metrics.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import type { ReadMode } from "@azimuth/operator/read-mode.ts";
import type { UsageOfOne } from "@azimuth/operator/capacity-report.ts";
import type { RecordDetail } from "@azimuth/operator/request-record.ts";
import type { Transport } from "@azimuth/rpc/transport.ts";
import type { Envelopes } from "@azimuth/iam/kms/data-keys.ts";
import { createAccess } from "@azimuth/access/access.ts";
import type { OwnHosts } from "@azimuth/access/authentication/strict-signatures.ts";
import { createAuthenticator } from "@azimuth/access/authentication/authenticate.ts";
import { TableAdmission } from "./capacity/table-admission.ts";
import type { ServiceRequest } from "@azimuth/aws-protocol/aws-service.ts";
import { connectToCluster } from "./cluster-client.ts";
import { createAwsServices } from "./services.ts";
import { createStreamReaders, type StreamReaders } from "@azimuth/aws-services/stream-readers/stream-readers.ts";
import { createResponseFaultInjector } from "./response-faults.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { MinuteSeries } from "@azimuth/aws-services/metrics/minute-series.ts";
import { RequestMeter } from "./metrics/request-meter.ts";
import { createPipeline } from "./pipeline.ts";
import { createEventualReads } from "./eventual-reads.ts";
import { Recorder } from "./record/recorder.ts";
import { createRouterMetrics } from "./metrics/router-metrics.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import { Transfers } from "@azimuth/aws-services/transfers/transfers.ts";
import { createLoadShedder } from "./load-shedding/load-shedder.ts";

export interface RequestRouterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly transport: Transport;
  /** Where tables are exported to and imported from; absent: nowhere. */
  readonly buckets?: Buckets;
  /** Where nodes archive tables; absent: nowhere. */
  readonly archive?: ObjectStore | undefined;
  /** Where routers keep the trail's history; absent: in memory. */
  readonly history?: ObjectStore | undefined;
  /** With which KMS encrypts for applications; absent: it only manages keys. */
  readonly envelopes?: Envelopes;
  /** What somebody asked to break here; absent: nothing. */
  readonly faults?: ActiveFaults;
  /** What event source mappings can call; absent: nothing. */
  readonly functions?: FunctionInvoker;
}

export interface RequestRouterConfig {
  readonly name: string;
  readonly zone: string;
  readonly members: readonly Member[];
  readonly region: string;
  readonly accountId: string;
  /** False: every request is let in as it is. */
  readonly authentication: boolean;
  /** With these, signatures are strict (access/strict-signatures.ts). */
  readonly ownHosts?: OwnHosts | undefined;
  readonly deadlineMs?: number | undefined;
  /** True: tables that are being made or deleted are shown as such at once, and requests to them fail. */
  readonly noTableWait?: boolean | undefined;
  /** Whether tables without a setting of their own are refused what exceeds their capacity; "count" when absent. */
  readonly capacity?: Enforcement;
  /** True: an SDK's attempts of one call are carried out once, unlike on the service. */
  readonly recognisesRetries?: boolean | undefined;
  /** How old eventually consistent reads may be; "real" when left out. */
  readonly reads?: ReadMode;
  /** From which the ages of reads are drawn in the manner "worst". */
  readonly readsSeed?: number | undefined;
  /** What is noted of each request while no operator asks for something else; an outline when left out. */
  readonly record?: RecordDetail;
}

export interface RequestRouter {
  start(): void;
  /** True while it has a map of a cluster that has been set up and reaches nodes of a majority of its zones. */
  isReady(): boolean;
  handle(request: RouterRequest): Promise<HttpResponse>;
  /** Of another service than DynamoDB; undefined when none here takes it. */
  handleOther(request: ServiceRequest): Promise<HttpResponse> | undefined;
  /** Whether a service's REST API owns the path, so that `handleOther` takes requests of every method. */
  isRestPath(path: string): boolean;
  map(): ClusterMap;
  readonly recorder: Recorder;
  readonly readers: StreamReaders;
  /** What tables and indexes have used. */
  usage(): readonly UsageOfOne[];
  stop(done: () => void): void;
}

const defaultDeadlineMs = 5000;
const wholeAtFirstMs = 15_000;

export function createRequestRouter(deps: RequestRouterDeps, config: RequestRouterConfig): RequestRouter {
  const { random, log, transport, faults } = deps;
  const clock = createAwakeClock(deps.clock);
  const { deadlineMs = defaultDeadlineMs, region, accountId } = config;
  const { cluster, reachability, requester, services: connectionServices } = connectToCluster(
    { ...deps, clock, expired: (table, items) => meter.expired(table, items) }, config);
  const { follower, controlClient, syncMap, catalog, dispatcher, tableWaitMs } = cluster;
  const series = new MinuteSeries(clock);
  const meter = new RequestMeter(series, follower);
  const admission = new TableAdmission({
    clock, follower, controlClient, router: config.name, enforcement: config.capacity ?? "count", meter,
  });
  const reads = createEventualReads(
    { clock, dispatcher, requester, follower, faults },
    { readMode: config.reads ?? "real", seed: config.readsSeed ?? 1 },
  );
  const recorder = createRecorder(deps.clock, config);
  const own = { ...cluster, clock, steadyClock: deps.clock, log, random, region, accountId, router: config.name };
  const { authentication: enabled, ownHosts } = config;
  const access = createAccess({ ...deps, ...own, isEnforced: enabled, ownHosts, buckets: deps.buckets });
  const authenticate = createAuthenticator({ ...own, ...access.authentication, enabled, patienceMs: deadlineMs });
  const readers = createStreamReaders(own);
  const { archive, metrics, functions, buckets = { open: () => undefined } } = deps;
  const transfers = new Transfers({ ...own, buckets, archive, metrics });
  const awsServices = [
    ...createAwsServices({ ...own, metrics, functions, series, recorder, readers, importErrors: transfers }),
    ...access.services,
  ];
  const serviceDeps = { awsServices, authenticate, log, gate: access.serviceGate };
  const restPaths = awsServices.flatMap((service) => service.restPaths ?? []);
  const handle = createPipeline({
    transfers, recorder, clock, log, syncMap, authenticate, catalog, controlClient, deadlineMs, tableWaitMs,
    ...(faults && { responseFaults: createResponseFaultInjector({ faults, clock, random: random.split("answers") }) }),
    stopwatch: deps.clock, random: random.split("request-tokens"), gate: access.gate,
    metrics: createRouterMetrics(deps.metrics, routerOperations.keys(), meter),
    dispatcher: admission.before(reads.dispatcher),
    partitionsOf: (tableId) => follower.partitionsOf(tableId),
    loadShedder: createLoadShedder({ ...deps, clock }, deadlineMs),
    recognisesRetries: config.recognisesRetries === true,
    parseContext: { region, accountId, tables: () => follower.map().tables },
  });

  const services: readonly Lifecycle[] = [
    clock, ...connectionServices, admission, series, reads, readers, transfers, ...awsServices,
  ];

  return {
    handle, recorder, readers,
    handleOther: (request) => handleServiceRequest(serviceDeps, request),
    isRestPath: (path) => restPaths.some((prefix) => path.startsWith(prefix)),
    usage: () => admission.usage(),
    map: () => follower.map(),
    isReady: () => follower.map().credentials.length > 0 && reachability.reachesMajority(),
    start: () => startAll(services),
    stop: (done) => stopAll(services, () => transport.close(done)),
  };
}

/** A drill needs whole requests. If this router was restarted during one, it takes a moment until it is asked again. */
function createRecorder(clock: Clock, { name: router, record: detail = "outline" }: RequestRouterConfig): Recorder {
  const recorder = new Recorder({ router, clock, detail });
  if (detail === "outline") recorder.ask("full", wholeAtFirstMs);
  return recorder;
}
