// Parses the command line of a container of the Helm chart (deploy/helm/azimuth): a role, and flags that describe the
// release. The chart says only what the user chose; plan.ts derives every process's own command line from that.
// Nothing is opened here, so a test can check the rendered chart with this parser. Invalid input throws a FlagError.
import { FlagError, oneOf, parseFlags, wholeNumber } from "@azimuth/foundation/flags.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { parseOptionObject } from "@azimuth/operator/options/parse-options.ts";

export const roles = ["node", "router", "console", "before-upgrade", "test"] as const;
export type Role = (typeof roles)[number];

export interface Release {
  /** The name of the routers' Service, and the prefix of all other objects. */
  readonly name: string;
  readonly namespace: string;
  readonly clusterDomain: string;
  /** The start options, including the archive's. */
  readonly options: ClusterOptions;
  /** The folder of the members' certificate, or of the certificate authority. */
  readonly tls: string;
  /** The folder of the endpoint's and the console's certificate; empty if they issue their own. */
  readonly publicTls: string;
  /** Further host names by which clients reach the endpoint or the console. */
  readonly extraNames: readonly string[];
}

export interface Size {
  readonly nodesPerZone: number;
  readonly routers: number;
}

export interface ContainerArguments {
  readonly role: Role;
  readonly release: Release;
  /** The pod's name, which tells a node or a router who it is. */
  readonly pod: string;
  /** The size of the release. Nodes and routers are not told it, so that scaling does not restart them. */
  readonly size: Size;
  /** How long a node may wait for its turn to stop, an upgrade for its drains, or the test for the cluster. */
  readonly timeoutMs: number;
  /** The folder of the console's history; empty if that is in memory. */
  readonly history: string;
}

export const nodesPerZoneMax = 8;
export const routersMax = 8;

const containerFlags = {
  release: { kind: "text", required: true },
  namespace: { kind: "text", required: true },
  "cluster-domain": { kind: "text", default: "cluster.local" },
  options: { kind: "text", default: "{}" },
  tls: { kind: "text", default: "" },
  "public-tls": { kind: "text", default: "" },
  "extra-name": { kind: "list" },
  history: { kind: "text", default: "" },
  pod: { kind: "text", default: "" },
  "nodes-per-zone": { kind: "text", default: "1" },
  routers: { kind: "text", default: "1" },
  "timeout-seconds": { kind: "text", default: "60" },
} as const;

export function parseContainerArguments([role = "", ...words]: readonly string[]): ContainerArguments {
  // The AZIMUTH_* variables of a pod are meant for its process.
  const flags = parseFlags(containerFlags, words, {});
  return {
    role: oneOf("role", role, roles) as Role,
    release: {
      name: flags.release,
      namespace: flags.namespace,
      clusterDomain: flags["cluster-domain"],
      options: optionsIn(flags.options),
      tls: flags.tls,
      publicTls: flags["public-tls"],
      extraNames: flags["extra-name"],
    },
    pod: flags.pod,
    history: flags.history,
    size: {
      nodesPerZone: wholeNumber("nodes-per-zone", flags["nodes-per-zone"], 1, nodesPerZoneMax),
      routers: wholeNumber("routers", flags.routers, 1, routersMax),
    },
    timeoutMs: wholeNumber("timeout-seconds", flags["timeout-seconds"], 1, 86_400) * 1000,
  };
}

function optionsIn(text: string): ClusterOptions {
  let values: unknown;
  try {
    values = JSON.parse(text);
  } catch {
    values = undefined;
  }
  if (typeof values !== "object" || values === null) throw new FlagError(`--options is a JSON object, not ${text}`);
  return parseOptionObject(values as Readonly<Record<string, unknown>>);
}
