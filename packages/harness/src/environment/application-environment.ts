// Builds the environment for an application that Azimuth starts itself, so that its AWS SDK uses the cluster. Profiles
// and sessions for the real AWS would take precedence over these variables, so they are removed.
import type { Credentials } from "@azimuth/auth/sign-request.ts";
import { endpointVariables, regionVariables, type RegionEndpoint } from "./endpoint-variables.ts";
import type { Environment } from "../programs/program.ts";

export interface ApplicationTarget {
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: Credentials;
  readonly regions?: readonly RegionEndpoint[] | undefined;
}

/** These variables would send an SDK to the real AWS, or sign with another identity. */
export const conflictingVariables: readonly string[] = [
  "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN",
  "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
];

export function applicationEnvironment(
  inherited: Environment, { endpoint, region, credentials, regions }: ApplicationTarget,
): Environment {
  const host = new URL(endpoint).hostname;
  const withHost = (name: string): string => [host, inherited[name]].filter(Boolean).join(",");
  return {
    // Python buffers output to a pipe, and the buffer is lost when the process is killed.
    PYTHONUNBUFFERED: "1",
    ...Object.fromEntries(Object.entries(inherited).filter(([name]) => !isConflicting(name))),
    ...endpointVariables(endpoint),
    ...regionVariables(regions),
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    AWS_EC2_METADATA_DISABLED: "true",
    NO_PROXY: withHost("NO_PROXY"),
    no_proxy: withHost("no_proxy"),
  };
}

/** The regions of another cluster, from `azimuth env`, would send the application there. */
function isConflicting(name: string): boolean {
  return conflictingVariables.includes(name) || /^AZIMUTH_(REGIONS$|ENDPOINT_[A-Z_]+_\d+$)/.test(name);
}
