// Parses a request router's command line and its AZIMUTH_* variables. The flags that are options of `azimuth start`
// come from operator/options.ts; the others are declared here. Nothing is opened, so code that writes such a command
// line can check it with this parser. Invalid input throws a FlagError.
import { bucketFlags, bucketSettingsIn, type BucketSettings } from "@azimuth/archive/bucket-flags.ts";
import {
  functionFlags,
  functionSettingsIn,
  type FunctionSettings,
} from "@azimuth/consumers/functions/function-flags.ts";
import type { DeliveredFault } from "@azimuth/faults/active-faults.ts";
import { faultsIn } from "@azimuth/faults/faults-route.ts";
import { type Address, formatAddress } from "@azimuth/foundation/address.ts";
import { FlagError, oneOf, parseFlags, parseListen } from "@azimuth/foundation/flags.ts";
import { originsIn } from "@azimuth/foundation/foreign-pages.ts";
import { parseMembers } from "@azimuth/foundation/members.ts";
import { checkAllowedUsers } from "@azimuth/foundation/tls/real-caller.ts";
import type { LogLevel } from "@azimuth/foundation/logging/winston-logger.ts";
import {
  type CertificateFiles,
  certificateFlags,
  certificateIn,
  tlsFlags,
  type TlsSettings,
  tlsSettingsIn,
} from "@azimuth/foundation/tls/tls-flags.ts";
import { optionFlags, processOptionsIn } from "@azimuth/operator/options/process-options.ts";
import type { RecordDetail } from "@azimuth/operator/request-record.ts";
import { namesIn, networkOf } from "@azimuth/rpc/network-route.ts";
import { keyFlags, keySettingsIn, type KeySettings } from "@azimuth/storage/encryption/key-flags.ts";
import { regionFlags, regionSettingsIn, type RegionSettings } from "./regions/region-flags.ts";
import type { RequestRouterConfig } from "./request-router.ts";

export interface RouterArguments {
  /** The address of the DynamoDB endpoint. */
  readonly listen: Address;
  /** Additional ports on the same host, by VPC endpoint ID. */
  readonly vpcEndpoints: ReadonlyMap<string, string>;
  /** The address of the admin API. */
  readonly http: Address;
  /** The dotted host names that the admin API accepts in the Host header. */
  readonly httpNames: readonly string[];
  /** The URL by which clients reach the router, for display. */
  readonly endpoint: string;
  /** Identifies the cluster instance. Peers with another value are rejected. */
  readonly network: string;
  readonly tls: TlsSettings;
  readonly hasStrictSignatures: boolean;
  /** The files of the user's own certificate for the endpoint. */
  readonly certificate: CertificateFiles | undefined;
  readonly logLevel: LogLevel;
  readonly logFile: string | undefined;
  /** The processes from which it is partitioned at its start. */
  readonly cutFrom: readonly string[];
  /** The faults that are active from its start. */
  readonly faults: readonly DeliveredFault[];
  readonly buckets: BucketSettings;
  readonly key: KeySettings;
  /** The functions that event source mappings can invoke. */
  readonly functions: FunctionSettings;
  /** The other regions, if the cluster has any. */
  readonly regions: RegionSettings | undefined;
  /** The URL of the emulator for the services that Azimuth lacks. */
  readonly otherServices: string | undefined;
  readonly rejectGet: boolean;
  /** The origins of the pages that are served although the cluster's key is no secret. */
  readonly origins: readonly string[];
  /** A file that exists until the tables of --tables have been created. */
  readonly startingFile: string | undefined;
  /** A file in which the router remembers the nodes that `--members` does not name. */
  readonly knownNodesFile: string | undefined;
  readonly config: RequestRouterConfig;
}

export const routerFlags = {
  name: { kind: "text", required: true },
  zone: { kind: "text", required: true },
  listen: { kind: "text", default: "127.0.0.1:8000" },
  endpoint: { kind: "text" },
  cluster: { kind: "text", default: "azimuth" },
  instance: { kind: "text" },
  members: { kind: "text", required: true },
  "known-nodes": { kind: "text" },
  http: { kind: "text", default: "127.0.0.1:0" },
  "http-names": { kind: "text" },
  // `--record off` is the older form of --no-record.
  record: { kind: "text", default: "outline" },
  "log-file": { kind: "text" },
  "starting-file": { kind: "text" },
  "cut-from": { kind: "text" },
  faults: { kind: "text" },
  ...optionFlags("request-router"),
  ...certificateFlags,
  ...bucketFlags,
  ...keyFlags,
  ...tlsFlags,
  ...functionFlags,
  ...regionFlags,
} as const;

export function parseRouterArguments(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): RouterArguments {
  const flags = parseFlags(routerFlags, words, environment);
  checkAllowedUsers(environment);
  const options = processOptionsIn("request-router", flags);
  const record = oneOf("record", flags.record, ["outline", "off"] satisfies readonly RecordDetail[]) as RecordDetail;
  const listen = parseListen("listen", flags.listen);
  return {
    listen,
    certificate: certificateIn(flags),
    vpcEndpoints: new Map(Object.entries(options.vpcEndpoints ?? {})),
    http: parseListen("http", flags.http),
    httpNames: namesIn(flags["http-names"]),
    endpoint: flags.endpoint === "" ? reachableAt(listen) : endpointUrl(flags.endpoint),
    network: networkOf(flags),
    tls: tlsSettingsIn(flags),
    hasStrictSignatures: options.strictSignatures,
    logLevel: options.logLevel,
    logFile: flags["log-file"] === "" ? undefined : flags["log-file"],
    cutFrom: namesIn(flags["cut-from"]),
    faults: faultsIn(flags.faults),
    buckets: bucketSettingsIn(flags),
    key: keySettingsIn(flags),
    functions: functionSettingsIn(flags),
    regions: regionSettingsIn(flags, options),
    otherServices: options.otherServices,
    rejectGet: options.rejectGet,
    origins: originsIn(options.allowOrigins),
    startingFile: flags["starting-file"] === "" ? undefined : flags["starting-file"],
    knownNodesFile: flags["known-nodes"] === "" ? undefined : flags["known-nodes"],
    config: {
      ...options,
      name: flags.name,
      zone: flags.zone,
      members: parseMembers(flags.members),
      authentication: options.auth,
      noTableWait: !options.tableWait,
      recognisesRetries: options.deduplicateRetries,
      record: options.record ? record : "off",
      deadlineMs: options.timeLimitMs,
    },
  };
}

function endpointUrl(text: string): string {
  if (/^https?:\/\/[^/\s]+\/?$/.test(text)) return text.replace(/\/$/, "");
  throw new FlagError(`--endpoint is a URL like http://127.0.0.1:8000, not "${text}"`);
}

/**
 * Returns the URL for a local client, which cannot connect to a wildcard address. For localhost it uses the IPv4
 * address, which every client supports.
 */
function reachableAt({ host, port }: Address): string {
  const reachable = new Map([
    ["0.0.0.0", "127.0.0.1"],
    ["::", "::1"],
    ["localhost", "127.0.0.1"],
  ]).get(host);
  return `http://${formatAddress({ host: reachable ?? host, port })}`;
}
