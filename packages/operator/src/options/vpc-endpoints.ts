// Parses the flag --vpc-endpoint: additional ports of a router, each of which represents a VPC endpoint. Policies
// identify a request that arrived on one by aws:SourceVpce.
import { FlagError } from "@azimuth/foundation/flags.ts";

/** Returns the ports by endpoint ID, from entries like vpce-office=8001. Throws a FlagError. */
export function vpcEndpointsIn(entries: readonly string[]): ReadonlyMap<string, string> {
  const portById = new Map<string, string>();
  for (const entry of entries) {
    const [, id, port = ""] = /^(vpce-[a-z0-9-]{1,64})=([1-9]\d*)$/.exec(entry) ?? [];
    if (id === undefined || Number(port) > 65_535) {
      throw new FlagError(`--vpc-endpoint is ID=PORT, as in vpce-1a2b3c4d=8100, not "${entry}"`);
    }
    if (portById.has(id) || [...portById.values()].includes(port)) {
      throw new FlagError(`--vpc-endpoint ${entry} repeats an id or a port`);
    }
    portById.set(id, port);
  }
  return portById;
}
