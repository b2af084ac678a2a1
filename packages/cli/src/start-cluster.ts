// `import { startCluster } from "azimuth-db"`: starts a whole cluster for a test. This part runs in the
// test's own process, so it is small and changes nothing there. Everything else happens in a separate keeper
// process (keep-cluster.ts), which gets requests as lines of JSON and ends the cluster when the pipe to it
// closes, however the test ended.
import type { CurrentFault, FaultInput } from "@azimuth/faults/fault.ts";
import { startKeeper } from "./library/keeper.ts";

/** The options of `azimuth start`, in camel case. */
export interface StartClusterOptions {
  /** A data directory that is kept for later starts. The default is a temporary one, which `stop` deletes. */
  readonly directory?: string;
  /** The port of the DynamoDB endpoint; any free port by default. */
  readonly port?: number;
  /** The port of the web console; any free port by default. */
  readonly consolePort?: number;
  /** The number of storage nodes in each of the three zones; 1 by default. */
  readonly nodesPerZone?: number;
  /** The number of request routers, each with its own endpoint; 1 by default. */
  readonly routers?: number;
  /** The AWS region in ARNs; us-east-1 by default. */
  readonly region?: string;
  /** Set to false to accept every request without checking its signature. */
  readonly auth?: boolean;
  /**
   * The staleness of eventually consistent reads. "latest", the default, returns every acknowledged write, also from
   * indexes. "real" returns what one replica has applied, and "worst" the state of up to a second ago. "kind" is the
   * deprecated name of "latest".
   */
  readonly reads?: "latest" | "real" | "worst" | "kind";
  /** "enforce" throttles requests that exceed a table's or a partition's limits. "count", the default, only meters. */
  readonly capacity?: "count" | "enforce";
  /** Listens for other machines on the endpoint and on the console, which then requires a login. */
  readonly shared?: boolean;
  /** Requires a client certificate on all ports but the endpoint and the console. A directory remembers this. */
  readonly strictTls?: boolean;
  /** Rejects replayed requests, and signatures for another address or region. A directory remembers this. */
  readonly strictSignatures?: boolean;
  /** Additional ports of the first router by VPC endpoint ID, such as `{ "vpce-office": "8100" }`. */
  readonly vpcEndpoints?: Readonly<Record<string, string | number>>;
  /** The twelve-digit account ID in ARNs; 000000000000 by default. A directory keeps the one of its first start. */
  readonly accountId?: string;
  /** Encrypts the data with the key in this file, which is created if it is missing. */
  readonly keyFile?: string;
  /** Set to false to report a new table as CREATING, as DynamoDB does, instead of waiting until it is ACTIVE. */
  readonly tableWait?: boolean;
  /** Set to false to stop the router from recording requests. */
  readonly record?: boolean;
  /** The random seed for the staleness of reads with `reads: "worst"`; 1 by default. */
  readonly readsSeed?: number;
  /** Executes a request only once however often the SDK retries it. DynamoDB, and the default, may execute it again. */
  readonly deduplicateRetries?: boolean;
  /** @deprecated Use `deduplicateRetries`. */
  readonly recogniseRetries?: boolean;
  /** The timeout of a request in the router, including its internal retries, in milliseconds; 5,000 by default. */
  readonly timeLimitMs?: number;
  /** The initial number of partitions of a table: 1 by default, or as many as its capacity needs with "enforce". */
  readonly partitionsPerTable?: number;
  /** The size in megabytes above which a partition is split; 10,240 by default. */
  readonly partitionMb?: number;
  /** The read and write capacity units that one partition serves per second; "3000,1000" by default. */
  readonly partitionUnits?: string;
  /** The number of seconds for which a partition must be hot before it is split; 60 by default. */
  readonly heatSeconds?: number;
  /**
   * "colocate" moves busy partition leaders into one zone to save CPU; "spread" balances them over all nodes. The
   * default is "colocate", unless capacity is enforced or `partitionUnits` is set.
   */
  readonly leaders?: "colocate" | "spread";
  /** The interval between scans for expired items, in milliseconds; 60,000 by default. */
  readonly ttlSweepMs?: number;
  /** The minimum time between two changes of a table's TTL setting, in milliseconds; 0 by default. */
  readonly ttlUpdateIntervalMs?: number;
  /** The functions that event source mappings can invoke, by name: module files or HTTP URLs. */
  readonly functions?: Readonly<Record<string, string>>;
  /** The on-failure destinations for records that a function could not process, by name: files or HTTP URLs. */
  readonly destinations?: Readonly<Record<string, string>>;
  /** The timeout of a function invocation, in seconds; 60 by default. */
  readonly functionSeconds?: number;
  /** Directories that serve as S3 buckets for exports, imports and backups, by name. Missing ones are created. */
  readonly buckets?: Readonly<Record<string, string>>;
  /** The URL of the S3 endpoint for all other buckets. */
  readonly s3Endpoint?: string;
  /** The bucket for backups and point-in-time recovery; a folder in the data directory by default. */
  readonly archive?: string;
  /** The gRPC implementation between processes; "grpc-js" by default. "builtin" needs less CPU time. */
  readonly transport?: "grpc-js" | "builtin";
  /** The minimum severity of the messages in the processes' logs; "info" by default. */
  readonly logLevel?: "debug" | "info" | "warn" | "error";
}

export interface ClusterCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

export interface Finding {
  readonly kind:
    | "applied twice" | "own refusal" | "stale read" | "lost update" | "left unprocessed" | "no back-off"
    | "ignored page";
  readonly table: string;
  /** As JSON; empty when it is not about one item. */
  readonly key: string;
  readonly attributes: readonly string[];
  readonly sentence: string;
  /** The usual fix. */
  readonly mend: string;
}

export interface VerdictOptions {
  /** Seeds the faults that `work` injects with a `percent`; a random one by default. */
  readonly seed?: number;
  /** Leaves out the findings that match all fields of one of these rules. */
  readonly ignore?: readonly {
    readonly kind?: Finding["kind"];
    readonly table?: string;
    readonly attribute?: string;
  }[];
}

/** What an application saw of the cluster, and what it and the cluster did wrong. */
export interface Verdict {
  /** "failed": there is a mistake or a broken promise; "none": no request came, or a fault touched none. */
  readonly outcome: "passed" | "failed" | "none";
  /** Why there is no verdict. */
  readonly why: string | null;
  /** The same seed repeats the choice of requests by faults. */
  readonly seed: number;
  /** All attempts of an SDK count as one call. */
  readonly calls: number;
  /** After all their attempts. */
  readonly failed: number;
  readonly retried: number;
  /** The longest time in which a table gave no answer although it was asked. */
  readonly longestOutageMs: number;
  /** The faults that were active, each with the number of requests that it touched. */
  readonly faults: readonly { readonly fault: string; readonly touched: number | null }[];
  /** Findings that certainly happened and changed data. */
  readonly mistakes: readonly Finding[];
  /** Findings that only look suspicious. They do not fail the verdict. */
  readonly warnings: readonly Finding[];
  /** What the cluster owes its applications. "unknown": too much happened at once to judge it. */
  readonly promises: readonly {
    readonly promise: string;
    readonly verdict: "kept" | "broken" | "unknown";
    readonly sentence: string;
  }[];
  /** All of it as an HTML page that needs no other file. */
  readonly page: string;
}

export interface Cluster {
  /** Where clients send requests: `http://127.0.0.1:port`. */
  readonly endpoint: string;
  readonly region: string;
  /** The root access key; with `auth: false` any other does as well. */
  readonly credentials: ClusterCredentials;
  /** For `new DynamoDBClient(cluster.clientOptions)`. */
  readonly clientOptions: {
    readonly endpoint: string;
    readonly region: string;
    readonly credentials: ClusterCredentials;
  };
  /** The address of the page that shows the cluster. */
  readonly console: string;
  /** Where its data and its logs are. */
  readonly directory: string;
  /**
   * Cuts the power of a zone (az-1 to az-3), of a node (node-1), of the router (router-1), or of the node that leads a
   * table ("leader of Orders").
   */
  kill(target: string): Promise<void>;
  /** Starts it again, whatever state it is in. */
  restart(target: string): Promise<void>;
  /** Lets it hang: it keeps its connections and says nothing. */
  pause(target: string): Promise<void>;
  /** Ends the hang. */
  resume(target: string): Promise<void>;
  /** Cuts its network: it neither hears nor reaches the others, or only those of `from`. */
  cut(target: string, options?: { readonly from?: string; readonly forMs?: number }): Promise<void>;
  /** Each message between it and the others, or only those of `from`, takes so much longer in each direction. */
  delay(
    target: string, ms: number,
    options?: { readonly from?: string; readonly jitterMs?: number; readonly forMs?: number },
  ): Promise<void>;
  /** Begins any fault, such as `{ kind: "slow-disk", target: "node-1", ms: 100, forMs: 5_000 }`. */
  fault(wish: FaultInput): Promise<void>;
  /** What is broken now. */
  faults(): Promise<readonly CurrentFault[]>;
  /** Ends what strikes the target; without one it ends every fault and starts what does not run. */
  heal(target?: string): Promise<void>;
  /**
   * Watches what applications see while `work` runs, heals everything, and judges it. What `work` throws is thrown on.
   * One at a time.
   */
  verdict(work: () => unknown, options?: VerdictOptions): Promise<Verdict>;
  /** Ends every process; a temporary directory is deleted. Twice is no error. */
  stop(): Promise<void>;
  /** `stop`, for `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a cluster of three zones on this machine and resolves when it answers requests. It ends with this process at
 * the latest.
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  const keeper = startKeeper();
  const facts = (await keeper.ask("start", options).catch(async (error: Error) => {
    await keeper.end().catch(() => undefined);
    throw error;
  })) as Omit<Cluster, "clientOptions">;
  const { endpoint, region, credentials, console, directory } = facts;
  const act = (verb: string) => async (target?: string): Promise<void> => void (await keeper.ask(verb, target));
  const fault = async (wish: FaultInput): Promise<void> => void (await keeper.ask("fault", wish));
  const strike = (kind: "kill" | "restart" | "pause") => (target: string) => fault({ kind, target });
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= keeper.end());
  return {
    endpoint, region, credentials, console, directory,
    clientOptions: { endpoint, region, credentials },
    kill: strike("kill"), restart: strike("restart"), pause: strike("pause"), resume: act("resume"),
    cut: (target, how) => fault({ ...how, kind: "cut", target }),
    delay: (target, ms, how) => fault({ ...how, kind: "delay", target, ms }),
    fault,
    faults: () => keeper.ask("faults", undefined) as Promise<readonly CurrentFault[]>,
    heal: act("heal"),
    async verdict(work, how = {}) {
      await keeper.ask("watch", how);
      let verdict: Verdict;
      try {
        await work();
      } finally {
        verdict = (await keeper.ask("judge", undefined)) as Verdict;
      }
      return verdict;
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
