// `import { startCluster } from "azimuth-db"`: starts a whole cluster for a test. This part runs in the
// test's own process, so it is small and changes nothing there. Everything else happens in a separate keeper
// process (keep-cluster.ts), which gets requests as lines of JSON and ends the cluster when the pipe to it
// closes, however the test ended.
import type { CurrentFault, FaultInput } from "@azimuth/faults/fault.ts";
import { startKeeper } from "./library/keeper.ts";

export interface StartClusterOptions {
  /**
   * Keeps the data in this directory, for a later start. Otherwise the cluster has a temporary one, which is
   * deleted when it stops.
   */
  readonly directory?: string;
  /** The region in ARNs; us-east-1 by default. */
  readonly region?: string;
  /** The account in ARNs, twelve digits; 000000000000 by default. A directory keeps that of its first start. */
  readonly accountId?: string;
  /** The endpoint's port; any free one by default. */
  readonly port?: number;
  /** Storage nodes in each of the three zones; 1 by default. */
  readonly nodesPerZone?: number;
  /** Request routers, each with an endpoint of its own; 1 by default. */
  readonly routers?: number;
  /** False accepts every request, with any signature or none. */
  readonly auth?: boolean;
  /** True: only the endpoint and the console, which asks for a login, need no certificate. It is remembered. */
  readonly strictTls?: boolean;
  /** True: a signed request is good once, and only at the address that it names. It is remembered. */
  readonly strictSignatures?: boolean;
  /** Splits partitions that hold more than this many megabytes of items; 10,240 by default. */
  readonly partitionMb?: number;
  /** How often expired items are looked for, in milliseconds; 60,000 by default. */
  readonly ttlSweepMs?: number;
  /** False: the router notes nothing of the requests that it answers. */
  readonly record?: boolean;
  /**
   * How old eventually consistent reads may be. "kind", the default, shows every write that was answered, also in
   * indexes; "real" shows what one replica has applied, "worst" the state of up to a second ago.
   */
  readonly reads?: "latest" | "kind" | "real" | "worst";
  /** From which the ages of reads are drawn in the manner "worst"; 1 by default. */
  readonly readsSeed?: number;
  /** True: carries out a call once, however often the SDK repeats it. The service, and the default, may do it again. */
  readonly recogniseRetries?: boolean;
  /** "enforce" throttles what is more than a table or a partition may serve; by default that is only counted. */
  readonly capacity?: "count" | "enforce";
  /** Read and write units that one partition serves in a second; "3000,1000" by default. */
  readonly partitionUnits?: string;
  /** Splits a partition that has been too busy for so many seconds; 60 by default. */
  readonly heatSeconds?: number;
  /** How many partitions a new table begins with; 1 by default, and what its capacity needs if limits are enforced. */
  readonly partitionsPerTable?: number;
  /** What event source mappings can call, by name: module files and HTTP addresses. */
  readonly functions?: Readonly<Record<string, string>>;
  /** Files and HTTP addresses for what functions did not take, by name. */
  readonly destinations?: Readonly<Record<string, string>>;
  /** A call of a function that takes longer has failed; 60 by default. */
  readonly functionSeconds?: number;
  /** Folders for exports, imports and backups, by the names of their buckets; they are made if they are missing. */
  readonly buckets?: Readonly<Record<string, string>>;
  /** The data is encrypted with the key in this file, which is made if it is missing. */
  readonly keyFile?: string;
  /** What the processes write into the directory's logs; info by default. */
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
