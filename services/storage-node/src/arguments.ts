// A storage node's command line, with AZIMUTH_* variables of the same names behind it, as the values that main.ts
// uses. Nothing is opened here, so code that writes such a command line can check it with this parser. Mistakes are
// FlagErrors of one sentence.
import { bucketFlags, bucketSettingsIn, type BucketSettings } from "@azimuth/archive/bucket-flags.ts";
import { partitionUnitsIn } from "@azimuth/capacity/partition-units.ts";
import { enforcements, type Enforcement } from "@azimuth/capacity/enforcement.ts";
import { partitionsPerTableMax } from "@azimuth/control-plane/decide/partition-count.ts";
import type { ToldFault } from "@azimuth/faults/active-faults.ts";
import { faultsIn } from "@azimuth/faults/faults-route.ts";
import { formatAddress } from "@azimuth/foundation/address.ts";
import { FlagError, maybeNumber, oneOf, parseFlags, parseListen, timerMsMax } from "@azimuth/foundation/flags.ts";
import { parseMembers } from "@azimuth/foundation/members.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { logLevel, type LogLevel } from "@azimuth/foundation/winston-logger.ts";
import { tlsFlags, type TlsSettings, tlsSettingsIn } from "@azimuth/foundation/tls/tls-flags.ts";
import { namesIn, networkOf } from "@azimuth/rpc/network-route.ts";
import { keyFlags, keySettingsIn, type KeySettings } from "@azimuth/storage/encryption/key-flags.ts";
import type { StorageNodeConfig } from "./storage-node.ts";

export interface NodeArguments {
  /** host:port for other processes. */
  readonly listen: string;
  /** For operators. */
  readonly http: ReturnType<typeof parseListen>;
  /** Host names with dots by which operators reach that port. */
  readonly httpNames: readonly string[];
  readonly data: string;
  readonly tls: TlsSettings;
  readonly logLevel: LogLevel;
  readonly logFile: string | undefined;
  /** Names of the processes that it is cut off from at its start. */
  readonly cutFrom: readonly string[];
  /** What strikes it from its start. */
  readonly faults: readonly ToldFault[];
  /** Only processes that name the same one are talked to. */
  readonly network: string;
  readonly buckets: BucketSettings;
  readonly key: KeySettings;
  readonly config: StorageNodeConfig;
}

export const nodeFlags = {
  name: { kind: "text", required: true },
  zone: { kind: "text", required: true },
  listen: { kind: "text", default: "127.0.0.1:7101" },
  advertise: { kind: "text" },
  data: { kind: "text", required: true },
  cluster: { kind: "text", default: "azimuth" },
  instance: { kind: "text" },
  members: { kind: "text", required: true },
  "account-id": { kind: "text", default: "000000000000" },
  http: { kind: "text", default: "127.0.0.1:0" },
  "http-names": { kind: "text" },
  "log-level": { kind: "text", default: "info" },
  "log-file": { kind: "text" },
  "node-dead-after-ms": { kind: "text" },
  "partitions-per-table": { kind: "text" },
  "ttl-sweep-ms": { kind: "text" },
  "ttl-update-interval-ms": { kind: "text" },
  "partition-mb": { kind: "text" },
  capacity: { kind: "text", default: "count" },
  "partition-units": { kind: "text" },
  "heat-seconds": { kind: "text" },
  leaders: { kind: "text" },
  "cut-from": { kind: "text" },
  faults: { kind: "text" },
  ...bucketFlags,
  ...keyFlags,
  ...tlsFlags,
} as const;

const megabytesMax = 2 ** 30;

export function parseNodeArguments(
  words: readonly string[], environment: Readonly<Record<string, string | undefined>>,
): NodeArguments {
  const flags = parseFlags(nodeFlags, words, environment);
  type TextFlag = Exclude<keyof typeof nodeFlags, "bucket" | "plain-peers" | "tcp-peers">;
  const number = (flag: TextFlag, least: number, most: number): number | undefined =>
    maybeNumber(flag, flags[flag], least, most);
  const partitionMb = number("partition-mb", 0, megabytesMax);
  const heatSeconds = number("heat-seconds", 1, timerMsMax / 1000);
  const listen = formatAddress(parseListen("listen", flags.listen));
  const advertise = flags.advertise === "" ? listen : formatAddress(parseListen("advertise", flags.advertise));
  // Limits of one's own, or enforced ones, are for watching what the service does, which spreads its leaders.
  const isForSpeed = flags.capacity === "count" && flags["partition-units"] === "";
  const usualLeaders = isForSpeed && isLoopback(parseListen("advertise", advertise).host) ? "gather" : "spread";
  return {
    listen,
    http: parseListen("http", flags.http),
    httpNames: [parseListen("advertise", advertise).host, ...namesIn(flags["http-names"])],
    data: flags.data,
    tls: tlsSettingsIn(flags),
    logLevel: logLevel(flags["log-level"]),
    logFile: flags["log-file"] === "" ? undefined : flags["log-file"],
    cutFrom: namesIn(flags["cut-from"]),
    faults: faultsIn(flags.faults),
    buckets: bucketSettingsIn(flags),
    key: keySettingsIn(flags),
    network: networkOf(flags),
    config: {
      cluster: flags.cluster,
      name: flags.name,
      zone: flags.zone,
      advertise,
      members: parseMembers(flags.members),
      accountId: flags["account-id"],
      nodeDeadAfterMs: number("node-dead-after-ms", 1, timerMsMax),
      partitionsPerTable: number("partitions-per-table", 1, partitionsPerTableMax),
      ttlSweepMs: number("ttl-sweep-ms", 0, timerMsMax),
      ttlUpdateIntervalMs: number("ttl-update-interval-ms", 0, timerMsMax),
      partitionBytesMax: partitionMb === undefined ? undefined : (partitionMb || Infinity) * 2 ** 20,
      capacity: oneOf("capacity", flags.capacity, enforcements) as Enforcement,
      partitionUnits: unitsIn(flags["partition-units"]),
      heatWindowMs: heatSeconds === undefined ? undefined : heatSeconds * 1000,
      colocatesLeaders: oneOf("leaders", flags.leaders || usualLeaders, ["gather", "spread"]) === "gather",
    },
  };
}

function unitsIn(text: string): ReturnType<typeof partitionUnitsIn> {
  try {
    return partitionUnitsIn(text);
  } catch (error) {
    throw error instanceof RangeError ? new FlagError(error.message) : error;
  }
}
