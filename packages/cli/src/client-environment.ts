// Builds the output of `azimuth env`, which points AWS tools at the local cluster. Settings for the real AWS (a
// profile, a session, a proxy) would take precedence over an endpoint and a key, so the shell script clears them.
// Services that the cluster does not provide are sent to it too, unless AWS_ENDPOINT_URL names another emulator.
import { endpointVariables } from "@azimuth/model/aws-apis.ts";
import { regionVariables } from "@azimuth/harness/environment/endpoint-variables.ts";
import { conflictingVariables, endpointSettings } from "@azimuth/harness/environment/application-environment.ts";
import { domains } from "@azimuth/harness/hooks/node/aws-hosts.cjs";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import type { RegionEndpoint } from "@azimuth/operator/regions/region-sources.ts";
import type { Credentials } from "@azimuth/local-cluster/local-files.ts";
import { quoteText } from "./shell.ts";

export interface ClientCluster {
  readonly endpoint: string;
  readonly region: string;
  readonly regions?: readonly RegionEndpoint[] | undefined;
  /** The access key; undefined if authentication is off, in which case AWS tools still need some key to sign with. */
  readonly credentials: Credentials | undefined;
}

export interface EnvironmentOptions {
  /** Whether AWS_ENDPOINT_URL is set whatever it was. */
  readonly allServices?: boolean;
}

/** An endpoint that contains one of these belongs to AWS, and so is no emulator. */
const awsDomains = domains.map((domain) => `.${domain}`);

/**
 * An AWS_ENDPOINT_URL that equals that of DynamoDB Streams, which users rarely set, comes from an earlier
 * `azimuth env`. The scripts and the pytest plugin make the same test.
 */
export function hasOtherEmulator({
  AWS_ENDPOINT_URL: url,
  AWS_ENDPOINT_URL_DYNAMODB_STREAMS: own,
}: Environment): boolean {
  return !!url && url !== own && !awsDomains.some((domain) => url.includes(domain));
}

/** Returns the variables to set, by name. */
export function clientVariables(
  { endpoint, region, regions, credentials }: ClientCluster,
  { allServices = false }: EnvironmentOptions = {},
): Readonly<Record<string, string>> {
  return {
    ...endpointVariables(endpoint),
    ...(allServices ? { AWS_ENDPOINT_URL: endpoint } : {}),
    AWS_ACCESS_KEY_ID: credentials?.accessKeyId ?? "any",
    AWS_SECRET_ACCESS_KEY: credentials?.secretAccessKey ?? "any",
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    ...regionVariables(regions),
  };
}

/** Returns the script for `eval "$(azimuth env)"` in a POSIX shell. */
export function clientEnvironment(cluster: ClientCluster, options: EnvironmentOptions = {}): string {
  const host = new URL(cluster.endpoint).hostname;
  const replaced = ['""', '"${AWS_ENDPOINT_URL_DYNAMODB_STREAMS-}"', ...awsDomains.map((each) => `*${each}*`)].join(
    "|",
  );
  return [
    `unset ${conflictingVariables.join(" ")}`,
    // The shell decides, because the command may run in a container that does not have its variables.
    `case "\${AWS_ENDPOINT_URL-}" in ${replaced}) ` +
      `export AWS_ENDPOINT_URL=${quoteText("sh", cluster.endpoint)} ;; esac`,
    ...Object.entries({ ...clientVariables(cluster, options), ...endpointSettings }).map(
      ([name, value]) => `export ${name}=${quoteText("sh", value)}`,
    ),
    // Programs differ in which spelling they prefer, and some understand `*` only if it stands alone.
    '[ "${NO_PROXY-}" != "${no_proxy-}" ] || no_proxy=',
    `export NO_PROXY="${host}\${NO_PROXY:+,$NO_PROXY}\${no_proxy:+,$no_proxy}"`,
    `case "$NO_PROXY," in *",*,"*) NO_PROXY="*" ;; esac`,
    'export no_proxy="$NO_PROXY"',
    "",
  ].join("\n");
}

/** Returns the script for `azimuth env | Invoke-Expression`, which evaluates each line by itself. */
export function powerShellEnvironment(cluster: ClientCluster, options: EnvironmentOptions = {}): string {
  const host = quoteText("powershell", new URL(cluster.endpoint).hostname);
  return [
    ...conflictingVariables.map((name) => `$env:${name} = $null`),
    "if (!$env:AWS_ENDPOINT_URL -or $env:AWS_ENDPOINT_URL -eq $env:AWS_ENDPOINT_URL_DYNAMODB_STREAMS -or " +
      `$env:AWS_ENDPOINT_URL -match '${awsDomains.join("|").replaceAll(".", "\\.")}') ` +
      `{ $env:AWS_ENDPOINT_URL = ${quoteText("powershell", cluster.endpoint)} }`,
    ...Object.entries({ ...clientVariables(cluster, options), ...endpointSettings }).map(
      ([name, value]) => `$env:${name} = ${quoteText("powershell", value)}`,
    ),
    `$env:NO_PROXY = ((${host}, $env:NO_PROXY, $env:no_proxy) -split ',' -ne '' | Select-Object -Unique) -join ','`,
    "if ($env:NO_PROXY -split ',' -contains '*') { $env:NO_PROXY = '*' }",
    "$env:no_proxy = $env:NO_PROXY",
    "",
  ].join("\n");
}
