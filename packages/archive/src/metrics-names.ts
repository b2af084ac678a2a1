// The object names of a cluster's early metrics: `metrics/CLUSTER/MINUTE-PROCESS.json`. Routers write these objects
// (packages/aws-services, archived-minutes.ts), and encrypted-store.ts recognises them.

export function metricsPrefix(clusterId: string): string {
  return `metrics/${clusterId}/`;
}

export function metricsKey(clusterId: string, minute: number, process: string): string {
  return `${metricsPrefix(clusterId)}${minute}-${process.replaceAll(/[^\w.-]/g, "-")}.json`;
}

/** Returns the id of the cluster whose metrics an object has; undefined for any other object in the store. */
export function clusterOfMetricsKey(key: string): string | undefined {
  return /^metrics\/([^/]+)\/\d+-[\w.-]+\.json$/.exec(key)?.[1];
}
