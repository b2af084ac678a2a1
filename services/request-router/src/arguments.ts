// A request router's command line, with AZIMUTH_* variables of the same names behind it, as the values that main.ts
// uses. Nothing is opened here, so code that writes such a command line can check it with this parser. Mistakes are
// FlagErrors of one sentence.
import { bucketFlags, bucketSettingsIn, type BucketSettings } from "@azimuth/archive/bucket-flags.ts";
import { enforcements, type Enforcement } from "@azimuth/capacity/enforcement.ts";
import {
  functionFlags, functionSettingsIn, type FunctionSettings,
} from "@azimuth/consumers/functions/function-flags.ts";
import type { ToldFault } from "@azimuth/faults/active-faults.ts";
import { faultsIn } from "@azimuth/faults/faults-route.ts";
import { type Address, formatAddress } from "@azimuth/foundation/address.ts";
import { FlagError, maybeNumber, oneOf, parseFlags, parseListen } from "@azimuth/foundation/flags.ts";
import { parseMembers } from "@azimuth/foundation/members.ts";
import { logLevel, type LogLevel } from "@azimuth/foundation/winston-logger.ts";
import {
  type CertificateFiles, certificateFlags, certificateIn, tlsFlags, type TlsSettings, tlsSettingsIn,
} from "@azimuth/foundation/tls/tls-flags.ts";
import { type ReadMode, readModes } from "@azimuth/operator/read-mode.ts";
import type { RecordDetail } from "@azimuth/operator/request-record.ts";
import { vpcEndpointsIn } from "@azimuth/operator/vpc-endpoints.ts";
import { namesIn, networkOf } from "@azimuth/rpc/network-route.ts";
import { keyFlags, keySettingsIn, type KeySettings } from "@azimuth/storage/encryption/key-flags.ts";
import type { RequestRouterConfig } from "./request-router.ts";

export interface RouterArguments {
  /** For DynamoDB's clients. */
  readonly listen: Address;
  /** More ports for them on the same host, by the ids of the VPC endpoints that they stand for. */
  readonly vpcEndpoints: ReadonlyMap<string, string>;
  /** For operators. */
  readonly http: Address;
  /** Host names with dots by which operators reach that port. */
  readonly httpNames: readonly string[];
  /** The URL by which clients reach it, to be shown to people. */
  readonly endpoint: string;
  /** Only processes that name the same one are talked to. */
  readonly network: string;
  readonly tls: TlsSettings;
  readonly hasStrictSignatures: boolean;
  /** Files of the user's own certificate for the endpoint. */
  readonly certificate: CertificateFiles | undefined;
  readonly logLevel: LogLevel;
  readonly logFile: string | undefined;
  /** Names of the processes that it is cut off from at its start. */
  readonly cutFrom: readonly string[];
  /** What strikes it from its start. */
  readonly faults: readonly ToldFault[];
  readonly buckets: BucketSettings;
  readonly key: KeySettings;
  /** What event source mappings can call. */
  readonly functions: FunctionSettings;
  readonly config: RequestRouterConfig;
}

export const routerFlags = {
  name: { kind: "text", required: true },
  zone: { kind: "text", required: true },
  listen: { kind: "text", default: "127.0.0.1:8000" },
  endpoint: { kind: "text" },
  "vpc-endpoint": { kind: "list" },
  cluster: { kind: "text", default: "azimuth" },
  instance: { kind: "text" },
  members: { kind: "text", required: true },
  http: { kind: "text", default: "127.0.0.1:0" },
  "http-names": { kind: "text" },
  region: { kind: "text", default: "us-east-1" },
  "account-id": { kind: "text", default: "000000000000" },
  "no-auth": { kind: "boolean" },
  "strict-signatures": { kind: "boolean" },
  "no-table-wait": { kind: "boolean" },
  "time-limit-ms": { kind: "text" },
  "recognise-retries": { kind: "boolean" },
  reads: { kind: "text", default: "real" },
  "reads-seed": { kind: "text" },
  record: { kind: "text", default: "outline" },
  capacity: { kind: "text", default: "count" },
  "log-level": { kind: "text", default: "info" },
  "log-file": { kind: "text" },
  "cut-from": { kind: "text" },
  faults: { kind: "text" },
  ...certificateFlags,
  ...bucketFlags,
  ...keyFlags,
  ...tlsFlags,
  ...functionFlags,
} as const;

/** Less than a request takes when all is well, and more than any client waits. */
const timeLimitMsMin = 100;
const timeLimitMsMax = 600_000;

export function parseRouterArguments(
  words: readonly string[], environment: Readonly<Record<string, string | undefined>>,
): RouterArguments {
  const flags = parseFlags(routerFlags, words, environment);
  const listen = parseListen("listen", flags.listen);
  return {
    listen,
    certificate: certificateIn(flags),
    vpcEndpoints: vpcEndpointsIn(flags["vpc-endpoint"]),
    http: parseListen("http", flags.http),
    httpNames: namesIn(flags["http-names"]),
    endpoint: flags.endpoint === "" ? reachableAt(listen) : endpointUrl(flags.endpoint),
    network: networkOf(flags),
    tls: tlsSettingsIn(flags),
    hasStrictSignatures: flags["strict-signatures"],
    logLevel: logLevel(flags["log-level"]),
    logFile: flags["log-file"] === "" ? undefined : flags["log-file"],
    cutFrom: namesIn(flags["cut-from"]),
    faults: faultsIn(flags.faults),
    buckets: bucketSettingsIn(flags),
    key: keySettingsIn(flags),
    functions: functionSettingsIn(flags),
    config: {
      name: flags.name,
      zone: flags.zone,
      members: parseMembers(flags.members),
      region: flags.region,
      accountId: flags["account-id"],
      authentication: !flags["no-auth"],
      noTableWait: flags["no-table-wait"],
      recognisesRetries: flags["recognise-retries"],
      reads: oneOf("reads", flags.reads.replace(/^kind$/, "latest"), readModes) as ReadMode,
      readsSeed: maybeNumber("reads-seed", flags["reads-seed"], 0, Number.MAX_SAFE_INTEGER),
      record: oneOf("record", flags.record, ["outline", "off"] satisfies readonly RecordDetail[]) as RecordDetail,
      capacity: oneOf("capacity", flags.capacity, enforcements) as Enforcement,
      deadlineMs: maybeNumber("time-limit-ms", flags["time-limit-ms"], timeLimitMsMin, timeLimitMsMax),
    },
  };
}

function endpointUrl(text: string): string {
  if (/^https?:\/\/[^/\s]+\/?$/.test(text)) return text.replace(/\/$/, "");
  throw new FlagError(`--endpoint is a URL like http://127.0.0.1:8000, not "${text}"`);
}

/**
 * A wildcard address is only for listening; a client on this machine needs another one. Of the two that localhost
 * stands for, every client finds the older one.
 */
function reachableAt({ host, port }: Address): string {
  const reachable = new Map([["0.0.0.0", "127.0.0.1"], ["::", "::1"], ["localhost", "127.0.0.1"]]).get(host);
  return `http://${formatAddress({ host: reachable ?? host, port })}`;
}
