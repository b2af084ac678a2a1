// Lists the flags of a start that the running cluster does not fulfil. A start leaves a running cluster as it
// is, and prints this list.
import type { LocalCluster } from "./local-plan.ts";
import type { StartRequest } from "./start-flags.ts";

/** What a process does that was not told: the defaults of its own flags, as the help shows them. */
const defaults: Readonly<Record<string, string>> = {
  "--partition-mb": "10240", "--ttl-sweep-ms": "60000", "--ttl-update-interval-ms": "0",
  "--partition-units": "3000,1000", "--heat-seconds": "60",
  "--partitions-per-table": "what its capacity needs",
  "--reads": "real", "--reads-seed": "1", "--capacity": "count", "--time-limit-ms": "5000",
  "--s3-endpoint": "none", "--function-seconds": "60",
};

/** Each as "--port 9000 (it has 8000)". */
export function unappliedOptions(wishes: StartRequest, cluster: LocalCluster): readonly string[] {
  const wordsOf = (wanted: string): readonly string[] =>
    cluster.processes.find(({ kind }) => kind === wanted)?.arguments ?? [];
  const [ofNode, ofRouter] = [wordsOf("storage-node"), wordsOf("request-router")];
  const pairs: readonly (readonly [string, string | number | undefined, string | number | undefined])[] = [
    ["--port", wishes.port, cluster.ports.endpoint],
    ["--console-port", wishes.consolePort, cluster.ports.console],
    ["--nodes-per-zone", wishes.nodesPerZone, cluster.nodesPerZone],
    ["--routers", wishes.routers, cluster.routers.length],
    ["--region", wishes.region, cluster.region],
    ["--log-level", wishes.logLevel, valueOf("--log-level", ofNode)],
    ["--partition-mb", wishes.partitionMb, valueOf("--partition-mb", ofNode)],
    ["--ttl-sweep-ms", wishes.ttlSweepMs, valueOf("--ttl-sweep-ms", ofNode)],
    ["--ttl-update-interval-ms", wishes.ttlUpdateIntervalMs, valueOf("--ttl-update-interval-ms", ofNode)],
    ["--reads", wishes.reads, valueOf("--reads", ofRouter)],
    ["--capacity", wishes.capacity, valueOf("--capacity", ofRouter)],
    ["--partition-units", wishes.partitionUnits, valueOf("--partition-units", ofNode)],
    ["--heat-seconds", wishes.heatSeconds, valueOf("--heat-seconds", ofNode)],
    ["--partitions-per-table", wishes.partitionsPerTable, valueOf("--partitions-per-table", ofNode)],
    ["--reads-seed", wishes.readsSeed, valueOf("--reads-seed", ofRouter)],
    ["--time-limit-ms", wishes.timeLimitMs, valueOf("--time-limit-ms", ofRouter)],
    ["--function-seconds", wishes.functionSeconds, valueOf("--function-seconds", ofRouter)],
    ["--s3-endpoint", wishes.s3Endpoint, valueOf("--s3-endpoint", ofRouter)],
    ["--archive", wishes.archive, valueOf("--archive", ofNode)],
  ];
  const unmet = pairs.filter(([, wish, has]) => wish !== undefined && String(wish) !== String(has))
    .map(([flag, wish, has]) => `${flag} ${wish} (it has ${has})`);
  const named = {
    bucket: wishes.buckets, function: wishes.functions, destination: wishes.destinations,
    "vpc-endpoint": wishes.vpcEndpoints,
  };
  for (const [flag, targets = new Map<string, string>()] of Object.entries(named)) {
    for (const [name, target] of targets) {
      const entry = `${name}=${target}`;
      if (!ofRouter.includes(entry)) unmet.push(`--${flag} ${entry} (it has no such ${flag})`);
    }
  }
  if (wishes.shared && !cluster.shared) unmet.push("--shared (it listens on loopback)");
  if (wishes.strictTls === !cluster.tls?.isStrict) {
    unmet.push(wishes.strictTls ? "--strict-tls (it answers plain HTTP)" : "--no-strict-tls (it is strict)");
  }
  if (wishes.strictSignatures === !cluster.strictSignatures) {
    unmet.push(wishes.strictSignatures
      ? "--strict-signatures (it lets a request in twice)" : "--no-strict-signatures (it is strict)");
  }
  if (wishes.noTableWait && !ofRouter.includes("--no-table-wait")) unmet.push("--no-table-wait (it waits)");
  if (wishes.noRecord && !ofRouter.includes("--record")) unmet.push("--no-record (it notes what requests do)");
  if (wishes.recogniseRetries && !ofRouter.includes("--recognise-retries")) {
    unmet.push("--recognise-retries (it takes each for a new request)");
  }
  return !wishes.auth && cluster.auth ? [...unmet, "--no-auth (it checks signatures)"] : unmet;
}

/** The same for the variables that have no flag at a start. */
export function unmetVariables(
  environment: Readonly<Record<string, string | undefined>>, { inherited }: LocalCluster,
): readonly string[] {
  const { AZIMUTH_TLS_CERT: certificate, AZIMUTH_LOGIN: login } = environment;
  return [
    ...(certificate && certificate !== inherited?.certificate ? ["AZIMUTH_TLS_CERT (it has another certificate)"] : []),
    ...(login && !inherited?.hasLogin ? ["AZIMUTH_LOGIN (it was started without)"] : []),
  ];
}

function valueOf(flag: string, words: readonly string[]): string | undefined {
  return words.includes(flag) ? words[words.indexOf(flag) + 1] : defaults[flag];
}
