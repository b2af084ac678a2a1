// Defines the flags of `azimuth start`, which `npm start` takes too, and turns them into the options of a cluster.
import { enforcements, type Enforcement } from "@azimuth/capacity/enforcement.ts";
import { foldersIn, isS3Endpoint, wrongEndpoint } from "@azimuth/archive/bucket-flags.ts";
import { partitionUnitsIn } from "@azimuth/capacity/partition-units.ts";
import { FlagError } from "@azimuth/foundation/flags.ts";
import { functionSecondsMax, targetsIn, type Targets } from "@azimuth/consumers/functions/function-flags.ts";
import { type ReadMode, readModes } from "@azimuth/operator/read-mode.ts";
import { vpcEndpointsIn } from "@azimuth/operator/vpc-endpoints.ts";

/** What was asked for; undefined leaves it as it was at the last start, or as it is by default. */
export interface StartRequest {
  readonly port: number | undefined;
  readonly consolePort: number | undefined;
  /** Ports by the ids of VPC endpoints. */
  readonly vpcEndpoints: ReadonlyMap<string, string> | undefined;
  readonly nodesPerZone: number | undefined;
  readonly routers: number | undefined;
  readonly region: string | undefined;
  readonly accountId: string | undefined;
  readonly logLevel: string | undefined;
  readonly ttlSweepMs: number | undefined;
  readonly ttlUpdateIntervalMs: number | undefined;
  readonly partitionMb: number | undefined;
  readonly timeLimitMs: number | undefined;
  readonly auth: boolean;
  readonly shared: boolean;
  readonly strictTls: boolean | undefined;
  readonly strictSignatures: boolean | undefined;
  readonly noTableWait: boolean;
  readonly noRecord: boolean;
  readonly recogniseRetries: boolean;
  readonly reads: ReadMode | undefined;
  readonly readsSeed: number | undefined;
  readonly capacity: Enforcement | undefined;
  /** As "3000,1000". */
  readonly partitionUnits: string | undefined;
  readonly heatSeconds: number | undefined;
  readonly partitionsPerTable: number | undefined;
  /** What event source mappings can name: URLs and files. */
  readonly functions: Targets | undefined;
  readonly destinations: Targets | undefined;
  readonly functionSeconds: number | undefined;
  /** Folders by the names of their buckets. */
  readonly buckets: ReadonlyMap<string, string> | undefined;
  readonly s3Endpoint: string | undefined;
  /** The bucket in which tables are archived. */
  readonly archive: string | undefined;
  readonly keyFile: string | undefined;
}

const text = { type: "string" } as const;

export const startFlags = {
  port: text, "console-port": text, "nodes-per-zone": text, routers: text, region: text, "log-level": text,
  "ttl-sweep-ms": text, "ttl-update-interval-ms": text, "partition-mb": text, "time-limit-ms": text,
  "no-auth": { type: "boolean" }, "no-table-wait": { type: "boolean" },
  "strict-tls": { type: "boolean" }, "no-strict-tls": { type: "boolean" }, shared: { type: "boolean" },
  "strict-signatures": { type: "boolean" }, "no-strict-signatures": { type: "boolean" },
  "no-record": { type: "boolean" }, "recognise-retries": { type: "boolean" },
  reads: text, "reads-seed": text, capacity: text, "partition-units": text, "heat-seconds": text,
  "partitions-per-table": text, bucket: { type: "string", multiple: true }, "s3-endpoint": text,
  archive: text, "key-file": text, "vpc-endpoint": { type: "string", multiple: true },
  function: { type: "string", multiple: true }, destination: { type: "string", multiple: true },
  "function-seconds": text, "account-id": text,
} as const;

type StartValues = {
  readonly [Flag in keyof typeof startFlags]?: string | boolean | readonly (string | boolean)[] | undefined;
};

const logLevels: readonly string[] = ["debug", "info", "warn", "error"];
const dayMs = 86_400_000;

/** Throws a RangeError of one sentence for a value that no cluster can have. */
export function readStartRequest(values: StartValues): StartRequest {
  const number = (flag: keyof typeof startFlags, least: number, most: number): number | undefined => {
    const given = values[flag];
    if (given === undefined) return undefined;
    const value = Number(given);
    if (given !== "" && Number.isInteger(value) && value >= least && value <= most) return value;
    throw new RangeError(`--${flag} must be a whole number from ${least} to ${most}, not ${given}`);
  };
  const logLevel = values["log-level"] as string | undefined;
  if (logLevel !== undefined && !logLevels.includes(logLevel)) {
    throw new RangeError(`--log-level is one of ${logLevels.join(", ")}, not ${logLevel}`);
  }
  const reads = readModes.find((readMode) => readMode === (values.reads === "kind" ? "latest" : values.reads));
  if (reads === undefined && values.reads !== undefined) {
    throw new RangeError(`--reads is one of ${readModes.join(", ")}, not ${values.reads}`);
  }
  const capacity = values.capacity === undefined ? undefined : enforcements.find((each) => each === values.capacity);
  if (capacity !== values.capacity) {
    throw new RangeError(`--capacity is one of ${enforcements.join(", ")}, not ${values.capacity}`);
  }
  const s3Endpoint = values["s3-endpoint"] as string | undefined;
  if (s3Endpoint !== undefined && !isS3Endpoint(s3Endpoint)) throw new RangeError(wrongEndpoint(s3Endpoint));
  const partitionUnits = values["partition-units"] as string | undefined;
  if (partitionUnits !== undefined) partitionUnitsIn(partitionUnits);
  const buckets = listed(values.bucket, foldersIn);
  const archive = values.archive as string | undefined;
  if (archive !== undefined && s3Endpoint === undefined && buckets?.has(archive) !== true) {
    throw new RangeError(`--archive is the name of a bucket: give its folder, too, as in --bucket ${archive}=DIR`);
  }
  refuseBoth(values, "strict-signatures", "no-auth");
  return {
    port: number("port", 1, 65_535),
    consolePort: number("console-port", 1, 65_535),
    vpcEndpoints: listed(values["vpc-endpoint"], vpcEndpointsIn),
    nodesPerZone: number("nodes-per-zone", 1, 8),
    routers: number("routers", 1, 8),
    region: values.region as string | undefined,
    accountId: accountIdIn(values["account-id"]),
    logLevel,
    ttlSweepMs: number("ttl-sweep-ms", 0, dayMs),
    ttlUpdateIntervalMs: number("ttl-update-interval-ms", 0, dayMs),
    partitionMb: number("partition-mb", 0, 10_240),
    timeLimitMs: number("time-limit-ms", 100, 600_000),
    auth: values["no-auth"] !== true,
    shared: values.shared === true,
    strictTls: switchIn(values, "strict-tls"),
    strictSignatures: switchIn(values, "strict-signatures"),
    noTableWait: values["no-table-wait"] === true,
    noRecord: values["no-record"] === true,
    recogniseRetries: values["recognise-retries"] === true,
    reads,
    readsSeed: number("reads-seed", 0, Number.MAX_SAFE_INTEGER),
    capacity,
    partitionUnits,
    heatSeconds: number("heat-seconds", 1, 86_400),
    partitionsPerTable: number("partitions-per-table", 1, 1024),
    functions: listed(values.function, (entries) => targetsIn("function", entries)),
    destinations: listed(values.destination, (entries) => targetsIn("destination", entries)),
    functionSeconds: number("function-seconds", 1, functionSecondsMax),
    buckets,
    s3Endpoint,
    archive,
    keyFile: values["key-file"] as string | undefined,
  };
}

/** A setting that the cluster remembers; undefined leaves it as it is. */
function switchIn(values: StartValues, flag: "strict-tls" | "strict-signatures"): boolean | undefined {
  refuseBoth(values, flag, `no-${flag}`);
  return values[flag] === true || values[`no-${flag}`] === true ? values[flag] === true : undefined;
}

function refuseBoth(values: StartValues, one: keyof StartValues, other: keyof StartValues): void {
  if (values[one] === true && values[other] === true) throw new RangeError(`Give --${one} or --${other}, not both`);
}

function accountIdIn(given: unknown): string | undefined {
  if (given === undefined || (typeof given === "string" && /^\d{12}$/.test(given))) return given;
  throw new RangeError(`--account-id must be twelve digits, not ${given}`);
}

function listed<Read>(given: unknown, read: (entries: readonly string[]) => Read): Read | undefined {
  try {
    return given === undefined ? undefined : read(given as readonly string[]);
  } catch (error) {
    throw error instanceof FlagError ? new RangeError(error.message) : error;
  }
}
