// Names the endpoints of a shared local cluster as a visitor reaches them. Its routers advertise a loopback address,
// but listen on every address of the console's machine, so the host in the visitor's request leads to them too.
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";

/** `host` is the request's Host header. */
export function withReachableEndpoints(status: ClusterStatus, host = ""): ClusterStatus {
  const name = parseUrl(`http://${host}`)?.hostname;
  if (name === undefined || isLoopback(name)) return status;
  const moved = <Owner extends { readonly endpoint: string | null }>(owner: Owner): Owner => {
    const url = parseUrl(owner.endpoint ?? "");
    if (url === undefined || !isLoopback(url.hostname)) return owner;
    url.hostname = name;
    return { ...owner, endpoint: url.origin };
  };
  const regions = status.regions?.map((region) => ({ ...moved(region), routers: region.routers.map(moved) }));
  return { ...moved(status), routers: status.routers.map(moved), ...(regions && { regions }) };
}

function parseUrl(text: string): URL | undefined {
  return URL.canParse(text) ? new URL(text) : undefined;
}
