// The routes that host agents, nodes and routers serve over plain HTTP in a cluster with a certificate authority. Every
// other route needs a certificate of the cluster. These are the routes of the first version, on which scripts, health
// checks and Prometheus rely, so the lists do not grow. The exception is /prepare-stop, which a pod must reach
// when its certificate has expired. `--strict-tls` closes them too.
import type { Caller } from "./real-caller.ts";

const forEveryone: readonly string[] = ["GET /health", "GET /metrics"];
/** Another machine reaches these only on a private network, because a local cluster's admin ports are on loopback. */
const forMonitors: readonly string[] = ["GET /status", "GET /processes"];
const forOwner: readonly string[] = [
  "GET /bootstrap-credentials",
  "POST /drain",
  "POST /prepare-stop",
  "POST /split",
  "POST /start",
  "POST /stop",
  "POST /kill",
  "POST /restart",
  "POST /pause",
  "POST /resume",
  "POST /shutdown",
];

export const needsCertificate =
  "This route is served only over HTTPS, with a certificate of the cluster: `azimuth certificate` prints one.";

/** Returns whether a route, such as "GET /health", is served to this caller without a certificate. */
export function isPlainRoute(route: string, caller: Caller): boolean {
  if (forEveryone.includes(route)) return true;
  if (forMonitors.includes(route)) return caller === "owner" || caller === "remote";
  return caller === "owner" && forOwner.includes(route);
}
