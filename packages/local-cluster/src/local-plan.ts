// Plans a local cluster: gives each process of a topology its loopback ports and its paths in the data directory. The
// plan is saved there as cluster.json. The host agent (the supervisor) starts the processes from it, and the `azimuth`
// command finds the cluster by it. process-specs.ts builds the command lines.
import { join } from "node:path";
import type { PortTls } from "@azimuth/foundation/tls/tls-flags.ts";
import type { ProcessSpec } from "@azimuth/host-agent/processes.ts";
import { defaultZones, nodesPerZoneOf, planRegion, type RegionTopology } from "@azimuth/model/topology.ts";
import type { Member } from "@azimuth/operator/members.ts";
import { clusterOptions, optionDefaults, type ClusterOptions } from "@azimuth/operator/options.ts";
import { processEnvironment, programArguments } from "./installation.ts";
import { membersOf, serviceSpecs, type Deployment, type ServiceSpec } from "./process-specs.ts";

export const localHost = "127.0.0.1";
const everyHost = "0.0.0.0";
/** The folder in the data directory in which backups are stored without `--archive`, and its bucket name. */
export const archiveFolder = "archive";
export const defaultArchiveBucket = "azimuth-archive";

export interface RouterPorts {
  /** The port for DynamoDB clients. */
  readonly endpoint: number;
  /** The port of the admin API. */
  readonly http: number;
}

export interface LocalPorts {
  readonly endpoint: number;
  readonly console: number;
  readonly agent: number;
  readonly routerHttp: number;
  /** The ports of the routers after the first, if there are any. */
  readonly moreRouters?: readonly RouterPorts[];
  /** One pair for each node. */
  readonly nodes: readonly { readonly grpc: number; readonly http: number }[];
}

export interface PlanInput {
  /** The checkout or package that contains the services. */
  readonly sources: string;
  /** The path of the Node.js executable that runs them. */
  readonly node: string;
  /** The cluster's data directory. */
  readonly directory: string;
  readonly cluster: string;
  readonly run: string;
  readonly topology: RegionTopology;
  readonly options: ClusterOptions;
  /** The ports of each node and router of the topology. */
  readonly ports: LocalPorts;
  readonly tls?: PortTls;
  readonly inherited?: Inherited;
  /** Whether the agent restarts processes that exit unexpectedly; "on-crash" by default. */
  readonly restart?: ProcessSpec["restart"] | undefined;
}

/** The settings that the processes inherit from the environment of their start, which a later command does not see. */
export interface Inherited {
  /** The path of the user's certificate; empty without one. */
  readonly certificate: string;
  readonly hasLogin: boolean;
}

/** The contents of cluster.json. */
export interface LocalCluster {
  readonly version: 1;
  readonly cluster: string;
  /** Identifies this start. An agent that reports another value belongs to another cluster. */
  readonly run: string;
  readonly region: string;
  readonly auth: boolean;
  readonly strictSignatures?: boolean | undefined;
  /** Absent in the plans of older versions, whose admin ports have no TLS. */
  readonly tls?: PortTls | undefined;
  readonly inherited?: Inherited | undefined;
  readonly shared?: boolean | undefined;
  /** True if the agent runs the services inside its own process (single-process/). */
  readonly singleProcess?: boolean | undefined;
  readonly inMemory?: boolean | undefined;
  /** The start options that the processes received. Absent in older plans; `savedOptions` reads both kinds. */
  readonly options?: ClusterOptions;
  readonly nodesPerZone: number;
  readonly endpoint: string;
  readonly console: string;
  readonly routerHttp: string;
  readonly agents: readonly string[];
  /** The nodes and routers, with the addresses of their admin APIs. */
  readonly nodes: readonly Member[];
  readonly routers: readonly Member[];
  readonly ports: LocalPorts;
  /** All ports of the cluster, which the agent reserves while a process is down. */
  readonly heldPorts: readonly number[];
  readonly processes: readonly ProcessSpec[];
}

/** Plans the topology of a start. It keeps the `existing` nodes, and adds more only if `nodesPerZone` asks for them. */
export function localTopology(options: ClusterOptions, existing: readonly Omit<Member, "http">[] = []): RegionTopology {
  const { region = optionDefaults.region, routers = optionDefaults.routers } = options;
  const nodesPerZone = options.nodesPerZone ?? (existing.length === 0 ? optionDefaults.nodesPerZone : 0);
  const kept = existing.map(({ name, zone }) => ({ name, zone: zone ?? "" }));
  const topology = planRegion(region, { zones: defaultZones, nodesPerZone, routers }, kept);
  // All routers prefer the same replicas, so eventually consistent reads behave alike on every endpoint.
  return { ...topology, routers: topology.routers.map(({ name }) => ({ name, zone: defaultZones[0] })) };
}

export function planLocalCluster(input: PlanInput): LocalCluster {
  const { ports, topology, options } = input;
  const deployment = deploymentOf(input);
  const specs = serviceSpecs(deployment);
  const received = clusterOptions.filter(({ name, processes }) =>
    processes.length > 0 && deployment.options[name] !== undefined);
  return {
    version: 1,
    cluster: input.cluster,
    run: input.run,
    region: topology.name,
    auth: options.auth ?? optionDefaults.auth,
    strictSignatures: options.strictSignatures,
    tls: input.tls,
    inherited: input.inherited,
    shared: options.shared,
    singleProcess: isSingleProcess(options) || undefined,
    inMemory: options.inMemory,
    options: Object.fromEntries(received.map(({ name }) => [name, deployment.options[name]])),
    nodesPerZone: nodesPerZoneOf(topology.nodes),
    endpoint: `http://${localAddress(ports.endpoint)}`,
    console: `http://${localAddress(ports.console)}`,
    routerHttp: localAddress(ports.routerHttp),
    agents: [deployment.console.agent],
    nodes: membersOf(specs.filter(({ kind }) => kind === "storage-node")),
    routers: membersOf(specs.filter(({ kind }) => kind === "request-router")),
    ports,
    heldPorts: allPorts(ports),
    processes: specs.map((spec) => processOf(input, spec)),
  };
}

export function isSingleProcess({ singleProcess, inMemory }: ClusterOptions): boolean {
  return singleProcess === true || inMemory === true;
}

export function localAddress(port = 0): string {
  return `${localHost}:${port}`;
}

/** Returns the file that holds the path of the cluster's key, if the cluster is encrypted. */
export function keyReference(directory: string): string {
  return join(directory, "key-reference");
}

export function allPorts(ports: LocalPorts): readonly number[] {
  return [
    ports.console, ports.agent, ...routerPortsOf(ports).flatMap(({ endpoint, http }) => [endpoint, http]),
    ...ports.nodes.flatMap(({ grpc, http }) => [grpc, http]),
  ];
}

export function routerPortsOf({ endpoint, routerHttp, moreRouters = [] }: LocalPorts): readonly RouterPorts[] {
  return [{ endpoint, http: routerHttp }, ...moreRouters];
}

/** Returns the URLs of all routers but the first. */
export function otherEndpointsOf({ moreRouters = [] }: LocalPorts): readonly string[] {
  return moreRouters.map(({ endpoint }) => `http://${localAddress(endpoint)}`);
}

export function tlsFlag(tls: PortTls | undefined): readonly string[] {
  return tls?.folder === undefined ? [] : [tls.isStrict ? "--strict-tls" : "--tls", tls.folder];
}

function deploymentOf({ cluster, run, topology, options, ports, directory }: PlanInput): Deployment {
  // One partition is enough where all nodes share a machine: more cost more per write, and a hot one is split. Where
  // limits are enforced, the nodes derive the number from the table's capacity.
  const partitionsPerTable = options.partitionsPerTable ?? (options.capacity === "enforce" ? undefined : 1);
  const defaultArchive = options.archive !== undefined ? []
    : ["--bucket", `${defaultArchiveBucket}=${join(directory, archiveFolder)}`, "--archive", defaultArchiveBucket];
  const routerPorts = routerPortsOf(ports);
  return {
    cluster, instance: run, topology,
    options: { ...options, partitionsPerTable },
    locateNode: (index) => ({
      grpc: localAddress(ports.nodes[index]?.grpc), http: localAddress(ports.nodes[index]?.http),
      data: join(directory, topology.nodes[index]?.name ?? ""),
    }),
    locateRouter: (index) => ({
      listen: `${options.shared ? everyHost : "localhost"}:${routerPorts[index]?.endpoint ?? 0}`,
      http: localAddress(routerPorts[index]?.http),
    }),
    storageArguments: ["--key-reference", keyReference(directory), ...defaultArchive],
    console: {
      listen: `${options.shared ? everyHost : localHost}:${ports.console}`, agent: localAddress(ports.agent),
      plan: join(directory, "cluster.json"),
    },
  };
}

function processOf(input: PlanInput, spec: ServiceSpec): ProcessSpec {
  const { node, sources, tls, directory, options, restart = "on-crash" } = input;
  const program = isSingleProcess(options) ? [] : programArguments(spec.kind, sources);
  return {
    ...spec,
    command: node,
    arguments: [...program, ...spec.arguments, ...tlsFlag(tls)],
    environment: processEnvironment,
    logFile: join(directory, "logs", `${spec.name}.log`),
    pidFile: join(directory, "pids", `${spec.name}.pid`),
    restart,
  };
}
