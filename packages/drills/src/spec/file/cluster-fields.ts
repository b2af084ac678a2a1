// Reads `cluster` of a drill file.
import type { ClusterSpec } from "../cluster-spec.ts";
import { oneOf, quantity, whole, type FieldReader } from "./quantity-fields.ts";
import type { Fields } from "./yaml-fields.ts";

export const clusterReaders: { readonly [Name in keyof ClusterSpec]-?: FieldReader<ClusterSpec[Name]> } = {
  zones: whole(1, 5),
  nodesPerZone: whole(1, 150),
  routers: whole(1, 20),
  replicas: oneOf(1, 3, 5),
  placement: oneOf("balanced", "ring"),
  ringPoints: whole(1, 2_000),

  partitions: whole(1, 1_024),
  partitionSize: quantity("size", "0B", "100GB"),
  tableSize: quantity("size", "0B", "10TB"),
  capacity: oneOf("count", "enforce"),
  partitionReads: whole(1, 1_000_000),
  partitionWrites: whole(1, 1_000_000),
  splitSize: quantity("size", "1MB", "10GB"),
  splitAfter: quantity("time", "1s", "1440min"),

  electionTimeout: quantity("time", "10ms", "30s"),
  electionJitter: quantity("time", "0ms", "30s"),
  heartbeatInterval: quantity("time", "1ms", "30s"),
  failureTimeout: quantity("time", "3s", "60min"),
  routerTimeout: quantity("time", "100ms", "1min"),
  maskGrayFailures: oneOf(true, false),
  loadShedding: oneOf(true, false),
  concurrentRepairs: whole(1, 1_000),
  snapshotRate: quantity("rate", "1MB/s", "10GB/s"),

  zoneLatency: quantity("time", "0ms", "200ms"),
  localLatency: quantity("time", "0ms", "200ms"),
  jitter: quantity("time", "0ms", "200ms"),
  bandwidth: quantity("rate", "1Mbit/s", "400Gbit/s"),
  syncTime: quantity("time", "0ms", "1s"),
  serviceTime: quantity("time", "0ms", "1s"),
  restoreRate: quantity("rate", "1MB/s", "10GB/s"),
};

export function readCluster(fields: Fields): ClusterSpec {
  const values = Object.entries(clusterReaders).map(([name, read]) => [name, read(fields, name)] as const);
  fields.end();
  const cluster: ClusterSpec = Object.fromEntries(values.filter(([, value]) => value !== undefined));
  if (cluster.partitionSize !== undefined && cluster.tableSize !== undefined) {
    throw fields.error("tableSize", 'give "partitionSize" or "tableSize", not both');
  }
  const hasLimit = (cluster.partitionReads ?? cluster.partitionWrites) !== undefined;
  return hasLimit ? { capacity: "enforce", ...cluster } : cluster;
}
