// Builds the command lines of a cluster's storage nodes, routers and console from its topology and its start options.
// It knows nothing of the machine: the caller supplies addresses and paths (local-plan.ts, deploy/kubernetes/plan.ts).
import { formatMembers as formatGrpcMembers } from "@azimuth/foundation/members.ts";
import type { PlacedProcess, RegionTopology } from "@azimuth/model/topology.ts";
import { formatMembers, type Member } from "@azimuth/operator/members.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { optionArguments } from "@azimuth/operator/options/process-options.ts";
import {
  formatRegionEndpoints,
  type RegionalMembers,
  type RegionEndpoint,
} from "@azimuth/operator/regions/region-sources.ts";

/** Where a storage node listens and stores its data. Addresses are host:port. */
export interface NodeLocation {
  readonly grpc: string;
  readonly http: string;
  readonly data: string;
  /** The address at which other processes reach `grpc`, if it is a different one. */
  readonly advertise?: string;
}

/** Where a router listens for clients (`listen`) and for the admin API (`http`). */
export interface RouterLocation {
  readonly listen: string;
  readonly http: string;
}

export interface Deployment {
  readonly cluster: string;
  /** Identifies one start of the cluster. Processes of different instances do not talk to each other. */
  readonly instance: string;
  readonly topology: RegionTopology;
  readonly options: ClusterOptions;
  /** The number of nodes that found the cluster, which the others then join. By default all nodes found it. */
  readonly founders?: number;
  /** Locates the node at a position in the topology. */
  locateNode(index: number): NodeLocation;
  locateRouter(index: number): RouterLocation;
  /** Additional arguments that tell nodes and routers where the encryption key and the archive of backups are. */
  readonly storageArguments: readonly string[];
  /** Additional arguments that tell routers of the other regions. */
  readonly routerArguments?: readonly string[];
}

export interface ConsoleSettings extends RegionalMembers {
  readonly cluster: string;
  readonly listen: string;
  readonly agents: readonly string[];
  readonly plan: string;
  /** Additional arguments that tell the console where its history and the encryption key are. */
  readonly storageArguments: readonly string[];
}

export interface ServiceSpec {
  readonly name: string;
  /** The zone whose failure takes the process down; null if there is none. */
  readonly zone: string | null;
  /** The region whose failure takes the process down, in a cluster with several. */
  readonly region?: string;
  readonly kind: "storage-node" | "request-router" | "console" | "gateway";
  /** The address of its admin API. The console and the gateway have none. */
  readonly admin?: string;
  /** The addresses at which clients reach a router. */
  readonly clientPorts?: readonly string[];
  readonly arguments: readonly string[];
}

/** Returns the nodes and routers of one region. */
export function serviceSpecs(deployment: Deployment): readonly ServiceSpec[] {
  const { topology, locateNode } = deployment;
  const founders = topology.nodes.slice(0, deployment.founders);
  const members = membersFlag(founders, (index) => advertisedAddress(locateNode(index)));
  const shared = ["--cluster", deployment.cluster, "--instance", deployment.instance, "--members", members];
  const nodes = topology.nodes.map((node, index) => nodeSpec(deployment, node, index, shared));
  const routers = topology.routers.map((router, index) => routerSpec(deployment, router, index, shared));
  return [...nodes, ...routers];
}

/** Formats the value of `--members`, from which nodes and routers learn the gRPC addresses of all nodes. */
export function membersFlag(nodes: readonly Omit<Member, "http">[], grpcOf: (index: number) => string): string {
  return formatGrpcMembers(nodes.map(({ name, zone }, index) => ({ name, zone: zone ?? "", endpoint: grpcOf(index) })));
}

export function membersOf(specs: readonly ServiceSpec[]): readonly Member[] {
  return specs.map(({ name, zone, admin = "" }) => ({ name, zone, http: admin }));
}

function nodeSpec(
  deployment: Deployment,
  { name, zone }: PlacedProcess,
  index: number,
  shared: readonly string[],
): ServiceSpec {
  const location = deployment.locateNode(index);
  const { grpc, http, data } = location;
  return {
    name,
    zone,
    kind: "storage-node",
    admin: http,
    arguments: [
      "--name",
      name,
      "--zone",
      zone,
      "--listen",
      grpc,
      "--advertise",
      advertisedAddress(location),
      "--data",
      data,
      "--http",
      http,
      ...shared,
      ...optionArguments("storage-node", deployment.options),
      ...deployment.storageArguments,
    ],
  };
}

function advertisedAddress({ grpc, advertise = grpc }: NodeLocation): string {
  return advertise;
}

/** A router reads from its zone's replicas, but does not fail with the zone, because it may be the only router. */
function routerSpec(
  deployment: Deployment,
  { name, zone }: PlacedProcess,
  index: number,
  shared: readonly string[],
): ServiceSpec {
  const { listen, http } = deployment.locateRouter(index);
  const vpcEndpoints = index === 0 ? deployment.options.vpcEndpoints : undefined;
  const options = { ...deployment.options, region: deployment.topology.name, vpcEndpoints };
  return {
    name,
    zone: null,
    kind: "request-router",
    admin: http,
    clientPorts: [listen, ...Object.values(vpcEndpoints ?? {}).map((port) => listen.replace(/\d+$/, port))],
    arguments: [
      "--name",
      name,
      "--zone",
      zone,
      "--listen",
      listen,
      "--http",
      http,
      ...shared,
      ...optionArguments("request-router", options),
      ...deployment.storageArguments,
      ...(deployment.routerArguments ?? []),
    ],
  };
}

export function consoleSpec(settings: ConsoleSettings): ServiceSpec {
  const { listen, cluster, nodes, routers, agents, plan, regions, furtherNodes = [] } = settings;
  return {
    name: "console",
    zone: null,
    kind: "console",
    arguments: [
      "--listen",
      listen,
      "--cluster",
      cluster,
      "--members",
      formatMembers(nodes),
      "--routers",
      formatMembers(routers),
      "--agents",
      agents.join(","),
      "--plan",
      plan,
      ...settings.storageArguments,
      ...(regions === undefined
        ? []
        : ["--region-endpoints", formatRegionEndpoints(regions), "--further-members", formatMembers(furtherNodes)]),
    ],
  };
}

export function gatewaySpec(
  listen: string,
  regions: readonly RegionEndpoint[],
  { otherServices }: ClusterOptions,
  more: readonly string[],
): ServiceSpec {
  const words = ["--listen", listen, "--to", formatRegionEndpoints(regions), ...more];
  if (otherServices !== undefined) words.push("--other-services", otherServices);
  return { name: "gateway", zone: null, kind: "gateway", arguments: words };
}
