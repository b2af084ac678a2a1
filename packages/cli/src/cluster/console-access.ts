// How the owner of a local cluster gets into its console, and who else gets into the cluster.
import { canTellCallers } from "@azimuth/foundation/tls/real-caller.ts";
import { makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import { tlsFolder } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import { loginLink } from "@azimuth/operator/login-link.ts";
import type { Environment } from "../context.ts";

/** Returns the login for the owner's commands, or undefined if the console asks them for none. */
export function consoleLogin(cluster: LocalCluster, directory: string, environment: Environment): string | undefined {
  if (cluster.inherited?.hasLogin) return environment["AZIMUTH_LOGIN"];
  return cluster.tls?.isStrict || needsLink(cluster) ? makeLogin(tlsFolder(directory)) : undefined;
}

/** Returns the console's address for the owner's browser and programs. It has the login where they would need one. */
export function consoleLink(cluster: LocalCluster, directory: string): string {
  return needsLink(cluster) ? loginLink(cluster.console, makeLogin(tlsFolder(directory))) : cluster.console;
}

/** Returns a clause that says whom the endpoint serves under --no-auth. */
export function callersWithoutKey(isShared: boolean | undefined): string {
  return `${isShared || !canTellCallers() ? "anyone who reaches the port" : "every program of yours"} has full access`;
}

function needsLink({ inherited, tls }: LocalCluster): boolean {
  return tls?.isStrict === false && !inherited?.hasLogin && !canTellCallers();
}
