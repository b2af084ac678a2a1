// The entry point of a request router process. It parses the flags, gives the router (request-router.ts) the real
// clock, network and random numbers, puts the HTTP server in front of it, and stops both on a signal. A second HTTP
// port serves health, status and metrics to operators.
import { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { faultsRoute } from "@azimuth/faults/faults-route.ts";
import { openEncryptedArchive, openRealArchive, openRealBuckets } from "@azimuth/archive/real-buckets.ts";
import { createFaultyClock } from "@azimuth/faults/faulty-clock.ts";
import { startAdminServer, type AdminRequest } from "@azimuth/foundation/admin-server.ts";
import { createErrorCounter } from "@azimuth/foundation/errors/real-error-counter.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { createPrometheusMetrics, type PrometheusMetrics } from "@azimuth/foundation/metrics.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { createWinstonLogger } from "@azimuth/foundation/winston-logger.ts";
import { publicCertificates, publicNames } from "@azimuth/foundation/tls/real-certificates.ts";
import { openMutualTls } from "@azimuth/foundation/tls/real-tls.ts";
import { openLocalSockets } from "@azimuth/rpc/grpc-local-sockets.ts";
import { createGrpcTransport } from "@azimuth/rpc/grpc-transport.ts";
import { endpointVariables } from "@azimuth/operator/endpoint-variables.ts";
import { networkRoute } from "@azimuth/rpc/network-route.ts";
import { seal, unseal } from "@azimuth/storage/encryption/envelope.ts";
import { clusterKeyOf } from "@azimuth/storage/encryption/real-cluster-key.ts";
import { ownHostsOf } from "@azimuth/access/authentication/strict-signatures.ts";
import { parseRouterArguments, type RouterArguments } from "./arguments.ts";
import { createRealFunctions } from "@azimuth/aws-services/lambda/functions/real-functions.ts";
import { createHttpServer, type HttpServer } from "./http-server.ts";
import { recordRoutes } from "./record/record-routes.ts";
import { createRequestRouter, type RequestRouter } from "./request-router.ts";
import { routerRequest, withoutUrl } from "@azimuth/aws-protocol/router-request.ts";

function main(): void {
  const args = parseRouterArguments(process.argv.slice(2), process.env);
  const { config, network, listen, http, logLevel: level, logFile } = args;
  const { name, zone, region } = config;
  const fields = { process: name, zone };
  const metrics = createPrometheusMetrics({ labels: fields, processMetrics: true });
  const onUnexpected = createErrorCounter(metrics, name);
  const log = createWinstonLogger({ level, fields, onUnexpected, ...(logFile === undefined ? {} : { file: logFile }) });
  handleEscapedErrors(log, name);
  const clusterKey = clusterKeyOf(args.key);
  // Report an unreadable key file now, and not at the first export.
  clusterKey();
  const realClock = createRealClock();
  const faults = new ActiveFaults(realClock);
  const clock = createFaultyClock(realClock, faults);
  const random = createRealRandom();
  const transport = createGrpcTransport({
    self: name,
    clusterId: network,
    tls: openMutualTls(args.tls.peersFolder),
    local: openLocalSockets(args.tls.localFolder),
    listen: undefined,
    clock,
    log,
    faults,
  });
  transport.cutOffFrom(args.cutFrom);
  faults.set(args.faults);
  if (!config.authentication) log.warn("AUTHENTICATION IS OFF: every request is accepted, whatever its signature");
  const environment = (): Readonly<Record<string, string>> => functionEnvironment(router, args);
  const functions = createRealFunctions(args.functions, { log, environment });
  const hosts = [listen.host, new URL(args.endpoint).hostname.replace(/^\[|\]$/g, "")];
  const ownHosts = args.hasStrictSignatures ? ownHostsOf({ ...args, ...listen, names: publicNames(hosts) }) : undefined;
  const isComplete = (): boolean => router.map().isArchiveEncrypted === true;
  const router: RequestRouter = createRequestRouter(
    {
      clock, random, log, metrics, transport, faults, functions,
      buckets: openRealBuckets(args.buckets),
      archive: openEncryptedArchive(args.buckets, clusterKey, { random, isComplete }),
      history: openRealArchive(args.buckets), envelopes: { seal, unseal },
    },
    { ...config, ownHosts },
  );
  router.start();
  const certificates = publicCertificates({ certificate: args.certificate, folder: args.tls.folder, hosts }, log);
  const serve = (port: number, vpcEndpoint?: string): HttpServer => createHttpServer({
    host: listen.host,
    port,
    region,
    clock,
    random: random.split(`request-ids/${port}`),
    log,
    certificates,
    isHealthy: () => router.isReady(),
    unanswered: (requestId) => router.recorder.unanswered(requestId),
    isRestPath: (path) => router.isRestPath(path),
    handleOther(request, respond, fail) {
      const response = router.handleOther({ ...withoutUrl(request), vpcEndpoint });
      void response?.then(respond, fail);
      return response !== undefined;
    },
    handle: (request, respond, fail) => void router.handle(routerRequest(request, vpcEndpoint)).then(respond, fail),
  });
  stopOnSignals(router, [serve(listen.port), ...Array.from(args.vpcEndpoints, ([id, port]) => serve(+port, id))]);
  const status = (): unknown => ({ ...routerStatus(router, args), peers: transport.peers() });
  const routes = {
    ...adminRoutes(router, metrics, status),
    ...recordRoutes(router.recorder),
    "POST /network": networkRoute(transport),
    "POST /faults": faultsRoute(faults),
  };
  startAdminServer({ ...http, log, routes, tls: args.tls, names: [...hosts, ...args.httpNames] }, (port) => {
    log.info("request router started", { listen: args.endpoint, http: port });
  });
}

/**
 * Installs the handlers of last resort. A router's promises belong to requests and background jobs, so an unhandled
 * rejection is only reported. An exception from a callback may have left the map or a connection inconsistent, so it
 * ends the process.
 */
function handleEscapedErrors(log: Logger, name: string): void {
  process.on("unhandledRejection", (error) => log.unexpected("background job", error));
  process.on("uncaughtException", (error) => {
    log.error("uncaught exception; this router stops", { error: error.stack ?? error.message });
    process.stderr.write(`${name}: ${error.stack ?? error.message}\n`);
    process.exit(70);
  });
}

function stopOnSignals(router: RequestRouter, servers: readonly HttpServer[]): void {
  let stopping = false;
  const stop = (): void => {
    if (stopping) return;
    stopping = true;
    const drained = servers.map((server) => new Promise<void>((done) => server.drain(done)));
    void Promise.all(drained).then(() => router.stop(() => process.exit(0)));
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
}

function adminRoutes(router: RequestRouter, metrics: PrometheusMetrics, status: () => unknown) {
  return {
    "GET /health": () => ({ status: router.isReady() ? 200 : 503, json: { ready: router.isReady() } }),
    "GET /status": () => ({ status: 200, json: status() }),
    "GET /capacity": () => ({ status: 200, json: { tables: router.usage(), keys: router.recorder.hotKeys() } }),
    "GET /metrics": async () => ({
      status: 200,
      text: await metrics.expose(),
      contentType: metrics.contentType,
    }),
    "GET /bootstrap-credentials": async ({ mayKnowSecrets }: AdminRequest) => {
      const error = "the root access key is available only to the cluster's own local user, or with a certificate";
      if (!(await mayKnowSecrets())) return { status: 403, json: { error } };
      const [root] = router.map().credentials;
      if (root === undefined) return { status: 503, json: { error: "the cluster is being set up" } };
      const { accessKeyId, secretAccessKey } = root;
      return { status: 200, json: { accessKeyId, secretAccessKey } };
    },
  };
}

/** Returns the variables that point the AWS SDK in a function at this cluster, as Lambda does for its region. */
function functionEnvironment(router: RequestRouter, { endpoint, config }: RouterArguments) {
  const [root] = router.map().credentials;
  return {
    ...endpointVariables(endpoint), AWS_REGION: config.region, AWS_DEFAULT_REGION: config.region,
    AWS_ACCESS_KEY_ID: root?.accessKeyId ?? "any", AWS_SECRET_ACCESS_KEY: root?.secretAccessKey ?? "any",
  };
}

function routerStatus(router: RequestRouter, { config, endpoint }: RouterArguments) {
  const { revision, clusterId, nodes, tables, partitions } = router.map();
  const { name, zone, region } = config;
  return { name, zone, region, endpoint, clusterId, revision, nodes, tables, partitions };
}

try {
  main();
} catch (error) {
  process.stderr.write(`request-router: ${(error as Error).message}\n`);
  process.exit(64);
}
