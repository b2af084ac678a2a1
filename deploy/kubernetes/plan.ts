// Plans the processes of a Helm release: maps them to pods and DNS names, and builds their command lines with the
// process specifications that a local cluster uses.
//
// Each zone has a StatefulSet of storage nodes, and the routers have one: with the release "db", node-1 is the pod
// db-az-1-0, node-5 is db-az-2-1, and router-1 is db-router-0. The first node of each zone founds the cluster, so no
// command line of a node or router depends on the size of the release.
import { FlagError } from "@azimuth/foundation/flags.ts";
import type { ProcessSpec } from "@azimuth/host-agent/processes.ts";
import { programArguments } from "@azimuth/local-cluster/installation.ts";
import { consoleSpec, serviceSpecs, type ServiceSpec } from "@azimuth/local-cluster/process-specs.ts";
import { defaultZones, planRegion } from "@azimuth/model/topology.ts";
import type { Member } from "@azimuth/operator/members.ts";
import { optionDefaults } from "@azimuth/operator/options.ts";
import { nodesPerZoneMax, routersMax, type ContainerArguments, type Release, type Size } from "./arguments.ts";

export const ports = {
  grpc: 7101,
  nodeAdmin: 7201,
  agent: 7300,
  routerAdmin: 7400,
  probes: 7500,
  endpoint: 8000,
  console: 8080,
} as const;

export const everyHost = "0.0.0.0";
/** A folder in the volume, whose root may hold lost+found. */
const dataFolder = "/data/node";

/** A node or a router. Its `http` is the admin address that other pods use. */
export interface PodService extends Member {
  readonly spec: ServiceSpec;
  readonly pod: string;
  readonly host: string;
}

/** Returns the nodes and the routers of a release of that size. */
export function planServices(release: Release, size: Size): Readonly<Record<"nodes" | "routers", PodService[]>> {
  const { options } = release;
  const topology = planRegion(options.region ?? optionDefaults.region, { ...size, zones: defaultZones });
  const nodePod = (index: number): string =>
    `${release.name}-${topology.nodes[index]?.zone}-${Math.floor(index / defaultZones.length)}`;
  const specs = serviceSpecs({
    cluster: release.name,
    instance: release.namespace,
    topology,
    options,
    founders: defaultZones.length,
    locateNode: (index) => ({
      grpc: `${everyHost}:${ports.grpc}`,
      advertise: `${hostOf(release, nodePod(index))}:${ports.grpc}`,
      http: `${everyHost}:${ports.nodeAdmin}`,
      data: dataFolder,
    }),
    locateRouter: () => ({ listen: `${everyHost}:${ports.endpoint}`, http: `${everyHost}:${ports.routerAdmin}` }),
    storageArguments: options.keyFile === undefined ? [] : ["--key-file", options.keyFile],
    routerArguments: ["--endpoint", endpointOf(release)],
  });
  const inPod = (spec: ServiceSpec, pod: string, port: number): PodService => {
    const host = hostOf(release, pod);
    return { spec, pod, host, name: spec.name, zone: spec.zone, http: `${host}:${port}` };
  };
  const count = topology.nodes.length;
  return {
    nodes: specs.slice(0, count).map((spec, index) => inPod(spec, nodePod(index), ports.nodeAdmin)),
    routers: specs.slice(count).map((spec, index) => inPod(spec, `${release.name}-router-${index}`, ports.routerAdmin)),
  };
}

/** Returns every node and router that a release can have. */
export function planLargest(release: Release): ReturnType<typeof planServices> {
  return planServices(release, { nodesPerZone: nodesPerZoneMax, routers: routersMax });
}

/** Returns the process that a pod's host agent runs. */
export function planProcess(release: Release, pod: string): ProcessSpec {
  const { nodes, routers } = planLargest(release);
  const service = [...nodes, ...routers].find((each) => each.pod === pod);
  if (service === undefined) {
    throw new FlagError(
      `The pod "${pod}" is not one of the ${nodesPerZoneMax} nodes per zone and ${routersMax} ` +
        `routers that the release ${release.name} can have.`,
    );
  }
  // The Service sends clients to another router, so no port is kept open during a restart.
  const { clientPorts: _, ...spec } = service.spec;
  const { host } = service;
  const isNode = spec.kind === "storage-node";
  // A volume outlives a scale-down, so a node that was removed may start on it again.
  const own = isNode ? ["--rejoin"] : publicArguments(release, release.name, [host]);
  return {
    ...spec,
    command: process.execPath,
    restart: "on-crash",
    admin: `127.0.0.1:${isNode ? ports.nodeAdmin : ports.routerAdmin}`,
    arguments: [...programArguments(spec.kind), ...spec.arguments, "--tls", release.tls, ...own],
  };
}

export function consoleArguments({ release, size, history }: ContainerArguments): readonly string[] {
  const { nodes, routers } = planServices(release, size);
  const agents = [...nodes, ...routers].map(({ host }) => `${host}:${ports.agent}`);
  const listen = `${everyHost}:${ports.console}`;
  const { keyFile } = release.options;
  const storageArguments =
    history === "" ? [] : ["--history", history, ...(keyFile === undefined ? [] : ["--key-file", keyFile])];
  return [
    ...consoleSpec({ cluster: release.name, listen, nodes, routers, agents, plan: "", storageArguments }).arguments,
    "--endpoint-port",
    String(ports.endpoint),
    "--balancer",
    endpointOf(release),
    "--tls",
    release.tls,
    ...publicArguments(release, `${release.name}-console`, []),
  ];
}

/** Returns the name of the headless Service, which has an address while any pod of the release has one. */
export function podsDomain({ name, namespace, clusterDomain }: Release): string {
  return `${name}-pods.${namespace}.svc.${clusterDomain}`;
}

export function endpointOf({ name, namespace }: Release): string {
  return `http://${name}.${namespace}.svc:${ports.endpoint}`;
}

/** Returns the names by which other pods reach a Service. */
function namesOfService({ namespace, clusterDomain }: Release, service: string): readonly string[] {
  const qualified = `${service}.${namespace}`;
  return [service, qualified, `${qualified}.svc`, `${qualified}.svc.${clusterDomain}`];
}

export function hostOf(release: Release, pod: string): string {
  return `${pod}.${podsDomain(release)}`;
}

/** Returns the flags for the names and the certificate of a port behind a Service. */
function publicArguments(release: Release, service: string, hosts: readonly string[]): readonly string[] {
  const { publicTls, extraNames } = release;
  return [
    "--http-names",
    [...namesOfService(release, service), ...hosts, ...extraNames].join(","),
    ...(publicTls === "" ? [] : ["--tls-cert", `${publicTls}/tls.crt`, "--tls-key", `${publicTls}/tls.key`]),
  ];
}
