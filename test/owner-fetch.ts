// Calls the console and the admin ports of a local cluster as its owner. Where the kernel tells a connection's user,
// this is a plain request. Elsewhere, as on macOS, a refused request is repeated with the login or the certificate.
import { consoleLink } from "@azimuth/cli/cluster/console-access.ts";
import { canTellCallers } from "@azimuth/foundation/tls/real-caller.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLastPlan } from "@azimuth/local-cluster/local-files.ts";
import { hangMs } from "./wait.ts";

/** `directory` is the cluster's. A body must be JSON text. */
export async function fetchAsOwner(directory: string, url: string, request: RequestInit = {}): Promise<Response> {
  const response = await fetch(url, request);
  if (canTellCallers() || ![401, 403].includes(response.status)) return response;
  const cluster = readLastPlan(directory)!;
  if (url.startsWith(`${cluster.console}/`)) {
    return fetch(url.replace(cluster.console, consoleLink(cluster, directory)), request);
  }
  const sent = typeof request.body === "string" && { method: "POST" as const, body: JSON.parse(request.body) };
  const result = await fetchJsonOf(directory)(url, { ...sent, timeoutMs: hangMs });
  if (result.kind !== "reply") throw new Error(`${url}: ${result.reason}`);
  return Response.json(result.body, { status: result.status });
}
