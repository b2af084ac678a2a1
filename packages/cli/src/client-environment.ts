// `azimuth env`: prints the shell lines that make AWS tools talk to the local cluster.
// Settings for the real AWS (a profile, a session, a proxy) would take precedence over an endpoint and a key,
// so the lines clear them. Services that the cluster does not have keep their AWS endpoints,
// unless `allServices` is set.
import { endpointVariables } from "@azimuth/operator/endpoint-variables.ts";
import { conflictingVariables } from "@azimuth/operator/programs/application-environment.ts";
import type { Credentials } from "@azimuth/local-cluster/local-files.ts";

export interface ClientCluster {
  readonly endpoint: string;
  readonly region: string;
  /** Undefined when the cluster lets in everybody: the tools want to sign all the same. */
  readonly credentials: Credentials | undefined;
}

/** For `eval "$(azimuth env)"` in sh, bash, zsh and their like. */
export function clientEnvironment(
  { endpoint, region, credentials }: ClientCluster, { allServices = false } = {},
): string {
  const host = new URL(endpoint).hostname;
  const values = {
    ...endpointVariables(endpoint),
    ...(allServices ? { AWS_ENDPOINT_URL: endpoint } : {}),
    AWS_ACCESS_KEY_ID: credentials?.accessKeyId ?? "any",
    AWS_SECRET_ACCESS_KEY: credentials?.secretAccessKey ?? "any",
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
  };
  return [
    `unset ${conflictingVariables.join(" ")}`,
    ...Object.entries(values).map(([name, value]) => `export ${name}='${value}'`),
    `export NO_PROXY="${host}\${NO_PROXY:+,$NO_PROXY}" no_proxy="${host}\${no_proxy:+,$no_proxy}"`,
    "",
  ].join("\n");
}
