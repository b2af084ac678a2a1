// Starts one storage node: reads the flags, opens the real dependencies (files, RocksDB, gRPC, clock, randomness),
// serves the HTTP port for operators, and handles signals. A failed write or sync, or any broken invariant, ends the
// process with one clear line: what was acknowledged is on the disks of a majority, and a restart recovers from the
// log.
import { join } from "node:path";
import type { EncryptedStore } from "@azimuth/archive/encrypted-store.ts";
import { StoreProblem } from "@azimuth/archive/object-store.ts";
import { openEncryptedArchive } from "@azimuth/archive/real-buckets.ts";
import { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { faultsRoute } from "@azimuth/faults/faults-route.ts";
import { createFaultyClock } from "@azimuth/faults/faulty-clock.ts";
import { startAdminServer, type AdminRequest } from "@azimuth/foundation/admin-server.ts";
import { createErrorCounter } from "@azimuth/foundation/errors/real-error-counter.ts";
import { createPrometheusMetrics, type PrometheusMetrics } from "@azimuth/foundation/metrics.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { keepToOwner } from "@azimuth/foundation/real-folders.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { createWinstonLogger } from "@azimuth/foundation/winston-logger.ts";
import { openMutualTls } from "@azimuth/foundation/tls/real-tls.ts";
import { openLocalSockets } from "@azimuth/rpc/grpc-local-sockets.ts";
import { createGrpcTransport, type GrpcTransport } from "@azimuth/rpc/grpc-transport.ts";
import { networkRoute } from "@azimuth/rpc/network-route.ts";
import { createLogStore } from "@azimuth/storage/create-log-store.ts";
import { clusterKeyOf } from "@azimuth/storage/encryption/real-cluster-key.ts";
import { openNodeData } from "@azimuth/storage/encryption/real-node-data.ts";
import { explainFailure } from "@azimuth/storage/explain-failure.ts";
import { createRealDisk } from "@azimuth/storage/real-disk.ts";
import { createRealFiles } from "@azimuth/storage/real-files.ts";
import { BufferingEngine } from "@azimuth/storage/write-buffer/buffering-engine.ts";
import { CachingEngine } from "@azimuth/storage/read-cache/caching-engine.ts";
import { withDiskFaults, withFileFaults } from "@azimuth/storage/faulty-disk.ts";
import { parseNodeArguments } from "./arguments.ts";
import { nodeRequestIn, unreadableNodeAction, type NodeResponse } from "./node-request.ts";
import { splitRequestIn, unreadableSplit, type SplitResponse } from "./split-request.ts";
import { createNodeMetrics } from "./node-metrics.ts";
import { createStorageNode, type StorageNode } from "./storage-node.ts";

const drainLimitMs = 5000;

function main(): void {
  const args = parseNodeArguments(process.argv.slice(2), process.env);
  const { config, data, listen, http, logLevel: level, logFile } = args;
  const { name, zone } = config;
  const fields = { process: name, zone };
  const metrics = createPrometheusMetrics({ labels: fields, processMetrics: true });
  const onUnexpected = createErrorCounter(metrics, name);
  const log = createWinstonLogger({ level, fields, onUnexpected, ...(logFile === undefined ? {} : { file: logFile }) });
  const onFatal = (error: Error): void => {
    const reason = explainFailure(error, data);
    log.error("the storage failed; this node stops so that nothing unsynced is acknowledged", { error: reason });
    process.stderr.write(`${name}: storage failed: ${reason}\n`);
    process.exit(70);
  };
  process.on("uncaughtException", (error) => {
    log.error("a broken invariant; this node stops", { error: error.stack ?? error.message });
    process.stderr.write(`${name}: ${error.stack ?? error.message}\n`);
    process.exit(70);
  });
  const tls = openMutualTls(args.tls.peersFolder);
  const realClock = createRealClock();
  const faults = new ActiveFaults(realClock);
  const clock = createFaultyClock(realClock, faults);
  const random = createRealRandom();
  const clusterKey = clusterKeyOf(args.key);
  const opening = { directory: data, clusterKey: clusterKey(), clock, random, log, onFatal };
  openNodeData(opening, ({ database, databasePath, protect }) => {
    const engine = new CachingEngine(new BufferingEngine(database, clock));
    // Open the log only now: RocksDB's lock keeps a second process off the directory, and recovery truncates the log.
    const files =
      protect(withFileFaults(createRealFiles({ directory: join(data, "log"), onFatal }), { clock, faults }));
    const logStore = createLogStore({ files, log, onFatal });
    const transport = createGrpcTransport({
      self: name,
      clusterId: args.network,
      tls,
      local: openLocalSockets(args.tls.localFolder),
      listen,
      clock,
      log,
      faults,
    });
    for (const folder of [join(data, "log"), databasePath]) {
      if (!keepToOwner(folder)) log.warn("other users may read the items and keys here", { folder });
    }
    transport.cutOffFrom(args.cutFrom);
    faults.set(args.faults);
    const isComplete = (): boolean => node.isArchiveEncrypted();
    const archive = openEncryptedArchive(args.buckets, clusterKey, { random, isComplete });
    const disk = withDiskFaults(createRealDisk([join(data, "log"), databasePath]), faults);
    const node = createStorageNode(
      { clock, random, log, metrics, engine, files, logStore, transport, disk, faults, archive },
      { ...config, isEncrypted: clusterKey() !== undefined },
    );
    node.start();
    let stopping = false;
    const shutDown = (): void => {
      if (stopping) return;
      stopping = true;
      log.info("draining");
      let finishing = false;
      const finish = (): void => {
        if (finishing) return;
        finishing = true;
        limit.cancel();
        node.stop(() => {
          logStore.close();
          engine.close(() => process.exit(0));
        });
      };
      const limit = clock.after(drainLimitMs, finish);
      node.drain(finish);
    };
    process.on("SIGTERM", shutDown);
    process.on("SIGINT", shutDown);
    const routes = {
      ...adminRoutes(node, transport, metrics),
      "POST /faults": faultsRoute(faults),
      "POST /encrypt-archive": ({ query }: AdminRequest) => encryptArchive(archive, node, query.has("again")),
    };
    startAdminServer({ ...http, log, routes, tls: args.tls, names: args.httpNames }, (port) => {
      log.info("storage node started", { listen, http: port });
    });
  });
}

function adminRoutes(node: StorageNode, transport: GrpcTransport, metrics: PrometheusMetrics) {
  const measure = createNodeMetrics(metrics);
  return {
    "GET /health": () => ({ status: node.isReady() ? 200 : 503, json: { ready: node.isReady() } }),
    "GET /status": () => ({ status: 200, json: { ...node.status(), peers: transport.peers() } }),
    "GET /heat": ({ query }: AdminRequest) => ({ status: 200, json: node.heat(query.get("table") ?? undefined) }),
    "POST /network": networkRoute(transport),
    "GET /metrics": async () => {
      measure(node.status());
      return { status: 200, text: await metrics.expose(), contentType: metrics.contentType };
    },
    "POST /drain": () =>
      new Promise<{ status: number; json: unknown }>((resolve) => {
        node.drain(() => resolve({ status: 200, json: { drained: true } }));
      }),
    "GET /nodes": () => ({ status: 200, json: { nodes: node.copies() } }),
    "POST /nodes": ({ query }: AdminRequest) =>
      new Promise<NodeResponse>((resolve) => {
        const request = nodeRequestIn(query);
        if (request === undefined) resolve(unreadableNodeAction);
        else node.action(request, resolve);
      }),
    "POST /split": ({ query }: AdminRequest) =>
      new Promise<SplitResponse>((resolve) => {
        const request = splitRequestIn(query);
        if (request === undefined) resolve(unreadableSplit);
        else node.split(request, resolve);
      }),
  };
}

/** After a complete conversion an unsealed object is suspect, so it is sealed only if the operator says `again`. */
async function encryptArchive(archive: EncryptedStore | undefined, node: StorageNode, again: boolean) {
  if (archive === undefined || (node.isArchiveEncrypted() && !again)) return { status: 200, json: { objects: 0 } };
  try {
    const objects = await archive.encryptArchive(node.status().clusterId);
    const failure = await new Promise<string | undefined>((done) => node.noteArchiveEncrypted(done));
    if (failure === undefined) return { status: 200, json: { objects } };
    return { status: 503, json: { error: `the control plane does not respond: ${failure}` } };
  } catch (problem) {
    if (!(problem instanceof StoreProblem)) throw problem;
    return { status: 503, json: { error: problem.message } };
  }
}

try {
  main();
} catch (error) {
  process.stderr.write(`storage-node: ${(error as Error).message}\n`);
  process.exit(64);
}
