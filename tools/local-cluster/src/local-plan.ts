// Plans a local cluster: gives each process of a topology its loopback ports and its paths in the data directory. The
// plan is saved there as cluster.json. The host agent (the supervisor) starts the processes from it, and the `azimuth`
// command finds the cluster by it. process-specs.ts builds the command lines.
import { join } from "node:path";
import { recordsFolderName } from "@azimuth/foundation/disk/real-own-files.ts";
import type { PortTls } from "@azimuth/foundation/tls/tls-flags.ts";
import type { ProcessSpec } from "@azimuth/host-agent/processes.ts";
import { defaultZones, nodesPerZoneOf, planRegion, type RegionTopology } from "@azimuth/model/topology.ts";
import { formatMembers, type Member } from "@azimuth/operator/members.ts";
import { clusterOptions, optionDefaults, type ClusterOptions } from "@azimuth/operator/options.ts";
import type { RegionalMembers, RegionEndpoint } from "@azimuth/operator/regions/region-sources.ts";
import { processEnvironment, programArguments } from "./installation.ts";
import {
  consoleSpec,
  gatewaySpec,
  membersOf,
  serviceSpecs,
  type Deployment,
  type ServiceSpec,
} from "./process-specs.ts";
import { furtherTopology, regionAgentName } from "./region-plan.ts";

/** The base name of the host agent's log file and pid file. */
export const agentName = "agent";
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

/** The ports of a region after the first. */
export interface RegionPorts extends Pick<LocalPorts, "endpoint" | "agent" | "routerHttp" | "nodes"> {
  readonly region: string;
}

export interface LocalPorts {
  /** The usual endpoint: the first router's, or the gateway's if there are several regions. */
  readonly endpoint: number;
  readonly console: number;
  readonly agent: number;
  readonly routerHttp: number;
  /** The ports of the routers after the first, if there are any. */
  readonly moreRouters?: readonly RouterPorts[];
  /** One pair for each node. */
  readonly nodes: readonly { readonly grpc: number; readonly http: number }[];
  /** The first router's endpoint, and the ports of the further regions, if there are several regions. */
  readonly firstRegion?: number;
  readonly furtherRegions?: readonly RegionPorts[];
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
  /** Whether the console inherits the folder of its history from AZIMUTH_HISTORY. */
  readonly inheritsHistory?: boolean;
  /** Whether the agent restarts processes that exit unexpectedly; "on-crash" by default. */
  readonly restart?: ProcessSpec["restart"] | undefined;
}

/** The settings that the processes inherit from the environment of their start, which a later command does not see. */
export interface Inherited {
  /** The path of the user's certificate; empty without one. */
  readonly certificate: string;
  readonly hasLogin: boolean;
  /** The source of the console's guest login; absent if it has none. */
  readonly guestLogin?: "given" | "generated" | undefined;
}

export interface DirectoryIdentity {
  /** The path without symbolic links. */
  readonly path: string;
  /** The numbers of the device and the inode. */
  readonly inode?: string;
}

/** The contents of cluster.json. */
export interface LocalCluster extends RegionalMembers {
  readonly version: 1;
  readonly cluster: string;
  /** Identifies this start. An agent that reports another value belongs to another cluster. */
  readonly run: string;
  /** The directory to which the plan was written (directory-identity.ts). Absent in older plans. */
  readonly directory?: DirectoryIdentity;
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
  /** The agent that supervises `processes`, and then those of `regionAgents`. */
  readonly agents: readonly string[];
  readonly ports: LocalPorts;
  /** All ports of the cluster, which the agent reserves while a process is down. */
  readonly heldPorts: readonly number[];
  /** The agent's own log. Absent in older plans. */
  readonly logFile?: string;
  readonly processes: readonly ProcessSpec[];
  /** The further regions that have a process of their own, in which an agent runs their services. */
  readonly regionAgents?: readonly RegionAgent[];
}

export interface RegionAgent {
  readonly region: string;
  readonly listen: string;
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
  const further = (ports.furtherRegions ?? []).map((own) => ({ ...own, specs: furtherSpecs(input, own) }));
  const furtherServices = further.flatMap((region) => region.specs);
  const regions = regionEndpointsOf(input);
  const regionAgents = isSingleProcess(options)
    ? []
    : further.map(({ region, agent, specs: own }): RegionAgent => ({
        region,
        listen: localAddress(agent),
        processes: own.map((spec) => processOf(input, spec, true)),
      }));
  const members = {
    agents: [localAddress(ports.agent), ...regionAgents.map(({ listen }) => listen)],
    nodes: membersOf(specs.filter(isNode)),
    routers: membersOf([...specs, ...furtherServices].filter((spec) => !isNode(spec))),
    ...(regions && { regions, furtherNodes: membersOf(furtherServices.filter(isNode)) }),
  };
  const listen = `${options.shared ? everyHost : localHost}:${ports.console}`;
  const services = [
    ...specs.map((spec) => ({ ...spec, ...(regions && { region: topology.name }) })),
    ...(isSingleProcess(options) ? furtherServices : []),
    ...(regions === undefined
      ? []
      : [gatewaySpec(endpointAddress(options, ports.endpoint), regions, options, startingFlag(input))]),
    consoleSpec({
      ...members,
      listen,
      cluster: input.cluster,
      plan: join(input.directory, "cluster.json"),
      storageArguments: historyArguments(input),
    }),
  ];
  const received = clusterOptions.filter(
    ({ name, processes }) => processes.length > 0 && deployment.options[name] !== undefined,
  );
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
    ...members,
    ports,
    heldPorts: allPorts(ports),
    logFile: join(input.directory, "logs", `${agentName}.log`),
    processes: [
      ...services.map((spec) => processOf(input, spec, isSingleProcess(options))),
      ...regionAgents.map((agent) => regionProcess(input, agent)),
    ],
    ...(regionAgents.length > 0 && { regionAgents }),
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

/** Returns the folder of the console's timeline and reports. Git ignores it, and no file of the user's has its name. */
export function historyFolder(directory: string): string {
  return join(directory, recordsFolderName, "history");
}

/** Returns the file that keeps the endpoint's ports closed until the tables of --tables exist. */
export function startingFile(directory: string): string {
  return join(directory, "creating-tables");
}

export function allPorts(ports: LocalPorts): readonly number[] {
  return [
    ports.console,
    ports.agent,
    ...routerPortsOf(ports).flatMap(({ endpoint, http }) => [endpoint, http]),
    ...ports.nodes.flatMap(({ grpc, http }) => [grpc, http]),
    ...(ports.furtherRegions === undefined ? [] : [ports.endpoint]),
    ...(ports.furtherRegions ?? []).flatMap(({ endpoint, agent, routerHttp, nodes }) => [
      endpoint,
      agent,
      routerHttp,
      ...nodes.flatMap(({ grpc, http }) => [grpc, http]),
    ]),
  ];
}

/** Returns the ports of the first region's routers. */
export function routerPortsOf(ports: Omit<LocalPorts, "console">): readonly RouterPorts[] {
  const { endpoint, firstRegion, routerHttp, moreRouters = [] } = ports;
  return [{ endpoint: firstRegion ?? endpoint, http: routerHttp }, ...moreRouters];
}

/** Returns the URLs of all routers but the first. */
export function otherEndpointsOf({ moreRouters = [] }: LocalPorts): readonly string[] {
  return moreRouters.map(({ endpoint }) => `http://${localAddress(endpoint)}`);
}

export function tlsFlag(tls: PortTls | undefined): readonly string[] {
  return tls?.folder === undefined ? [] : [tls.isStrict ? "--strict-tls" : "--tls", tls.folder];
}

/** Returns the folder in which a region keeps its backups without `--archive`. `region` is "" for the first. */
export function archivePath(directory: string, region = ""): string {
  return join(directory, region, archiveFolder);
}

function historyArguments({ options, directory, inheritsHistory }: PlanInput): readonly string[] {
  if (options.inMemory === true) return [];
  return [
    "--key-reference",
    keyReference(directory),
    ...(inheritsHistory ? [] : ["--history", historyFolder(directory)]),
  ];
}

function startingFlag({ options, directory }: PlanInput): readonly string[] {
  return options.tables?.length ? ["--starting-file", startingFile(directory)] : [];
}

function isNode({ kind }: ServiceSpec): boolean {
  return kind === "storage-node";
}

function endpointAddress({ shared }: ClusterOptions, port = 0): string {
  return `${shared ? everyHost : "localhost"}:${port}`;
}

function regionEndpointsOf({ topology, ports }: PlanInput): readonly RegionEndpoint[] | undefined {
  return (
    ports.furtherRegions &&
    [{ region: topology.name, endpoint: ports.firstRegion }, ...ports.furtherRegions].map(
      ({ region: name, endpoint }) => ({ name, endpoint: `http://${localAddress(endpoint)}` }),
    )
  );
}

/** Returns the flags by which routers find those of the other regions. */
function regionArguments({ topology, ports }: PlanInput): readonly string[] {
  if (ports.furtherRegions === undefined) return [];
  const regions = [
    { topology, ports },
    ...ports.furtherRegions.map((own) => ({ topology: furtherTopology(own.region), ports: own })),
  ];
  const routers = regions.flatMap((region) =>
    region.topology.routers.map(({ name }, index) => ({
      name,
      zone: null,
      http: localAddress(routerPortsOf(region.ports)[index]?.http),
    })),
  );
  return [
    "--all-regions",
    regions.map((region) => region.topology.name).join(","),
    "--all-routers",
    formatMembers(routers),
    "--gateway-port",
    String(ports.endpoint),
  ];
}

function furtherSpecs(input: PlanInput, ports: RegionPorts): readonly ServiceSpec[] {
  return serviceSpecs(deploymentOf(input, ports)).map((spec) => ({ ...spec, region: ports.region }));
}

/** Returns the deployment of the first region, or of a `further` one. */
function deploymentOf(input: PlanInput, further?: RegionPorts): Deployment {
  const { cluster, run, directory } = input;
  const [topology, ports] = further ? [furtherTopology(further.region), further] : [input.topology, input.ports];
  const options = further ? { ...input.options, vpcEndpoints: undefined } : input.options;
  // One partition is enough where all nodes share a machine: more cost more per write, and a hot one is split. Where
  // limits are enforced, the nodes derive the number from the table's capacity.
  const partitionsPerTable = options.partitionsPerTable ?? (options.capacity === "enforce" ? undefined : 1);
  const archive = archivePath(directory, further?.region);
  const defaultArchive =
    options.archive !== undefined
      ? []
      : ["--bucket", `${defaultArchiveBucket}=${archive}`, "--archive", defaultArchiveBucket];
  const routerPorts = routerPortsOf(ports);
  return {
    cluster,
    instance: run,
    topology,
    options: { ...options, partitionsPerTable },
    locateNode: (index) => ({
      grpc: localAddress(ports.nodes[index]?.grpc),
      http: localAddress(ports.nodes[index]?.http),
      data: join(directory, topology.nodes[index]?.name ?? ""),
    }),
    locateRouter: (index) => ({
      listen: endpointAddress(options, routerPorts[index]?.endpoint),
      http: localAddress(routerPorts[index]?.http),
    }),
    storageArguments: ["--key-reference", keyReference(directory), ...defaultArchive],
    routerArguments: [...regionArguments(input), ...startingFlag(input)],
  };
}

function processOf(input: PlanInput, spec: ServiceSpec, isEmbedded: boolean): ProcessSpec {
  const { node, sources, tls, directory, restart = "on-crash" } = input;
  const program = isEmbedded ? [] : programArguments(spec.kind, sources);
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

/** Returns the process of a further region. It is in no region itself, so that it can restart a killed one. */
function regionProcess(input: PlanInput, { region, listen }: RegionAgent): ProcessSpec {
  const { node, sources, directory, restart = "on-crash" } = input;
  const name = regionAgentName(region);
  const words = ["--manifest", join(directory, "cluster.json"), "--region", region];
  return {
    name,
    zone: null,
    kind: "host-agent",
    admin: listen,
    command: node,
    restart,
    environment: processEnvironment,
    arguments: [...programArguments("single-process", sources), ...words],
    logFile: join(directory, "logs", `${name}.log`),
    pidFile: join(directory, "pids", `${name}.pid`),
  };
}
