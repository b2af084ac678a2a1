// Collects what a test needs to know about a cluster that has just started.
import { makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import type { StartedCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { tlsFolder } from "@azimuth/local-cluster/local-files.ts";
import { consoleLink } from "../cluster/console-access.ts";
import { generatedGuestLogin } from "../cluster/shared-addresses.ts";
import type { Environment } from "../context.ts";
import type { ClusterFacts } from "../library/keeper.ts";

/** AWS tools need some key to sign with, even when authentication is off. */
export const anyKey = { accessKeyId: "any", secretAccessKey: "any" };

export function clusterFacts(
  started: StartedCluster & { readonly directory: string },
  environment: Environment,
): ClusterFacts {
  const { cluster, credentials = anyKey, directory, tableWarnings: warnings } = started;
  const isWaived = ["1", "true"].includes(environment["AZIMUTH_NO_LOGIN"] ?? "");
  const isGenerated = !isWaived && (cluster.tls?.isStrict === true || cluster.shared === true);
  const login = environment["AZIMUTH_LOGIN"] || (isGenerated ? makeLogin(tlsFolder(directory)) : undefined);
  const { endpoint, region, regions } = cluster;
  const controlUrl = consoleLink(cluster, directory);
  const guestLogin = generatedGuestLogin(cluster, directory);
  const optional = { ...(regions && { regions }), ...(warnings && { warnings }), ...(guestLogin && { guestLogin }) };
  return { endpoint, controlUrl, region, credentials, directory, login, ...optional };
}
