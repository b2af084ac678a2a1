// Builds the environment of a program or a test that has a temporary cluster. It redirects every AWS service, also
// those that the cluster does not provide, so that no call reaches AWS.
import {
  applicationEnvironment, type ApplicationTarget,
} from "@azimuth/harness/environment/application-environment.ts";
import type { Environment } from "../context.ts";

export function clusterEnvironment(
  inherited: Environment, cluster: ApplicationTarget & { readonly controlUrl: string },
): Environment {
  return {
    ...applicationEnvironment(inherited, cluster),
    AWS_ENDPOINT_URL: cluster.endpoint,
    // The variable overrides the same setting in ~/.aws/config.
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "false",
    AZIMUTH_CONTROL_URL: cluster.controlUrl,
    AZIMUTH_CONSOLE: cluster.controlUrl,
  };
}
