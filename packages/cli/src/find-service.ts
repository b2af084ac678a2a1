// Finds where a command sends requests as a client, and with which key: to the local cluster, or, behind a console
// elsewhere, where the shell's AWS tools are pointed; never to the real AWS by itself.
import type { Service } from "@azimuth/operator/signed-client.ts";
import { readCredentials, readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { otherEndpointsOf } from "@azimuth/local-cluster/local-plan.ts";
import type { Routers } from "./transfer/table-client.ts";
import { CommandError } from "./command-error.ts";
import { dataDirectory, type Invocation } from "./invocation.ts";
import type { Environment } from "./context.ts";
import { consoleOf, type Where } from "./where.ts";

export function findService(invocation: Invocation, environment: Environment, where: Where): Routers {
  if (consoleOf(where, environment) !== undefined) return serviceBehindConsole(environment);
  const directory = dataDirectory(invocation, where.data);
  const cluster = readLocalCluster(directory);
  if (cluster === undefined) {
    throw new CommandError(`No local cluster was started here: \`${invocation.line("start", directory)}\` does it.`);
  }
  const credentials = readCredentials(directory) ?? { accessKeyId: "any", secretAccessKey: "any" };
  const { endpoint, ports, region } = cluster;
  return { endpoint, otherEndpoints: otherEndpointsOf(ports), region, credentials };
}

export function serviceBehindConsole(environment: Environment): Service {
  const { AWS_ENDPOINT_URL_DYNAMODB: endpoint, AWS_REGION: region = "us-east-1" } = environment;
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = environment;
  if (endpoint === undefined || accessKeyId === undefined || secretAccessKey === undefined) {
    throw new CommandError("Behind a console this needs AWS_ENDPOINT_URL_DYNAMODB, AWS_ACCESS_KEY_ID and " +
      "AWS_SECRET_ACCESS_KEY of that cluster; docs/guides/containers.md has the line that sets them.");
  }
  return { endpoint, region, credentials: { accessKeyId, secretAccessKey } };
}
